package dev.varve.cli.transfer;

import static dev.varve.cli.Loads.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Loads;
import dev.varve.cli.Ran;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// `load` keeps what a file says, or reports how it read it.
final class LoadInferenceTest {
  @AutoClose private final Loads db = new Loads();

  private void loads(String csv, String note, String rows, String... options) {
    expect(0, note, db.csv(csv, options));
    assertEquals(rows, db.take());
  }

  @Test
  void groups_of_digits_stay_text_without_evidence_of_a_number() {
    String hosts = "ip,ports\n172.116.200.254,\"587,465,993\"\n172.116.200.201,143\n";
    loads(
        hosts,
        "looks like an IP address",
        "{'ip':'172.116.200.254','ports':'587,465,993'} {'ip':'172.116.200.201','ports':'143'}");
    loads("ip;n\n10.100.001.200;1,5\n", "IP address", "{'ip':'10.100.001.200','n':1.5}");
    loads("ip\n10.100.101.200\n", "IP address", "{'ip':'10.100.101.200'}", "--decimal=comma");
    loads("ip,n\n10.100.101.200,1.234\n", "", "{'ip':'10.100.101.200','n':1.234}");
    loads("id\n123.456.789\n", "--decimal comma", "{'id':'123.456.789'}");
  }

  @Test
  void reserved_words_become_names_that_need_no_quotes() {
    expect(0, "order_ text", db.csv("Order,from,From\n1,2,3\n", "--key=order", "--text=order_"));
    expect(0, "loaded 1", db.csv("order,from,From\n4,5,6\n"));
    assertEquals(
        "{'order_':'1','from_':2,'from_2':3} {'order_':'4','from_':5,'from_2':6}",
        db.sql("SELECT order_, from_, from_2 FROM t ORDER BY 1"));
  }

  @Test
  void a_reserved_word_does_not_take_the_name_of_another_heading() {
    expect(0, "loaded 1", db.csv("order,order_\n1,2\n"));
    expect(0, "loaded 1", db.csv("order_,order\n4,3\n"));
    assertEquals("{'order':1,'order_':2} {'order':3,'order_':4}", db.sql("TABLE t ORDER BY 1"));
  }

  @Test
  void an_existing_column_named_by_a_reserved_word_takes_its_values() {
    var _ = db.sql("CREATE TABLE t (\"order\" int, order_ int)");
    loads("Order,order_\n1,2\n", "", "{'order':1,'order_':2}");
  }

  @Test
  void evident_thousands_are_read_and_reported() {
    loads("n\n123.456.789\n", "read '123.456.789' as", "{'n':123456789}", "--decimal=comma");
    loads("n\n\"1,234,567\"\n\"2,000\"\n", "read '1,234,567' as", "{'n':1234567} {'n':2000}");
    loads("n\n\"1,234.5\"\n", "read '1,234.5' as 1234.5", "{'n':1234.5}");
    expect(2, "--decimal comma", db.csv("a;n\nx;12.345\n"));
    loads("n\n1.23457E+11\n", "read '1.23457E+11' as", "{'n':123457000000}");
  }

  @Test
  void versions_and_part_numbers_stay_text() {
    loads(
        "app version,conversion\n1.10,1.10\n1.1,1.1\n",
        "versions",
        "{'app_version':'1.10','conversion':1.10} {'app_version':'1.1','conversion':1.1}");
    loads("part,b\n5000-1-12,13.2.4001\n", "", "{'part':'5000-1-12','b':'13.2.4001'}");
    loads("at\n2026-01-02 13:00 AM\n", "", "{'at':'2026-01-02 13:00 AM'}");
    loads("Zip,n\n10115,\"1,234\"\n", "", "{'zip':'10115','n':'1,234'}", "--text=zip,n");
    expect(2, "did you mean 'zip'", db.csv("zip\n1\n", "--text=zap"));
  }

  @Test
  void an_existing_column_rejects_what_it_would_change() {
    db.sql("CREATE TABLE t (r real, d double precision, at timestamp, clock time)");
    Ran exact = db.csv("r,d\n0.1,0.30000000000000004\n16777216,1e+300\n");
    assertFalse(exact.err().contains("warning"), exact::toString);
    expect(1, "16777217 does not fit type real", db.csv("r\n16777217\n"));
    expect(1, "does not fit type double precision", db.csv("d\n9007199254740993\n"));
    expect(1, "does not fit type time", db.csv("clock\n10:00:00.123456789\n"));
    expect(0, "loaded 1 row", db.csv("r\n16777217\n", "--round"));
    db.sql("ALTER DATABASE varve SET timezone = 'Asia/Tokyo'");
    expect(0, "loaded 1 row", db.csv("at\n2026-01-02T10:00:00+02:00\n"));
    assertTrue(
        db.sql("SELECT at::text FROM t WHERE at IS NOT NULL").contains("2026-01-02 17:00:00"));
  }

  @Test
  void a_date_column_takes_no_guess_and_no_relative_date() {
    db.sql("CREATE TABLE t (day date, at timestamp)");
    expect(1, "rejected 2", db.csv("day\n1/2/3\ntoday\ninfinity\n"));
    expect(0, "loaded 1", db.csv("at\n2026-01-02 10:00 Europe/Berlin\n"));
    assertEquals("{'day':'infinity','at':null} {'day':null,'at':'2026-01-02 09:00:00'}", db.rows());
  }

  @Test
  void a_first_row_that_resembles_the_others_is_data() {
    for (String csv :
        List.of(
            "fig,2026-03-02,2.5\nkiwi,2026-03-03,3.5\n",
            "fig,3,10\nkiwi,4,20\n",
            "1,fig\n2,kiwi\n",
            "fig,NA,7\nkiwi,2.5,8\n",
            "fig,fig@example.org\nkiwi,kiwi@example.org\n",
            "\"fig\",\"10:30\"\n\"kiwi\",\"11:30\"\n",
            "# fruit\nfig,1,true\nkiwi,2,false\n")) {
      expect(0, "loaded 2 rows", db.csv(csv));
      assertTrue(db.take().startsWith("{'column1':"), csv);
    }
    expect(
        0,
        "loaded 2 rows",
        db.run("a,1\nb,2\n".getBytes(UTF_8), "load", "-", "--format=csv", "-kk"));
    loads("a,1\nb,2\n", "", "{'a':'b','1':2}", "--header");
    expect(2, "either", db.csv("a\n", "--header", "--no-header"));
  }

  @Test
  void headings_that_are_numbers_or_dates_stay_the_header() {
    loads("land,2019,2020\nx,1.5,2\n", "", "{'land':'x','2019':1.5,'2020':2}");
    loads("land,2026-01-02\nx,1\n", "", "{'land':'x','2026_01_02':1}");
    loads("id,7\n1,2\n", "", "{'id':1,'7':2}");
    loads("size,10,20,30\nx,14,25,36\n", "--no-header", "{'size':'x','10':14,'20':25,'30':36}");
    loads("fig,red\nplum,red\n", "--no-header", "{'fig':'plum','red':'red'}");
  }

  @Test
  void quotes_of_other_programs_do_not_change_types() {
    loads("\"n\",\"s\"\n\"1\",\"\"\n\"\",\"\"\n", "", "{'n':1,'s':null}");
    loads("n,s\n\"1\",\"x\"\n", "", "{'n':1,'s':'x'}");
    loads("n,s\n1,x\n,\n", "skipped 1 empty row", "{'n':1,'s':'x'}");
    loads("n,s\n1,x\n,\n", "", "{'n':1,'s':'x'} {'n':null,'s':null}", "--empty-rows");
    loads("n\n1\n\n", "skipped 1 empty row", "{'n':1}", "--key=n");
    loads("n\n1\n\n", "", "{'n':1}", "--no-empty-rows");
  }

  @Test
  void a_wrong_encoding_option_is_reported() {
    expect(0, "looks like UTF-8", db.csv("name\nJosé\n", "--encoding=windows-1252"));
  }
}
