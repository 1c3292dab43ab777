package dev.varve.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ParquetCommandsTest {
  @TempDir Path directory;
  private String file;

  @BeforeEach
  void createTable() {
    file = directory.resolve("parts.parquet").toString();
    expect(0, "", "sql", "CREATE TABLE parts AS VALUES (1, 1.25), (2, 3.5), (2, 4)");
  }

  private Ran expect(int code, String part, String... arguments) {
    Ran ran =
        Ran.varve(
            Stream.concat(
                    Stream.of("-d", directory.resolve("store").toString()), Stream.of(arguments))
                .toArray(String[]::new));
    assertEquals(code, ran.code(), ran.toString());
    assertTrue(ran.toString().contains(part), ran.toString());
    return ran;
  }

  @Test
  void a_table_is_exported_and_loaded_with_its_rejected_rows_named() {
    expect(0, "exported 3 rows as Parquet", "export", file, "--table", "Parts");
    expect(2, "already exists", "export", file, "--table", "parts");
    expect(0, "\"loaded\":3", "load", file, "--table", "copy", "--engine", "lsm", "--json");
    expect(0, "lsm", "sql", "SHOW CREATE TABLE copy");
    expect(1, "row 3 rejected", "load", file, "--table", "keyed", "--key", "column1");
    expect(0, "", "sql", "CREATE TABLE whole (column1 INT, column2 INT)");
    expect(1, "rejected 1, in", "load", file, "--table", "whole", "--strict");
    expect(0, "loaded 3 rows", "load", file, "--table", "whole", "--round");
  }

  @Test
  void jsonb_and_char_columns_survive_export_and_load() throws IOException {
    expect(0, "", "sql", "CREATE TABLE t (c char(3), j jsonb); CREATE TABLE lines (LIKE t)");
    expect(0, "", "sql", "INSERT INTO t VALUES ('a', '{\"k\": [1.0]}'), ('', '\"text\"')");
    expect(0, "exported 2 rows", "export", file, "--table", "t");
    expect(0, "(c character(3), j jsonb)", "load", file, "--table", "copy");
    Path lines = directory.resolve("t.jsonl");
    Files.write(lines, expect(0, "", "sql", "TABLE t", "--json").out());
    expect(0, "loaded 2 rows", "load", lines.toString(), "--table", "lines");
    String common = "SELECT count(*) AS n FROM t NATURAL JOIN copy NATURAL JOIN lines";
    expect(0, "{\"n\":2}", "sql", common, "--json");
  }

  @Test
  void a_query_is_written_and_other_statements_are_not_run() {
    expect(2, "exactly one query", "sql", "DELETE FROM parts RETURNING *", "--parquet", file);
    expect(2, "exactly one query", "sql", "SELECT 1; SELECT 2", "--parquet", file);
    expect(2, "either", "sql", "SELECT 1", "--parquet", file, "--csv");
    expect(2, "division by zero", "sql", "SELECT 1 / 0", "--parquet", file);
    String query = "SELECT column1 AS id, sum(column2) AS total FROM parts GROUP BY id;";
    expect(0, "{\"rows\":2,", "sql", query, "--parquet", file, "--json");
    expect(0, "(id integer, total numeric)", "load", file, "--table", "totals");
    expect(0, "2,7.50", "sql", "SELECT * FROM totals", "--csv");
  }

  @Test
  void misuse_and_failures_create_no_file() throws IOException {
    expect(2, "--table NAME", "export", file);
    expect(2, ".parquet", "export", file + ".txt", "--table", "parts");
    expect(2, "did you mean", "export", file, "--table", "prats");
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(List.of(directory.resolve("store")), files.toList());
    }
    Path latin = Files.write(directory.resolve("query.sql"), new byte[] {(byte) 0xE9});
    expect(2, "not valid UTF-8", "sql", "-f", latin.toString(), "--parquet", file);
    expect(2, "there is no file", "load", file, "--table", "t");
    expect(0, "exported", "export", file, "--table", "parts");
    expect(2, "give --table", "load", file, "-k", "t");
    expect(2, "--skip does not apply", "load", file, "--table", "t", "--skip", "1");
  }
}
