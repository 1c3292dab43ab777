package dev.varve.sql.type;

import org.jspecify.annotations.Nullable;

/// The text of rows, such as `(1,,"a b")`. A null field is empty.
final class RowText {
  private RowText() {}

  static RowValue parse(String text, RowType type, TypeContext context) {
    String body = text.strip();
    expect(body.startsWith("("), text, "expected \"(\"");
    @Nullable Object[] fields = new Object[type.fields().size()];
    int at = 1;
    for (int i = 0; i < fields.length; i++) {
      expect(i == 0 || charAt(body, at++, text) == ',', text, "too few columns");
      int start = at;
      StringBuilder item = new StringBuilder();
      boolean quoted = false;
      for (char c = charAt(body, at, text);
          quoted || (c != ',' && c != ')');
          c = charAt(body, ++at, text)) {
        if (c == '\\' || (quoted && c == '"' && charAt(body, at + 1, text) == '"')) {
          item.append(charAt(body, ++at, text));
        } else if (c == '"') {
          quoted = !quoted;
        } else {
          item.append(c);
        }
      }
      fields[i] =
          at == start
              ? null
              : Casts.convert(
                  item.toString(),
                  SqlType.TEXT,
                  type.fields().get(i).type().unconstrained(),
                  false,
                  context);
    }
    expect(charAt(body, at, text) == ')', text, "too many columns");
    expect(at + 1 == body.length(), text, "text follows the closing \")\"");
    return new RowValue(type, fields);
  }

  private static char charAt(String body, int at, String text) {
    expect(at < body.length(), text, "it ends early");
    return body.charAt(at);
  }

  private static void expect(boolean condition, String text, String otherwise) {
    if (!condition) {
      throw new SqlException(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "malformed record literal: " + Values.quoteInput(text) + ": " + otherwise);
    }
  }

  static String format(RowValue row, TypeContext context) {
    StringBuilder out = new StringBuilder("(");
    for (int i = 0; i < row.fields().length; i++) {
      Object value = row.fields()[i];
      out.append(i == 0 ? "" : ",");
      if (value != null) {
        out.append(quoted(Values.output(value, row.definition().fields().get(i).type(), context)));
        Members.checkSize(out.length());
      }
    }
    return out.append(')').toString();
  }

  private static String quoted(String item) {
    boolean plain = !item.isEmpty();
    for (int i = 0; plain && i < item.length(); i++) {
      plain = "(),\"\\".indexOf(item.charAt(i)) < 0 && !Members.isSpace(item.charAt(i));
    }
    return plain ? item : '"' + item.replace("\\", "\\\\").replace("\"", "\"\"") + '"';
  }
}
