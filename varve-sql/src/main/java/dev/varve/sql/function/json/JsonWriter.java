package dev.varve.sql.function.json;

import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.UnsignedType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.geometry.GeoJson;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.hstore.Hstore;
import dev.varve.sql.type.hstore.HstoreText;
import dev.varve.sql.type.json.JsonbType;
import dev.varve.sql.type.time.DateTimeText;
import dev.varve.sql.type.time.DateTimes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes SQL values as JSON text, with PostgreSQL's spacing.
final class JsonWriter {
  private final StringBuilder out = new StringBuilder();
  private final FunctionContext context;

  JsonWriter(FunctionContext context) {
    this.context = context;
  }

  JsonWriter raw(String text) {
    out.append(text);
    return checked();
  }

  private JsonWriter checked() {
    if (out.length() > SqlType.VALUE_BYTES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "the result would exceed the limit of 64 MiB for one value");
    }
    context.chargeScratch(3L * out.length());
    return this;
  }

  JsonWriter value(@Nullable Object value, SqlType type) {
    return value(value, type, ",");
  }

  /// @param separator stands between the outermost elements or fields
  JsonWriter value(@Nullable Object value, SqlType type, String separator) {
    switch (value) {
      case null -> out.append("null");
      case Jsonb jsonb -> out.append(jsonb.text(false, context));
      case Json _, float[] _ -> out.append(Values.toText(value));
      case ArrayValue array -> dimension(array, 0, 0, separator);
      case RowValue row -> row(row, separator);
      case Hstore pairs -> out.append(HstoreText.json(pairs, false, context));
      case Geometry shape when !shape.isPlain() -> out.append(GeoJson.cast(shape));
      default -> {
        String text = scalarText(value, type);
        boolean number =
            type.isNumeric()
                && !(type.definition() instanceof UnsignedType)
                && Character.isDigit(text.charAt(text.length() - 1));
        if (number || value instanceof Boolean) {
          out.append(text);
        } else {
          Json.appendQuoted(out, text);
        }
      }
    }
    return checked();
  }

  /// Returns the text of a scalar, without quotes.
  String scalarText(Object value, SqlType type) {
    if (value instanceof Boolean) {
      return value.toString();
    }
    if (!type.isDateTime()) {
      return Values.output(value, type, context);
    }
    // Dates and times are in ISO 8601, whatever the session's date style.
    return type.kind() == SqlType.Kind.DATE
        ? Values.toText(value)
        : DateTimeText.iso8601(
            DateTimes.micros(value),
            type.kind() == SqlType.Kind.TIMESTAMPTZ ? context.zone() : null);
  }

  /// Returns the position after the elements that it wrote.
  private int dimension(ArrayValue array, int dimension, int first, String separator) {
    int position = first;
    out.append('[');
    for (int i = 0; array.size() > 0 && i < array.length(dimension); i++) {
      out.append(i == 0 ? "" : separator);
      if (dimension + 1 < array.dimensions()) {
        position = dimension(array, dimension + 1, position, ",");
      } else {
        value(array.get(position++), array.type().element());
      }
    }
    out.append(']');
    return position;
  }

  private void row(RowValue row, String separator) {
    List<RowType.Field> fields = row.definition().fields();
    out.append('{');
    for (int i = 0; i < fields.size(); i++) {
      Json.appendQuoted(out.append(i == 0 ? "" : separator), fields.get(i).name()).append(':');
      value(row.fields()[i], fields.get(i).type());
    }
    out.append('}');
  }

  /// Returns the text as a value of the type `json` or `jsonb`.
  JsonValue finish(SqlType type) {
    String text = out.toString();
    if (type.isSame(JsonbType.JSONB)) {
      return (Jsonb) type.definition().parse(text, context);
    }
    // Only a long text can be nested too deeply.
    return text.length() > 2 * JsonValue.DEPTH_MAX ? Json.verbatim(text) : new Json(text);
  }
}
