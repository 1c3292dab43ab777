package dev.varve.cli.input;

import dev.varve.cli.text.Amounts;
import dev.varve.cli.text.Nearest;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.CellType;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.ReadingOptions;
import org.dhatim.fastexcel.reader.Row;
import org.dhatim.fastexcel.reader.Sheet;
import org.dhatim.fastexcel.reader.SheetVisibility;
import org.jspecify.annotations.Nullable;

/// Writes a sheet of an xlsx workbook as CSV, so that titles, headers and totals are found as in
/// any other table. Text cells are in quotes, and other cells are not.
public final class Workbook {
  private static final int ROWS_MAX = 1 << 20;
  private static final int COLUMNS_MAX = 1 << 14;

  /// Excel allows 32,767 characters in a cell, and XML may spell each with 10.
  private static final int TOKEN_BYTES_MAX = 1 << 20;

  /// Shared strings and styles are held in memory.
  private static final long RESIDENT_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

  private static final Pattern ERROR = Pattern.compile("#(N/A|[A-Z/0_]+[!?])");

  private static final Pattern ESCAPE = Pattern.compile("_x(00\\p{XDigit}{2})_");

  private final String name;
  private final Expansion expansion;
  private final Consumer<String> notes;
  private final LongConsumer progress;
  private final Map<Integer, CellText> meanings = new HashMap<>();
  private final Set<String> reported = new HashSet<>();
  private boolean from1904;

  /// @param progress is called now and then with the number of rows read; it may throw
  public Workbook(String name, Expansion expansion, Consumer<String> notes, LongConsumer progress) {
    this.name = name;
    this.expansion = expansion;
    this.notes = notes;
    this.progress = progress;
  }

  /// Converts the named sheet, or else the first visible one that holds a table.
  public void toCsv(Path file, @Nullable String wanted, Path target) throws IOException {
    checkSizes(file);
    try (ReadableWorkbook book =
            library(() -> new ReadableWorkbook(file.toFile(), new ReadingOptions(true, false)));
        Writer out = Files.newBufferedWriter(target)) {
      from1904 = book.isDate1904();
      List<Sheet> sheets = book.getSheets().toList();
      Extent chosen = choose(candidates(sheets, wanted));
      if (chosen == null) {
        throw new UsageException(
            (wanted == null ? name : "the sheet '" + wanted + "'") + " has no cells");
      }
      if (wanted == null && sheets.size() > 1) {
        notes.accept(
            "reading the sheet '%s'; --sheet selects one of %s"
                .formatted(chosen.sheet.getName(), String.join(", ", names(sheets))));
      }
      write(chosen.sheet, chosen.columns, out);
    }
  }

  /// The number of rows with values in a sheet, and their greatest width.
  private static final class Extent {
    final Sheet sheet;
    int rows;
    int columns;

    Extent(Sheet sheet) {
      this.sheet = sheet;
    }
  }

  /// Prefers a table to a cover sheet with a few lines of text.
  private @Nullable Extent choose(List<Sheet> sheets) throws IOException {
    Extent first = null;
    for (Sheet sheet : sheets) {
      Extent extent = new Extent(sheet);
      forEach(
          sheet,
          row -> {
            extent.rows += usedWidth(row) > 0 ? 1 : 0;
            extent.columns = Math.max(extent.columns, usedWidth(row));
          });
      if (extent.rows > 1 && extent.columns > 1) {
        return extent;
      }
      first = first == null && extent.rows > 0 ? extent : first;
    }
    return first;
  }

  /// Unpacks every part, since the sizes that an archive states prove nothing.
  private void checkSizes(Path file) throws IOException {
    try (ZipArchive zip = new ZipArchive(file, name)) {
      long total = 0;
      long resident = 0;
      byte[] buffer = new byte[1 << 16];
      for (ZipEntry entry : zip.files()) {
        boolean isXml = entry.getName().matches("(?is).*\\.(xml|rels)");
        boolean isResident = entry.getName().matches("(?is).*(strings|styles|workbook)[^/]*");
        try (InputStream in = zip.open(entry)) {
          int token = 0;
          for (int count; (count = in.read(buffer)) >= 0; ) {
            progress.accept(0);
            expansion.check(total += count);
            resident += isResident ? count : 0;
            for (int i = 0; isXml && i < count; i++) {
              token = buffer[i] == '<' ? 0 : token + 1;
            }
            checkMemory(token, resident);
          }
        }
      }
    }
  }

  private void checkMemory(int token, long resident) {
    if (token > TOKEN_BYTES_MAX) {
      throw new UsageException(name + " has a cell of more than " + Amounts.bytes(TOKEN_BYTES_MAX));
    }
    if (resident > RESIDENT_BYTES_MAX) {
      throw new UsageException(
          "the shared strings and styles of %s exceed %s, an eighth of the heap; raise it, for example with VARVE_OPTS=-Xmx4g"
              .formatted(name, Amounts.bytes(RESIDENT_BYTES_MAX)));
    }
  }

  private List<Sheet> candidates(List<Sheet> sheets, @Nullable String wanted) {
    if (wanted == null) {
      return sheets.stream().filter(s -> s.getVisibility() == SheetVisibility.VISIBLE).toList();
    }
    int index = RecordReader.indexOf(names(sheets), wanted);
    if (index < 0) {
      throw new UsageException(
          name + " has no sheet '" + wanted + "'; " + Nearest.hint(wanted, names(sheets)));
    }
    return List.of(sheets.get(index));
  }

  private static List<String> names(List<Sheet> sheets) {
    return sheets.stream().map(Sheet::getName).toList();
  }

  private interface Step<T> {
    T run() throws IOException;
  }

  /// The library reports bad XML with all kinds of exceptions.
  private <T> T library(Step<T> step) throws IOException {
    try {
      return step.run();
    } catch (VarveException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw new IOException(
          name
              + " cannot be read as an xlsx workbook ("
              + e.getMessage()
              + "); open it in a spreadsheet and save it again as xlsx or CSV",
          e);
    }
  }

  private interface RowAction {
    void accept(Row row) throws IOException;
  }

  private void forEach(Sheet sheet, RowAction action) throws IOException {
    try (Stream<Row> stream = library(sheet::openStream)) {
      Iterator<Row> rows = stream.iterator();
      for (long done = 0; library(rows::hasNext); done++) {
        Row row = library(rows::next);
        if (done % 1024 == 0) {
          progress.accept(done);
        }
        if (row.getRowNum() > ROWS_MAX || row.getCellCount() > COLUMNS_MAX) {
          throw new UsageException(name + " has more rows or columns than Excel allows");
        }
        action.accept(row);
      }
    }
  }

  private static int usedWidth(Row row) {
    int width = row.getCellCount();
    while (width > 0 && isEmpty(row.getCell(width - 1))) {
      width--;
    }
    return width;
  }

  private static boolean isEmpty(@Nullable Cell cell) {
    return cell == null
        || (cell.getType() != CellType.FORMULA
            && cell.getType() != CellType.ERROR
            && cell.getText().isEmpty());
  }

  /// Missing rows become empty lines, so that line numbers in messages are row numbers.
  private void write(Sheet sheet, int width, Writer out) throws IOException {
    long[] lines = {0};
    long[] size = {0};
    forEach(
        sheet,
        row -> {
          int used = usedWidth(row);
          if (used == 0) {
            return;
          }
          while (++lines[0] < row.getRowNum()) {
            out.write('\n');
          }
          for (int i = 0; i < width; i++) {
            String field = i < used && !isEmpty(row.getCell(i)) ? field(row.getCell(i)) : "";
            // Many cells can refer to one long string.
            expansion.check(size[0] += field.length() + 1);
            out.write(field);
            out.write(i == width - 1 ? '\n' : ',');
          }
        });
  }

  private String field(Cell cell) {
    Object value = cell.getValue();
    if (cell.getType() == CellType.ERROR
        || (cell.getType() == CellType.FORMULA && ERROR.matcher(cell.getText()).matches())) {
      return missing(cell, "has an error value");
    }
    return switch (value) {
      case null -> missing(cell, "has a formula without a saved result");
      case Boolean truth -> truth.toString();
      case BigDecimal number when Double.isFinite(number.doubleValue()) ->
          meanings
              .computeIfAbsent(
                  cell.getDataFormatId(), id -> CellText.of(id, cell.getDataFormatString()))
              .text(number.doubleValue(), cell.getDataFormatString(), from1904);
      default ->
          cell.getText().isEmpty()
              ? ""
              : '"' + unescape(cell.getText()).replace("\"", "\"\"") + '"';
    };
  }

  /// A workbook spells a control character, such as a carriage return, as `_x000D_`.
  private static String unescape(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(
            code ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 16))));
  }

  private String missing(Cell cell, String reason) {
    if (reported.add(reason)) {
      notes.accept(
          "warning: cell " + cell.getAddress() + " " + reason + "; such cells are read as empty");
    }
    return "";
  }
}
