package dev.varve.cli.transfer;

import static dev.varve.cli.Loads.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Loads;
import dev.varve.cli.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `load` and `read_csv` read a file right, or store nothing and name the option that decides.
@Tag("slow")
final class DoubtfulFilesTest {
  private static final String SALES = "item,n\ngear,10\nbelt,20\npin,30\n";

  @AutoClose private final Loads db = new Loads();
  @TempDir private Path directory;

  private String file(String csv) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "rows", ".csv"), csv).toString();
  }

  private Ran query(String select, String csv, String options) throws IOException {
    return db.run(
        "sql", "--json", "SELECT %s FROM read_csv('%s'%s)".formatted(select, file(csv), options));
  }

  /// Checks the result for a new table, for an existing one, and for `read_csv`.
  private void reads(String csv, String aggregate, String value) throws IOException {
    reads(csv, aggregate, value, "", "");
  }

  private void reads(String csv, String aggregate, String value, String flag, String option)
      throws IOException {
    String select = "(" + aggregate + ")::text AS v";
    String[] flags = flag.isEmpty() ? new String[0] : flag.split(" ", -1);
    for (int round = 0; round < 2; round++) {
      expect(0, "rejected 0", db.csv(csv, flags));
      assertEquals(
          "{'v':'" + value + "'}",
          db.sql("SELECT " + select + " FROM t; DELETE FROM t").split(" \\{", -1)[0],
          csv);
    }
    db.sql("DROP TABLE t");
    expect(0, "\"v\":\"" + value + "\"", query(select, csv, option.isEmpty() ? "" : ", " + option));
  }

  private void asks(String csv, String flag, String option, String aggregate, String value)
      throws IOException {
    expect(2, flag, db.csv(csv));
    assertEquals("", db.sql("SHOW TABLES"), csv);
    expect(2, option, query(aggregate, csv, ""));
    reads(csv, aggregate, value, flag, option);
  }

  private void asksForTotals(String csv, String sum) throws IOException {
    asks(csv, "--totals skip", "totals = 'skip'", "sum(n)", sum);
  }

  @Test
  void evident_totals_are_left_out() throws IOException {
    for (String label :
        List.of("Total", "Gesamt", "GRAND TOTAL:", "Итого", "合计", "Yhteensä", "Tổng cộng", "Σ")) {
      reads(SALES + label + ",60\n", "sum(n)", "60");
    }
    reads(
        SALES + "\nTotal,60\nAverage,20\n,\nSource: our shop,\nPrinted on Monday.\n",
        "sum(n)",
        "60");
    reads(
        "id;day;n\n1;31.01.2026;1.000,50\n2;01.02.2026;2,25\nSumme;;1.002,75\n",
        "sum(n * id)",
        "1005.00");
    reads(
        "land,town,n\nN,a,101\nN,b,4\nN Total,,105\nS,c,7\nS Total,,7\nGrand Total,,112\n",
        "sum(n)",
        "112");
    reads(SALES + "-----,-----\nTotal,60\n,\n,\n", "sum(n) + count(*)", "63");
    reads("```csv\n" + SALES + "```\n", "sum(n)", "60");
    reads("item,n\na,0.33\nb,0.33\nc,0.33\nTotal,1.00\n", "sum(n)", "0.99");
    reads("item,n\n\"big gear\",10\n\"belt\",20\n\"Total\",30\n", "sum(n)", "30");
    reads(SALES + "Total,60\n", "sum(n)", "120", "--totals keep", "totals = 'keep'");
  }

  @Test
  void doubtful_totals_and_footers_need_a_decision() throws IOException {
    asksForTotals(SALES + ",60\n", "60");
    for (String last :
        List.of(
            "All items,60", "Gesamtumsatz,60", "SHOP,60", "End of report,", "\nConfidential,")) {
      asksForTotals(SALES + last + "\n", "60");
    }
    asksForTotals("item,m,n\na,1,10\nb,2,20\nc,4,30\nShop,7,60\n", "60");
    asksForTotals(SALES + "Total,75\n", "60");
    asksForTotals(SALES + "Average,20\n", "60");
    asksForTotals(SALES + "Source: our shop,\n", "60");
    asksForTotals(SALES + "Rows:,3\n", "60");
    asksForTotals("item,n\nTotal,60\ngear,10\nbelt,20\npin,30\n", "60");
    asksForTotals("id,n\n7,10\n8,20\nAlles,30\n", "30");
    asksForTotals("item,n\ngear,12.5\nbelt,7.25\npin,30.1\nEverything,49.85\n", "49.85");
    asksForTotals("item,n\na,10\nb,20\nSubtotal,30\nc,5\nd,6\nSubtotal,11\nTotal,41\n", "41");
    asksForTotals("item,n\na,10\nb,20\n,30\nc,5\n,5\n,35\n", "35");
    expect(
        2,
        "line 4 and line 7 seem to be subtotals",
        db.csv("item,n\na,110\nb,21\nNorth,131\nc,52\nd,64\nSouth,116\n"));
  }

  @Test
  void coincidences_and_names_are_data() throws IOException {
    reads("item,n\ngear,10\nbelt,20\npin,30\n", "count(*)", "3");
    reads(SALES + "washer,60\n", "count(*)", "4");
    reads("id,item,n\n1,a,120\n2,b,3401\n3,c,95\n4,d,3616\n", "count(*)", "4");
    reads("firm,n\nShell,50\nTotal,20\nEni,9\n", "count(*)", "3");
    reads("id,film\n1,Alien\n2,Heat\n3,Total Recall\n", "count(*)", "3");
    reads("item,n,note\ngear,10,a\nbelt,20,b\npin,30,\n", "count(*)", "3");
    reads(SALES + "washer,\n", "count(*)", "4");
    reads("item,n\n" + "a,1\nb,2\nc,3\n".repeat(30), "count(*)", "90");
    reads("n\n1\n1\n2\n4\n8\n16\n32\n64\n128\n256\n512\n1024\n2048\n", "count(*)", "13");
  }

  @Test
  void the_output_of_a_query_keeps_its_totals() {
    String rows = "(VALUES ('a', 1), ('b', 4), ('Total', 5)) v (item, n)";
    expect(
        0, "loaded 3 rows", db.load("csv", db.run("sql", "--csv", "SELECT * FROM " + rows).out()));
  }

  @Test
  void a_keyspace_gets_no_totals() {
    String[] load = {"load", "-", "--format=csv", "-kk", "--batch=1"};
    expect(2, "--totals skip", db.run((SALES + ",60\n").getBytes(UTF_8), load));
    assertTrue(db.store.findKeyspace("k").isEmpty());
    expect(0, "loaded 3 rows", db.run((SALES + "Total,60\n").getBytes(UTF_8), load));
  }

  @Test
  void doubts_are_found_far_beyond_the_sample() throws IOException {
    String rows =
        IntStream.range(0, 25_000)
            .mapToObj(i -> "p" + i + ";2;01.01.20\n")
            .collect(Collectors.joining("", "item;n;day\n", ""));
    expect(0, "50000", query("sum(n)", rows + "Summe;50.000;\n", ""));
    expect(2, "totals = 'skip'", query("count(*)", rows + ";50000;\n", ""));
    expect(2, "decimal_separator = ','", query("sum(n)", rows + "x;1.000;\n", ""));
    expect(2, "dateformat", query("max(day)", rows + "x;1;02.03.20\n", ""));
    expect(2, "first_year", query("max(day)", rows + "x;1;01.01.68\n", ""));
    db.sql("CREATE TABLE t (item text, n int, day date)");
    expect(2, "Nothing was loaded", db.csv(rows + ";50000;\n"));
    assertEquals("", db.rows());
  }

  @Test
  void rows_of_units_are_part_of_the_header() throws IOException {
    reads("item,n,speed\n,kg,m/s\na,1,2\nb,3,4\n", "sum(n * speed)", "14");
    reads("at,n\nyyyy-mm-dd,[Stück]\n2026-01-02,5\n", "sum(n)", "5");
    reads("t,n\ns,°C\n1,5\nt,n\ns,°C\n2,6\n", "sum(n)", "11");
    asks("item,n\nname,kg\na,1\nb,3\n", "--header-rows 2", "header_rows = 2", "sum(n)", "4");
    asks("item,n\n,Kisten\na,1\nb,3\n", "--header-rows 2", "header_rows = 2", "sum(n)", "4");
    reads("item,n\n,kg\na,1\n", "count(*)", "2", "--header-rows 1", "header_rows = 1");
    reads("item,n\na,tbd\nb,3\n", "count(*)", "2");
    reads("key,value\nhost,alpha\nport,80\n", "count(*)", "2");
    expect(2, "--header-rows must", db.csv(SALES, "--header-rows=2", "--no-header"));
    expect(2, "--header-rows", db.csv(SALES, "--header-rows=9"));
  }

  @Test
  void a_title_as_wide_as_the_table_is_not_its_header() throws IOException {
    asks("Sales report,2026\n" + SALES, "--skip 1", "skip = 1", "sum(n)", "60");
    asks("Report,Sales\nAuthor,Ann\n\n" + SALES, "--skip 3", "skip = 3", "sum(n)", "60");
    asks("Exported:,2026-01-02\nRows:,3\n" + SALES, "--skip 2", "skip = 2", "sum(n)", "60");
    asks("Sales\nn\n1\n2\n", "--skip 1", "skip = 1", "sum(n)", "3");
    asks("Sales,Berlin\n" + SALES, "--skip 1", "skip = 1", "sum(n)", "60");
    asks("Report\n\nn\n1\n2\n", "--skip 2", "skip = 2", "sum(n)", "3");
  }

  @Test
  void thousands_are_never_taken_for_fractions() throws IOException {
    for (String delimiter : List.of(";", "\t", "|", ",")) {
      asks(
          "item;n\na;1.250\nb;12.500\nc;800\n".replace(";", delimiter),
          "--decimal comma",
          "decimal_separator = ','",
          "sum(n)",
          "14550");
    }
    asks("item;n\na;1.234\n", "--decimal point", "decimal_separator = '.'", "sum(n)", "1.234");
    asks("item;n\na;1,250\n", "--decimal comma", "decimal_separator = ','", "sum(n)", "1.250");
    asks(
        "day\tn\n31.01.2026\t1.234\n",
        "--decimal comma",
        "decimal_separator = ','",
        "sum(n)",
        "1234");
    reads("p;n\n1,5;1.250\n2;800\n", "sum(n)", "2050");
    reads("item;n\na;1 250\nb;800\n", "sum(n)", "2050");
    reads("item;n\na;1’250.50\n", "sum(n)", "1250.50");
    reads("item,n\na,\"1,25,000\"\n", "sum(n)", "125000");
    reads("item,n\na,555 123 456\n", "min(n)", "555 123 456");
    reads("p;n\n1,5;1,250\n", "sum(n)", "1.250");
    reads("p,n\n1.5,\"1,250\"\n", "sum(n)", "1250");
    expect(
        2,
        "decimal_separator",
        db.run(
            "sql",
            "SELECT sum(n) FROM read_csv(['%s', '%s'])"
                .formatted(file("a,n\nx,1.5\n"), file("a;n\nx;1.250\n"))));
  }

  @Test
  void three_decimals_are_ordinary() throws IOException {
    reads("item,n\na,1.250\nb,12.500\n", "sum(n)", "13.750");
    reads("item\tn\na\t1.250\nb\t12.500\n", "sum(n)", "13.750");
    reads("n\n1.250\n12.500\n", "sum(n)", "13.750");
    reads("item;n\na;1.250\nb;0.500\n", "sum(n)", "1.750");
    reads("p;n\n0.5;1.250\n", "sum(n)", "1.250");
    reads("item,n\na,1.234\nb,7\n", "sum(n)", "8.234");
  }

  @Test
  void an_existing_table_takes_no_vote_among_notations() {
    db.sql("CREATE TABLE t (a text, n int, x numeric, day date)");
    expect(2, "--decimal comma", db.csv("a,n\nx,1.000\n"));
    expect(2, "--decimal comma", db.csv("a;x\nx;1.250\n"));
    expect(2, "--decimal comma", db.csv("a;x\nx;1,5\nx;2,5\nx;0.5\nx;1.250\n"));
    expect(2, "--dates mdy", db.csv("day\n13/01/2026\n14/01/2026\n01/15/2026\n02/03/2026\n"));
    expect(1, "rejected 2", db.csv("day\n550105\n5 Jan 55 10:00 Europe/Berlin\n"));
    assertEquals("", db.rows());
  }

  @Test
  void a_two_digit_year_never_lands_far_ahead() throws IOException {
    int now = Year.now(ZoneOffset.UTC).getValue();
    String past = "--first-year " + (now - 99);
    String option = "first_year = " + (now - 99);
    for (String date : List.of("3/27/68", "27.03.68", "27-Mar-68", "\"Mar 27, 68\"")) {
      asks("id,day\n1," + date + "\n", past, option, "max(day)", "1968-03-27");
    }
    String soon = "3/27/" + (now + 3) % 100;
    asks("id,born\n1," + soon + "\n", past, option, "max(born)", (now - 97) + "-03-27");
    asks("id,day\n1,3/27/85\n2," + soon + "\n", past, option, "min(day)", (now - 97) + "-03-27");
    reads("id,due\n1," + soon + "\n", "max(due)", (now + 3) + "-03-27");
    reads("id,day\n1,3/27/85\n2,3/27/18\n", "min(day)", "1985-03-27");
    reads(
        "id,day\n1,3/27/68\n", "max(day)", "2068-03-27", "--first-year 2000", "first_year = 2000");
    asks(
        "id,day\n1,01/02/26\n", "--dates dmy", "dateformat = '%d/%m/%Y'", "max(day)", "2026-02-01");
  }

  @Test
  void numbers_with_units_stay_text_with_a_note() {
    Ran ran = db.csv("item,price,street\na,$1.50,1 Main Street\nb,$2,2 Elm Road\n");
    expect(0, "column price stays text because of '$1.50' in line 2", ran);
    assertFalse(ran.err().contains("column street"), ran::toString);
  }
}
