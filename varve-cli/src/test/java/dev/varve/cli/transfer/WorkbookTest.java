package dev.varve.cli.transfer;

import static dev.varve.cli.Loads.expect;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Loads;
import dev.varve.cli.input.Expansion;
import dev.varve.cli.input.ZipArchive;
import dev.varve.cli.workbook.Workbook;
import dev.varve.kv.UsageException;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The ways in which programs write a workbook, and damaged ones.
final class WorkbookTest {
  private static final String SHEET = "xl/sheets/one.xml";
  private static final String STYLES = "xl/styles.xml";
  private static final String STRINGS = "xl/sharedStrings.xml";

  @AutoClose private final Loads loads = new Loads();
  @TempDir private Path directory;
  private final List<String> notes = new ArrayList<>();
  private final Map<String, Object> parts =
      new TreeMap<>(
          Map.of(
              "[Content_Types].xml",
              "<Types/>",
              "xl/workbook.xml",
              book(""),
              "xl/_rels/workbook.xml.rels",
              "<Relationships><Relationship Id='a' Target='sheets/one.xml'/></Relationships>"));

  private static String book(String properties) {
    return "<workbook>" + properties + "<sheets><sheet name='s' r:id='a'/></sheets></workbook>";
  }

  private static String sheet(String rows) {
    return "<worksheet><sheetData>" + rows + "</sheetData></worksheet>";
  }

  private byte[] packed() throws IOException {
    return Packed.zip(
        parts.entrySet().stream().flatMap(e -> Stream.of(e.getKey(), e.getValue())).toArray());
  }

  /// Returns the sheet as CSV, with `|` for a line end and apostrophes for quotes.
  private String csv() throws IOException {
    StringWriter out = new StringWriter();
    try (ZipArchive zip = new ZipArchive(Files.write(directory.resolve("b"), packed()), "b")) {
      assertTrue(zip.isWorkbook());
      new Workbook(zip, "b", new Expansion(() -> 0, null), notes::add, _ -> {}).toCsv(null, out);
    }
    return out.toString().strip().replace('\n', '|').replace('"', '\'');
  }

  private String row(String cells) throws IOException {
    parts.put(SHEET, sheet("<row>" + cells + "</row>"));
    return csv();
  }

  private void rejects(String reason, Object sheet) throws IOException {
    parts.put(SHEET, sheet);
    expect(3, reason, loads.load("xlsx", packed()));
  }

  @Test
  void only_the_formats_of_cell_styles_mark_dates() throws IOException {
    parts.put(
        STYLES,
        """
        <styleSheet><numFmts><numFmt numFmtId='170' formatCode='d/m/yy'/>
          <numFmt numFmtId='171' formatCode='#,##0.00 USD'/><numFmt numFmtId='172' formatCode='mm:ss.0'/></numFmts>
        <cellStyleXfs><xf numFmtId='14'/></cellStyleXfs>
        <cellXfs><xf/><xf numFmtId='15'/><xf numFmtId='170'/><xf numFmtId='171'/>
          <mc:AlternateContent><mc:Choice><xf numFmtId='3'/></mc:Choice>
            <mc:Fallback><xf numFmtId='172'/></mc:Fallback></mc:AlternateContent></cellXfs>
        <dxfs><dxf><numFmt numFmtId='15' formatCode='0%'/></dxf><dxf><numFmt numFmtId='170' formatCode='0%'/></dxf>
          <dxf><numFmt numFmtId='0' formatCode='yyyy'/></dxf></dxfs></styleSheet>
        """);
    parts.put(
        SHEET,
        sheet(
            Packed.row(1, "a", "b", "c", "d", "e")
                + "<row><c><v>46053</v></c><c s='1'><v>46053</v></c><c s='2'><v>46054</v></c>"
                + "<c s='3'><v>7</v></c><c s='4'><v>0.5</v></c></row>"));
    expect(0, "(a bigint, b date, c date, d bigint, e time)", loads.load("xlsx", packed()));
    assertEquals(
        "{'a':46053,'b':'2026-01-31','c':'2026-02-01','d':7,'e':'12:00:00'}", loads.take());
    String days = "<c s='1'><v>59</v></c><c s='1'><v>60</v></c><c s='1'><v>61</v></c>";
    assertEquals("1900-02-28,1900-02-29,1900-03-01", row(days));
    parts.put(
        "xl/workbook.xml",
        book("<workbookPr date1904='true'/><extLst><x15:workbookPr date1904='0'/></extLst>"));
    assertEquals("1904-02-29,1904-03-01,1904-03-02", row(days));
  }

  @Test
  void text_is_its_runs_without_guides_or_indentation() throws IOException {
    String rich =
        """
          <r><rPr><b/></rPr><t xml:space='preserve'>東 </t></r>
          <r><t><![CDATA[<京>]]><!--x--></t></r>
          <rPh><t>とう</t></rPh><phoneticPr/>
        """;
    parts.put(
        STRINGS,
        "<sst><si/><si>"
            + rich
            + "</si><si><t>_x005F_x0041_ _x20AC__xD83D__xDE00_ _xD800_</t></si></sst>");
    assertEquals(
        "'東 <京>','東 <京>',,'_x0041_ €😀 _xD800_','#N/A'",
        row(
            "<c t='inlineStr'><is>"
                + rich
                + "</is></c><c t='s'><v>1</v></c><c t='s'><v>0</v></c><c t='s'><v>2</v></c>"
                + "<c t='str'><f>A1</f><v>#N/A</v></c><c t='str'><f>A1</f><v/></c>"));
    assertEquals(List.of(), notes);
  }

  @Test
  void values_need_no_styles_and_keep_their_digits() throws IOException {
    assertEquals(
        "9007199254740993,0.1,'2026-01-31','2026-01-31 08:30:00','n/a',false,5",
        row(
            "<c><v>9007199254740993</v></c><c><v> 1.0000000000000001E-1 </v></c>"
                + "<c t='d'><v>2026-01-31T00:00:00Z</v></c><c t='d'><v>2026-01-31T08:30:00</v></c>"
                + "<c><v>n/a</v></c><c t='b'><v>0</v></c><c s='3'><v>5</v></c>"));
    assertEquals(
        List.of("warning: cell G1 has a missing style; such cells are read as numbers, not dates"),
        notes);
  }

  @Test
  @Tag("slow")
  void formulas_yield_their_saved_results() throws IOException {
    int rows = 20_000;
    String row =
        "<row><c><f t='array' ref='A%d:B%<d'>1&amp;2</f><v>%<d</v></c>"
            + "<c><f t='shared' si='9'/><v>0</v></c></row>";
    parts.put(
        SHEET,
        sheet(
            IntStream.rangeClosed(1, rows).mapToObj(row::formatted).collect(Collectors.joining())));
    assertEquals(
        IntStream.rangeClosed(1, rows).mapToObj(i -> i + ",0").collect(Collectors.joining("|")),
        csv());
    assertEquals("1,", row("<c><v>1</v></c><c><f>A1</f><v/></c>"));
    assertTrue(notes.getFirst().contains("B1 has a formula without a saved result"));
  }

  @Test
  void cells_are_placed_by_their_addresses() throws IOException {
    parts.put(
        SHEET,
        "<x:worksheet xmlns:x='urn:x'><x:sheetData><x:row r='2'><x:c r='C2'><x:v>3</x:v></x:c><x:c"
            + " r='a2'><x:v>1</x:v></x:c><x:c><x:v>2</x:v></x:c></x:row><x:row/><x:row><x:c"
            + " r='B4'><x:v>4</x:v></x:c><x:c r='B4'><x:v>5</x:v></x:c><x:c r='Z4'/></x:row>"
            + "</x:sheetData></x:worksheet>");
    assertEquals("1,2,3||,5,", csv());
    assertEquals(
        List.of("warning: cell B4 appears twice; such cells keep their last value"), notes);
  }

  @Test
  void parts_are_found_by_their_links_in_any_encoding() throws IOException {
    parts.put(
        "xl/_rels/workbook.xml.rels",
        "\uFEFF<Relationships><Relationship Id='a' Target='/XL/my%20sheet.xml'/><Relationship"
            + " Id='b' Type='urn:x/sharedStrings' Target='../words.xml'/></Relationships>");
    parts.put("xl\\My Sheet.xml", sheet("<row><c t='s'><v>0</v></c></row>").getBytes(UTF_16));
    parts.put(
        "words.xml",
        "<?xml version='1.0' encoding='ISO-8859-1'?><sst><si><t>é</t></si></sst>"
            .getBytes(ISO_8859_1));
    assertEquals("'é'", csv());
  }

  @Test
  void escaped_characters_are_not_limited_as_entities() throws IOException {
    String cell = "<c t='str'><v>" + "&amp;".repeat(30_000) + "</v></c>";
    assertEquals(5 * 30_003 - 1, row(cell.repeat(5)).length());
  }

  @Test
  void xml_beyond_the_limits_is_rejected() throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), "hidden");
    rejects(
        "document type",
        "<!DOCTYPE worksheet [<!ENTITY e SYSTEM '%s'>]>".formatted(secret.toUri())
            + sheet(Packed.row(1, "&e;")));
    rejects("cannot be read as an xlsx", sheet("<a>".repeat(101) + "</a>".repeat(101)));
    rejects("more than 1048576", sheet("<!--" + "<".repeat(2 << 20) + "-->"));
    rejects("more than 1048576", sheet(Packed.row(1, "x".repeat(2 << 20))));
    rejects(
        "4096 names",
        sheet(
            IntStream.range(0, 5000).mapToObj("<a%d/>"::formatted).collect(Collectors.joining())));
    rejects("A1 refers to a shared string", sheet("<row><c t='s'><v>0</v></c></row>"));
    rejects("not valid in its encoding", sheet(Packed.row(1, "é")).getBytes(ISO_8859_1));
    rejects("cannot be read as an xlsx", "<worksheet><sheetData>" + Packed.row(1, "a"));
    assertEquals("", loads.sql("SHOW TABLES"));
  }

  @Test
  @Tag("slow")
  void damaged_parts_are_read_or_rejected() throws IOException {
    parts.put(STRINGS, "<?xml version='1.0'?><sst><si><r><t>a_x000D_&lt;</t></r></si></sst>");
    parts.put(
        STYLES,
        "<styleSheet><numFmts><numFmt numFmtId='164' formatCode='[h]:mm'/></numFmts><cellXfs>"
            + "<xf numFmtId='14'/><xf numFmtId='164'/></cellXfs></styleSheet>");
    parts.put(
        SHEET,
        sheet(
            Packed.row(1, "a", " t='s'><v>0</v>", " t='d'><v>2026-01-31</v>")
                + Packed.row(2, Packed.number(0, "46053.5"), Packed.number(1, "1.5e1"))));
    List<String> names = List.of(SHEET, SHEET, STYLES, STRINGS, "xl/workbook.xml");
    String[] inserts = {
      "", "-", "9999999999", "e999", "<", "'", "&#0;", "<!DOCTYPE a [", "<c/>", "\0"
    };
    Random random = new Random(1);
    int read = 0;
    int rounds = Samples.size(400, 20_000);
    for (int round = 0; round < rounds; round++) {
      String name = names.get(random.nextInt(names.size()));
      String whole = String.valueOf(parts.get(name));
      StringBuilder text = new StringBuilder(whole);
      for (int edits = random.nextInt(1, 3); edits > 0; edits--) {
        int at = random.nextInt(text.length());
        text.replace(at, at + random.nextInt(3), inserts[random.nextInt(inserts.length)]);
      }
      parts.put(name, text.toString().getBytes(UTF_8));
      try {
        assertFalse(csv().contains("\uFFFD"));
        read++;
      } catch (IOException e) {
        assertTrue(String.valueOf(e.getMessage()).startsWith("b cannot be read"), text + " " + e);
      } catch (UsageException e) {
        assertTrue(
            String.valueOf(e.getMessage()).matches(".*(no cells|Excel allows)"), e::toString);
      }
      parts.put(name, whole);
    }
    assertTrue(read > 0 && read < rounds);
  }
}
