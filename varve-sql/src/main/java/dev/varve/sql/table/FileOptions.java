package dev.varve.sql.table;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The named arguments of a call that reads files. Each accessor takes an option under any of its
/// names, so that those left over can be reported.
public final class FileOptions {
  private final Map<String, Object> unread;
  private final Set<String> known = new TreeSet<>();
  private final Function<String, SqlType> types;

  /// Takes options whose values are strings, longs, booleans, lists or maps.
  ///
  /// @param types resolves the name of a type
  public FileOptions(Map<String, Object> values, Function<String, SqlType> types) {
    unread = new LinkedHashMap<>(values);
    this.types = types;
  }

  private <T> @Nullable T take(Class<T> kind, String expected, String... names) {
    known.add(names[0]);
    for (String name : names) {
      Object value = unread.remove(name);
      if (kind == Boolean.class
          && value != null
          && value.toString().matches("(?i)[01]|true|false")) {
        value = value.toString().matches("(?i)1|true");
      }
      if (value != null) {
        if (!kind.isInstance(value)) {
          throw invalid(name, "must be " + expected);
        }
        return kind.cast(value);
      }
    }
    return null;
  }

  /// Returns the error for an option's value.
  public static SqlException invalid(String name, String problem) {
    return new SqlException(SqlState.INVALID_PARAMETER_VALUE, "the option " + name + " " + problem);
  }

  /// Takes a boolean, or returns null if it is absent.
  public @Nullable Boolean flag(String... names) {
    return take(Boolean.class, "true or false", names);
  }

  /// Takes a boolean that is false by default.
  public boolean isSet(String... names) {
    return Boolean.TRUE.equals(flag(names));
  }

  /// Takes the option `round`.
  public FileRounding rounding() {
    Object value = take(Object.class, "", "round");
    return switch (value == null ? "false" : value.toString().toLowerCase(Locale.ROOT)) {
      case "false", "0" -> FileRounding.NONE;
      case "true", "1" -> FileRounding.ALL;
      case "times" -> FileRounding.TIMES;
      default -> throw invalid("round", "must be true, false or 'times'");
    };
  }

  /// Takes a string, or returns null if it is absent.
  public @Nullable String text(String... names) {
    return take(String.class, "a string", names);
  }

  /// Takes an integer of at least `min`, or returns null if it is absent.
  public @Nullable Integer integer(String name, int min) {
    Long value = take(Long.class, "an integer", name);
    if (value != null && (value < min || value > Integer.MAX_VALUE)) {
      throw invalid(name, "must be from " + min + " to " + Integer.MAX_VALUE);
    }
    return value == null ? null : value.intValue();
  }

  /// Takes a string or a list of strings. The result is empty if it is absent.
  public List<String> texts(String... names) {
    return strings(names[0], take(Object.class, "", names));
  }

  /// Returns a string or a list of strings as a list.
  public static List<String> strings(String name, @Nullable Object value) {
    List<?> all = value == null ? List.of() : value instanceof List<?> list ? list : List.of(value);
    if (!all.stream().allMatch(String.class::isInstance)) {
      throw invalid(name, "must be a string or a list of strings");
    }
    return all.stream().map(String.class::cast).toList();
  }

  /// Takes types by the names of their columns, or by their positions if they are a list. The keys
  /// are then integers.
  public Map<Object, SqlType> types(String... names) {
    Object value = take(Object.class, "", names);
    Map<Object, SqlType> found = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> map) {
      List<String> given = strings(names[0], List.copyOf(map.values()));
      map.keySet().forEach(key -> found.put(key, types.apply(given.get(found.size()))));
    } else {
      strings(names[0], value).forEach(type -> found.put(found.size(), types.apply(type)));
    }
    return found;
  }

  /// Throws if an option has not been taken.
  public void requireNoOthers() {
    if (!unread.isEmpty()) {
      throw invalid(
          Names.quote(unread.keySet().iterator().next()),
          "is repeated or not supported; the options are " + String.join(", ", known));
    }
  }
}
