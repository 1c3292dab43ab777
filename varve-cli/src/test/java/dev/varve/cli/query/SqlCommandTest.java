package dev.varve.cli.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.Loads;
import dev.varve.cli.Ran;
import dev.varve.kv.Store;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `varve sql`, `load --table` and the SQL part of `verify --deep`.
class SqlCommandTest {
  @TempDir Path directory;

  private Ran run(String input, String... arguments) {
    return Ran.withInput(
        input,
        Stream.concat(Stream.of("-d", directory.toString()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private Ran load(String format, String input, String... options) {
    return run(
        input,
        Stream.concat(
                Stream.of("load", "-", "--table", "t", "--format", format), Stream.of(options))
            .toArray(String[]::new));
  }

  private String json(String sql) {
    return run("", "sql", "--json", sql).text().strip().replace('"', '\'');
  }

  private static void expect(int code, String message, Ran ran) {
    assertEquals(code, ran.code(), ran.toString());
    assertTrue(ran.toString().contains(message), ran.toString());
  }

  @Test
  void text_stays_text_in_every_format() {
    String sql = "SELECT -1 AS a, '=1,2' AS a, NULL AS n, chr(27) AS e";
    assertEquals("{'a':-1,'a_2':'=1,2','n':null,'e':'\\u001b'}", json(sql));
    expect(0, "-1,\"'=1,2\",,", run(sql, "sql", "--csv"));
    expect(0, "-1,\"=1,2\",,", run(sql, "sql", "--csv", "--raw"));
    expect(0, "=1,2  NULL  \\x1", run(sql, "sql"));
  }

  @Test
  void script_stops_at_its_first_error_and_gives_the_line() {
    Ran ran =
        run(
"""
CREATE TABLE t (name TEXT);
INSERT INTO t VALUES ('a;\r
b');
SELECT 1; SELECT nmae FROM t;
DROP TABLE t;
""",
            "sql");
    expect(2, "did you mean \"name\"? (line 4, column 18, SQLSTATE 42703)", ran);
    expect(1, "rolled back", run("BEGIN; DELETE FROM t", "sql"));
    assertEquals("{'name':'a;\\r\\nb'}", json("SELECT * FROM t"));
  }

  @Test
  void execute_prints_its_rows_and_a_warning_is_shown() {
    assertEquals("{'n':3}", json("PREPARE p (int) AS SELECT $1 + 1 AS n; EXECUTE p(2)"));
    expect(0, "warning: there is no transaction", run("COMMIT", "sql"));
  }

  @Test
  void load_infers_types_without_damage() {
    expect(
        0,
        "loaded 2 rows",
        load(
            "csv",
"""
Code;Unit Price;Day;Phone;Big;Ok
12;1.234,50;01.02.2026;+4912;12345678901234567890;true
007;3;13.02.2026;;1;FALSE
"""));
    assertEquals(
        "{'code':'12','unit_price':1234.50,'day':'2026-02-01','phone':'+4912','big':12345678901234567890,'ok':true}\n"
            + "{'code':'007','unit_price':3,'day':'2026-02-13','phone':null,'big':1,'ok':false}",
        json("SELECT * FROM t"));
  }

  @Test
  void ambiguous_values_need_an_option() {
    String csv = "day;n\n01/02/2026;1,234\n";
    expect(2, "--dates dmy", load("csv", csv));
    expect(2, "--decimal point", load("csv", csv, "--dates", "mdy"));
    expect(2, "'1.234'", load("csv", "a;b\n1,5;1.234\n"));
    assertEquals("", json("SHOW TABLES"));
    expect(0, "loaded 1 row", load("csv", csv, "--dates", "mdy", "--decimal", "comma"));
    assertEquals("{'day':'2026-01-02','n':1.234}", json("SELECT * FROM t"));
  }

  @Test
  void load_rejects_rows_that_do_not_fit_the_table() {
    expect(1, "line 3 rejected: duplicate key", load("csv", "ID,n\n1,1\n1,2\n", "--key", "id"));
    expect(1, "2.5 does not fit type bigint", load("csv", "n,id\n2.5,2\n3,3\n"));
    expect(2, "no column \"x\"", load("csv", "id,x\n4,4\n"));
    assertEquals("{'id':1,'n':1}\n{'id':3,'n':3}", json("SELECT * FROM t"));
    assertEquals(
        "{'conname':'t_id_not_null'}\n{'conname':'t_pkey'}",
        json("SELECT conname FROM pg_constraint ORDER BY 1"));
  }

  @Test
  void load_keeps_the_types_of_json() {
    expect(
        0,
        "loaded 2 rows",
        load(
            "jsonl",
            "{\"s\":\"1\",\"n\":1e2,\"j\":\"x\"}\n{\"j\":[1],\"s\":\"\",\"late\":true}\n"));
    assertEquals(
        "{'s':'1','n':100,'j':'x','late':null}\n{'s':'','n':null,'j':[1],'late':true}",
        json("SELECT * FROM t"));
  }

  @Test
  void deep_verify_compares_indexes_with_rows() {
    run("CREATE TABLE t (a INT UNIQUE); INSERT INTO t VALUES (1)", "sql");
    expect(0, "with 1 row in 1 table", run("", "verify", "--deep"));
    try (Store store = Varve.open(directory)) {
      store.layerKeyspaces("sql").get("btree").popLast();
    }
    expect(3, "missing entries: 1", run("", "verify", "--deep"));
  }

  @Test
  void values_are_shown_in_the_zone_and_style_of_the_session() {
    try (Loads loads = new Loads()) {
      String query = "SET timezone = 'Asia/Tokyo'; SET DateStyle = German; SELECT to_timestamp(0)";
      Loads.expect(0, "01.01.1970 09:00:00 JST", loads.run("sql", query));
      assertEquals("{'n':'NaN'}", loads.sql("SELECT 'NaN'::numeric AS n"));
    }
  }
}
