package dev.varve.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Builds archives and workbooks for tests.
final class Packed {
  private static final String OFFICE = "http://schemas.openxmlformats.org/";

  private Packed() {}

  /// Takes pairs of a name and its text or bytes.
  static byte[] zip(Object... entries) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (int i = 0; i < entries.length; i += 2) {
        out.putNextEntry(new ZipEntry((String) entries[i]));
        out.write(entries[i + 1] instanceof String s ? s.getBytes(UTF_8) : (byte[]) entries[i + 1]);
      }
    }
    return bytes.toByteArray();
  }

  /// Takes the rows of the sheets `S1`, `S2` and so on. The styles 1 to 4 are a date, a date and
  /// time, a time, and five digits.
  static byte[] workbook(String... sheets) throws IOException {
    List<Object> parts = new ArrayList<>();
    StringBuilder names = new StringBuilder();
    StringBuilder links = new StringBuilder();
    for (int i = 1; i <= sheets.length; i++) {
      names.append("<sheet name='S%d' sheetId='%<d' r:id='r%<d'/>".formatted(i));
      links.append("<Relationship Id='r%d' Target='worksheets/sheet%<d.xml'/>".formatted(i));
      parts.add("xl/worksheets/sheet" + i + ".xml");
      parts.add("<worksheet><sheetData>" + sheets[i - 1] + "</sheetData></worksheet>");
    }
    String type = "application/vnd.openxmlformats-officedocument.spreadsheetml.";
    parts.addAll(
        List.of(
            "[Content_Types].xml",
            "<Types><Override PartName='/xl/workbook.xml' ContentType='%ssheet.main+xml'/>"
                    .formatted(type)
                + "<Override PartName='/xl/styles.xml' ContentType='%sstyles+xml'/></Types>"
                    .formatted(type),
            "xl/workbook.xml",
            "<workbook xmlns:r='%sofficeDocument/2006/relationships'><sheets>%s</sheets></workbook>"
                .formatted(OFFICE, names),
            "xl/_rels/workbook.xml.rels",
            "<Relationships>" + links + "</Relationships>",
            "xl/styles.xml",
            "<styleSheet><numFmts><numFmt numFmtId='164' formatCode='00000'/></numFmts><cellXfs>"
                + "<xf numFmtId='0'/><xf numFmtId='14'/><xf numFmtId='22'/><xf numFmtId='21'/>"
                + "<xf numFmtId='164'/></cellXfs></styleSheet>"));
    return zip(parts.toArray());
  }

  /// A cell is text, or else the attributes and content of its element, from a leading space.
  static String row(int number, String... cells) {
    StringBuilder row = new StringBuilder("<row r='" + number + "'>");
    for (int i = 0; i < cells.length; i++) {
      String content =
          cells[i].startsWith(" ") ? cells[i] : " t='inlineStr'><is><t>" + cells[i] + "</t></is>";
      row.append("<c r='" + (char) ('A' + i) + number + "'" + content + "</c>");
    }
    return row + "</row>";
  }

  static String number(int style, String value) {
    return " s='" + style + "'><v>" + value + "</v>";
  }
}
