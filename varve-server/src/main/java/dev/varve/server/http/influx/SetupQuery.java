package dev.varve.server.http.influx;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The statements of InfluxQL that writers send before their first line.
///
/// @param database that of `CREATE DATABASE`, or null for `SHOW DATABASES`
public record SetupQuery(@Nullable String database) {
  private static final int CHARS_MAX = 1000;
  private static final Pattern STATEMENT =
      Pattern.compile(
          "(?i)\\s*+(?:SHOW\\s++DATABASES|CREATE\\s++DATABASE\\s++(?:(\\w++)|\"((?:[^\"\\\\\\p{Cc}]|\\\\[\"\\\\])++)\"))[\\s;]*+");

  /// Returns null for any other text.
  public static @Nullable SetupQuery parse(String text) {
    Matcher parts = STATEMENT.matcher(text);
    if (text.length() > CHARS_MAX || !parts.matches()) {
      return null;
    }
    return new SetupQuery(
        parts.group(2) != null ? parts.group(2).replaceAll("\\\\(.)", "$1") : parts.group(1));
  }
}
