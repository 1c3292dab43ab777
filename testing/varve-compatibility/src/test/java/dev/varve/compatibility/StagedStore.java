package dev.varve.compatibility;

import static dev.varve.compatibility.SqlClient.run;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/// The fixture of transactions larger than memory: a store with one that has committed and is half
/// applied, and one that has staged rows and has not committed.
@NullMarked
final class StagedStore {
  static final String FILE = "staged.zip.xz";

  private static final String SCHEMA =
      """
      CREATE TABLE items (id int PRIMARY KEY, n int, s text);
      CREATE UNIQUE INDEX ON items (n);
      CREATE TABLE logged (id int PRIMARY KEY, n int, s text) WITH (engine = lsm);
      CREATE TABLE wide (id int, n int, s text) WITH (engine = columnar);
      CREATE TABLE series (ts timestamp, id int, n int, s text) TIMESERIES(ts);
      INSERT INTO items SELECT g, g, 'old' FROM generate_series(1, 1000) g\
      """;

  private static final String LARGE =
      """
      BEGIN;
      INSERT INTO items SELECT g, g, repeat('x', 400) FROM generate_series(1001, 4000) g;
      DELETE FROM items WHERE id % 10 = 0;
      INSERT INTO logged SELECT * FROM items;
      INSERT INTO wide SELECT * FROM items;
      INSERT INTO series SELECT timestamp_secs(id), * FROM items;
      UPDATE items SET n = -n;
      SAVEPOINT undone;
      UPDATE items SET s = repeat('u', 400);
      ROLLBACK TO undone;
      COMMIT\
      """;

  private static final String LATER = "UPDATE items SET s = 'later' WHERE id IN (1, 3999)";

  private StagedStore() {}

  /// Stops applying a staged commit after a few batches, as a full disk does.
  private record Stalling(Store store, AtomicInteger batches) implements Storage {
    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      boolean applies =
          StackWalker.getInstance()
              .walk(frames -> frames.anyMatch(f -> f.getClassName().endsWith(".StagedCommit")));
      if (applies && batches.decrementAndGet() < 0) {
        throw new DiskFullException("full", new IOException("injected"));
      }
      return Storage.super.commit(batch, alone);
    }
  }

  static void write(Release release, Path scratch) throws Exception {
    StoreOptions small = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(3));
    try (Store store = Varve.open(scratch.resolve("running"), small);
        Database database = Database.through(new Stalling(store, new AtomicInteger(12)));
        Session uncommitted = database.session()) {
      fill(database);
      long committed = stagedEntries(store);
      uncommitted.execute("BEGIN").toList();
      uncommitted
          .execute(
              "INSERT INTO logged SELECT -g, g, repeat('y', 400) FROM generate_series(1, 4000) g ON"
                  + " CONFLICT DO NOTHING")
          .toList();
      if (committed == 0 || stagedEntries(store) <= committed) {
        throw new IllegalStateException("a transaction has no staged writes");
      }
      store.checkpoint(scratch.resolve("copy"));
    }
    release.pack(FILE, scratch.resolve("copy"));
  }

  /// Runs the transactions that have committed in the fixture.
  static void fill(Database database) throws SQLException {
    run(database, String.join(";\n", SCHEMA, LARGE, LATER));
  }

  static long stagedEntries(Store store) {
    return store.findLayerKeyspace(Storage.LAYER, "staging").orElseThrow().count();
  }
}
