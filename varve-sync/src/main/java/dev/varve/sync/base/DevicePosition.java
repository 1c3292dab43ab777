package dev.varve.sync.base;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sync.protocol.Shape;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The row that a table of `varve_sync`, by default `positions_v1`, has for one device and table,
/// as one statement reads it.
final class DevicePosition {
  private final StatementContext context;
  private final Table table;
  private final @Nullable Object[] row;
  private final byte @Nullable [] key;

  DevicePosition(StatementContext context, Shape shape) {
    this(context, shape, "positions_v1");
  }

  DevicePosition(StatementContext context, Shape shape, String name) {
    this(context, shape.device(), shape.name(), name);
  }

  DevicePosition(StatementContext context, String device, String tableName, String name) {
    this.context = context;
    table = Registry.table(context, name);
    int width = table.columns().size();
    int[] columns =
        IntStream.rangeClosed(0, width).map(i -> i < width ? i : Table.ROW_KEY).toArray();
    @Nullable Object[] stored =
        context.reads().get(table, new Object[] {device, tableName}, columns);
    key = stored == null ? null : (byte[]) stored[width];
    row = stored == null ? new Object[width] : Arrays.copyOf(stored, width);
    if (stored == null) {
      Arrays.setAll(row, i -> table.columns().get(i).type().isInteger() ? 0L : null);
      set("device", device);
      set("table_name", tableName);
    }
  }

  /// Reads which of the device's tables the base has under the name.
  static DevicePosition source(StatementContext context, Shape shape) {
    return new DevicePosition(context, shape, "sources_v1");
  }

  /// Reads the position, and throws unless the table and the session are those of the last
  /// greeting.
  static DevicePosition inSession(StatementContext context, BaseTable base, long session) {
    DevicePosition position = new DevicePosition(context, base.shape());
    String name = base.shape().name();
    if (position.get("table_id") != base.require(context.schema()).id()) {
      throw stale("the base's table " + name + " was replaced");
    }
    if (position.get("session") != session) {
      throw stale("another connection syncs " + name + " under this device's name");
    }
    return position;
  }

  static SqlException stale(String message) {
    return new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, message);
  }

  boolean exists() {
    return key != null;
  }

  long get(String column) {
    return (Long) requireNonNull(row[table.columnIndex(column)]);
  }

  byte[] bytes(String column) {
    return (byte[]) requireNonNull(row[table.columnIndex(column)]);
  }

  String text(String column) {
    return (String) requireNonNull(row[table.columnIndex(column)]);
  }

  void delete() {
    if (key != null) {
      var _ = TableWriter.of(context, table).delete(key);
    }
  }

  void set(String column, @Nullable Object value) {
    row[table.columnIndex(column)] = value;
  }

  void add(String column, long amount) {
    set(column, get(column) + amount);
  }

  /// Stores the row, and so locks it until the transaction ends.
  void save() {
    if (table.columnIndex("last_contact") >= 0) {
      set("last_contact", context.now());
    }
    TableWriter writer = TableWriter.of(context, table);
    if (key == null) {
      writer.insert(row);
    } else {
      // After a concurrent change the statement runs again.
      var _ = writer.update(key, row);
    }
  }
}
