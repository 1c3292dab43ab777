package dev.varve.sql.function.text;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `format` and the functions that quote values for SQL text.
final class FormatFunctions {
  /// `%[position$][-][width | * | *position$]type`
  private static final Pattern SPECIFIER =
      Pattern.compile("%(?:%|(?:(\\d+)\\$)?(-*)(?:(\\d+)|(\\*)(?:(\\d+)\\$)?)?([sIL]))");

  private static final Pattern NAME =
      Pattern.compile(
          "\\s*+(?:\"((?:[^\"]++|\"\")++)\"|([a-zA-Z_\\P{ASCII}][\\w$\\P{ASCII}]*+))\\s*+(\\.)?");

  private final Arguments a;
  private int next = 1;

  private FormatFunctions(Arguments a) {
    this.a = a;
  }

  static void addTo(Builtins f) {
    f.add(
        "format(text, any?) text",
        a -> a.values()[0] == null ? null : new FormatFunctions(a).format(),
        VARIADIC,
        ACCEPTS_NULL);
    f.add("parse_ident(text, bool?) text[]", FormatFunctions::parseName);
    f.add("quote_literal(any) text", FormatFunctions::quote);
    f.add("quote_nullable(any) text", FormatFunctions::quote, ACCEPTS_NULL);
  }

  /// Splits a qualified name. Unless the second argument is false, nothing may follow it.
  private static ArrayValue parseName(Arguments a) {
    String text = a.text(0);
    a.context().chargeScratch(32L * text.length());
    List<String> parts = new ArrayList<>();
    for (Matcher name = NAME.matcher(text);
        name.lookingAt();
        name.region(name.end(), text.length())) {
      parts.add(
          name.group(1) != null
              ? name.group(1).replace("\"\"", "\"")
              : TextCase.lower(name.group(2)));
      if (name.group(3) == null) {
        if (name.end() < text.length() && (a.count() == 1 || (Boolean) a.get(1))) {
          break;
        }
        return ArrayValue.of(SqlType.TEXT, parts);
      }
    }
    throw Builtins.invalid("string is not a valid identifier: " + Values.describe(text));
  }

  private static String quote(Arguments a) {
    return literal(
        a.values()[0] == null ? null : Values.toText(a.get(0), a.types().getFirst(), a.context()));
  }

  private static String literal(@Nullable String text) {
    return text == null
        ? "NULL"
        : (text.contains("\\") ? "E'" : "'") + text.replace("'", "''").replace("\\", "\\\\") + "'";
  }

  private String format() {
    String template = a.text(0);
    Matcher specifier = SPECIFIER.matcher(template);
    StringBuilder out = new StringBuilder();
    int copied = 0;
    for (int at; (at = template.indexOf('%', copied)) >= 0; copied = specifier.end()) {
      if (!specifier.region(at, template.length()).lookingAt()) {
        throw Builtins.invalid(
            "unrecognized format() type specifier in "
                + Values.describe(template.substring(at))
                + "; write %% for a percent sign");
      }
      out.append(template, copied, at);
      if (specifier.group(6) == null) {
        out.append('%');
      } else {
        append(specifier, out);
      }
    }
    return out.append(template, copied, template.length()).toString();
  }

  private void append(Matcher specifier, StringBuilder out) {
    long width = number(specifier.group(4) != null ? take(specifier.group(5)) : specifier.group(3));
    String value = take(specifier.group(1));
    String text =
        switch (specifier.group(6)) {
          case "s" -> value == null ? "" : value;
          case "L" -> literal(value);
          default -> {
            if (value == null) {
              throw new SqlException(
                  SqlState.NULL_VALUE_NOT_ALLOWED,
                  "null values cannot be formatted as an SQL identifier");
            }
            yield Parser.quote(value);
          }
        };
    long padding = Math.max(0, Math.abs(width) - text.codePointCount(0, text.length()));
    long size = out.length() + padding + text.length();
    Builtins.checkSize(a, size);
    a.context().chargeScratch(3 * size);
    boolean left = width < 0 || !specifier.group(2).isEmpty();
    out.repeat(' ', left ? 0 : (int) padding).append(text).repeat(' ', left ? (int) padding : 0);
  }

  private static long number(@Nullable String digits) {
    return digits == null ? 0 : (Long) Casts.convert(digits, SqlType.INTEGER);
  }

  /// Returns the text of the argument at a position, or of the next one.
  private @Nullable String take(@Nullable String position) {
    int index = position == null ? next : (int) number(position);
    if (index == 0 || index >= a.count()) {
      throw Builtins.invalid(
          index == 0 ? "the arguments of format() count from 1" : "too few arguments for format()");
    }
    next = index + 1;
    Object value = a.values()[index];
    return value == null ? null : Values.output(value, a.types().get(index), a.context());
  }
}
