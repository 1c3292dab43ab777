package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Cursor;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The indexes agree with the rows in every transaction, and after every operation on the store.
class ConsistencyTest {
  private static final String COUNT = "SELECT count(*) FROM t WHERE MATCH(s) AGAINST('w1')";
  private final Sql sql = new Sql();

  @AfterEach
  void close() {
    sql.close();
  }

  @Test
  @Tag("slow")
  void transactions_see_their_own_writes_and_no_others() {
    Notes.create(sql);
    Random random = new Random(1);
    try (Sql other = sql.other()) {
      for (int i = 0; i < 25; i++) {
        sql.run("BEGIN");
        Notes.change(sql, random);
        sql.run("SAVEPOINT p");
        Notes.change(sql, random);
        Notes.compare(sql);
        Notes.compare(other);
        sql.run(random.nextBoolean() ? "ROLLBACK TO p" : "RELEASE p");
        Notes.compare(sql);
        sql.run(random.nextInt(4) == 0 ? "ROLLBACK" : "COMMIT");
        Notes.compare(other);
      }
    }
    sql.verify();
  }

  @Test
  void an_old_snapshot_survives_merges_and_a_drop() {
    Notes.create(sql);
    Notes.insert(sql, 100);
    List.of("words", "near").forEach(sql::optimize);
    try (Sql old = sql.other()) {
      old.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
      old.run("SELECT count(*) FROM t");
      sql.run("DELETE FROM t");
      List.of("words", "near").forEach(sql::optimize);
      Notes.compare(sql);
      Notes.compare(old);
      sql.run("DROP TABLE t");
      Notes.compare(old);
      assertEquals("10", old.run(COUNT));
    }
  }

  @Test
  void serializable_conflicts_with_new_matches_but_not_with_indexing() {
    Notes.create(sql);
    Notes.insert(sql, 10);
    try (Sql other = sql.other()) {
      for (boolean phantom : List.of(false, true)) {
        sql.run("BEGIN ISOLATION LEVEL SERIALIZABLE");
        sql.run(COUNT);
        Notes.insert(sql, 1);
        Notes.insert(other, phantom ? 1 : 0);
        other.optimize("words");
        if (phantom) {
          sql.rejects("conflict", "COMMIT");
        } else {
          sql.run("COMMIT");
        }
      }
    }
  }

  @Test
  @Tag("slow")
  void schema_changes_keep_the_indexes() {
    sql.run("CREATE TABLE t (x INT, id SERIAL PRIMARY KEY, s TEXT, v VECTOR(2))");
    for (String statement :
        List.of(
            "BEGIN",
            Notes.TEXT,
            Notes.VECTORS,
            "COMMIT",
            "ALTER TABLE t DROP x",
            "SELECT optimize_index('words')",
            "ALTER TABLE t SET (engine = lsm)",
            "BEGIN",
            "DROP INDEX words",
            "ROLLBACK",
            "TRUNCATE t")) {
      Notes.insert(sql, 90);
      sql.run(statement);
      Notes.compare(sql);
      sql.verify();
    }
  }

  @Test
  @Tag("slow")
  void readers_and_builds_run_concurrently_with_a_writer() throws Exception {
    sql.run(Notes.TABLE);
    sql.run("SET lock_timeout = 0");
    try (Sql other = sql.other();
        ExecutorService threads = Executors.newSingleThreadExecutor()) {
      other.run("SET lock_timeout = 0");
      Random random = new Random(2);
      Future<?> writer =
          threads.submit(
              () ->
                  IntStream.range(0, Integer.getInteger("changes", 100))
                      .forEach(_ -> Notes.change(other, random)));
      for (int round = 0; round == 0 || !writer.isDone(); round++) {
        if (round % 10 == 0) {
          List.of("DROP INDEX IF EXISTS words, near", Notes.TEXT, Notes.VECTORS).forEach(sql::run);
        }
        sql.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
        Notes.compare(sql);
        sql.run("COMMIT");
        sql.verify();
      }
      writer.get();
    }
  }

  @Test
  @Tag("slow")
  void a_large_commit_is_indexed_before_it_returns() {
    List.of(Notes.TABLE, Notes.TEXT).forEach(sql::run);
    Notes.insert(sql, 5000);
    assertEquals(0, sql.stored().count(sql.keys("words", 0)));
    assertEquals("500", sql.run(COUNT));
  }

  @Test
  @Tag("slow")
  void copies_of_a_template_use_its_files_and_its_tail() {
    Notes.create(sql);
    Notes.insert(sql, 100);
    List.of("words", "near").forEach(sql::optimize);
    Random random = new Random(1);
    String template = "varve";
    for (String name : List.of("a", "b")) {
      Notes.insert(sql, 10);
      sql.run("CREATE DATABASE " + name + " TEMPLATE " + template);
      String count = sql.run(COUNT);
      sql.run("DELETE FROM t");
      List.of("words", "near").forEach(sql::optimize);
      sql.run("USE " + name);
      assertEquals(count, sql.run(COUNT));
      for (int i = 0; i < 4; i++) {
        Notes.change(sql, random);
        Notes.compare(sql);
      }
      sql.verify();
      List.of("words", "near").forEach(sql::optimize);
      Notes.compare(sql);
      template = name;
    }
    sql.verify();
  }

  @Test
  void backups_and_read_only_stores_have_the_indexes(@TempDir Path directory) {
    try (Sql source = new Sql(Database.open(directory.resolve("db")))) {
      Notes.create(source);
      Notes.insert(source, 200);
      List.of("words", "near").forEach(source::optimize);
      Notes.insert(source, 10);
      source.database().store().backup(directory.resolve("backup"));
    }
    Varve.restore(
        directory.resolve("backup"),
        directory.resolve("copy"),
        new RestorePoint.Newest(),
        ProgressListener.NONE);
    try (Sql copy =
        new Sql(Database.owning(Varve.builder(directory.resolve("copy")).readOnly().open()))) {
      assertEquals("21", copy.run(COUNT));
      Notes.compare(copy);
      copy.verify();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"words", "near"})
  void verification_finds_lost_changes_and_blocks(String index) {
    Notes.create(sql);
    Notes.insert(sql, 20);
    sql.optimize(index);
    WriteBatch rewind = new WriteBatch();
    for (int part = 0; part <= 2; part++) {
      rewind.deleteRange(sql.stored(), sql.keys(index, part));
      try (Cursor cursor = sql.stored().cursor(sql.keys(index, part))) {
        for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
          rewind.put(sql.stored(), cursor.key(), cursor.value());
        }
      }
    }
    sql.run("UPDATE t SET s = 'new', v = [0, 0] WHERE id = 1");
    sql.run("DELETE FROM t WHERE id = 2");
    sql.optimize(index);
    sql.database().store().write(rewind);
    String problems = sql.database().verify().problems().toString();
    assertTrue(
        problems.contains("missing entries: 1") && problems.contains("match no row: 2"), problems);
    sql.stored().deleteRange(sql.keys(index, 2));
    assertTrue(sql.database().verify().problems().toString().contains("corrupt"));
  }

  @Test
  void failed_indexing_loses_nothing() {
    AtomicInteger commitsLeft = new AtomicInteger(Integer.MAX_VALUE);
    Thread caller = Thread.currentThread();
    try (Store store = Varve.inMemory();
        Sql failing =
            new Sql(
                Database.through(
                    new Storage() {
                      @Override
                      public Store store() {
                        return store;
                      }

                      @Override
                      public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
                        if (caller.equals(Thread.currentThread())
                            && commitsLeft.getAndDecrement() == 0) {
                          throw new SqlException(SqlState.DISK_FULL, "injected");
                        }
                        return Storage.super.commit(batch, alone);
                      }
                    }))) {
      Notes.create(failing);
      int failures = 0;
      for (int allowed = 0; allowed < 20; allowed++) {
        Notes.insert(failing, 5);
        commitsLeft.set(allowed);
        try {
          failing.optimize("near");
        } catch (SqlException e) {
          assertEquals(SqlState.DISK_FULL, e.state());
          failures++;
        }
        commitsLeft.set(Integer.MAX_VALUE);
        Notes.compare(failing);
        failing.verify();
      }
      assertTrue(failures > 5);
      assertEquals(1, failing.optimize("near"));
    }
  }
}
