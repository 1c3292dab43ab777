package dev.varve.sync;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Outbox;
import dev.varve.sql.storage.RowIdentity;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Handles one message on the base. The rows and the device's position commit together.
final class Receiver {
  /// Estimates the memory of a decoded value apart from its contents.
  private static final int VALUE_BYTES = 32;

  private final Statements statements;
  private final Bytes.In in;
  private final Shape shape;
  private final BaseTable base;
  private final int size;

  private Receiver(StatementContext caller, Bytes.In in, int size) {
    statements = new Statements(caller);
    this.in = in;
    this.size = size;
    shape = Shape.read(in);
    base = new BaseTable(statements, shape);
  }

  static byte[] receive(StatementContext caller, byte[] message) {
    // The body is held once as it is, and once decoded.
    Messages.Opened opened = Messages.open(message, bytes -> caller.charge(2 * bytes));
    Receiver receiver = new Receiver(caller, opened.body(), message.length);
    Registry registry = new Registry(receiver.statements);
    registry.authorize(receiver.shape);
    registry.install();
    return switch (opened.kind()) {
      case Messages.HELLO -> receiver.hello().encode();
      case Messages.BATCH -> receiver.batch();
      default -> throw Bytes.invalid("its kind is unknown");
    };
  }

  private Messages.Welcome hello() {
    List<Shape.Lookup> lookups = in.list(Shape.INDEXES_MAX, () -> shape.readLookup(in));
    requireEnd();
    boolean owns = base.isOwnedByCaller();
    var _ = statements.as(base.owner(), () -> base.follow(lookups, owns));
    return statements.as(null, () -> statements.run(this::startSession));
  }

  private Messages.Welcome startSession(StatementContext context) {
    Table table = table(context.schema());
    DevicePosition position = new DevicePosition(context, shape);
    if (position.get("table_id") != table.id()) {
      position.set("table_id", (long) table.id());
      position.set("stream", ThreadLocalRandom.current().nextLong() | 1);
      position.set("newest", BaseRows.newest(context, table, shape));
    }
    position.set("session", ThreadLocalRandom.current().nextLong() | 1);
    position.add("bytes", size);
    Messages.Welcome welcome =
        new Messages.Welcome(
            position.get("session"),
            new Outbox.Position(
                position.get("stream"), position.get("batches"), position.get("token")));
    position.save();
    return welcome;
  }

  private Table table(Schema schema) {
    Table table = base.find(schema);
    if (table == null) {
      throw stale("the base's table " + shape.name() + " was dropped");
    }
    return table;
  }

  private static SqlException stale(String message) {
    return new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, message);
  }

  private byte[] batch() {
    Messages.Header header = Messages.Header.read(in);
    List<Outbox.Change> changes = statements.as(null, () -> readChanges(header.rows()));
    requireEnd();
    long newest = statements.as(null, () -> statements.run(context -> claim(context, header)));
    if (!changes.isEmpty()) {
      SeriesPlaces places =
          statements.as(
              null,
              () -> statements.run(c -> new SeriesPlaces(c, shape, header.origin(), changes)));
      BaseRows rows =
          statements.as(base.owner(), () -> statements.run(c -> apply(c, changes, newest, places)));
      var _ = statements.as(null, () -> statements.run(c -> count(c, changes, rows, places)));
    }
    return new byte[] {Messages.VERSION};
  }

  private List<Outbox.Change> readChanges(int count) {
    int width = shape.fields().size();
    statements.caller().charge((long) VALUE_BYTES * count * (width + 2));
    Outbox.Action[] actions = new Outbox.Action[count];
    for (int i = 0; i < count; i++) {
      actions[i] = Messages.ACTIONS.get(in.count(Messages.ACTIONS.size() - 1));
    }
    @Nullable Object[] ids = shape.hasSyncId() ? ColumnCodec.read(in, SqlType.BIGINT, count) : null;
    List<Outbox.Change> changes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      if (!((ids == null ? Long.valueOf(0) : ids[i]) instanceof Long id)) {
        throw Bytes.invalid("a sync id is null");
      }
      changes.add(new Outbox.Change(actions[i], id, null, new Object[width]));
    }
    for (int column = 0; column < width; column++) {
      SqlType type = BaseTable.type(statements.schema(), shape.fields().get(column));
      @Nullable Object[] values = ColumnCodec.read(in, type, count);
      for (int i = 0; i < count; i++) {
        if (values[i] == null && shape.key().contains(column)) {
          throw Bytes.invalid("a key is null");
        }
        changes.get(i).row()[column] = values[i];
      }
    }
    if (shape.identity() == RowIdentity.SERIES) {
      @Nullable Object[] shifts = ColumnCodec.read(in, SqlType.BIGINT, count);
      for (int i = 0; i < count; i++) {
        if (shifts[i] instanceof Long shift) {
          Outbox.Change each = changes.get(i);
          long first = shape.time(each) - shift;
          changes.set(i, new Outbox.Change(each.action(), each.syncId(), first, each.row()));
        }
      }
    }
    return changes;
  }

  private void requireEnd() {
    if (in.buffer().hasRemaining()) {
      throw Bytes.invalid("it goes on after its end");
    }
  }

  /// Locks the position, so that a batch that was delayed on an old connection cannot overtake
  /// those of a new one. Returns the device's latest time.
  private long claim(StatementContext context, Messages.Header header) {
    DevicePosition position = new DevicePosition(context, shape);
    if (position.get("table_id") != table(context.schema()).id()) {
      throw stale("the base's table " + shape.name() + " was replaced");
    }
    if (position.get("session") != header.session()) {
      throw stale("another connection syncs " + shape.name() + " under this device's name");
    }
    if (header.token() != 0 && header.token() != position.get("token")) {
      position.set("token", header.token());
      position.add("batches", 1);
      position.add("lost", header.lost());
    }
    position.set("pending", header.pending());
    position.set("complete_at", context.now().minusMillis(header.lagMillis()));
    position.add("bytes", size);
    long newest = position.get("newest");
    position.save();
    return newest;
  }

  private BaseRows apply(
      StatementContext context, List<Outbox.Change> changes, long newest, SeriesPlaces places) {
    Table table = table(context.schema());
    BaseRows rows =
        new BaseRows(context, shape, table, base.positions(context.schema(), table), newest);
    rows.apply(changes, places);
    return rows;
  }

  private boolean count(
      StatementContext context, List<Outbox.Change> changes, BaseRows rows, SeriesPlaces places) {
    places.moves.save(context, changes);
    places.save(context, rows.removed, rows.stored);
    DevicePosition position = new DevicePosition(context, shape);
    position.add("received", rows.added);
    position.set("newest", rows.newest);
    position.save();
    return true;
  }
}
