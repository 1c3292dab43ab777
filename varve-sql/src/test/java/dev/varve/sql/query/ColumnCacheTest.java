package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ColumnCacheTest {
  private static final int MEMORY = 16 << 20;

  @Test
  void cached_columns_give_way_to_other_users_of_the_budget(@TempDir Path directory) {
    StoreOptions options = StoreOptions.defaults().withMemory(ByteSize.ofBytes(MEMORY));
    try (Store store = Varve.open(directory, options);
        TestDatabase db = new TestDatabase(Database.on(store))) {
      db.run("CREATE TABLE t (a FLOAT8, b FLOAT8, c FLOAT8, d FLOAT8) WITH (engine = columnar)");
      db.run(
          "INSERT INTO t SELECT sin(i), cos(i), sin(2 * i), cos(2 * i)"
              + " FROM generate_series(1, 100000) i");
      String query = "SELECT count(*) FROM t WHERE a + b + c + d < 9";
      assertEquals("100000", db.text(query));
      try (MemoryReservation other = store.memoryReservation()) {
        assertTrue(other.awaitReserve(MEMORY / 16 * 13));
      }
      assertEquals("100000", db.text(query));
    }
  }
}
