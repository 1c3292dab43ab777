package dev.varve.cli.sqlite;

import static java.util.Map.entry;

import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.TimeTzType;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A column's default that is a constant or the current time.
///
/// @param value what SQLite would store now
/// @param clock `date`, `time`, `timestamp` or `epoch`, or the empty string for a constant
record SqliteDefault(Object value, String clock) {
  private static final Pattern CONSTANT_PART =
      Pattern.compile("(?i)[\\d.][\\w.+-]*|[-+*/%]|\\|\\||x|true|false");

  /// The ways to write the current time, without spaces and in lower case.
  private static final Map<String, String> CLOCKS =
      Map.ofEntries(
          entry("current_date", "date"),
          entry("date('now')", "date"),
          entry("current_time", "time"),
          entry("time('now')", "time"),
          entry("current_timestamp", "timestamp"),
          entry("datetime('now')", "timestamp"),
          entry("datetime()", "timestamp"),
          entry("unixepoch()", "epoch"),
          entry("unixepoch('now')", "epoch"),
          entry("strftime('%s','now')", "epoch"),
          entry("cast(strftime('%s','now')asinteger)", "epoch"));

  /// Evaluates a default, or returns null if it is of another kind.
  static @Nullable SqliteDefault of(SqliteFile file, String declared) throws SQLException {
    String compact = declared.replaceAll("\\s", "");
    // %S is the second of the minute.
    String clock =
        compact.contains("%S") ? "" : CLOCKS.getOrDefault(compact.toLowerCase(Locale.ROOT), "");
    List<SqliteToken> tokens = SqliteToken.split(declared);
    // The driver has replaced any bytes that are not UTF-8.
    if (tokens.isEmpty() || declared.indexOf('\ufffd') >= 0 || declared.equalsIgnoreCase("null")) {
      return null;
    }
    if (clock.isEmpty()
        && (!tokens.stream().allMatch(SqliteDefault::isConstant)
            || declared.equalsIgnoreCase("x"))) {
      // SQLite reads a lone name as text.
      return tokens.size() == 1 && tokens.getFirst().kind() != SqliteToken.Kind.GROUP
          ? new SqliteDefault(tokens.getFirst().text(), "")
          : null;
    }
    String sql = clock.equals("epoch") ? "unixepoch()" : declared;
    try (PreparedStatement query = file.connection.prepareStatement("SELECT " + sql);
        ResultSet result = query.executeQuery()) {
      result.next();
      Object value = result.getObject(1);
      return value == null ? null : new SqliteDefault(value, clock);
    }
  }

  private static boolean isConstant(SqliteToken token) {
    return token.kind() == SqliteToken.Kind.STRING
        || CONSTANT_PART.matcher(token.keyword()).matches();
  }

  /// Returns the default as Varve's SQL.
  ///
  /// @throws dev.varve.sql.type.SqlException if the type does not hold it
  String sql(SqlType type) {
    Object stored = Objects.requireNonNull(SqliteColumn.convert(value, type));
    if (clock.isEmpty()) {
      return "'" + Values.toText(stored, type).replace("'", "''") + "'";
    }
    if (clock.equals("epoch")) {
      return "CAST(CAST(floor(extract(epoch FROM now())) AS bigint) AS " + type + ")";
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
