package dev.varve.cli.workbook;

import dev.varve.cli.input.Expansion;
import dev.varve.cli.input.RecordReader;
import dev.varve.cli.input.ZipArchive;
import dev.varve.cli.text.Nearest;
import dev.varve.cli.workbook.SheetRows.Field;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Writes a sheet of an xlsx workbook as CSV, so that titles, headers and totals are found as in
/// any other table. Text cells are in quotes, and other cells are not.
///
/// @threads one at a time
public final class Workbook {
  private record Sheet(String name, @Nullable String path, boolean visible) {}

  /// The number of rows with values in a sheet, and their greatest width.
  private static final class Extent {
    final Sheet sheet;
    int rows;
    int columns;

    Extent(Sheet sheet) {
      this.sheet = sheet;
    }
  }

  private final String name;
  private final Expansion expansion;
  private final Consumer<String> notes;
  private final Parts parts;
  private final List<Sheet> sheets = new ArrayList<>();
  private final Styles styles;
  private List<String> shared = List.of();
  private long rowsRead;

  /// Reads everything but the sheets. The caller closes the archive.
  ///
  /// @param progress is called now and then with the number of rows read; it may throw
  public Workbook(
      ZipArchive zip,
      String name,
      Expansion expansion,
      Consumer<String> notes,
      LongConsumer progress)
      throws IOException {
    this.name = name;
    this.expansion = expansion;
    this.notes = notes;
    parts = new Parts(zip, name, expansion, () -> progress.accept(rowsRead));
    String main = parts.find(parts.links(""), "officeDocument", "workbook");
    if (main == null) {
      throw XmlPart.invalid(name, "it has no list of sheets");
    }
    Parts.Links links = parts.links(main);
    styles = new Styles(readSheets(main, links));
    String stylesPath = parts.find(links, "styles", "styles");
    if (stylesPath != null) {
      try (XmlPart xml = parts.open(stylesPath, true)) {
        styles.read(xml);
      }
    }
    String stringsPath = parts.find(links, "sharedStrings", "sharedstrings");
    if (stringsPath != null) {
      try (XmlPart xml = parts.open(stringsPath, true)) {
        shared = Strings.shared(xml);
      }
    }
  }

  /// Lists the sheets, and returns whether their dates count from 1904.
  private boolean readSheets(String path, Parts.Links links) throws IOException {
    boolean from1904 = false;
    try (XmlPart xml = parts.open(path, true)) {
      while (xml.nextChild(1)) {
        if (xml.name().equals("workbookPr")) {
          from1904 |= xml.attribute("date1904").strip().matches("(?i)1|true|on");
        } else if (xml.name().equals("sheets")) {
          while (xml.nextChild(2, "sheet")) {
            sheets.add(
                new Sheet(
                    Strings.unescape(xml.attribute("name")),
                    links.byId().get(xml.attribute("id")),
                    !xml.attribute("state").matches("hidden|veryHidden")));
          }
        }
      }
      xml.finish();
    }
    return from1904;
  }

  /// Converts the named sheet, or else the first visible one that holds a table.
  public void toCsv(@Nullable String wanted, Writer out) throws IOException {
    List<String> names = sheets.stream().map(Sheet::name).toList();
    int index = wanted == null ? 0 : RecordReader.indexOf(names, wanted);
    if (wanted != null && index < 0) {
      throw new UsageException(
          name + " has no sheet '" + wanted + "'; " + Nearest.hint(wanted, names));
    }
    Extent chosen =
        choose(
            wanted == null
                ? sheets.stream().filter(Sheet::visible).toList()
                : List.of(sheets.get(index)));
    if (chosen == null) {
      throw new UsageException(
          (wanted == null ? name : "the sheet '" + wanted + "'") + " has no cells");
    }
    if (wanted == null && sheets.size() > 1) {
      notes.accept(
          "reading the sheet '%s'; --sheet selects one of %s"
              .formatted(chosen.sheet.name, String.join(", ", names)));
    }
    parts.recount();
    write(chosen.sheet, chosen.columns, out);
  }

  /// Prefers a table to a cover sheet with a few lines of text.
  private @Nullable Extent choose(List<Sheet> candidates) throws IOException {
    Extent first = null;
    for (Sheet sheet : candidates) {
      Extent extent = new Extent(sheet);
      read(
          sheet,
          (_, _) -> {},
          (_, fields) -> {
            extent.rows++;
            extent.columns = Math.max(extent.columns, fields.size());
          });
      if (extent.rows > 1 && extent.columns > 1) {
        return extent;
      }
      first = first == null && extent.rows > 0 ? extent : first;
    }
    return first;
  }

  private void read(Sheet sheet, BiConsumer<String, String> warnings, SheetRows.Sink sink)
      throws IOException {
    if (sheet.path == null) {
      throw XmlPart.invalid(name, "it lacks the sheet '" + sheet.name + "'");
    }
    rowsRead = 0;
    try (XmlPart xml = parts.open(sheet.path, false)) {
      SheetRows.Sink counting =
          (number, fields) -> {
            rowsRead++;
            sink.accept(number, fields);
          };
      new SheetRows(xml, shared, styles, warnings, counting).read();
    }
  }

  /// Missing rows become empty lines, so that line numbers in messages are row numbers.
  private void write(Sheet sheet, int width, Writer out) throws IOException {
    Set<String> reported = new HashSet<>();
    long[] lines = {0};
    long[] size = {0};
    read(
        sheet,
        (cell, reason) -> {
          if (reported.add(reason)) {
            notes.accept("warning: cell " + cell + " " + reason);
          }
        },
        (number, fields) -> {
          while (++lines[0] < number) {
            out.write('\n');
          }
          for (int i = 0; i < width; i++) {
            String text = i < fields.size() ? csv(fields.get(i)) : "";
            // Many cells can refer to one long string.
            expansion.check(size[0] += text.length() + 1);
            out.write(text);
            out.write(i == width - 1 ? '\n' : ',');
          }
        });
  }

  private static String csv(Field field) {
    return field.quoted() ? '"' + field.text().replace("\"", "\"\"") + '"' : field.text();
  }
}
