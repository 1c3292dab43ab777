package dev.varve.cli.sql;

import dev.varve.cli.console.Console;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import dev.varve.cli.console.Table;
import dev.varve.cli.input.FormulaGuard;
import dev.varve.cli.text.Escapes;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Prints rows as they arrive.
public final class ResultPrinter {
  /// The output formats. `CSV` keeps spreadsheets from running text as a formula.
  public enum Format {
    TABLE,
    JSON,
    CSV,
    RAW_CSV
  }

  /// A table is aligned in pages of about this many characters.
  private static final int PAGE_SIZE = 1 << 19;

  private final Console console;
  private final SqlResult result;
  private final List<ResultColumn> columns;
  private final TypeContext formats;
  private long count;
  private long guarded;

  ResultPrinter(Console console, SqlResult result, TypeContext formats) {
    this.formats = formats;
    this.console = console;
    this.result = result;
    columns = result.columns();
  }

  /// Writes rows as `sql --csv` prints them, and returns their number.
  ///
  /// @param guardedCells is given the number of cells that got an apostrophe
  public static long writeCsv(
      SqlResult result, TypeContext formats, OutputStream out, LongConsumer guardedCells)
      throws IOException {
    Streams streams =
        new Streams(
            InputStream.nullInputStream(),
            out,
            OutputStream.nullOutputStream(),
            false,
            false,
            false,
            Streams.WIDTH,
            Map.of());
    Console file = new Console(streams, new Interruption());
    ResultPrinter printer = new ResultPrinter(file, result, formats);
    long rows = printer.print(Format.CSV, Streams.WIDTH);
    if (rows < 0) {
      throw Objects.requireNonNullElse(file.outputFailure(), new IOException("Broken pipe"));
    }
    guardedCells.accept(printer.guarded);
    return rows;
  }

  /// Returns the number of rows, or -1 if the reader left before the end.
  ///
  /// @param widthMax a table that is wider gets a line for each value instead
  long print(Format format, int widthMax) {
    try {
      switch (format) {
        case TABLE -> table(widthMax);
        case JSON -> json();
        case CSV, RAW_CSV -> csv(format == Format.CSV);
      }
    } finally {
      console.flush();
    }
    return console.isOutputGone() ? -1 : count;
  }

  private @Nullable Object @Nullable [] next() {
    @Nullable Object[] row = console.isOutputGone() ? null : result.next();
    count += row == null ? 0 : 1;
    return row;
  }

  private String text(Object[] row, int column) {
    return Values.toText(row[column], columns.get(column).type(), formats);
  }

  private String[] cells(IntFunction<String> cell) {
    String[] cells = new String[columns.size()];
    Arrays.setAll(cells, cell);
    return cells;
  }

  private void table(int widthMax) {
    long printed = 0;
    boolean expanded = false;
    Object[] row = next();
    do {
      List<String[]> page = new ArrayList<>();
      for (long size = 0; row != null && size < PAGE_SIZE; row = next()) {
        page.add(shown(row));
        size += Arrays.stream(page.getLast()).mapToLong(cell -> cell.length() + 16).sum();
      }
      List<String> lines = aligned(page).lines();
      expanded |= lines.stream().anyMatch(line -> Table.width(line) > widthMax);
      if (expanded) {
        for (String[] cells : page) {
          console.line("-[ row " + ++printed + " ]-");
          console.table(record(cells));
        }
      } else {
        console.lines(lines);
        printed += page.size();
      }
    } while (row != null);
  }

  private String[] shown(Object[] row) {
    return cells(i -> row[i] == null ? "NULL" : text(row, i));
  }

  private Table aligned(List<String[]> page) {
    String alignment = String.join("", cells(i -> columns.get(i).type().isNumeric() ? "r" : "l"));
    Table table = new Table("", alignment).row(cells(i -> columns.get(i).name()));
    table.row(cells(i -> "-".repeat(Table.width(columns.get(i).name()))));
    for (String[] cells : page) {
      if (cells.length == 1) {
        for (String line : cells[0].split("\n", -1)) {
          table.row(line);
        }
      } else {
        table.row(cells);
      }
    }
    return table;
  }

  private Table record(String[] cells) {
    Table table = new Table("", "ll");
    for (int i = 0; i < cells.length; i++) {
      String name = columns.get(i).name();
      for (String line : cells[i].split("\n", -1)) {
        table.row(name, line);
        name = "";
      }
    }
    return table;
  }

  private void json() {
    Set<String> used = new HashSet<>();
    String[] keys = cells(i -> Json.of(unique(columns.get(i).name(), used)) + ":");
    for (Object[] row = next(); row != null; row = next()) {
      StringJoiner line = new StringJoiner(",", "{", "}");
      for (int i = 0; i < keys.length; i++) {
        line.add(
            keys[i]
                + (row[i] instanceof Double d && Double.isFinite(d)
                    ? text(row, i)
                    : Json.of(row[i]).text()));
      }
      console.json(line.toString());
    }
  }

  /// Returns the name, with a number appended if it is already used, and marks the result as used.
  static String unique(String name, Set<String> used) {
    String candidate = name;
    for (int n = 2; !used.add(candidate); n++) {
      candidate = name + "_" + n;
    }
    return candidate;
  }

  private void csv(boolean guard) {
    String header = String.join(",", cells(i -> field(columns.get(i).name(), true, guard)));
    console.verbatim(header);
    for (Object[] row = next(); row != null; row = next()) {
      String[] fields = new String[row.length];
      for (int i = 0; i < row.length; i++) {
        fields[i] = row[i] == null ? "" : field(text(row, i), row[i] instanceof String, guard);
        if (row.length > 1
            && row[i] instanceof String
            && !fields[i].startsWith("\"")
            && CsvDialect.isLabel(fields[i])) {
          fields[i] = '"' + fields[i] + '"';
        }
      }
      String line = String.join(",", fields);
      if (fields.length > 1 && line.equals(header) && !line.startsWith("\"")) {
        // Without quotes, load would skip the row as a repeated header.
        line = '"' + fields[0] + '"' + line.substring(fields[0].length());
      }
      console.verbatim(line);
    }
  }

  private String field(String value, boolean isText, boolean guard) {
    String text = guard && isText ? FormulaGuard.add(value) : value;
    guarded += text.length() - value.length();
    if (guard && console.streams().outIsTerminal()) {
      text = Escapes.printable(text);
    }
    return CsvDialect.needsQuotes(text) || (isText && CsvDialect.needsMark(text))
        ? '"' + text.replace("\"", "\"\"") + '"'
        : text;
  }
}
