package dev.varve.sql.setting;

import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The definition of one setting. [SettingTable] lists them, and [Settings] holds their values.
///
/// @param <T> the immutable type of its values
public final class Setting<T> {
  /// The ways in which a setting can differ from the default.
  public enum Trait {
    /// The server tells its client of each change.
    REPORTED,
    /// `SET` takes several values, and joins them with commas.
    LIST,
    /// Like [#LIST], but each value is a name that is quoted if necessary.
    NAME_LIST,
    /// A mode of the open transaction. Every change is local.
    TRANSACTION_MODE,
    /// Only an administrator may change it.
    PRIVILEGED,
    /// With [#PRIVILEGED]: others may not return to the built-in value either.
    ENFORCED,
    /// It changes the session's user. `RESET ALL` leaves it alone.
    IDENTITY,
    /// Only a server can apply it.
    SERVER,
    /// Only a parameter of the login can set it.
    LOGIN,
    /// It cannot be set.
    READ_ONLY
  }

  /// How values are read and shown.
  ///
  /// @param parse takes the text and the current value, and throws `IllegalArgumentException` with
  ///   a phrase that says what is expected
  public record Format<T>(BiFunction<String, T, T> parse, Function<T, String> show) {
    /// Returns a format whose values do not depend on the current one.
    public static <T> Format<T> of(Function<String, T> parse, Function<T, String> show) {
      return new Format<>((text, _) -> parse.apply(text), show);
    }
  }

  final int slot;
  final T initial;
  private final String name;
  private final Format<T> format;
  private final Set<Trait> traits;

  Setting(int slot, String name, T initial, Format<T> format, Set<Trait> traits) {
    this.slot = slot;
    this.name = name;
    this.initial = initial;
    this.format = format;
    this.traits = traits;
  }

  /// Returns the name in PostgreSQL's spelling.
  public String name() {
    return name;
  }

  /// Returns the value of a session that has not set it.
  public T initial() {
    return initial;
  }

  /// Returns the unit in which [#plain] gives a quantity, or null.
  public @Nullable String unit() {
    return format.equals(Formats.MILLISECONDS) || format.equals(Formats.MILLISECONDS_OR_OFF)
        ? "ms"
        : format.equals(Formats.KILOBYTES) || format.equals(Formats.KILOBYTES_OR_OFF) ? "kB" : null;
  }

  /// Returns a value as text without a unit.
  public String plain(T value) {
    return unit() == null ? show(value) : value.toString();
  }

  /// Returns whether the setting has a trait.
  public boolean is(Trait trait) {
    return traits.contains(trait);
  }

  /// Joins the values of a `SET` statement.
  String join(List<String> values) {
    if (is(Trait.NAME_LIST)) {
      return values.stream().map(Parser::quote).collect(Collectors.joining(", "));
    }
    if (values.size() > 1 && !is(Trait.LIST)) {
      throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, name + " takes only one value");
    }
    return String.join(", ", values);
  }

  T parse(String text, T current) {
    try {
      return format.parse().apply(text, current);
    } catch (IllegalArgumentException e) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          name + " cannot be " + Values.describe(text) + "; it must be " + e.getMessage(),
          e);
    }
  }

  String show(T value) {
    return format.show().apply(value);
  }
}
