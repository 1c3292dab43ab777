package dev.varve.sql.function.textsearch;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// The options of `ts_headline`.
public record HeadlineOptions(
    String startSel,
    String stopSel,
    String delimiter,
    int minWords,
    int maxWords,
    int shortWord,
    int maxFragments,
    boolean highlightAll) {
  /// The options of a call that gives none.
  static final HeadlineOptions DEFAULTS = parse("");

  /// Reads a list such as `StartSel=<em>, FragmentDelimiter=" | "`.
  public static HeadlineOptions parse(String text) {
    Map<String, String> given = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    Characters in = new Characters(text);
    IntPredicate separator = c -> c == ',' || Characters.isSpace(c);
    for (int at = in.skip(0, separator); at < text.length(); at = in.skip(at, separator)) {
      StringBuilder key = new StringBuilder();
      StringBuilder value = new StringBuilder();
      at = in.skip(read(in, at, key, c -> c == '=' || Characters.isSpace(c)), Characters::isSpace);
      require(in.at(at) == '=', text);
      at = in.skip(at + 1, Characters::isSpace);
      require(at < text.length(), text);
      at = read(in, text.startsWith("E'", at) ? at + 1 : at, value, separator);
      given.put(key.toString(), value.toString());
    }
    HeadlineOptions options =
        new HeadlineOptions(
            take(given, "StartSel", "<b>"),
            take(given, "StopSel", "</b>"),
            take(given, "FragmentDelimiter", " ... "),
            number(given, "MinWords", "15"),
            number(given, "MaxWords", "35"),
            number(given, "ShortWord", "3"),
            number(given, "MaxFragments", "0"),
            take(given, "HighlightAll", "").matches("(?i)1|on|t|true|y|yes"));
    for (String unknown : given.keySet()) {
      check(false, "unrecognized headline parameter: " + Names.quote(unknown));
    }
    if (!options.highlightAll) {
      check(options.minWords < options.maxWords, "MinWords must be less than MaxWords");
      check(options.minWords > 0, "MinWords must be positive");
      check(options.shortWord >= 0, "ShortWord must not be negative");
      check(options.maxFragments >= 0, "MaxFragments must not be negative");
    }
    return options;
  }

  /// Reads a word or a quoted string, and returns its end.
  private static int read(Characters in, int start, StringBuilder out, IntPredicate ends) {
    int quote = in.at(start);
    if (quote != '"' && quote != '\'') {
      int end = in.skip(start + 1, ends.negate());
      out.append(in.text(), start, end);
      return end;
    }
    int at = start + 1;
    for (; in.at(at) != quote || in.at(at + 1) == quote; at++) {
      require(in.at(at) != Characters.END, in.text());
      at += in.at(at) == quote || (quote == '\'' && in.text().startsWith("\\\\", at)) ? 1 : 0;
      out.append(in.text().charAt(at));
    }
    return at + 1;
  }

  private static String take(Map<String, String> given, String name, String absent) {
    String value = Objects.requireNonNullElse(given.remove(name), absent);
    check(value.length() <= Short.MAX_VALUE, name + " is too long");
    return value;
  }

  private static int number(Map<String, String> given, String name, String absent) {
    return ((Long) Casts.convert(take(given, name, absent), SqlType.INTEGER)).intValue();
  }

  private static void require(boolean wellFormed, String text) {
    if (!wellFormed) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR, "invalid parameter list format: " + Values.describe(text));
    }
  }

  private static void check(boolean valid, String message) {
    if (!valid) {
      throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
  }
}
