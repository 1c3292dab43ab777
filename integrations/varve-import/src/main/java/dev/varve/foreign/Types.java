package dev.varve.foreign;

import dev.varve.kv.UsageException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// How the keys and the values of a store were written that does not say so itself.
///
/// @param key how its keys were
/// @param value how its values were
record Types(Type key, Type value) {
  /// A way of writing.
  enum Type {
    /// As the product writes any object.
    OBJECT,
    /// As bytes and nothing else.
    BYTES,
    /// As text and nothing else.
    STRING,
    /// As whole numbers of 64 bits and nothing else.
    LONG
  }

  /// Reads `bytes` or `string,bytes`; null is `object`, what the product does unless told
  /// otherwise.
  ///
  /// @throws UsageException for anything else
  static Types parse(@Nullable String text) {
    if (text == null) {
      return new Types(Type.OBJECT, Type.OBJECT);
    }
    List<Type> types = Arrays.stream(text.split(",", -1)).map(Types::type).toList();
    if (types.size() > 2) {
      throw new UsageException("--types takes one type for keys and one for values, not " + text);
    }
    return new Types(types.getFirst(), types.getLast());
  }

  /// Of a product whose files say how they were written.
  ///
  /// @throws UsageException when somebody says it too
  static void requireNone(@Nullable String text, String product) {
    if (text != null) {
      throw new UsageException("--types does not apply to " + product);
    }
  }

  private static Type type(String name) {
    for (Type each : Type.values()) {
      if (each.name().equals(name.strip().toUpperCase(Locale.ROOT))) {
        return each;
      }
    }
    throw new UsageException("unknown type '" + name + "'; use object, bytes, string or long");
  }
}
