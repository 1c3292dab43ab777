package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.check;
import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.ImportMode;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.storage.IndexKind;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tables as part of a store, and the extension points.
class DatabaseTest {
  private static final String TABLE =
      """
      CREATE TABLE t (id SERIAL PRIMARY KEY, s TEXT UNIQUE CHECK (s <> ''))
      INSERT INTO t (s) VALUES ('red mug'), ('blue mug'), ('red red pen')
      """;

  private static Keyspace rows(Database database) {
    return database.store().findLayerKeyspace("sql", "btree").orElseThrow();
  }

  @Test
  void tables_survive_reopening_and_export(@TempDir Path directory) throws IOException {
    try (Database database = Database.open(directory)) {
      check(database, TABLE + "DELETE FROM t WHERE id = 3");
    }
    try (Store store = Varve.open(directory);
        Store copy = Varve.inMemory()) {
      ByteArrayOutputStream export = new ByteArrayOutputStream();
      store.exportTo(export);
      copy.importFrom(
          new ByteArrayInputStream(export.toByteArray()),
          Path.of("export"),
          ImportMode.INTO_EMPTY,
          ProgressListener.NONE);
      for (Store each : List.of(store, copy)) {
        try (Database database = Database.on(each)) {
          check(
              database,
              "INSERT INTO t (s) VALUES ('x') RETURNING id => 4\nUPDATE t SET s = '' => !23514");
        }
        assertEquals(List.of(), each.keyspaces());
      }
    }
  }

  @Test
  void dropped_tables_leave_no_entries_but_stay_readable_to_open_results() {
    try (Database database = Database.inMemory()) {
      check(database, TABLE);
      SqlResult open = database.session().execute("SELECT * FROM t");
      check(
          database,
"""
BEGIN
INSERT INTO t (s) VALUES ('x')
TRUNCATE t
INSERT INTO t (s) VALUES ('y')
DROP TABLE t
COMMIT
""");
      assertEquals(0, rows(database).count());
      assertEquals(3, open.toList().size());
    }
  }

  @Test
  void verify_finds_missing_and_stray_entries() {
    try (Database database = Database.inMemory()) {
      check(database, TABLE);
      rows(database).popFirst();
      rows(database).popLast();
      assertEquals(
          List.of(
              "\"t_s_key\" on table \"t\" has missing entries: 1",
              "\"t_s_key\" on table \"t\" has entries that match no row: 1"),
          database.verify().problems());
    }
  }

  @Test
  void oversized_statement_fails_and_the_transaction_continues() {
    try (Database database =
        Database.owning(
            Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(16))))) {
      check(
          database,
          TABLE
              +
"""
CREATE TABLE big (s TEXT)
BEGIN
INSERT INTO big SELECT repeat('y', i * i * i * 50000) FROM generate_series(1, 7) i => !53200
INSERT INTO big VALUES ('x')
COMMIT
SELECT * FROM big => x
""");
    }
  }

  @Test
  void failed_commit_changes_nothing() {
    AtomicBoolean fail = new AtomicBoolean();
    try (Store store = Varve.inMemory();
        Database database =
            Database.through(
                new Storage() {
                  @Override
                  public Store store() {
                    return store;
                  }

                  @Override
                  public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
                    if (fail.get()) {
                      throw new DiskFullException("full", new IOException());
                    }
                    return Storage.super.commit(batch, alone);
                  }
                })) {
      check(database, TABLE);
      fail.set(true);
      check(database, "DELETE FROM t RETURNING id => !53100\nDROP TABLE t => !53100");
      fail.set(false);
      check(database, "ALTER TABLE t ADD n INT\nUPDATE t SET n = 1 RETURNING id => 1;2;3");
    }
  }

  @Test
  void show_create_table_recreates_the_table() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      check(
          database,
          TABLE
              + "ALTER TABLE t ADD \"Up\" INT DEFAULT 1 + 1 REFERENCES t ON DELETE SET NULL\n"
              + "CREATE INDEX ON t (\"Up\" DESC, s)");
      String text = run(session, "SHOW CREATE TABLE t");
      run(session, "DROP TABLE t");
      Parser.split(text).forEach(sql -> run(session, sql));
      assertEquals(text, run(session, "SHOW CREATE TABLE t"));
    }
  }

  private record Words(String name, AtomicInteger searches) implements IndexKind {
    @Override
    public void validate(Table table, Index index) {
      if (index.columns().size() != 1) {
        throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "one column only");
      }
    }

    @Override
    public List<byte[]> terms(Index index, Object[] values) {
      return Stream.of(String.valueOf(values[0]).split(" ", -1))
          .map(word -> word.getBytes(UTF_8))
          .toList();
    }

    @Override
    public boolean supports(String function) {
      return function.equals("has_word");
    }

    @Override
    public List<KeyRange> search(Index index, String function, Object[] constants) {
      searches.incrementAndGet();
      return List.of(KeyRange.prefix(constants[0].toString().getBytes(UTF_8)));
    }
  }

  @Test
  void functions_and_index_kinds_plug_in() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      List<SqlType> texts = List.of(SqlType.TEXT, SqlType.TEXT);
      ScalarFunction.Body hasWord = a -> List.of(a.text(0).split(" ")).contains(a.text(1));
      database.functions().register("has_word", ScalarFunction.of(SqlType.BOOLEAN, texts, hasWord));
      Words words = new Words("words", new AtomicInteger());
      database.register(words);
      check(
          database,
          TABLE
              + """
              INSERT INTO t (s) SELECT concat(a.id, b.id, c.id, d.id) FROM t a, t b, t c, t d
              CREATE INDEX ON t USING words (s, id) => !0A000 one column
              CREATE INDEX ON t USING word (s) => !42704 did you mean "words"
              CREATE INDEX ON t USING words (s)
              BEGIN
              UPDATE t SET s = 'reddish mug' WHERE id = 1
              SELECT id FROM t WHERE has_word(s, 'red') => 3
              b: SELECT id FROM t WHERE has_word(s, 'red') => 1;3
              COMMIT
              """);
      assertEquals(2, words.searches().get());
      database
          .functions()
          .register("broken", ScalarFunction.of(SqlType.TEXT, List.of(), a -> a.text(0)));
      assertTrue(outcome(session, "SELECT broken()").startsWith("!38000 function broken failed"));
    }
  }
}
