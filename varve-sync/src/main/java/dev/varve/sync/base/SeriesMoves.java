package dev.varve.sync.base;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sync.protocol.Shape;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rows of `varve_sync.moves_v1` for one batch of a time series.
///
/// A row from before the first sync is identified by its sync id and the time that it had then,
/// which every backup of its device agrees on. If the base has it at another time, a record here
/// says which.
final class SeriesMoves {
  private static final String TABLE = "moves_v1";

  /// Estimates the memory of a [Move] and its [Identity].
  private static final int MOVE_BYTES = 200;

  private record Identity(long syncId, long firstTime) {}

  private record Move(byte[] key, long time) {}

  private final Shape shape;
  private final Map<Identity, Move> moves = new HashMap<>();

  /// Reads the records of a batch. The caller has locked the device's position.
  SeriesMoves(StatementContext context, Shape shape, List<Outbox.Change> changes) {
    this.shape = shape;
    Table table = Registry.table(context, TABLE);
    int[] columns = {Table.ROW_KEY, 4};
    for (Outbox.Change change : changes) {
      Identity identity = identity(change);
      @Nullable Object[] row =
          identity == null
              ? null
              : context
                  .reads()
                  .get(
                      table,
                      new Object[] {
                        shape.device(), shape.name(), identity.syncId, identity.firstTime
                      },
                      columns);
      if (identity != null && row != null) {
        context.charge(MOVE_BYTES);
        moves.put(
            identity, new Move((byte[]) requireNonNull(row[0]), (Long) requireNonNull(row[1])));
      }
    }
  }

  /// Returns null for a later row, and for a deletion that applies to one time only.
  private static @Nullable Identity identity(Outbox.Change change) {
    Long first = change.firstTime();
    return first == null || change.action() == Outbox.Action.DELETE_AT
        ? null
        : new Identity(change.syncId(), first);
  }

  /// Returns the time at which the base may have a change's row, or null if this has no say.
  @Nullable Long find(Outbox.Change change) {
    Identity identity = identity(change);
    if (identity == null) {
      return null;
    }
    Move move = moves.get(identity);
    return move == null ? identity.firstTime : move.time;
  }

  /// Records where the batch has left its rows.
  void save(StatementContext context, List<Outbox.Change> changes) {
    Map<Identity, Long> times = new HashMap<>();
    for (Outbox.Change change : changes) {
      Identity identity = identity(change);
      if (identity != null) {
        long now = change.deleted() ? identity.firstTime : shape.time(change);
        if (now != identity.firstTime || moves.containsKey(identity)) {
          times.put(identity, now);
        }
      }
    }
    if (!times.isEmpty()) {
      TableWriter writer = TableWriter.of(context, Registry.table(context, TABLE));
      times.forEach((identity, time) -> write(writer, identity, time));
    }
  }

  private void write(TableWriter writer, Identity identity, long time) {
    @Nullable Object[] row = {
      shape.device(), shape.name(), identity.syncId, identity.firstTime, time
    };
    Move old = moves.get(identity);
    if (old == null) {
      writer.insert(row);
    } else if (time == identity.firstTime) {
      var _ = writer.delete(old.key);
    } else if (time != old.time) {
      var _ = writer.update(old.key, row);
    }
  }
}
