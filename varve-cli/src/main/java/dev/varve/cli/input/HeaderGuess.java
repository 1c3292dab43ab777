package dev.varve.cli.input;

import dev.varve.cli.input.CsvParser.Cells;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What the first row of delimited text is, judged by how much it resembles the rows below it.
enum HeaderGuess {
  HEADER,
  /// It could be either, and is read as the header.
  UNCLEAR,
  DATA;

  private static final int LENGTH_MAX = 200;
  private static final Pattern YEAR = Pattern.compile("(19|20)\\d\\d");
  private static final Pattern PLAIN_NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");

  /// The forms of a cell. The first that matches applies.
  private enum Shape {
    MISSING("(?i)|-|n/?a|nan|null|none|\\\\N"),
    NUMBER("[-+]?\\p{Sc}?\\.?\\d[\\d.,']*([eE][-+]?\\d+)? ?[%\\p{Sc}]?"),
    UUID("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"),
    /// A date, a time or a telephone number.
    DIGIT_GROUPS("[+(]?\\d[\\d.,:/+() TZ-]*(UTC|[AP]M)?"),
    NAMED_DATE("(\\d\\d?[ -][A-Za-z]{3,9}|[A-Za-z]{3,9}\\.? \\d\\d?,?)[ -]\\d{4}\\b.*"),
    BOOLEAN("(?i)true|false"),
    ADDRESS("[^@\\s]+@[^@\\s]+\\.\\w+|[a-z]+://\\S+"),
    TEXT("(?s).*");

    private final Pattern pattern;

    Shape(String pattern) {
      this.pattern = Pattern.compile(pattern);
    }

    static Shape of(String cell) {
      return Stream.of(values())
          .filter(shape -> cell.length() <= LENGTH_MAX && shape.pattern.matcher(cell).matches())
          .findFirst()
          .orElse(TEXT);
    }
  }

  /// A cell of the first row, and the values below it.
  private record Column(String top, List<String> below, boolean onlyTopIsQuoted) {
    boolean mostly(Shape shape) {
      return 2 * below.stream().filter(cell -> Shape.of(cell) == shape).count() > below.size();
    }

    boolean isTopUnlikeRest() {
      Shape shape = Shape.of(top);
      return switch (shape) {
        case MISSING -> false;
        case TEXT -> !below.isEmpty() && !mostly(Shape.TEXT);
        default -> onlyTopIsQuoted || (!below.isEmpty() && !mostly(shape));
      };
    }

    boolean isYearAboveOtherNumbers() {
      return YEAR.matcher(top).matches() && below.stream().noneMatch(YEAR.asMatchPredicate());
    }

    boolean hasUsualLength() {
      return below.stream().anyMatch(cell -> cell.length() == top.length());
    }
  }

  /// Returns whether a cell is written like a number, a date or a time.
  static boolean isValue(String cell) {
    Shape shape = Shape.of(cell);
    return shape == Shape.DIGIT_GROUPS || shape == Shape.NAMED_DATE || shape == Shape.NUMBER;
  }

  static HeaderGuess of(Cells first, List<Cells> rows) {
    List<Column> columns =
        IntStream.range(0, first.values().size()).mapToObj(i -> column(first, rows, i)).toList();
    List<Column> numbers = new ArrayList<>();
    boolean hasOtherValue = false;
    for (Column column : columns) {
      Shape shape = Shape.of(column.top());
      if (shape == Shape.NUMBER) {
        numbers.add(column);
      } else {
        hasOtherValue |= shape != Shape.TEXT && shape != Shape.MISSING && !column.isTopUnlikeRest();
      }
    }
    if (columns.stream().anyMatch(Column::isTopUnlikeRest)) {
      return hasOtherValue ? UNCLEAR : HEADER;
    }
    if (hasOtherValue) {
      return DATA;
    }
    if (numbers.isEmpty()) {
      return columns.size() > 1 && recursBelow(first, rows) ? UNCLEAR : HEADER;
    }
    if (numbers.stream().allMatch(Column::isYearAboveOtherNumbers)) {
      return numbers.size() > 1 ? HEADER : UNCLEAR;
    }
    return areLabels(numbers) ? UNCLEAR : DATA;
  }

  private static Column column(Cells first, List<Cells> rows, int index) {
    List<Cells> filled =
        rows.stream()
            .filter(row -> index < row.values().size() && !row.values().equals(first.values()))
            .filter(row -> Shape.of(row.values().get(index).strip()) != Shape.MISSING)
            .toList();
    return new Column(
        first.values().get(index).strip(),
        filled.stream().map(row -> row.values().get(index).strip()).toList(),
        first.quoted().get(index) && filled.stream().noneMatch(row -> row.quoted().get(index)));
  }

  /// A column's name is rarely also one of its values.
  private static boolean recursBelow(Cells first, List<Cells> rows) {
    return IntStream.range(0, first.values().size())
        .mapToObj(i -> column(first, rows, i))
        .anyMatch(column -> column.below().contains(column.top()));
  }

  /// Returns whether the numbers rise as the headings of a pivot table do.
  private static boolean areLabels(List<Column> numbers) {
    if (numbers.size() < 2
        || !numbers.stream().map(Column::top).allMatch(PLAIN_NUMBER.asMatchPredicate())) {
      return false;
    }
    double[] tops = numbers.stream().mapToDouble(c -> Double.parseDouble(c.top())).toArray();
    double step = tops[1] - tops[0];
    boolean even = tops.length > 2 || step == 1;
    for (int i = 1; i < tops.length; i++) {
      if (tops[i] <= tops[i - 1]) {
        return false;
      }
      even &= Math.abs(tops[i] - tops[i - 1] - step) < 1e-9;
    }
    return even || !numbers.stream().allMatch(Column::hasUsualLength);
  }
}
