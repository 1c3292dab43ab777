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
    String notes = load("id,price,name\n1,n/a,x\n2,1.5,y\n3,2,4\n").err();
    assertTrue(notes.contains("column price stays text because of 'n/a' in line 2"), notes);
    assertFalse(notes.contains("column name"), notes);
  }
}
