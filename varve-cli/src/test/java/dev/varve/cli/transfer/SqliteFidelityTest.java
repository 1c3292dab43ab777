package dev.varve.cli.transfer;

import static dev.varve.cli.Loads.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.cli.Loads;
import dev.varve.cli.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A SQLite import keeps each value and rule, or stops until the user accepts its loss.
final class SqliteFidelityTest {
  @AutoClose private final Loads loads = new Loads();
  @TempDir private Path directory;

  private String database(String statements) throws IOException, SQLException {
    Path file = Files.createTempFile(directory, "source", ".db");
    try (Connection sqlite = DriverManager.getConnection("jdbc:sqlite:" + file.toUri());
        Statement statement = sqlite.createStatement()) {
      statement.executeUpdate(statements);
    }
    return file.toString();
  }

  private Ran imported(String statements, String... notes) throws IOException, SQLException {
    Ran ran = loads.run("import", database(statements));
    expect(0, "loaded", ran);
    for (String note : notes) {
      expect(0, note, ran);
    }
    assertEquals(notes.length > 0, ran.err().matches("(?s).*(left out|warning).*"), ran::toString);
    return ran;
  }

  /// Checks that nothing is stored until the option accepts each loss.
  private Ran importedWithout(String statements, String... losses)
      throws IOException, SQLException {
    String file = database(statements);
    Ran stopped = loads.run("import", file);
    expect(2, "--skip-unsupported", stopped);
    assertEquals(
        "", loads.sql("SHOW TABLES; SELECT 1 FROM pg_collation WHERE collname LIKE 'sqlite%'"));
    Ran ran = loads.run("import", file, "--skip-unsupported");
    for (String loss : losses) {
      expect(2, loss, stopped);
      expect(0, "left out " + loss, ran);
    }
    return ran;
  }

  private void rejects(String sql, String message) {
    expect(2, message, loads.run("sql", sql));
  }

  @Test
  void text_that_is_not_utf8_keeps_its_bytes() throws Exception {
    imported(
        """
        CREATE TABLE t (a TEXT DEFAULT '\\x41', b TEXT);
        INSERT INTO t VALUES (CAST(x'61e9' AS TEXT), char(65533)), ('é', 'b');
        """,
        "warning: column a of t becomes bytea because some of its text is not valid UTF-8");
    assertEquals(
        "{'a':'61e9','b':'\ufffd'} {'a':'c3a9','b':'b'} {'a':'5c783431','b':null}",
        loads.sql("INSERT INTO t DEFAULT VALUES; SELECT encode(a, 'hex') AS a, b FROM t"));
  }

  @Test
  void text_of_a_utf16_database_is_text() throws Exception {
    imported(
        "PRAGMA encoding = 'UTF-16le'; CREATE TABLE t (a); INSERT INTO t VALUES ('é' ||"
            + " char(65533))");
    assertEquals("{'a':'é\ufffd'}", loads.rows());
  }

  @Test
  void a_column_gets_a_type_that_holds_all_of_each_value() throws Exception {
    imported(
        """
        CREATE TABLE t (a TIME, b TIME, c DATE, d TIME, e FLOATING POINT, f NUMERIC, g TEXT);
        INSERT INTO t VALUES ('10:00:00+02:00', '2020-01-02 03:04:05', '20200102T030405',
          '23:59:60', 9007199254740993, 9007199254740993, 'a' || char(0) || 'b');
        INSERT INTO t (a, f) VALUES ('11:00', 9e999);
        """);
    assertEquals(
        "{'a':'10:00:00+02','b':'2020-01-02 03:04:05','c':'2020-01-02 03:04:05','d':'23:59:60',"
            + "'e':9007199254740993,'f':'9007199254740993','g':'a\\u0000b'}",
        loads.sql("SELECT a, b, c, d, e, f::text, g FROM t LIMIT 1"));
  }

  @Test
  void the_offset_of_a_timestamp_is_applied_and_reported() throws Exception {
    imported(
        """
        CREATE TABLE t (a DATETIME, b DATETIME);
        INSERT INTO t VALUES ('2020-01-02 10:00+02:00', '2020-01-02 10:00 EST');
        """,
        "left out the UTC offsets of t.a, but not the instants",
        "left out the UTC offsets of t.b, but not the instants");
    assertEquals("{'a':'2020-01-02 08:00:00+00','b':'2020-01-02 15:00:00+00'}", loads.rows());
  }

  @Test
  void an_existing_column_rejects_what_it_would_change() throws Exception {
    var _ =
        loads.sql(
            "CREATE TABLE t (a text, b time, c date, d timestamp(0), e numeric(4, 1), f float8)");
    String file =
        database(
            """
            CREATE TABLE t (a, b, c, d, e, f);
            INSERT INTO t (a) VALUES (CAST(x'e9' AS TEXT));
            INSERT INTO t (b) VALUES ('10:00+02:00'), ('2020-01-02 10:00');
            INSERT INTO t (c) VALUES ('2020-01-02 10:00');
            INSERT INTO t (d) VALUES ('2020-01-02 10:00:00.5'), ('2020-01-02 10:00:00.0000001');
            INSERT INTO t (e) VALUES ('1.25');
            INSERT INTO t (f) VALUES (9007199254740993);
            INSERT INTO t VALUES ('a', '10:00Z', '2020-01-02 00:00', '2020-01-02', '1.50', 3);
            """);
    expect(1, "loaded 1 row into table t, rejected 8", loads.run("load", file, "--table=t"));
  }

  @Test
  void a_default_is_kept_like_a_value() throws Exception {
    importedWithout(
        """
        CREATE TABLE t (a TIME DEFAULT '10:00+02:00', b DATETIME DEFAULT '2020-01-02 10:00+02:00',
          c DATE DEFAULT '2020-01-02 10:00', d TEXT DEFAULT TRUE, e TEXT DEFAULT 007,
          f DATE DEFAULT 'today', g DATETIME DEFAULT CURRENT_DATE, h BLOB DEFAULT x'00ff');
        INSERT INTO t (a, b, c, f, g) VALUES ('09:00', NULL, '2020-01-01', NULL, '2020-01-01 00:00Z');
        """,
        "the default of t.f");
    assertEquals(
        "{'a':'10:00:00+02','b':'2020-01-02 08:00:00+00','c':'2020-01-02 10:00:00','d':'1',"
            + "'e':'7','f':null,'g':'00:00:00','h':'\\\\x00ff'}",
        loads.sql("INSERT INTO t DEFAULT VALUES RETURNING a, b, c, d, e, f, g::time, h"));
  }

  @Test
  void unique_keys_compare_as_their_collations_do() throws Exception {
    imported(
        """
        CREATE TABLE t (a TEXT, b TEXT, c TEXT, n INT, PRIMARY KEY (c COLLATE NOCASE),
          UNIQUE (b COLLATE RTRIM, n));
        CREATE UNIQUE INDEX one_a ON t (a COLLATE NOCASE DESC);
        INSERT INTO t VALUES ('ann', 'b', 'c', 1), ('é', 'B', 'é', 1), ('É', 'b ', 'É', 2);
        """);
    rejects("INSERT INTO t VALUES ('ANN', 'x', 'x', 1)", "one_a");
    rejects("INSERT INTO t VALUES ('x', 'b  ', 'x', 1)", "23505");
    rejects("INSERT INTO t VALUES ('x', 'x', 'C', 1)", "23505");
  }

  @Test
  void a_column_keeps_its_collation() throws Exception {
    imported(
        """
        CREATE TABLE t (a TEXT COLLATE "nocase" UNIQUE, b TEXT COLLATE  BINARY, r COLLATE RTRIM);
        CREATE INDEX by_b ON t (b COLLATE RTRIM);
        CREATE TABLE c (a REFERENCES t (a));
        INSERT INTO t VALUES ('a', 'b', 'r  '), ('é', 'b', ''), ('É', 'b', ''), ('_', 'b', ''), ('B', 'b', '');
        CREATE TABLE k (a TEXT COLLATE NOCASE, PRIMARY KEY (a COLLATE BINARY));
        INSERT INTO k VALUES ('a'), ('A');
        """);
    assertEquals(
        "{'a':'_'} {'a':'a'} {'a':'B'} {'a':'É'} {'a':'é'}",
        loads.sql("SELECT a FROM t ORDER BY a"));
    assertEquals("{'a':'a'}", loads.sql("SELECT a FROM t WHERE a = 'A' AND r = 'r' AND b <> 'B'"));
    assertEquals("{'count':2}", loads.sql("SELECT count(*) FROM k WHERE a = 'a'"));
    rejects("INSERT INTO k VALUES ('A')", "23505");
    var _ = loads.sql("INSERT INTO c VALUES ('A')");
    rejects("INSERT INTO t VALUES ('A')", "23505");
    rejects("INSERT INTO c VALUES ('z')", "23503");
  }

  @Test
  void each_foreign_key_keeps_its_own_deferral() throws Exception {
    imported(
        """
        CREATE TABLE p (id INTEGER PRIMARY KEY);
        CREATE TABLE t (a INT REFERENCES p ON DELETE SET NULL DEFERRABLE INITIALLY DEFERRED,
          b INT REFERENCES p NOT DEFERRABLE INITIALLY DEFERRED /* CHECK (b) */,
          c INT, "deferrable" TEXT DEFAULT 'COLLATE x CHECK (',
          FOREIGN KEY (c) REFERENCES p (id) DEFERRABLE);
        """);
    var _ =
        loads.sql(
            """
            BEGIN; INSERT INTO t (a) VALUES (1); INSERT INTO p VALUES (1); COMMIT;
            BEGIN; SET CONSTRAINTS ALL DEFERRED; INSERT INTO t (c) VALUES (2);
            INSERT INTO p VALUES (2); COMMIT
            """);
    rejects("BEGIN; INSERT INTO t (c) VALUES (3); INSERT INTO p VALUES (3); COMMIT", "23503");
    rejects(
        "BEGIN; SET CONSTRAINTS ALL DEFERRED; INSERT INTO t (b) VALUES (3);"
            + " INSERT INTO p VALUES (3); COMMIT",
        "23503");
  }

  @Test
  void constraints_keep_their_names() throws Exception {
    imported(
        """
        CREATE TABLE t (id INT CONSTRAINT [The Key] PRIMARY KEY, a INT CONSTRAINT has_a NOT NULL,
          b INT, CONSTRAINT one_a UNIQUE (A) CONSTRAINT parent FOREIGN KEY (b) REFERENCES t);
        """);
    assertEquals(
        "{'conname':'has_a'} {'conname':'one_a'} {'conname':'parent'} {'conname':'the_key'}",
        loads.sql(
            "SELECT conname FROM pg_constraint WHERE conname NOT LIKE 't!_%' ESCAPE '!' ORDER BY"
                + " 1"));
  }

  @Test
  void a_name_that_is_taken_does_not_cost_the_rule() throws Exception {
    imported(
        """
        CREATE TABLE t (a INT CONSTRAINT one UNIQUE);
        CREATE TABLE u (a INT CONSTRAINT one UNIQUE, b INT CONSTRAINT zero DEFAULT 0);
        CREATE UNIQUE INDEX "t!" ON u (b);
        """,
        "left out the name one of the unique key of u (a)",
        "left out the name t! of the index t!",
        "left out the name zero of the default of u (b)");
    rejects("INSERT INTO u VALUES (1, 1), (1, 2)", "23505");
    rejects("INSERT INTO u VALUES (1, 1), (2, 1)", "23505");
  }

  @Test
  void conflict_clauses_and_keys_with_null_are_named() throws Exception {
    Ran ran =
        importedWithout(
            """
            CREATE TABLE t (a TEXT PRIMARY KEY ON CONFLICT REPLACE, b NOT NULL ON CONFLICT IGNORE,
              c UNIQUE ON CONFLICT ABORT CONSTRAINT small CHECK (c < 9), UNIQUE (b, c) ON CONFLICT FAIL);
            INSERT INTO t VALUES (NULL, 1, 1);
            """,
            "ON CONFLICT REPLACE of the primary key of t (a)",
            "ON CONFLICT IGNORE of the NOT NULL constraint of t (b)",
            "ON CONFLICT FAIL of the unique key of t (b, c)");
    expect(0, "the primary key of t becomes a unique constraint because it holds NULL", ran);
    rejects("INSERT INTO t VALUES ('a', 2, 9)", "small");
    assertFalse(ran.err().contains("ABORT"), ran::toString);
  }

  @Test
  void a_virtual_table_keeps_its_own_rows() throws Exception {
    importedWithout(
        """
        CREATE VIRTUAL TABLE t USING fts5(body); INSERT INTO t VALUES ('some words');
        CREATE VIRTUAL TABLE words USING fts5(body, content = 't');
        """,
        "the fts5 index of the virtual table t, but not its rows",
        "the virtual table words");
    assertEquals("{'body':'some words'}", loads.take());
    assertEquals("", loads.sql("SHOW TABLES"));
  }

  @Test
  void checks_keep_their_meaning() throws Exception {
    imported(
        """
        CREATE TABLE t (n INTEGER CHECK (n >= 0 -- no debts
          AND typeof(n) = 'integer'), state TEXT CHECK (state IN ("new", 'a  b')),
          done BOOLEAN CHECK (done IN (0, 1)), mail TEXT CHECK (mail LIKE '%@EXAMPLE.org'),
          zip TEXT CHECK (zip GLOB '[0-9][0-9]*'), since DATE CHECK (since >= '2000-01-01'), until DATE,
          doc JSON CHECK (json_valid(doc)), CHECK (t.since <= until), CHECK (10 / n <> 5));
        INSERT INTO t VALUES (0, 'a  b', 1, 'a@example.ORG', '01x', '2020-01-01', '2020-01-02', '{}');
        """);
    for (String change :
        List.of(
            "n = -1",
            "n = 2",
            "state = 'a b'",
            "mail = 'a@b'",
            "zip = '1x'",
            "since = '1999-12-31'",
            "until = '2019-01-01'")) {
      rejects("UPDATE t SET " + change, "23514");
    }
  }

  @Test
  void formulas_and_computed_defaults_are_kept() throws Exception {
    imported(
        """
        CREATE TABLE t (twice AS (total * 2), n INTEGER DEFAULT (1 + 2), price REAL DEFAULT -1e1,
          total REAL GENERATED ALWAYS AS (n * price) STORED, name TEXT DEFAULT "none",
          tag TEXT AS (upper(name) || n) COLLATE NOCASE UNIQUE, at INT DEFAULT (strftime('%s', 'now')));
        INSERT INTO t (n, price, name) VALUES (2, 1.5, 'é');
        """);
    assertEquals(
        "{'twice':6,'total':3,'tag':'é2','dated':true}"
            + " {'twice':-60,'total':-30,'tag':'NONE3','dated':true}",
        loads.sql(
            "INSERT INTO t DEFAULT VALUES; SELECT twice::int, total::int, tag, at > 1700000000 AS"
                + " dated FROM t ORDER BY n"));
  }

  @Test
  void partial_indexes_and_those_on_expressions_are_kept() throws Exception {
    imported(
        """
        CREATE TABLE t (mail TEXT, n INT, gone BOOLEAN);
        CREATE UNIQUE INDEX one_mail ON t (lower(mail) DESC, n + 1) WHERE gone = 0;
        INSERT INTO t VALUES ('Ada', 1, 0), ('ada', 1, 1);
        """);
    rejects("INSERT INTO t VALUES ('ADA', 1, false)", "one_mail");
    var _ = loads.sql("INSERT INTO t VALUES ('ADA', 1, true), ('ADA', 2, false)");
  }

  @Test
  void views_keep_their_meaning() throws Exception {
    imported(
        """
        CREATE TABLE p (id INTEGER PRIMARY KEY, "Full Name" TEXT COLLATE NOCASE);
        CREATE TABLE c (p REFERENCES p, n INT);
        CREATE TABLE empty (p REFERENCES p);
        INSERT INTO p VALUES (1, 'a'), (2, 'A'), (3, 'b'); INSERT INTO c VALUES (1, 3), (2, 4);
        CREATE VIEW sums AS SELECT lower(x."Full Name") name, sum(n) / 2 AS half, count(*)
          FROM p x LEFT JOIN c ON c.p = x.id GROUP BY 1 HAVING count(*) > 0;
        CREATE VIEW top (who, half, n) AS SELECT s.* FROM sums AS s ORDER BY half LIMIT 2;
        """);
    assertEquals(
        "{'who':'b','half':null,'n':1} {'who':'a','half':3,'n':2}", loads.sql("TABLE top"));
  }

  @Test
  void a_rule_without_an_exact_equivalent_stops_the_import() throws Exception {
    importedWithout(
        """
        CREATE TABLE t (a TEXT COLLATE NOCASE CHECK (hex(a) <> ''), b AS (printf('%d', a)),
          c DEFAULT (random()), d REFERENCES absent);
        CREATE INDEX by_hex ON t (hex(a));
        CREATE VIEW v AS SELECT a FROM t UNION SELECT 1;
        CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT 1; END;
        INSERT INTO t (a) VALUES ('7');
        """,
        "the CHECK constraint of t (hex(a) <> ''): the function hex",
        "the formula of t.b",
        "the default of t.c",
        "the foreign key from t to absent",
        "the index by_hex",
        "the view v",
        "the trigger g");
    assertEquals("{'b':'7'}", loads.sql("SELECT b FROM t"));
  }

  @Test
  void a_rule_that_the_rows_break_leaves_nothing_behind() throws Exception {
    importedWithout(
        """
        PRAGMA ignore_check_constraints = ON;
        CREATE TABLE t (a TEXT COLLATE NOCASE, n INT CHECK (n > 0)); INSERT INTO t VALUES ('a', 0);
        CREATE VIEW one AS SELECT 1 AS n;
        """,
        "the CHECK constraint of t (n > 0)");
  }

  @Test
  void a_dump_has_its_virtual_tables_too() throws IOException {
    String dump =
        """
        PRAGMA foreign_keys=OFF;
        BEGIN TRANSACTION;
        PRAGMA writable_schema=ON;
        INSERT INTO sqlite_schema(type,name,tbl_name,rootpage,sql)VALUES('table','t','t',0,'CREATE VIRTUAL TABLE t USING fts3(body)');
        INSERT INTO sqlite_master(type,name,tbl_name,rootpage,sql)VALUES('table','v','v',0,'CREATE VIRTUAL TABLE v USING other(''a'')');
        CREATE TABLE IF NOT EXISTS 't_content'(docid INTEGER PRIMARY KEY, 'c0body');
        INSERT INTO t_content VALUES(1,'some words');
        CREATE TABLE IF NOT EXISTS 't_segments'(blockid INTEGER PRIMARY KEY, block BLOB);
        PRAGMA writable_schema=OFF;
        COMMIT;
        """;
    expect(2, "--skip-unsupported", loads.run(dump.getBytes(UTF_8), "sql"));
    expect(
        0,
        "left out the virtual table v",
        loads.run(
            "import",
            Files.writeString(directory.resolve("dump"), dump).toString(),
            "--skip-unsupported"));
    assertEquals("{'body':'some words'}", loads.take());
    assertEquals("", loads.sql("SHOW TABLES"));
  }

  @Test
  void one_table_is_loaded_with_a_note_on_its_triggers() throws Exception {
    String file =
        database(
            """
            CREATE TABLE t (a); CREATE VIEW v AS SELECT 1 AS a;
            CREATE TRIGGER mine AFTER INSERT ON T BEGIN SELECT 1; END;
            CREATE TRIGGER other INSTEAD OF INSERT ON v BEGIN SELECT 1; END;
            """);
    expect(2, "the trigger mine", loads.run("load", file, "--table=t"));
    Ran ran = loads.run("load", file, "--table=t", "--skip-unsupported");
    expect(0, "left out the trigger mine", ran);
    assertFalse(ran.err().contains("other"), ran::toString);
    expect(2, "the view v cannot be loaded", loads.run("load", file, "--table=v"));
  }
}
