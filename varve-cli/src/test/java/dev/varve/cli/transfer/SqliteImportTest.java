package dev.varve.cli.transfer;

import static dev.varve.cli.Loads.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.cli.Loads;
import dev.varve.cli.Ran;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// SQLite databases and dumps.
final class SqliteImportTest {
  private static final String START = "PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n";
  private static final String SHOP =
      """
      CREATE TABLE [Order Lines] (part REFERENCES Parts ON DELETE CASCADE, n INT CHECK (n > 0), any);
      INSERT INTO "Order Lines" VALUES (1, 2, 'a;b'), (2, 3, 4.5); -- it's a comment;
      CREATE TABLE Parts (Id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT NOT NULL UNIQUE,
        price DECIMAL(8, 2), sold BOOLEAN DEFAULT 0, made DATETIME DEFAULT CURRENT_TIMESTAMP,
        due DATE, image BLOB);
      INSERT INTO Parts VALUES (1, 'it''s', 1.1, 1, '2026-01-31 10:00:00', 'soon', X'00ff');
      INSERT INTO Parts VALUES (2, 'gear', 3, NULL, NULL, '2026-02-01', NULL);
      DELETE FROM sqlite_sequence;
      INSERT INTO sqlite_sequence VALUES ('Parts', 9);
      CREATE INDEX by_price ON Parts (price DESC, name);
      CREATE VIEW cheap AS SELECT * FROM Parts;
      """;
  private static final String TRIGGER =
      "CREATE TRIGGER touch AFTER INSERT ON Parts BEGIN SELECT CASE 1 WHEN 1 THEN 2 END; DELETE"
          + " FROM Parts; END;";

  @AutoClose private final Loads loads = new Loads();
  @TempDir private Path directory;

  private Ran dump(String statements, String... options) throws IOException {
    String file = Files.writeString(directory.resolve("dump"), START + statements).toString();
    return loads.run(
        Stream.concat(Stream.of("import", file), Stream.of(options)).toArray(String[]::new));
  }

  private void checkShop(Ran ran) {
    expect(0, "loaded 2 rows into table order_lines", ran);
    assertEquals("{'count':2}", loads.sql("SELECT count(*) FROM cheap"));
    expect(2, "23514", loads.run("sql", "UPDATE order_lines SET n = 0"));
    assertFalse(ran.err().contains("warning"), ran::toString);
    assertEquals(
        "{'id':1,'name':'it's','price':1.1,'sold':true,'made':'2026-01-31 10:00:00','due':'soon',"
            + "'image':'\\\\x00ff'}",
        loads.sql("SELECT * FROM parts WHERE id = 1"));
    assertEquals(
        "{'id':10,'sold':false,'dated':true}",
        loads.sql(
            "INSERT INTO parts (name) VALUES ('new') RETURNING id, sold, made > '2020-01-01' AS"
                + " dated"));
    expect(2, "23505", loads.run("sql", "INSERT INTO parts (name) VALUES ('gear')"));
    assertEquals(
        "{'part':2,'n':3,'any':'4.5'}",
        loads.sql("DELETE FROM parts WHERE id = 1; SELECT * FROM order_lines"));
    expect(0, "by_price", loads.run("sql", "SHOW INDEXES"));
  }

  @Test
  void a_dump_given_to_sql_becomes_tables_with_their_keys() throws IOException {
    Path file = Files.writeString(directory.resolve("shop.sql"), START + SHOP + "COMMIT;\n");
    checkShop(loads.run("sql", "-f", file.toString()));
    expect(2, "exists already", loads.run(Files.readAllBytes(file), "sql"));
    Path zip =
        Files.write(directory.resolve("a.zip"), Packed.zip("a.sql", Files.readAllBytes(file)));
    expect(2, "exists already", loads.run("import", zip.toString()));
  }

  @Test
  void the_trigger_of_a_dump_is_named_and_never_fires() throws IOException {
    String statements =
        SHOP.replace("INSERT INTO Parts VALUES (2", TRIGGER + "INSERT INTO Parts VALUES (2")
            + "COMMIT;";
    expect(2, "the trigger touch", dump(statements));
    checkShop(dump(statements, "--skip-unsupported"));
  }

  @Test
  void a_database_is_read_with_its_log_and_left_unchanged() throws IOException, SQLException {
    Path file = directory.resolve("shop #1?.db");
    try (Connection sqlite = DriverManager.getConnection("jdbc:sqlite:" + file.toUri());
        Statement statement = sqlite.createStatement()) {
      statement.execute("PRAGMA journal_mode = WAL");
      statement.executeUpdate(SHOP);
      checkShop(loads.run("import", file.toString()));
    }
    byte[] before = Files.readAllBytes(file);
    expect(1, "1 row into", loads.run("load", file.toString(), "--table=order_lines"));
    expect(2, "has no table 'x'", loads.run("load", file.toString(), "--table=x"));
    assertArrayEquals(before, Files.readAllBytes(file));
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(List.of(file), files.toList());
    }
    expect(3, "SQLite cannot read", loads.load("sqlite", Arrays.copyOf(before, 5000)));
  }

  @Test
  void a_dump_that_is_cut_off_or_leaves_its_database_loads_nothing() throws IOException {
    Path other = directory.resolve("other.db");
    expect(2, "ends before its COMMIT", dump(SHOP));
    expect(2, "ends inside quotes", dump("CREATE TABLE t (a); INSERT INTO t VALUES ('x"));
    expect(2, "line 3: this is not", dump("ATTACH '" + other + "' AS o; COMMIT;"));
    expect(2, "line 3: this is not", dump("VACUUM INTO '" + other + "'; COMMIT;"));
    assertFalse(Files.exists(other));
    String endless =
        START
            + "CREATE TABLE t AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)"
            + " SELECT zeroblob(1000) FROM n; COMMIT;";
    expect(2, "expands", loads.load("sqlite", endless.getBytes(UTF_8), "--max-expanded-size=1MiB"));
    assertEquals("", loads.sql("SHOW TABLES"));
  }

  @Test
  void rows_that_break_a_foreign_key_are_kept_without_it_on_request() throws IOException {
    String statements =
        "CREATE TABLE p (k TEXT PRIMARY KEY); INSERT INTO p VALUES (NULL);"
            + " CREATE TABLE c (k REFERENCES p (k)); INSERT INTO c VALUES ('x'); COMMIT;";
    expect(2, "which some rows violate", dump(statements));
    expect(0, "left out the foreign key from c to p", dump(statements, "--skip-unsupported"));
    assertEquals("{'k':null} {'k':'x'}", loads.sql("TABLE p; TABLE c"));
  }

  @Test
  void damaged_dumps_cause_no_internal_error() throws IOException {
    Random random = new Random(1);
    for (int round = 0; round < Samples.size(6, 400); round++) {
      StringBuilder text = new StringBuilder(SHOP + TRIGGER + "COMMIT;");
      text.setCharAt(random.nextInt(text.length()), "'\"[;-/*( 0".charAt(random.nextInt(10)));
      Ran ran = dump(text.toString(), "--skip-unsupported");
      assertFalse(ran.err().contains("internal error"), ran::toString);
      var _ = loads.sql("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
    }
  }

  @Test
  void a_reserved_word_names_a_new_column_and_matches_a_loaded_one() throws IOException {
    String tables = "CREATE TABLE s ([order] INT); INSERT INTO s VALUES (2); COMMIT;";
    expect(0, "loaded 1", dump(tables));
    assertEquals("{'order':2}", loads.sql("TABLE s"));
    expect(0, "loaded 1", loads.csv("id,order\n1,1\n"));
    expect(0, "loaded 1", loads.run("load", directory.resolve("dump").toString(), "--table=t"));
    assertEquals("{'sum':3}", loads.sql("SELECT sum(order_)::int FROM t"));
  }
}
