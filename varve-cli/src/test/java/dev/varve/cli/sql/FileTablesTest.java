package dev.varve.cli.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `read_csv`, and who may read which files.
class FileTablesTest {
  @TempDir Path outer;
  private Path directory;
  private Database database;
  private Session session;

  @BeforeEach
  void open() throws IOException {
    directory = Files.createDirectories(outer.resolve("files/sub")).getParent();
    database = Database.inMemory();
    database.restrictFiles(directory);
    session = database.session();
    write("a.csv", "Id,day,note,price\n1,2024-01-02,\"x, y\",1.5\n2,2024-01-03,,NA\n");
    write("sub/b.csv", "extra;Id\ntrue;3\n");
  }

  @AfterEach
  void close() {
    database.close();
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(directory.resolve(name), text);
  }

  private String text(String sql) {
    try (SqlResult result = session.execute(sql)) {
      List<String> rows = new ArrayList<>();
      for (Object[] row; (row = result.next()) != null; ) {
        rows.add(Arrays.toString(row));
      }
      return String.join("", rows);
    }
  }

  private String failure(String sql) {
    return assertThrows(SqlException.class, () -> text(sql), sql).state().code();
  }

  @Test
  void types_are_inferred_or_given() throws IOException {
    assertEquals(
        "[1, 2024-01-02, x, y, 1.5][2, 2024-01-03, null, null]",
        text("SELECT * FROM read_csv('a.csv')"));
    assertEquals("[0]", text("SELECT count(note) FROM read_csv('a.csv', nullstr = 'x, y')"));
    assertEquals(
        "[bigint, date, numeric]",
        text(
            "SELECT DISTINCT pg_typeof(id)::text, pg_typeof(day)::text, pg_typeof(price)::text FROM"
                + " read_csv('a.csv')"));
    assertEquals(
        "[1!]",
        text(
            "SELECT \"Id\" || '!' FROM read_csv('a.csv', types => {'id': 'VARCHAR', price:"
                + " 'DOUBLE'}, ignore_errors = true) WHERE price > 0"));
    assertEquals(
        "[2]",
        text(
            "SELECT id FROM read_csv('a.csv', types = {note: 'INT'}, ignore_errors = true)"
                + " WHERE note IS NULL"));
    try (OutputStream out =
        new GZIPOutputStream(Files.newOutputStream(directory.resolve("c.gz")))) {
      out.write("1|02/03/2024|1,5\n".getBytes(StandardCharsets.UTF_8));
    }
    assertEquals(
        "[1, 2024-03-02, 1.50]",
        text(
            "SELECT * FROM read_csv('c.gz', delim = '|', header = false, dateformat = '%d/%m/%Y',"
                + " decimal_separator = ',', columns = {'a': 'INT', 'b': 'DATE', 'c':"
                + " 'DECIMAL(4,2)'})"));
    write("thousands.csv", "id;n\n1;1,234\n");
    assertThrows(SqlException.class, () -> text("SELECT n FROM read_csv('thousands.csv')"));
    assertEquals(
        "[1234]", text("SELECT n FROM read_csv('thousands.csv', decimal_separator = '.')"));
    write("unclear.csv", "price;n\n1,5;1.234\n");
    String unclear =
        assertThrows(SqlException.class, () -> text("SELECT n FROM read_csv('unclear.csv')"))
            .getMessage();
    assertTrue(unclear.contains("add decimal_separator = '.' or decimal_separator"), unclear);
    write("gap.csv", "n\n1\n2\nNA\n");
    assertEquals("[1][2][null]", text("SELECT n FROM read_csv('gap.csv', sample_size = 2)"));
    write("late.csv", "n\n1\n2\nthree\n");
    assertEquals("22P02", failure("SELECT * FROM read_csv('late.csv', sample_size = 2)"));
    assertEquals("[3]", text("SELECT count(n) FROM read_csv('late.csv', sample_size = -1)"));
  }

  @Test
  void a_value_is_rounded_only_on_request() {
    String query =
        "SELECT max(price) FROM read_csv('a.csv', types = {price: 'NUMERIC(3)'}, nullstr = 'NA'%s)";
    assertEquals("22000", failure(query.formatted("")));
    assertEquals("[2]", text(query.formatted(", round = true")));
    assertEquals("22023", failure(query.formatted(", round = 'some'")));
  }

  @Test
  void numbers_stay_exact_while_times_are_rounded() throws IOException {
    write("r.csv", "n,ts\n1.5,2025-01-01 00:00:00\n3,2025-01-01 00:00:00.000000001\n");
    String query =
        "SELECT n FROM read_csv('r.csv', types = ['NUMERIC(3)', 'TIMESTAMP'], round = 'times'%s)"
            + " WHERE ts IS NOT NULL";
    assertEquals("22000", failure(query.formatted("")));
    assertEquals("[3]", text(query.formatted(", ignore_errors = true")));
  }

  @Test
  void lists_and_patterns_are_expanded_on_each_run() throws IOException {
    String all = "SELECT sum(id), count(extra) FROM read_csv('**/*.csv', union_by_name = true)";
    text("CREATE VIEW v AS " + all);
    assertEquals("[6, 1]", text(all));
    write("sub/c.csv", "Id,extra\n4,false\n");
    assertEquals("[10, 2]", text(all));
    assertEquals("[10, 2]", text("TABLE v"));
    text("CREATE VIEW again AS " + text("SELECT pg_get_viewdef('v')").replaceAll("^.|.$", ""));
    assertEquals(
        "[a.csv]", text("SELECT filename FROM read_csv(['a.csv', 'sub/?.csv']) WHERE id = 2"));
    assertEquals("42703", failure("SELECT day FROM read_csv(['a.csv', 'sub/b.csv'])"));
    assertEquals("58030", failure("SELECT * FROM read_csv('*.none')"));
  }

  @Test
  void malformed_calls_fail_with_an_error_of_their_own() {
    String call =
        "SELECT * FROM read_csv ( [ 'a.csv' ] , header = true , types = { 'Id' : 'int' } , names ="
            + " [ 'Id' ] , skip = 0 )";
    List<String> tokens = List.of(call.split(" ", -1));
    Random random = new Random(37);
    for (int i = 0; i < 300; i++) {
      List<String> changed = new ArrayList<>(tokens);
      changed.set(
          4 + random.nextInt(tokens.size() - 4),
          i % 3 == 0 ? "" : tokens.get(random.nextInt(tokens.size())));
      try {
        text(String.join(" ", changed));
      } catch (SqlException e) {
        assertFalse(e.state().code().startsWith("XX"), () -> changed + ": " + e);
      }
    }
    assertEquals("22023", failure("SELECT * FROM read_csv('a.csv', heder = true)"));
  }

  @Test
  void nothing_outside_the_directory_is_read() throws IOException {
    Path other = Files.writeString(outer.resolve("other.csv"), "a\n1\n");
    for (String path :
        List.of("../other.csv", "../missing.csv", "../*", "*/../../*.csv", other.toString())) {
      assertEquals("42501", failure("SELECT * FROM read_csv('" + path + "')"), path);
    }
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createSymbolicLink(directory.resolve("link"), outer);
      assertEquals("42501", failure("SELECT * FROM read_csv('link/other.csv')"));
      assertEquals("42501", failure("SELECT * FROM read_csv('l*/*.csv')"));
    }
    database.restrictFiles(null);
    assertEquals("42501", failure("SELECT * FROM read_csv('a.csv')"));
  }

  @Test
  void only_a_security_definer_function_lends_the_right_to_read() {
    String count = "SELECT count(*) FROM read_csv('a.csv')";
    text("CREATE VIEW v AS " + count);
    text("CREATE FUNCTION plain() RETURNS bigint LANGUAGE sql AS $$" + count + "$$");
    text(
        "CREATE FUNCTION lent() RETURNS bigint LANGUAGE sql SECURITY DEFINER AS $$" + count + "$$");
    text("CREATE ROLE guest");
    text("GRANT SELECT ON v TO guest");
    text("GRANT CREATE ON SCHEMA public TO guest");
    assertEquals("[2]", text("SELECT plain()"));
    text("SET ROLE guest");
    for (String sql :
        List.of(
            count,
            "EXPLAIN " + count,
            "TABLE v",
            "SELECT plain()",
            "CREATE VIEW w AS " + count,
            "CREATE FUNCTION f() RETURNS bigint LANGUAGE sql AS $$" + count + "$$",
            "CREATE FUNCTION f() RETURNS bigint RETURN (" + count + ")")) {
      assertEquals("42501", failure(sql), sql);
    }
    assertEquals("[2]", text("SELECT lent()"));
  }
}
