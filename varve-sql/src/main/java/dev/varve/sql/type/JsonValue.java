package dev.varve.sql.type;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A value of the type `json` or `jsonb`. Its parts have the same type as the whole.
public sealed interface JsonValue permits Json, Jsonb {
  /// The maximum nesting of arrays and objects.
  int DEPTH_MAX = 500;

  /// The most characters of a number, enough for every `numeric`.
  int NUMBER_LENGTH_MAX = Decimals.WHOLE_DIGITS_MAX + Decimals.SCALE_MAX + 2;

  /// The kinds of JSON values, in the order of `jsonb`.
  enum Shape {
    NULL,
    STRING,
    NUMBER,
    BOOLEAN,
    ARRAY,
    OBJECT;

    /// Returns whether this is neither an array nor an object.
    public boolean isScalar() {
      return this != ARRAY && this != OBJECT;
    }

    /// Returns the name that `json_typeof` gives.
    public String sqlName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// A member of an object.
  record Member(String key, JsonValue value) {}

  /// Returns the kind of this value.
  Shape shape();

  /// Returns an object's member, or null if there is none.
  @Nullable JsonValue member(String name);

  /// Returns an array's elements, or an empty list for any other value.
  List<? extends JsonValue> elements();

  /// Returns an object's members in order, or an empty list for any other value.
  List<Member> entries();

  /// Returns a string without its quotes, null for JSON null, and anything else as JSON text.
  @Nullable String unquoted();

  /// Returns an array's element, or null if there is none. A negative index counts from the end.
  default @Nullable JsonValue element(long index) {
    List<? extends JsonValue> elements = elements();
    return index >= -elements.size() && index < elements.size()
        ? elements.get(Math.floorMod(index, elements.size()))
        : null;
  }
}
