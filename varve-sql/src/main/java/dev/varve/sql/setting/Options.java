package dev.varve.sql.setting;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The options of a statement or command, each of which its reader takes once.
public final class Options {
  private final Map<String, String> unread;
  private final SqlState failure;

  /// Creates a reader that reports mistakes with this state.
  public Options(Map<String, String> options, SqlState failure) {
    unread = new LinkedHashMap<>(options);
    this.failure = failure;
  }

  /// Returns whether an option was given and has not been taken.
  public boolean has(String name) {
    return unread.containsKey(name);
  }

  /// Takes any text.
  public String text(String name, String absent) {
    return requireNonNullElse(unread.remove(name), absent);
  }

  /// Takes one of some words in lower case.
  public String choice(String name, String absent, String... words) {
    String value = text(name, absent).toLowerCase(Locale.ROOT);
    if (!List.of(words).contains(value)) {
      throw new SqlException(
          failure, "option " + Names.quote(name) + " must be one of " + String.join(", ", words));
    }
    return value;
  }

  /// Takes a boolean.
  public boolean flag(String name, boolean absent) {
    return switch (text(name, String.valueOf(absent)).toLowerCase(Locale.ROOT)) {
      case "true", "t", "on", "yes", "1" -> true;
      case "false", "f", "off", "no", "0" -> false;
      default -> throw new SqlException(failure, name + " requires a Boolean value");
    };
  }

  /// Takes a boolean that must be false.
  public void unsupported(String name) {
    if (flag(name, false)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "the option " + name + " is not supported");
    }
  }

  /// Throws if an option has not been taken.
  public void finish() {
    if (!unread.isEmpty()) {
      throw new SqlException(
          failure, "unrecognized option " + Names.quote(unread.keySet().iterator().next()));
    }
  }
}
