package dev.varve.cli.transfer;

import static dev.varve.cli.Loads.expect;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.cli.Loads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A failed load leaves nothing that spoils the next attempt.
final class LoadRetryTest {
  private static final String THREE = "{'id':1,'s':'a'} {'id':2,'s':'b'} {'id':3,'s':'c'}";

  @AutoClose private final Loads db = new Loads();
  @TempDir Path directory;

  @Test
  void nothing_is_loaded_from_a_file_in_another_encoding() {
    byte[] csv = "id;s;n\n1;a;2\n2;é;1,5\n".getBytes(ISO_8859_1);
    expect(1, "Nothing was loaded", db.load("csv", csv, "--quiet"));
    assertEquals("", db.sql("SHOW TABLES"));
    expect(0, "loaded 2 rows", db.load("csv", csv, "--encoding=windows-1252"));
    byte[] json = "{\"id\":3}\n{\"s\":\"é\"}\n".getBytes(ISO_8859_1);
    expect(1, "Nothing was loaded", db.load("jsonl", json));
    assertEquals("{'id':1,'s':'a','n':2} {'id':2,'s':'é','n':1.5}", db.rows());
    expect(1, "loaded 1 row", db.load("jsonl", json, "--encoding=UTF-8"));
  }

  @Test
  void nothing_is_loaded_from_a_file_that_cannot_be_read_to_its_end() {
    expect(1, "Nothing was loaded", db.load("json", "[{\"a\":1},\n{\"a\":".getBytes(UTF_8)));
    expect(1, "Nothing was loaded", db.csv("a\n1\n" + "x".repeat(2000), "--max-record-size=1KiB"));
    expect(1, "not created", db.csv("a,b\nx\n", "--delimiter=,"));
    assertEquals("", db.sql("SHOW TABLES"));
  }

  @Test
  void a_corrected_file_adds_only_the_missing_rows() {
    for (String option : List.of("--json", "--strict")) {
      expect(1, "line 3 rejected", db.csv("id,s\n1,a\n2,b,x\n3,c\n", option));
      expect(1, "line 3 rejected", db.csv("id,s\n1,a\n2,b,x\n3,c\n", option));
      expect(0, "resuming", db.csv("id,s\n1,a\n2,b\n3,c\n", option));
      assertEquals(THREE, db.sql("SELECT * FROM t ORDER BY id; DROP TABLE t"));
    }
  }

  @Test
  void a_long_file_keeps_values_of_every_length_and_the_lines_of_its_rejections() {
    Random random = new Random(1);
    StringBuilder csv = new StringBuilder("id,s\n");
    long characters = 0;
    for (int id = 1; id <= 12_000; id++) {
      // The values straddle the spool's buffer, and some have the memory to themselves.
      int length = 1 + random.nextInt(id % 4000 == 0 ? 400_000 : id % 300 == 0 ? 20_000 : 40);
      csv.append(id).append(',').append("é".repeat(length)).append(id == 11_111 ? ",x\n" : "\n");
      characters += length;
    }
    expect(1, "line 11112 rejected", db.csv(csv.toString()));
    expect(0, "resuming", db.csv(csv.toString().replace(",x\n", "\n")));
    assertEquals(
        "{'n':12000,'ids':12000,'s':" + characters + "}",
        db.sql("SELECT count(*) n, count(DISTINCT id) ids, sum(length(s)) s FROM t"));
  }

  @Test
  void following_the_advice_adds_no_row_twice() {
    String csv = "id,s\n1,\"a\"\n2,b\n3,c\nsigned\n";
    expect(1, "--skip-footer", db.csv(csv));
    expect(0, "loaded 3 rows", db.csv(csv, "--skip-footer=1"));
    assertEquals(THREE, db.rows());
    expect(0, "loaded 3 rows", db.csv(csv, "--skip-footer=1"));
    assertEquals(THREE + " " + THREE, db.rows());
  }

  @Test
  void a_strict_load_takes_its_types_from_the_whole_file() {
    expect(1, "loaded 1 row", db.csv("id,n\n1,1\nbad\n2,2.5\n", "--strict"));
    expect(0, "loaded 2 rows", db.csv("id,n\n1,1\n2,2.5\n", "--strict"));
  }

  @Test
  void corrected_rows_have_a_say_in_the_types() {
    expect(1, "loaded 1 row", db.csv("n,code,late\n1,12,\n\"2.5,007,3\n"));
    expect(0, "changed column n to numeric", db.csv("n,code,late\n1,12,\n2.5,007,3\n"));
    assertEquals("{'n':1,'code':'12','late':null} {'n':2.5,'code':'007','late':3}", db.take());

    db.sql("CREATE TABLE t (n bigint)");
    db.csv("n\n1\n2.5\n");
    expect(1, "does not fit type bigint", db.csv("n\n1\n2.5\n"));
  }

  @Test
  void a_file_with_only_the_missing_rows_is_appended() {
    db.csv("id,s\n1,a\n2,b\nbad\n");
    expect(0, "loaded 1 row", db.csv("id,s\n3,c\n"));
    assertEquals(THREE, db.rows());
  }

  @Test
  void rows_that_the_user_removed_are_loaded_again() {
    db.sql("CREATE TABLE t (id int, s text)");
    for (String removal : List.of("TRUNCATE t", "DELETE FROM t")) {
      db.csv("id,s\n1,a\n2,b\nbad\n");
      db.sql(removal);
      expect(0, "", db.csv("id,s\n1,a\n2,b\n3,c\n"));
      assertEquals(THREE, db.sql("SELECT * FROM t; DELETE FROM t"));
    }
  }

  @Test
  void doubt_stops_the_load_until_an_option_resolves_it() {
    db.csv("id,s\n1,a\n2,b\nbad\n4,d\n");
    expect(2, "only some of them", db.csv("id,s\n1,a\n2,b\n3,c\n4,edited\n"));
    db.sql("DELETE FROM t WHERE id = 4");
    String csv = "id,s\n1,a\n2,b\n3,c\n4,d\n";
    expect(2, "has changed", db.csv(csv));
    expect(0, "resuming", db.csv(csv, "--resume"));
    assertEquals(THREE, db.take());

    db.csv("id\n1\n2,x\n", "--delimiter=,");
    db.csv("id\n1\n2\n", "--no-resume");
    assertEquals("{'id':1} {'id':1} {'id':2}", db.rows());
  }

  @Test
  @Tag("slow")
  void a_parquet_load_is_resumed() {
    String file = directory.resolve("in.parquet").toString();
    db.run("sql", "VALUES (1, 1.0), (2, 2.5), (3, 3.0)", "--parquet", file);
    db.sql("CREATE TABLE t (column1 int, column2 int)");
    expect(1, "loaded 2 rows", db.run("load", file, "--table=t"));
    expect(0, "loaded 3 rows", db.run("load", file, "--table=t", "--round", "--resume"));
    assertEquals("{'n':3}", db.sql("SELECT count(*) AS n FROM t"));
    db.sql("CREATE TABLE flags (column1 boolean, column2 real)");
    expect(1, "loaded 1 row into table flags, rejected 2", db.run("load", file, "--table=flags"));
  }

  @Test
  void a_dropped_keyspace_is_loaded_from_the_start() throws IOException {
    String file =
        Files.writeString(directory.resolve("in.csv"), "id,s\n1,a\nbad\n2,b\n").toString();
    expect(1, "loaded 1 row", db.run("load", file, "-kk", "--strict"));
    db.run("drop", "-kk");
    db.run("put", "-kk", "other", "entry");
    expect(1, "starting over", db.run("load", file, "-kk"));
    expect(0, "3", db.run("count", "-kk"));
  }

  @Test
  void a_keyspace_that_got_no_row_is_not_kept() throws IOException {
    Path file = Files.writeString(directory.resolve("in.csv"), "id,s\n1,é\n", ISO_8859_1);
    expect(1, "--encoding", db.run("load", file.toString(), "-kk", "--strict"));
    assertEquals(List.of(), db.store.keyspaces());
    Files.writeString(file, "city,id\nx,1\nx,2\n");
    expect(0, "choose another with --key", db.run("load", file.toString(), "-kk"));
  }
}
