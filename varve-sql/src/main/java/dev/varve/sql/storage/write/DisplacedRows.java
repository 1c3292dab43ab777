package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.changes.ChangeRecorder;
import dev.varve.sql.storage.row.RowCodec;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Updated rows whose unique keys are taken, possibly by rows that the statement has yet to move.
final class DisplacedRows {
  /// @param old null unless the change has yet to be published
  private record Move(byte[] key, byte[] row, byte @Nullable [] old) implements Backlog.Item {
    static Move of(@Nullable Object[] @Nullable [] parts) {
      @Nullable Object[] all = requireNonNull(parts[0]);
      return new Move(
          (byte[]) requireNonNull(all[0]), (byte[]) requireNonNull(all[1]), (byte[]) all[2]);
    }

    @Override
    public @Nullable Object[] @Nullable [] parts() {
      return new @Nullable Object[][] {{key, row, old}};
    }
  }

  private final StatementContext context;
  private final TableRows rows;
  private final @Nullable ChangeRecorder recorder;
  private final Backlog<Move> moves;

  /// Null unless the moves are to be published as updates.
  private @Nullable KeyShifts shifts;

  DisplacedRows(StatementContext context, TableRows rows, @Nullable ChangeRecorder recorder) {
    this.context = context;
    this.rows = rows;
    this.recorder = recorder;
    moves = newBacklog();
    shifts =
        recorder != null && recorder.isActive()
            ? new KeyShifts(context, rows.rules.immediateKeys)
            : null;
  }

  private Backlog<Move> newBacklog() {
    return new Backlog<>(context.transaction(), Move::of);
  }

  /// Adds a row whose old version has been removed.
  void add(byte[] key, Object[] old, @Nullable Object[] row) {
    if (shifts == null) {
      publish(old, null);
    } else {
      shifts.add(old, row);
    }
    moves.add(new Move(key, encode(row), shifts == null ? null : encode(old)));
  }

  private byte[] encode(@Nullable Object[] row) {
    context.pieces().loadAll(row);
    return new RowCodec().encode(rows.table, row);
  }

  private Object[] decode(byte @Nullable [] row) {
    return RowCodec.decode(rows.table, requireNonNull(row));
  }

  private void publish(Object @Nullable [] old, Object @Nullable [] row) {
    if (recorder != null) {
      recorder.changed(old, row);
    }
  }

  /// Returns whether a row may have a key that consumers still see on one of these rows.
  boolean blocks(@Nullable Object[] row) {
    return shifts != null && shifts.mayBlock(row);
  }

  /// Frees all old keys for consumers, who then receive the rows as inserts.
  void publishDeletions() {
    moves.forEach(move -> publish(decode(move.old), null));
    requireNonNull(shifts).close();
    shifts = null;
  }

  /// Stores and publishes the rows.
  void place() {
    try (moves;
        KeyShifts order = shifts) {
      moves.forEach(
          move -> {
            Object[] row = decode(move.row);
            rows.add(context, move.key, row, false);
            if (order == null) {
              publish(null, row);
            } else {
              order.link(row);
            }
          });
      if (order != null) {
        publish(order);
      }
    }
  }

  private void publish(KeyShifts order) {
    try (SortedBacklog<Move> ranked =
        new SortedBacklog<>(
            context.transaction(),
            this::newBacklog,
            Comparator.comparing(Move::key, Arrays::compareUnsigned))) {
      moves.forEach(
          move -> {
            Object[] old = decode(move.old);
            KeyShifts.Rank rank = order.rank(old, decode(move.row));
            if (rank.split()) {
              publish(old, null);
            }
            ranked.add(new Move(rank.key(), move.row, rank.split() ? null : move.old));
          });
      ranked.drain(move -> publish(move.old == null ? null : decode(move.old), decode(move.row)));
    }
  }
}
