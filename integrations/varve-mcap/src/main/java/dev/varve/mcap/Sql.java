package dev.varve.mcap;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Short forms for running statements on one session.
record Sql(Session session) {
  /// A result row, read by position.
  record Row(List<@Nullable Object> values) {
    Object get(int column) {
      return requireNonNull(values.get(column));
    }

    long number(int column) {
      return ((Number) get(column)).longValue();
    }

    String text(int column) {
      return (String) get(column);
    }

    byte[] bytes(int column) {
      return (byte[]) get(column);
    }
  }

  long update(String sql, @Nullable Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      return result.updateCount();
    }
  }

  List<Row> rows(String sql, @Nullable Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      return result.toList().stream().map(Row::new).toList();
    }
  }

  boolean hasTable(String name) {
    return session.schema().findTable(name) != null;
  }

  /// Returns an unused name that needs no quotes: `/Left/imu` becomes `left_imu`.
  static String freeName(String path, Predicate<String> isTaken) {
    String base =
        path.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "_").replaceAll("^_|_$", "");
    base = base.isEmpty() ? "value" : base.substring(Math.max(0, base.length() - 100));
    base = Character.isDigit(base.charAt(0)) ? "_" + base : base;
    String name = Parser.quote(base).equals(base) ? base : base + "_";
    for (int n = 2; isTaken.test(name); n++) {
      name = base + "_" + n;
    }
    return name;
  }
}
