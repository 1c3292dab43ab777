package dev.varve.sql.upgrade;

import static dev.varve.sql.session.Scripts.check;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.kv.DiskFullException;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.ReleasedRecords;
import dev.varve.sql.storage.CatalogRecords;
import dev.varve.sql.storage.Storage;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class CatalogUpgradeTest {
  private record Disk(Store store, AtomicBoolean full) implements Storage {
    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      if (full.get()) {
        throw new DiskFullException("the disk is full", new IOException());
      }
      return Storage.super.commit(batch, alone);
    }
  }

  @Test
  void a_full_disk_postpones_the_conversion_and_schema_changes_but_not_rows() throws IOException {
    try (Store store = ReleasedRecords.store("released-catalog.hex")) {
      Disk disk = new Disk(store, new AtomicBoolean(true));
      try (Database database = Database.through(disk)) {
        disk.full.set(false);
        check(
            database,
            """
            INSERT INTO a VALUES (1, 10), (2, 20)
            DELETE FROM a WHERE id = 1
            CREATE TABLE later (n int) => !55000
            """);
      }
      assertEquals(1, CatalogRecords.of(store).orElseThrow().readFormat());
      try (Database database = Database.through(disk)) {
        check(database, "CREATE TABLE later (n int)\nSELECT id FROM a => 2");
      }
    }
  }
}
