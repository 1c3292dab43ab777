package dev.varve.sync.base;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sql.storage.outbox.SyncGeneration;
import dev.varve.sql.type.SqlType;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.ColumnCodec;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.RangeSums;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.tables.Statements;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Handles one message on the base. The rows and the device's position commit together.
final class Receiver {
  /// Estimates the memory of a decoded value apart from its contents.
  private static final int VALUE_BYTES = 32;

  /// One message tries this many rejected rows again.
  private static final int RETRIED_MAX = 256;

  private final Statements statements;
  private final Bytes.In in;

  /// A greeting replaces the names in these with the base's.
  private Shape shape;

  private BaseTable base;
  private final int size;

  private Receiver(StatementContext caller, Messages.Opened message, int size) {
    statements = new Statements(caller);
    in = message.body();
    this.size = size;
    shape = Shape.read(in);
    base = new BaseTable(statements, shape);
  }

  static byte[] receive(StatementContext caller, byte[] message, Publisher publisher) {
    return receive(caller, message, publisher, false);
  }

  private static byte[] receive(
      StatementContext caller, byte[] message, Publisher publisher, boolean joined) {
    // The body is held once as it is, and once decoded.
    Messages.Opened opened = Messages.open(message, bytes -> caller.charge(2 * bytes));
    if (joined && opened.kind() > Messages.BATCH) {
      throw Bytes.invalid("its kind cannot come in parts");
    } else if (opened.kind() == Messages.STATUS) {
      return TableNotes.receive(new Statements(caller), opened.body());
    } else if (opened.kind() >= Messages.STAMP && opened.kind() <= Messages.REPORT) {
      return publisher.answer(caller, opened);
    }
    Receiver receiver = new Receiver(caller, opened, message.length);
    Registry registry = new Registry(receiver.statements);
    registry.authorize(receiver.shape);
    registry.install();
    return switch (opened.kind()) {
      case Messages.HELLO -> receiver.hello().encode();
      case Messages.BATCH -> receiver.batch();
      case Messages.PART -> {
        byte[] whole = ReceivedParts.receive(receiver.statements, receiver.shape, receiver.in);
        yield whole == null
            ? Messages.reply().toByteArray()
            : receive(caller, whole, publisher, true);
      }
      case Messages.RETRY -> receiver.retry();
      case Messages.SUMS, Messages.LIST -> receiver.compare(opened.kind());
      case Messages.REMOVE -> receiver.remove();
      default -> throw Bytes.invalid("its kind is unknown");
    };
  }

  private Messages.Welcome hello() {
    List<Shape.Lookup> lookups =
        in.list(Shape.INDEXES_MAX, () -> Shape.readLookup(in, shape.fields().size()));
    Messages.Claim claim = Messages.Claim.read(in);
    Outbox.Writer writer = Messages.readWriter(in);
    ColumnMerge merge = new ColumnMerge(statements, shape, in);
    in.requireEnd();
    boolean owns = base.isOwnedByCaller();
    Table table = base.find(statements.schema());
    boolean known =
        table != null
            && statements.runAs(
                null, c -> new DevicePosition(c, shape).get("table_id") == table.id());
    shape = merge.resolve(table, known);
    base = new BaseTable(statements, shape);
    var _ =
        statements.as(
            base.owner(),
            () -> {
              if (table != null) {
                merge.widen(base);
              }
              Table followed = base.follow(lookups, owns, known);
              merge.record(base);
              return followed;
            });
    boolean sweep = statements.runAs(null, context -> startSession(context, claim, writer));
    return statements.runAs(null, context -> welcome(context, sweep));
  }

  /// Returns whether the device has to remove the rows of an earlier generation first.
  private boolean startSession(
      StatementContext context, Messages.Claim claim, Outbox.Writer writer) {
    Table table = base.require(context.schema());
    DevicePosition position = new DevicePosition(context, shape);
    if (new Writers(context, shape).admit(writer, position)) {
      position.set("stream", ThreadLocalRandom.current().nextLong() | 1);
    }
    if (position.get("table_id") != table.id()) {
      position.set("table_id", (long) table.id());
      position.set("stream", ThreadLocalRandom.current().nextLong() | 1);
      position.set("newest", BaseRows.newest(context, table, shape));
    }
    var _ = ReceivedParts.drain(context, shape, 0, _ -> {});
    boolean sweep = !adopt(context, position, claim);
    position.set("session", ThreadLocalRandom.current().nextLong() | 1);
    position.add("bytes", size);
    position.save();
    return sweep;
  }

  /// Records which of the device's tables has the name, unless the rows of an earlier one have to
  /// go first.
  private boolean adopt(StatementContext context, DevicePosition position, Messages.Claim claim) {
    DevicePosition source = DevicePosition.source(context, shape);
    SyncGeneration generation = claim.generation();
    boolean follows = generation.follows(source.get("generation"));
    boolean series = shape.identity() == RowIdentity.SERIES;
    boolean retires = !series && generation.retires(source.get("generation"));
    if (follows && (retires || generation.replaces()) && position.exists()) {
      if (!series) {
        // Such a table has no end of its history, so the column says what a removal means.
        source.set("history", retires ? generation.fresh() : Long.MIN_VALUE);
        source.save();
        if (!retires && generation.fresh() != source.get("generation")) {
          new RetiredRows(context, shape).revive(source.get("generation"));
        }
      }
      return false;
    }
    boolean same = generation.number() == source.get("generation");
    if (same && source.exists() && source.get("origin") == claim.origin()) {
      return true;
    }
    long kept = follows ? generation.keptThrough() : Long.MAX_VALUE;
    if (!same || source.exists()) {
      // Another stream makes the device send all rows.
      position.set("stream", ThreadLocalRandom.current().nextLong() | 1);
      // Rejected rows stay with their history, because the base has no other copy of them.
      if (series ? kept != Long.MAX_VALUE : source.get("history") <= 0) {
        new Rejections(context, shape).clear();
      }
    }
    long earlier = position.get("batches") == 0 ? Long.MIN_VALUE : position.get("newest");
    long history = source.exists() ? source.get("history") : Long.MIN_VALUE;
    source.set("history", series ? Math.max(history, Math.min(kept, earlier)) : Long.MIN_VALUE);
    source.set("origin", claim.origin());
    source.set("generation", generation.number());
    source.save();
    return true;
  }

  private Messages.Welcome welcome(StatementContext context, boolean sweep) {
    DevicePosition position = new DevicePosition(context, shape);
    assert position.get("session") != 0 && position.get("stream") != 0
        : "welcomed a device without a session";
    DevicePosition source = DevicePosition.source(context, shape);
    return new Messages.Welcome(
        position.get("session"),
        new Outbox.Position(position.get("stream"), position.get("batches"), position.get("token")),
        sweep,
        // Without a record, nothing is known of what retention has removed on the device.
        source.exists() ? source.get("history") : position.get("newest"),
        base.types(context.schema()).stream().map(SqlType::toString).toList(),
        new Rejections(context, shape).report(),
        shape.fields().stream().map(Shape.Field::name).toList(),
        TableNotes.exist(context, shape));
  }

  private byte[] batch() {
    Messages.Header header = Messages.Header.read(in);
    List<Outbox.Change> changes = statements.as(null, () -> readChanges(header.rows()));
    in.requireEnd();
    long newest = statements.runAs(null, context -> claim(context, header));
    new NumberColumns(base).admit(changes);
    BatchWriter writer = new BatchWriter(base, header.origin(), newest);
    writer.applyOrSetAside(changes, false);
    return report().toByteArray();
  }

  private Bytes.Out report() {
    return Messages.write(
        Messages.reply(), statements.runAs(null, c -> new Rejections(c, shape).report()));
  }

  private byte[] retry() {
    long session = in.number();
    long origin = in.number();
    long from = in.number();
    in.requireEnd();
    long newest = lock(session);
    Rejections.Page page =
        statements.runAs(null, c -> new Rejections(c, shape).read(from, RETRIED_MAX));
    new BatchWriter(base, origin, newest).applyOrSetAside(page.changes(), true);
    return report().number(Objects.requireNonNullElse(page.next(), Long.MIN_VALUE)).toByteArray();
  }

  private byte[] compare(int kind) {
    long session = in.number();
    BaseRanges ranges = new BaseRanges(base, RangeSums.readRanges(in));
    in.requireEnd();
    var _ = statements.runAs(null, c -> DevicePosition.inSession(c, base, session));
    return statements.runAs(base.owner(), kind == Messages.SUMS ? ranges::sums : ranges::list);
  }

  private byte[] remove() {
    long session = in.number();
    BaseRanges ranges = new BaseRanges(base, RangeSums.readRanges(in));
    List<Long> ids = in.list(Messages.ROWS_MAX, in::number);
    in.requireEnd();
    long newest = lock(session);
    if (shape.identity() != RowIdentity.SERIES
        && statements.runAs(null, context -> retire(context, ids))) {
      return report().toByteArray();
    }
    List<Outbox.Change> deletions = statements.runAs(base.owner(), c -> ranges.deletions(c, ids));
    if (shape.identity() == RowIdentity.SERIES) {
      // A row that did not come from the device can be later than all of its own.
      newest = deletions.stream().mapToLong(shape::time).reduce(newest, Math::max);
    }
    new BatchWriter(base, 0, newest).applyOrSetAside(deletions, false);
    return report().toByteArray();
  }

  /// Returns false if the rows have to be deleted.
  private boolean retire(StatementContext context, List<Long> ids) {
    long generation = DevicePosition.source(context, shape).get("history");
    if (generation > 0) {
      new RetiredRows(context, shape).add(ids, generation);
    }
    return generation > 0;
  }

  /// Locks the position, and returns the device's latest time.
  private long lock(long session) {
    return statements.runAs(
        null,
        context -> {
          DevicePosition position = DevicePosition.inSession(context, base, session);
          position.add("bytes", size);
          position.save();
          return position.get("newest");
        });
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
      SqlType type = Shape.type(statements.schema(), shape.fields().get(column));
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

  /// Locks the position, so that a batch that was delayed on an old connection cannot overtake
  /// those of a new one. Returns the device's latest time.
  private long claim(StatementContext context, Messages.Header header) {
    DevicePosition position = DevicePosition.inSession(context, base, header.session());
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
}
