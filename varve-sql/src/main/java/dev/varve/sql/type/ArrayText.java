package dev.varve.sql.type;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The text of arrays, such as `{{1,NULL},{3,4}}` or `[0:1]={"a b",c}`.
final class ArrayText {
  private final String text;
  private final SqlType element;
  private final TypeContext context;
  private final List<@Nullable Object> elements = new ArrayList<>();

  /// The length of each level so far, or -1.
  private final int[] lengths = new int[ArrayValue.DIMENSIONS_MAX];

  /// The level at which elements were found, or 0 before the first.
  private int dimensions;

  private int at;

  private ArrayText(String text, SqlType element, TypeContext context) {
    this.text = text;
    this.element = element;
    this.context = context;
    Arrays.fill(lengths, -1);
  }

  static ArrayValue parse(String text, SqlType type, TypeContext context) {
    return new ArrayText(text, type.element(), context).array(type);
  }

  private ArrayValue array(SqlType type) {
    List<int[]> declared = new ArrayList<>();
    while (accept('[')) {
      ArrayValue.checkDimensions(declared.size() + 1);
      int first = bound();
      int[] bounds = accept(':') ? new int[] {first, bound()} : new int[] {1, first};
      expect(accept(']'), "a dimension lacks its \"]\"");
      if (bounds[1] < bounds[0]) {
        throw new SqlException(
            SqlState.ARRAY_SUBSCRIPT_ERROR, "upper bound cannot be less than lower bound");
      }
      ArrayValue.checkCount((long) bounds[1] - bounds[0] + 1);
      declared.add(bounds);
    }
    expect(declared.isEmpty() || accept('='), "expected \"=\" after the dimensions");
    expect(accept('{'), "expected \"{\"");
    level(1);
    skipSpace();
    expect(at == text.length(), "text follows the closing \"}\"");
    int[] lowerBounds = new int[dimensions];
    Arrays.fill(lowerBounds, 1);
    expect(
        declared.isEmpty() || declared.size() == dimensions,
        "the dimensions do not match the contents");
    for (int i = 0; i < declared.size(); i++) {
      lowerBounds[i] = declared.get(i)[0];
      expect(
          declared.get(i)[1] - lowerBounds[i] + 1 == lengths[i],
          "the dimensions do not match the contents");
    }
    return new ArrayValue(
        type, Arrays.copyOf(lengths, dimensions), lowerBounds, elements.toArray());
  }

  private int bound() {
    int start = at;
    while (at < text.length() && "+-0123456789".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    String digits = text.substring(start, at);
    expect(digits.matches("[+-]?\\d+"), "expected a bound");
    try {
      return Integer.parseInt(digits);
    } catch (NumberFormatException _) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "array bound is out of integer range");
    }
  }

  /// Reads what follows an opening brace.
  private void level(int depth) {
    ArrayValue.checkDimensions(depth);
    int count = 0;
    if (!accept('}')) {
      do {
        if (accept('{')) {
          expect(dimensions == 0 || depth < dimensions, "the nesting is uneven");
          level(depth + 1);
        } else {
          boolean deepest = depth == lengths.length || lengths[depth] < 0;
          expect(dimensions == 0 ? deepest : depth == dimensions, "the nesting is uneven");
          dimensions = depth;
          ArrayValue.checkCount(elements.size() + 1L);
          elements.add(element());
        }
        count++;
      } while (accept(element.definition().delimiter()));
      expect(accept('}'), "expected \",\" or \"}\"");
    }
    expect(
        lengths[depth - 1] < 0 || lengths[depth - 1] == count, "the sub-arrays differ in length");
    lengths[depth - 1] = count;
  }

  private @Nullable Object element() {
    boolean quoted = accept('"');
    boolean escaped = false;
    StringBuilder item = new StringBuilder();
    int significant = 0;
    for (char c = peek();
        quoted ? c != '"' : c != element.definition().delimiter() && c != '}';
        c = peek()) {
      expect(quoted || (c != '{' && c != '"'), "an element with \"{\" or a quote must be quoted");
      if (c == '\\') {
        at++;
        escaped = true;
      }
      item.append(peek());
      at++;
      if (quoted || !Members.isSpace(c)) {
        significant = item.length();
      }
    }
    at += quoted ? 1 : 0;
    expect(quoted || significant > 0, "an element is missing");
    String found = item.substring(0, significant);
    Object value =
        !quoted && !escaped && found.equalsIgnoreCase("null")
            ? null
            : element
                .unconstrained()
                .definition()
                .fit(Casts.parse(found, element, context), element.unconstrained(), false, context);
    context.chargeScratch(24L * elements.size());
    return value;
  }

  private char peek() {
    expect(at < text.length(), "it ends early");
    return text.charAt(at);
  }

  private void skipSpace() {
    while (at < text.length() && Members.isSpace(text.charAt(at))) {
      at++;
    }
  }

  private boolean accept(char c) {
    skipSpace();
    boolean found = at < text.length() && text.charAt(at) == c;
    at += found ? 1 : 0;
    return found;
  }

  private void expect(boolean condition, String otherwise) {
    if (!condition) {
      throw new SqlException(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "malformed array literal: " + Values.quoteInput(text) + ": " + otherwise);
    }
  }

  static String format(ArrayValue array, TypeContext context) {
    StringBuilder out = new StringBuilder();
    if (Arrays.stream(array.lowerBounds).anyMatch(lower -> lower != 1)) {
      out.append(array.boundsText()).append('=');
    }
    if (array.size() == 0) {
      return "{}";
    }
    format(out, array, 0, 0, context);
    return out.toString();
  }

  /// Appends a sub-array and returns the position after its last element.
  private static int format(
      StringBuilder out, ArrayValue array, int dimension, int first, TypeContext context) {
    SqlType element = array.type().element();
    int position = first;
    for (int i = 0; i < array.length(dimension); i++) {
      out.append(i == 0 ? '{' : element.definition().delimiter());
      if (dimension + 1 < array.dimensions()) {
        position = format(out, array, dimension + 1, position, context);
      } else {
        WorkMeter.spend(WorkMeter.ITEM);
        Object value = array.get(position++);
        out.append(
            value == null
                ? "NULL"
                : quoted(Values.output(value, element, context), element.definition().delimiter()));
        Members.checkSize(out.length());
      }
    }
    out.append('}');
    return position;
  }

  private static String quoted(String item, char delimiter) {
    boolean plain = !item.isEmpty() && !item.equalsIgnoreCase("null");
    for (int i = 0; plain && i < item.length(); i++) {
      plain =
          item.charAt(i) != delimiter
              && "{}\"\\".indexOf(item.charAt(i)) < 0
              && !Members.isSpace(item.charAt(i));
    }
    return plain ? item : '"' + item.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
