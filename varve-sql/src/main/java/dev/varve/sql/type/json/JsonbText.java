package dev.varve.sql.type.json;

import dev.varve.sql.type.Json;
import dev.varve.sql.type.JsonValue.Shape;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;

/// Writes a `jsonb` value as PostgreSQL does.
public final class JsonbText {
  private final StringBuilder out = new StringBuilder();
  private final boolean pretty;
  private final TypeContext context;

  private JsonbText(boolean pretty, TypeContext context) {
    this.context = context;
    this.pretty = pretty;
  }

  public static String of(Jsonb value, boolean pretty, TypeContext context) {
    JsonbText text = new JsonbText(pretty, context);
    text.write(value, 0);
    return text.out.toString();
  }

  private void write(Jsonb value, int depth) {
    switch (value.shape()) {
      case NULL -> out.append("null");
      case BOOLEAN -> out.append(value.isTrue());
      case NUMBER -> out.append(value.number().toPlainString());
      case STRING -> Json.appendQuoted(out, value.string());
      case ARRAY, OBJECT -> container(value, depth);
    }
    if (out.length() > 2 * SqlType.VALUE_BYTES_MAX) {
      throw JsonText.tooLarge();
    }
    context.chargeScratch(3L * out.length());
  }

  private void container(Jsonb value, int depth) {
    boolean object = value.shape() == Shape.OBJECT;
    out.append(object ? '{' : '[');
    for (int i = 0; i < value.size(); i++) {
      out.append(i == 0 ? "" : pretty ? "," : ", ");
      newLine(depth + 1);
      if (object) {
        Json.appendQuoted(out, value.key(i).string());
        out.append(": ");
      }
      write(value.value(i), depth + 1);
    }
    newLine(depth);
    out.append(object ? '}' : ']');
  }

  private void newLine(int depth) {
    if (pretty) {
      out.append('\n').repeat(' ', 4 * depth);
    }
  }
}
