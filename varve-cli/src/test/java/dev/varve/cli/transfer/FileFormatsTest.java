package dev.varve.cli.transfer;

import static dev.varve.cli.Loads.expect;
import static dev.varve.cli.transfer.Packed.number;
import static dev.varve.cli.transfer.Packed.row;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.cli.Loads;
import dev.varve.cli.Ran;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Ordinary CSV, workbooks, GeoJSON, vectors and archives.
final class FileFormatsTest {
  /// `a`, `1` and `2` on three lines, in one uncompressed block without a checksum.
  private static final byte[] ZSTD = HexFormat.of().parseHex("28b52ffd0058310000610a310a320a");

  private static final String PLACES =
      """
      {"name": "places", "features": [
        {"type": "Feature", "id": 7, "properties": {"Name": "pier", "geometry": "x"},
         "geometry": {"coordinates": [13.404954, 52.520008], "type": "Point"}},
        {"type": "Feature", "properties": null, "geometry": null}
      ], "bbox": [0, 0, 20, 60], "type": "FeatureCollection"}
      """;

  @AutoClose private final Loads loads = new Loads();
  @TempDir private Path directory;

  private Ran load(String name, byte[] content, String... options) throws IOException {
    Path file = Files.write(directory.resolve(name), content);
    return loads.run(
        Stream.concat(Stream.of("load", file.toString(), "--table=t"), Stream.of(options))
            .toArray(String[]::new));
  }

  private Ran text(String format, String content, String... options) {
    return loads.load(format, content.getBytes(UTF_8), options);
  }

  @Test
  void a_quote_inside_a_field_is_an_ordinary_character() {
    expect(0, "loaded 3", loads.csv("a,b\n5\" nail,\"two\nlines\"\n2\" x 4\",6\"\n\"x\"\"\",y\n"));
    assertEquals(
        "{'a':'5\\' nail','b':'two\\nlines'} {'a':'2\\' x 4\\'','b':'6\\''} {'a':'x\\'','b':'y'}",
        loads.take());
    expect(0, "';'", loads.csv("a;b\n1;\"x,y\"\n2;\"x,z\"\n3;\"u,v\"\n"));
  }

  @Test
  void repeated_names_are_numbered() {
    expect(0, "repeats the name 'n'", loads.csv("n,n,n_1,n\n1,2,3,4\n"));
    assertEquals("{'n':1,'n_2':2,'n_1':3,'n_3':4}", loads.take());
  }

  @Test
  void times_are_typed_unless_they_may_be_durations() {
    expect(
        0,
        "(a time, b time, c text, d text)",
        loads.csv("a,b,c,d\n08:15,12:05 AM,3:45,23:00:00\n23:59:59.5,1:30 pm,12:10,25:00:00\n"));
    assertEquals("{'b':'00:05:00'} {'b':'13:30:00'}", loads.sql("SELECT b FROM t"));
  }

  @Test
  void short_years_are_dates_if_the_file_or_an_option_decides_their_order() {
    String csv = "a,b,c,d\n4/30/99,1/2/03,5-Mar-68,1.2.10\n5/1/00,,6-Mar-69,\n";
    expect(2, "--first-year", loads.csv(csv));
    expect(0, "loaded 2", loads.csv(csv, "--first-year=1969"));
    assertEquals(
        "{'a':'1999-04-30','b':'2003-01-02','c':'2068-03-05','d':'1.2.10'}"
            + " {'a':'2000-05-01','b':null,'c':'1969-03-06','d':null}",
        loads.take());
    expect(0, "add --dates dmy or --dates ymd", loads.csv("a\n24-05-31\n"));
    assertEquals("{'a':'24-05-31'}", loads.take());
    expect(0, "(a date)", loads.csv("a\n24-05-31\n", "--dates=ymd"));
    assertEquals("{'a':'2024-05-31'}", loads.take());
    expect(2, "ambiguous", loads.csv("a,b,c\n13/01/2026,01/13/2026,01/02/2026\n"));
  }

  @Test
  void arrays_of_floats_become_vectors_unless_that_would_damage_them() {
    String rows =
        """
        {"e": [0.123456789012, -1], "ids": [1, 2], "at": [13.4049541, 52.5], "r": [0.5], "s": "[0.5,1]"}
        {"e": [1e-3, 0.5], "ids": [3, 4], "at": [1.5, 2.5], "r": [0.5, 1.5], "s": null}
        """;
    Ran ran = text("jsonl", rows);
    expect(0, "(e vector(2), ids json, at json, r json, s text)", ran);
    expect(0, "rounds 0.123456789012", ran);
    var _ = loads.take();
    expect(0, "(e json,", text("jsonl", rows, "--no-vectors"));
    var _ = loads.take();
    expect(0, "(e vector(3))", loads.csv("e\n\"[0.5, 1.5, 2]\"\n"));
  }

  @Test
  void features_become_rows() {
    expect(0, "geometry point)", text("geojson", PLACES));
    assertEquals(
        "{'id':7,'name':'pier','geometry_property':'x','x':13.404954}",
        loads.sql("SELECT id, name, geometry_property, st_x(geometry) AS x FROM t WHERE id = 7"));
    var _ = loads.take();
    String line = "{\"type\":\"LineString\",\"coordinates\":[[1.10,2],[3,4]]}";
    expect(
        1,
        "line 3 rejected",
        text(
            "geojson",
            "{\"type\":\"Feature\",\"geometry\":" + line + "}\n" + line + "\n{\"a\":1}"));
    assertEquals(
        "{'shape':'SRID=4326;LINESTRING(1.1 2,3 4)'}",
        loads.sql("SELECT DISTINCT st_asewkt(geometry) AS shape FROM t"));
    var _ = loads.take();
    String timed = line.replace("2],", "2,0,7],");
    expect(0, "geometry json)", text("geojson", line + "\n" + timed));
    assertEquals(
        ("{'geometry':" + line + "} {'geometry':" + timed + "}").replace('"', '\''), loads.take());
    expect(
        1, "Nothing was loaded", text("geojson", PLACES.substring(0, PLACES.indexOf("], \"bbox"))));
    expect(
        0, "--format geojson", text("json", "{\"type\": \"FeatureCollection\", \"features\": []}"));
  }

  private static byte[] workbook() throws IOException {
    return Packed.workbook(
        row(1, "Read me") + row(2, "a_x000D_b"),
        row(1, "Stock")
            + row(3, "Item", "Price", "Day", "Seen", "At", "Zip", "Sum")
            + row(
                4,
                "'=a, \"b\"",
                number(0, "1.2339999999999999858"),
                number(1, "46053"),
                number(2, "46053.75"),
                number(3, "0.5"),
                number(4, "2134"),
                " ><f>1+1</f><v>2</v>")
            + row(6, "short", " t='e'><v>#N/A</v>"),
        row(1, "only") + row(2, " t='b'><v>1</v>"));
  }

  @Test
  void a_sheet_loses_its_units_and_totals() throws IOException {
    byte[] book =
        Packed.workbook(
            row(1, "Item", "Weight")
                + row(2, "-", "kg")
                + row(3, "a", number(0, "0.1"))
                + row(4, "b", number(0, "0.2"))
                + row(5, "Total", number(0, "0.30000000000000004")));
    expect(0, "loaded 2 rows", load("book.xlsx", book));
    assertEquals("{'item':'a','weight':0.1} {'item':'b','weight':0.2}", loads.rows());
  }

  @Test
  void a_sheet_keeps_the_meaning_of_its_cells() throws IOException {
    Ran ran = load("book.xlsx", workbook());
    expect(0, "reading the sheet 'S2'", ran);
    expect(0, "cell B6 has an error value", ran);
    assertEquals(
        "{'item':''=a, \\'b\\'','price':1.234,'day':'2026-01-31','seen':'2026-01-31 18:00:00',"
            + "'at':'12:00:00','zip':'02134','sum':2}",
        loads.sql("SELECT * FROM t WHERE item <> 'short'; DROP TABLE t"));
    expect(0, "loaded 1 row", loads.load("xlsx", workbook(), "--sheet=s3"));
    assertEquals("{'only':true}", loads.take());
    expect(0, "loaded 1 row", load("book.xlsx", workbook(), "--sheet=S1"));
    assertEquals("{'read_me':'a\\rb'}", loads.take());
    expect(2, "has no sheet 'x'", load("book.xlsx", workbook(), "--sheet=x"));
    expect(2, "does not apply to a workbook", load("book.xlsx", workbook(), "--delimiter=;"));
    expect(2, "expands to more than", load("book.xlsx", workbook(), "--max-expanded-size=1KiB"));
    expect(2, "more rows", load("book.xlsx", Packed.workbook(row(2_000_000_000, "a"))));
  }

  @Test
  void archives_are_unpacked_within_limits() throws IOException {
    expect(0, "loaded 2 rows", load("a.csv.zst", ZSTD));
    byte[] one = Packed.zip("README", "", "__MACOSX/._a.csv", "x", "../in/a.csv.zst", ZSTD);
    expect(0, "reading ../in/a.csv.zst", load("one.zip", one));
    byte[] two = Packed.zip("a.csv", "a\n3\n", "b.tsv", "a\n" + "4\n".repeat(1000));
    expect(2, "--entry: a.csv, b.tsv", load("two.zip", two));
    expect(0, "loaded 1 row", load("two.zip", two, "--entry=a.csv"));
    expect(2, "expands", load("two.zip", two, "--entry=b.tsv", "--max-expanded-size=1KiB"));
    expect(3, "truncated or corrupt", load("cut.zip", Arrays.copyOf(two, two.length - 30)));
    expect(3, "truncated or corrupt", load("cut.csv.zst", Arrays.copyOf(ZSTD, ZSTD.length - 1)));
    byte[] nested = one;
    for (int i = 0; i < 3; i++) {
      nested = Packed.zip("inner.zip", nested);
    }
    expect(2, "packed more than 3 times", load("nested.zip", nested));
    assertEquals("{'count':5}", loads.sql("SELECT count(*) FROM t"));
  }

  @Test
  void unsupported_files_are_named_by_their_format() throws IOException {
    Map<String, String> heads =
        Map.of(
            "\u00d0\u00cf\u0011\u00e0\u00a1\u00b1\u001a\u00e1\0", "Excel 97-2003",
            "\u00fd7zXZ\0", "xz",
            "12345678DUCK@\0", "DuckDB",
            "ARROW1\0\0", "Arrow",
            "PGDMP\1", "pg_restore");
    for (Map.Entry<String, String> head : heads.entrySet()) {
      expect(2, head.getValue(), load("data.csv", head.getKey().getBytes(ISO_8859_1)));
      expect(2, head.getValue(), loads.run("import", directory.resolve("data.csv").toString()));
    }
    expect(2, "OpenDocument", load("a.ods", Packed.zip("META-INF/manifest.xml", "")));
    expect(0, "loaded 1 row", load("text.csv", "PGDMP,b\n1,2\n".getBytes(UTF_8)));
    expect(
        3,
        "is not a Varve export",
        loads.run("import", Files.write(directory.resolve("x"), new byte[99]).toString()));
    expect(2, "varve load", loads.run("import", directory.resolve("text.csv").toString()));
  }

  @Test
  void damaged_files_cause_no_internal_error() throws IOException {
    Random random = new Random(1);
    String sheet = row(1, "a", "b") + row(2, number(1, "46053"), " t='b'><v>1</v>");
    for (int round = 0; round < Samples.size(6, 400); round++) {
      byte[] xml = damage(sheet.getBytes(UTF_8), random);
      for (Ran ran :
          List.of(
              loads.load("xlsx", Packed.workbook(new String(xml, UTF_8))),
              loads.load("csv", damage(Packed.zip("a.csv.zst", ZSTD), random)),
              loads.load("geojson", damage(PLACES.getBytes(UTF_8), random)))) {
        assertFalse(ran.err().contains("internal error"), ran::toString);
      }
      var _ = loads.sql("DROP TABLE IF EXISTS t");
    }
  }

  private static byte[] damage(byte[] bytes, Random random) {
    bytes[random.nextInt(bytes.length)] = bytes[random.nextInt(bytes.length)];
    return bytes;
  }
}
