package dev.varve.sql.function.json;

import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.UnsignedType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.json.JsonbBuilder;
import dev.varve.sql.type.json.JsonbType;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects SQL values in a `json` or `jsonb` array or object.
final class JsonContainer {
  /// The brackets with which PostgreSQL's functions write `json`.
  enum Form {
    ARRAY("[", "]"),
    /// Arrays and rows start a new line.
    AGGREGATED_ARRAY("[", "]"),
    OBJECT("{", "}"),
    AGGREGATED_OBJECT("{ ", " }");

    private final String opening;
    private final String closing;

    Form(String opening, String closing) {
      this.opening = opening;
      this.closing = closing;
    }
  }

  private static final int KEY_BYTES = 100;

  private final FunctionContext context;
  private final Form form;
  private final JsonWriter text;

  /// Null if the result is `json`.
  private final @Nullable JsonbBuilder binary;

  private boolean skipsNulls;
  private @Nullable Set<String> keys;
  private boolean empty = true;

  JsonContainer(FunctionContext context, SqlType result, Form form) {
    this.context = context;
    this.form = form;
    text = new JsonWriter(context).raw(form.opening);
    boolean array = form == Form.ARRAY || form == Form.AGGREGATED_ARRAY;
    binary =
        !result.isSame(JsonbType.JSONB)
            ? null
            : array ? JsonbBuilder.array() : JsonbBuilder.object();
  }

  JsonContainer skippingNulls(boolean skips) {
    skipsNulls = skips;
    return this;
  }

  JsonContainer withUniqueKeys(boolean unique) {
    keys = unique ? new HashSet<>() : null;
    return this;
  }

  static Jsonb toJsonb(@Nullable Object value, SqlType type, FunctionContext context) {
    return switch (value) {
      case null -> Jsonb.NULL;
      case Jsonb jsonb -> jsonb;
      case String string -> Jsonb.of(string);
      case Boolean flag -> Jsonb.of(flag);
      case Long number when type.isInteger() && !(type.definition() instanceof UnsignedType) ->
          Jsonb.of(BigDecimal.valueOf(number));
      default -> (Jsonb) new JsonWriter(context).value(value, type).finish(JsonbType.JSONB);
    };
  }

  void add(@Nullable Object value, SqlType type) {
    if (value == null && skipsNulls) {
      return;
    }
    if (binary != null) {
      binary.add(charged(binary, value, type));
    } else {
      boolean wraps =
          form == Form.AGGREGATED_ARRAY
              && (value instanceof ArrayValue || value instanceof RowValue);
      text.raw(empty ? "" : wraps ? ", \n " : ", ").value(value, type);
    }
    empty = false;
  }

  void put(@Nullable Object key, SqlType keyType, @Nullable Object value, SqlType type) {
    String name = name(key, keyType);
    if (value == null && skipsNulls) {
      return;
    }
    if (binary != null) {
      binary.put(name, charged(binary, value, type));
    } else {
      text.raw(empty ? "" : ", ").value(name, SqlType.TEXT).raw(" : ").value(value, type);
    }
    empty = false;
  }

  private Jsonb charged(JsonbBuilder target, @Nullable Object value, SqlType type) {
    context.chargeScratch(target.memoryBytes() + 4 * Values.size(value));
    return toJsonb(value, type, context);
  }

  private String name(@Nullable Object key, SqlType type) {
    if (key == null) {
      throw new SqlException(
          binary == null ? SqlState.NULL_VALUE_NOT_ALLOWED : SqlState.INVALID_PARAMETER_VALUE,
          "null value not allowed for object key");
    }
    if (type.isJson()) {
      Strict.reject(
          SqlState.INVALID_PARAMETER_VALUE,
          "key value must be scalar, not array, composite, or json");
    }
    if (key instanceof ArrayValue || key instanceof RowValue) {
      throw Builtins.invalid("key value must be scalar, not array or composite");
    }
    String name = text.scalarText(key, type);
    if (keys != null) {
      if (!keys.add(name)) {
        throw duplicate(name);
      }
      context.chargeScratch((long) KEY_BYTES * keys.size());
    }
    return name;
  }

  static SqlException duplicate(String key) {
    return new SqlException(
        SqlState.DUPLICATE_JSON_OBJECT_KEY_VALUE,
        "duplicate JSON object key value: " + Values.describe(key));
  }

  JsonValue finish() {
    return binary != null
        ? binary.build().checkDepth()
        : text.raw(form.closing).finish(SqlType.JSON);
  }
}
