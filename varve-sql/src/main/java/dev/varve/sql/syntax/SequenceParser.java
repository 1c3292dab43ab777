package dev.varve.sql.syntax;

import dev.varve.sql.syntax.SequenceOptions.Option;
import dev.varve.sql.type.SqlState;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Parses the options of one sequence or identity column.
final class SequenceParser {
  private final Tokens in;
  private final ExprParser exprs;
  private final Map<Option, Optional<Long>> numbers = new EnumMap<>(Option.class);
  private @Nullable Boolean cycle;
  private @Nullable TypeName type;
  private @Nullable List<Name> owner;
  private @Nullable Name name;

  SequenceParser(Tokens in, ExprParser exprs) {
    this.in = in;
    this.exprs = exprs;
  }

  SequenceOptions options() {
    return new SequenceOptions(Map.copyOf(numbers), cycle, type, owner, name);
  }

  /// Reads the options of `CREATE SEQUENCE` or `ALTER SEQUENCE`.
  SequenceOptions all() {
    boolean more = true;
    while (more) {
      more = option();
    }
    return options();
  }

  /// Reads the optional list after `AS IDENTITY`, in which commas are allowed.
  SequenceOptions identityOptions() {
    for (boolean open = in.accept("("); open && !in.accept(")"); in.accept(",")) {
      if (in.accept("sequence", "name")) {
        requireFirst(name);
        name = in.tableName();
      } else if (!in.acceptAny("logged", "unlogged") && !option()) {
        throw in.expected("an option of the sequence");
      }
    }
    return options();
  }

  /// Reads one option, or returns false if none is next.
  boolean option() {
    for (Option option : Option.values()) {
      String word = option.name().toLowerCase(Locale.ROOT);
      boolean limit = option == Option.MINVALUE || option == Option.MAXVALUE;
      boolean none = limit && in.accept("no", word);
      if (none || in.accept(word)) {
        requireFirst(numbers.get(option));
        numbers.put(option, none ? Optional.empty() : value(option));
        return true;
      }
    }
    if (in.at("cycle") || (in.at("no") && in.peek(1).is("cycle"))) {
      requireFirst(cycle);
      cycle = !in.accept("no");
      in.next();
    } else if (in.accept("as")) {
      requireFirst(type);
      type = exprs.type();
    } else if (in.accept("owned", "by")) {
      requireFirst(owner);
      owner = owner();
    } else {
      return false;
    }
    return true;
  }

  private Optional<Long> value(Option option) {
    boolean announced =
        option == Option.INCREMENT
            ? in.accept("by")
            : (option == Option.START || option == Option.RESTART) && in.accept("with");
    String sign = in.accept("-") ? "-" : in.accept("+") ? "+" : "";
    if (in.peek().kind() != Token.Kind.NUMBER) {
      if (option == Option.RESTART && !announced && sign.isEmpty()) {
        return Optional.empty();
      }
      throw in.expected("a whole number");
    }
    String digits = in.peek().text().replace("_", "");
    try {
      long value = Long.parseLong(sign + digits);
      in.next();
      return Optional.of(value);
    } catch (NumberFormatException _) {
      throw digits.matches("[0-9]+")
          ? in.error(
              SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "the value is out of range for type bigint")
          : in.expected("a whole number");
    }
  }

  private List<Name> owner() {
    if (!in.peek(1).is(".")) {
      if (!in.accept("none")) {
        throw in.expected("table.column or NONE");
      }
      return List.of();
    }
    Name first = in.name();
    if (in.peek(2).is(".") && in.peek(4).is(".")) {
      in.requireDatabase(first);
      in.expect(".");
      first = in.label();
    }
    in.expect(".");
    Name second = in.label();
    return in.accept(".")
        ? List.of(new Name(first.text(), second.text(), first.position()), in.label())
        : List.of(first, second);
  }

  private void requireFirst(@Nullable Object earlier) {
    if (earlier != null) {
      throw in.error(SqlState.SYNTAX_ERROR, "conflicting or redundant options");
    }
  }
}
