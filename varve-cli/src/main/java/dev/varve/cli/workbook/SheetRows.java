package dev.varve.cli.workbook;

import dev.varve.kv.UsageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the cells of one sheet, a row at a time.
///
/// @threads one at a time
final class SheetRows {
  private static final int ROWS_MAX = 1 << 20;
  private static final int COLUMNS_MAX = 1 << 14;
  private static final long ROW_CHARS_MAX = Runtime.getRuntime().maxMemory() / 32;
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?\\d++)?");
  private static final Pattern ISO_DATE =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:T00:00(?::00(?:\\.0+)?)?Z?|T(\\d.*?)Z?)?");

  /// A cell's value. Empty text that is not quoted stands for a missing value.
  record Field(String text, boolean quoted) {}

  private static final Field ABSENT = new Field("", false);

  /// Receives a row that has cells, up to its last one. The list is reused.
  interface Sink {
    void accept(int number, List<Field> fields) throws IOException;
  }

  private final XmlPart xml;
  private final List<String> shared;
  private final Styles styles;
  private final BiConsumer<String, String> warnings;
  private final Sink sink;
  private final List<Field> fields = new ArrayList<>();
  private long chars;
  private int row;
  private int column;

  /// @param warnings receives a cell's address, and what was not kept
  SheetRows(
      XmlPart xml,
      List<String> shared,
      Styles styles,
      BiConsumer<String, String> warnings,
      Sink sink) {
    this.xml = xml;
    this.shared = shared;
    this.styles = styles;
    this.warnings = warnings;
    this.sink = sink;
  }

  /// Reads the sheet to its end.
  void read() throws IOException {
    while (xml.nextChild(1, "sheetData")) {
      while (xml.nextChild(2, "row")) {
        moveTo(xml.index(xml.attribute("r"), row + 1));
        column = 0;
        while (xml.nextChild(3, "c")) {
          locate(xml.attribute("r"));
          put(cell());
        }
      }
    }
    flush();
    xml.finish();
  }

  private void moveTo(int number) throws IOException {
    if (number > ROWS_MAX) {
      throw tooLarge();
    }
    if (number != row) {
      flush();
      row = number;
    }
  }

  private void flush() throws IOException {
    if (!fields.isEmpty()) {
      sink.accept(row, fields);
      fields.clear();
      chars = 0;
    }
  }

  /// Moves to an address such as `AB12`. A cell without one follows the previous cell.
  private void locate(String reference) throws IOException {
    String address = reference.replace("$", "");
    int letters = 0;
    int named = 0;
    for (; letters < address.length() && named <= COLUMNS_MAX; letters++) {
      int letter = (address.charAt(letters) | 0x20) - 'a';
      if (letter < 0 || letter >= 26) {
        break;
      }
      named = named * 26 + letter + 1;
    }
    column = letters == 0 ? column + 1 : named;
    if (column > COLUMNS_MAX) {
      throw tooLarge();
    }
    if (letters > 0) {
      moveTo(xml.index(address.substring(letters), row));
    }
  }

  private static UsageException tooLarge() {
    return new UsageException("the sheet has more rows or columns than Excel allows");
  }

  private void put(Field field) throws IOException {
    if (field.text.isEmpty() && (field.quoted || column <= fields.size())) {
      return;
    }
    if ((chars += field.text.length()) > ROW_CHARS_MAX) {
      throw xml.invalid("row " + row + " has more than " + ROW_CHARS_MAX + " characters");
    }
    while (fields.size() < column) {
      fields.add(ABSENT);
    }
    if (!fields.set(column - 1, field).text.isEmpty()) {
      warnings.accept(address(), "appears twice; such cells keep their last value");
    }
  }

  private Field cell() throws IOException {
    String type = xml.attribute("t");
    int style = xml.index(xml.attribute("s"), 0);
    StringBuilder saved = new StringBuilder();
    String inline = null;
    boolean hasFormula = false;
    boolean hasValue = false;
    while (xml.nextChild(4)) {
      switch (xml.name()) {
        case "v" -> {
          hasValue = true;
          xml.appendText(saved);
        }
        case "is" -> inline = Strings.rich(xml);
        case "f" -> hasFormula = true;
        default -> {}
      }
    }
    if (inline != null && (saved.isEmpty() || type.equals("inlineStr"))) {
      return new Field(inline, true);
    }
    if (hasValue && (type.equals("str") || type.equals("inlineStr"))) {
      return new Field(Strings.unescape(saved.toString()), true);
    }
    String value = saved.toString().strip();
    if (value.isEmpty() && !type.equals("e")) {
      return hasFormula ? missing("has a formula without a saved result") : new Field("", true);
    }
    return typed(type, value, style);
  }

  private Field typed(String type, String value, int style) throws IOException {
    return switch (type) {
      case "", "n" -> number(value, style);
      case "s" -> {
        int index = xml.index(value, 0);
        if (index >= shared.size()) {
          throw xml.invalid("cell " + address() + " refers to a shared string that is missing");
        }
        yield new Field(shared.get(index), true);
      }
      case "b" ->
          switch (value) {
            case "1", "true" -> new Field("true", false);
            case "0", "false" -> new Field("false", false);
            default -> new Field(value, true);
          };
      case "d" -> new Field(date(value), true);
      case "e" -> missing("has an error value");
      default -> throw xml.invalid("cell " + address() + " has an unknown type");
    };
  }

  private Field number(String value, int style) {
    if (!NUMBER.matcher(value).matches() || Double.isInfinite(Double.parseDouble(value))) {
      return new Field(value, true);
    }
    if (!styles.has(style)) {
      warnings.accept(address(), "has a missing style; such cells are read as numbers, not dates");
    }
    return new Field(styles.text(value, style), false);
  }

  /// Spells an ISO date like one that is stored as a number.
  private static String date(String value) {
    Matcher date = ISO_DATE.matcher(value);
    return !date.matches()
        ? value.replaceFirst("^T(?=\\d)", "")
        : date.group(1) + (date.group(2) == null ? "" : " " + date.group(2));
  }

  private Field missing(String reason) {
    warnings.accept(address(), reason + "; such cells are read as empty");
    return ABSENT;
  }

  private String address() {
    StringBuilder letters = new StringBuilder();
    for (int rest = column; rest > 0; rest = (rest - 1) / 26) {
      letters.insert(0, (char) ('A' + (rest - 1) % 26));
    }
    return letters.toString() + row;
  }
}
