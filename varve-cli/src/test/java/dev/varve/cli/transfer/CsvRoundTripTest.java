package dev.varve.cli.transfer;

import static dev.varve.cli.Loads.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.cli.Loads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The output of `sql --csv` loads back as it was.
final class CsvRoundTripTest {
  private static final List<String> PARTS =
      List.of(
          "a",
          "1",
          "0",
          "1.10",
          "true",
          "2026-01-02",
          "'",
          "=",
          "+",
          "-",
          "@",
          "\"",
          ";",
          "|",
          " ",
          "\t",
          "\r",
          "\n",
          "#",
          "é",
          "b");

  @AutoClose private final Loads db = new Loads();

  private byte[] export(String... options) {
    return db.run(
            "sql", "SELECT * FROM source", options.length == 0 ? "--quiet" : options[0], "--csv")
        .out();
  }

  @Test
  void every_type_returns_to_an_existing_table() {
    String columns =
        """
        (b boolean, s smallint, l bigint, r real, d double precision, n numeric(7,3), free numeric,
        "=Odd Name" varchar(9), bytes bytea, day date, clock time, ts timestamp, tz timestamptz,
        span interval, u uuid, j json, v vector(2), p point)
        """;
    db.sql("CREATE TABLE source " + columns + "; CREATE TABLE t " + columns);
    db.sql(
        """
        INSERT INTO source VALUES (true, -32768, 9223372036854775807, 0.1, 'NaN', 1.234,
          12345678901234567890.0123456789, '', '\\x00ff', '0001-01-01', '23:59:59.999999',
          '9999-12-31 23:59:59.999999', '1969-12-31 23:59:59.000001Z', '-14 months 3 days 00:00:01.5',
          'ffeeddcc-bbaa-9988-7766-554433221100', '{"a":[1,null]}', [1.5, -2], point(1, 2, 3)),
          (false, 0, -1, '-Infinity', '4.9e-324', 16, -0.5, '-1', '', NULL, NULL, NULL, NULL, NULL,
          NULL, '""', NULL, point(1, 2));
        INSERT INTO source (j) VALUES ('null'), ('-1'), (NULL)
        """);
    expect(0, "loaded 5 rows", db.load("csv", export()));
    assertEquals(db.sql("SELECT * FROM source"), db.rows());
  }

  @Test
  @Tag("slow")
  void random_text_returns_to_a_new_table() {
    for (int seed = 0; seed < 16; seed++) {
      Random random = new Random(seed);
      boolean single = seed % 3 == 0;
      db.sql(single ? "CREATE TABLE source (a text)" : "CREATE TABLE source (a text, b text)");
      for (int row = random.nextInt(6); row >= 0; row--) {
        String values = literal(random) + (single ? "" : ", coalesce(" + literal(random) + ", '')");
        db.sql("INSERT INTO source VALUES (" + values + ")");
      }
      String[] options = seed % 4 == 0 ? new String[] {"--raw"} : new String[0];
      expect(0, "", db.load("csv", export(options), options));
      assertEquals(db.sql("SELECT * FROM source; DROP TABLE source"), db.take(), "seed " + seed);
    }
  }

  private static String literal(Random random) {
    String text =
        random
            .ints(random.nextInt(4), 0, PARTS.size())
            .mapToObj(PARTS::get)
            .collect(Collectors.joining());
    return random.nextInt(6) == 0 ? "NULL" : "'" + text.replace("'", "''") + "'";
  }

  @Test
  void text_stays_safe_in_a_spreadsheet() {
    db.sql("CREATE TABLE source (a text, b text)");
    db.sql("INSERT INTO source VALUES ('+1 2', '''=x'), ('''y', ''), ('a', 'b'), ('12', NULL)");
    assertEquals("a,b\n'+1 2,''=x\n'y,\"\"\n\"a\",b\n\"12\",\n", new String(export(), UTF_8));
    expect(0, "--raw", db.load("csv", export()));
    assertEquals(db.sql("SELECT * FROM source"), db.rows());
    db.run(export(), "load", "-", "--format=csv", "-kk");
    expect(0, "{\"a\":\"+1 2\",\"b\":\"'=x\"}", db.run("get", "-kk", "+1 2"));
  }

  @Test
  void export_counts_its_guards_and_load_removes_exactly_those(@TempDir Path directory)
      throws IOException {
    db.sql(
        """
        CREATE TABLE source (a text, b text);
        INSERT INTO source VALUES (' =1', $$' ＋1$$), (E'\\nx', E'\\u00a0@a'), ($$'tis$$, ' x')
        """);
    Path file = directory.resolve("source.csv");
    expect(0, "4 cells got a leading apostrophe", db.run("export", "" + file, "--table=source"));
    expect(0, "loaded 3 rows", db.load("csv", Files.readAllBytes(file)));
    assertEquals(db.sql("SELECT * FROM source"), db.rows());
  }
}
