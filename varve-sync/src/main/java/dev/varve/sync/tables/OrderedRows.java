package dev.varve.sync.tables;

import static java.util.stream.Collectors.joining;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.ddl.Privileges;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Result;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlType;
import dev.varve.sync.protocol.RowFormat;
import dev.varve.sync.protocol.RowFormat.RowKey;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.protocol.SqlNames;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a table that satisfy a condition, in the order of their keys.
///
/// @param condition SQL in which `$1` is `device`
public record OrderedRows(
    StatementContext context,
    FunctionRegistry functions,
    Table table,
    RowFormat format,
    String condition,
    String device) {
  /// Receives rows.
  public interface Visitor {
    /// Returns false to stop.
    boolean visit(RowKey key, @Nullable Object[] row);
  }

  /// Visits up to `limit` rows after a key, or from the start if that is null. Returns true if it
  /// has reached the end of the table without being stopped.
  public boolean scan(@Nullable RowKey after, int limit, Visitor visitor) {
    int left = limit;
    // For a key (a, b), the queries "a = ? AND b > ?" and "a > ?" each read one range of the index.
    int parts = after == null ? 0 : after.values().size();
    do {
      try (Result rows = open(after == null ? List.of() : after.values().subList(0, parts), left)) {
        for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
          context.checkCancelled();
          if (!visitor.visit(format.key(row), row) || --left == 0) {
            return false;
          }
        }
      }
    } while (--parts > 0);
    return true;
  }

  private Result open(List<Object> prefix, int limit) {
    List<String> key = format.layout.keyNames().stream().map(this::value).toList();
    StringBuilder sql = new StringBuilder("SELECT ");
    sql.append(format.layout.names().stream().map(this::value).collect(joining(", ")));
    sql.append(from(context.schema(), table, condition));
    for (int i = 0; i < prefix.size(); i++) {
      sql.append(" AND ")
          .append(key.get(i))
          .append(i + 1 < prefix.size() ? " = $" : " > $")
          .append(i + 2);
    }
    sql.append(
        format.layout.key().stream()
            .map(position -> Integer.toString(position + 1))
            .collect(joining(", ", " ORDER BY ", " LIMIT " + limit)));
    List<SqlType> types = new ArrayList<>(List.of(SqlType.TEXT));
    types.addAll(format.keyTypes.subList(0, prefix.size()));
    Prepared plan =
        Prepared.prepare(Parser.parse(sql.toString()).statement(), context, functions, types);
    Privileges.check(context, plan);
    return plan.execute(context, Stream.concat(Stream.of(device), prefix.stream()).toArray());
  }

  public static String from(Schema schema, Table table, String condition) {
    String home = schema.namespace(schema.entry(table.id())).name();
    return " FROM %s.%s WHERE (%s\n)"
        .formatted(SqlNames.name(home), SqlNames.name(table.name()), condition);
  }

  /// Returns a column in the type, and so in the order, that it has on the device.
  private String value(String column) {
    SqlType type = table.columns().get(table.columnIndex(column)).type();
    return Shape.sent(type).equals(type.base())
        ? SqlNames.name(column)
        : "(CAST(" + SqlNames.name(column) + " AS text) COLLATE \"C\")";
  }
}
