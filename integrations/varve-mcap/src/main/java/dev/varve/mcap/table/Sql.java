package dev.varve.mcap.table;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.ingest.Origin;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Short forms for running statements on one session.
public record Sql(Session session) {
  /// A result row, read by position.
  public record Row(List<@Nullable Object> values) {
    public Object get(int column) {
      return requireNonNull(values.get(column));
    }

    public long number(int column) {
      return ((Number) get(column)).longValue();
    }

    public String text(int column) {
      return (String) get(column);
    }

    public byte[] bytes(int column) {
      return (byte[]) get(column);
    }
  }

  public long update(String sql, @Nullable Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      return result.updateCount();
    }
  }

  public List<Row> rows(String sql, @Nullable Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      return result.toList().stream().map(Row::new).toList();
    }
  }

  /// Returns how many bytes of messages a job should hold at a time.
  public long workingBytes() {
    return Math.clamp(
        session.runStatement(context -> context.store().options().memory().bytes()) / 16,
        256 << 10,
        16 << 20);
  }

  /// Returns whether a relation exists and the user may read it.
  public boolean mayRead(@Nullable Entry relation) {
    return relation != null
        && session.runStatement(context -> context.rights().allows(relation, Privilege.SELECT));
  }

  public boolean mayRead(String table) {
    return mayRead(session.schema().findRelation(session.schema().typedName(table)));
  }

  public boolean hasTable(String name) {
    return session.schema().findTable(name) != null;
  }

  /// Returns an unused name that needs no quotes: `/Left/imu` becomes `left_imu`.
  public static String freeName(String path, Predicate<String> isTaken) {
    String name = Origin.IMPORT.name(path);
    for (int n = 2; isTaken.test(name); n++) {
      name = Origin.IMPORT.name(path, n);
    }
    return name;
  }
}
