package dev.varve.cli.sqlite;

import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.TimeTzType;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A column's default that is a constant or the current time.
///
/// @param value what SQLite would store now
/// @param clock `date`, `time` or `timestamp`, or the empty string for a constant
record SqliteDefault(Object value, String clock) {
  private static final Pattern LITERAL =
      Pattern.compile(
          "(?i)[+-]?\\d+(\\.\\d+)?|'[^']*+(''[^']*+)*+'|x'\\p{XDigit}*'|true|false"
              + "|current_(date|time|timestamp)");

  /// Evaluates a default, or returns null if it is of another kind.
  static @Nullable SqliteDefault of(SqliteFile file, String declared) throws SQLException {
    String sql = declared.replaceAll("(?i)^datetime\\('now'\\)$", "CURRENT_TIMESTAMP");
    // The driver has replaced any bytes that are not UTF-8.
    if (!LITERAL.matcher(sql).matches() || sql.indexOf('\ufffd') >= 0) {
      return null;
    }
    String lower = sql.toLowerCase(Locale.ROOT);
    try (PreparedStatement query = file.connection.prepareStatement("SELECT " + sql);
        ResultSet result = query.executeQuery()) {
      result.next();
      return new SqliteDefault(
          result.getObject(1),
          lower.startsWith("current_") ? lower.substring("current_".length()) : "");
    }
  }

  /// Returns the default as Varve's SQL.
  ///
  /// @throws dev.varve.sql.type.SqlException if the type does not hold it
  String sql(SqlType type) {
    Object stored = Objects.requireNonNull(SqliteColumn.convert(value, type));
    if (clock.isEmpty()) {
      return "'" + Values.toText(stored, type).replace("'", "''") + "'";
    }
    // SQLite's clock is in UTC.
    String now =
        "CAST((now() AT TIME ZONE 'UTC') AS %s)"
            .formatted(clock.equals("date") ? clock : clock + "(0)");
    if (type.equals(SqlType.TIMESTAMPTZ)) {
      return clock.equals("date") ? "CAST(" + now + " AS timestamp) AT TIME ZONE 'UTC'" : "now()";
    }
    return type.equals(TimeTzType.TYPE)
        ? "CAST(CAST(" + now + " AS text) || '+00' AS timetz)"
        : "CAST(" + now + " AS " + type + ")";
  }
}
