package dev.varve.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `load --table` reads values as people type them, or says why a column stays text.
final class TableNotationsTest {
  @TempDir Path temporary;

  private Ran load(String csv) throws IOException {
    Path file = Files.writeString(temporary.resolve("in.csv"), csv);
    return Ran.varve(
        "-d", temporary.resolve("store").toString(), "load", file.toString(), "--table", "t");
  }

  @Test
  void reads_unicode_numbers_and_english_month_names() throws IOException {
    load(
        """
        a,b,c,d
        −1.5,31 Jan 2026,"March 4, 2026 1:30 PM",１２ab
        １２．５,01-FEB-2026,Sep 5 2026 08:00,−
        """);
    assertEquals(
        List.of(
            "a,b,c,d",
            "-1.5,2026-01-31,2026-03-04 13:30:00,１２ab",
            "12.5,2026-02-01,2026-09-05 08:00:00,−"),
        Ran.varve("-d", temporary.resolve("store").toString(), "sql", "--csv", "SELECT * FROM t")
            .lines());
  }

  @Test
  void names_an_outlier_in_the_first_row() throws IOException {
    String notes = load("id,price,name\n1,tbd,x\n2,1.5,y\n3,2,4\n").err();
    assertTrue(notes.contains("column price stays text because of 'tbd' in line 2"), notes);
    assertFalse(notes.contains("column name"), notes);
  }

  private List<String> query(String sql) {
    return Ran.varve("-d", temporary.resolve("store").toString(), "sql", "--csv", sql).lines();
  }

  @Test
  void marks_for_missing_numbers_are_null_only_in_numeric_columns() throws IOException {
    String notes =
        load("""
        id,price,region,land,day
        1,n/a,NA,NA,NA
        2,1.5,EU,NA,2026-01-02
        NA, N/A ,n/a,NA,2026-01-03
        """)
            .err();
    assertTrue(notes.contains("column price: read 'n/a' in line 2 as NULL"), notes);
    assertTrue(notes.contains("column day stays text because of 'NA' in line 2"), notes);
    load("id,price,region\n4,#N/A,NA\n");
    assertEquals(
        List.of("ids,prices,total,regions,lands,days", "3,1,1.5,4,3,3"),
        query(
            "SELECT count(id) ids, count(price) prices, sum(price) total, count(region) regions,"
                + " count(land) lands, count(day) days FROM t"));
  }

  @Test
  void read_csv_and_load_read_a_file_alike() throws IOException {
    String csv =
        """
        id;price;total;stock;note;code
        1;1234,50;1.234,50;NA;NA;007
        2;n/a;7;12;x;12
        """;
    load(csv);
    Path file = Files.writeString(temporary.resolve("same.csv"), csv);
    String columns = "SELECT price + 1 AS p, total + 1 AS t, stock + 1 AS s, note, length(code) c";
    List<String> expected = List.of("p,t,s,note,c", "1235.50,1235.50,,NA,3", ",8,13,x,2");
    assertEquals(expected, query(columns + " FROM t ORDER BY id"));
    assertEquals(expected, query(columns + " FROM read_csv('" + file + "') ORDER BY id"));
  }

  @Test
  void nan_and_infinity_keep_a_column_numeric() throws IOException {
    load("a,b,c,d\nnan,1,9007199254740993,Nan\n2.5,-Inf,NaN,inf\n");
    assertEquals(
        List.of("NaN,2,9007199254740994,Nan", "3.5,-Infinity,NaN,inf"),
        query("SELECT a + 1, b + 1, c + 1, d FROM t").subList(1, 3));
  }
}
