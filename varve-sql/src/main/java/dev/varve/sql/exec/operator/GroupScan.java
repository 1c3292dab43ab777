package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Returns one lane's pieces of a finished grouping in which no aggregate sorts. An exact average
/// takes a long division, so it can be deferred.
final class GroupScan extends Operator {
  /// The groups up to a multiple of [Batch#MAX_ROWS], or to the last.
  record Piece(GroupTable table, int from, int to) {}

  private final Grouping.Shape shape;
  private final List<Piece> pieces;
  private final Lane lane;
  private final Batch out;
  private final BitSet deferred = new BitSet();
  private @Nullable Piece piece;
  private int next;

  GroupScan(Grouping.Shape shape, List<Piece> pieces, Lane lane) {
    super(shape.output());
    this.shape = shape;
    this.pieces = pieces;
    this.lane = lane;
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    piece = pieces.get(lane.piece);
    next = piece.from;
    deferred.clear();
  }

  @Override
  boolean defer(boolean[] late) {
    for (int c = shape.keyCount(); c < late.length; c++) {
      deferred.set(
          c,
          late[c]
              && shape.calls().get(c - shape.keyCount()).is(Intrinsic.AVG)
              && types.get(c).kind() == SqlType.Kind.DECIMAL
              && lane.environment.tuning.allows(Shortcut.DEFERRED_COLUMNS));
    }
    return !deferred.isEmpty();
  }

  @Override
  void fill(int column, int[] rows, int count, ColumnVector into) {
    if (!deferred.get(column)) {
      Vectors.select(out.columns[column], rows, count, into);
      return;
    }
    into.clear();
    for (int i = 0; i < count; i++) {
      into.set(i, Objects.requireNonNull(piece).table.result(column, next - out.size + rows[i]));
    }
  }

  @Override
  public @Nullable Batch next() {
    if (piece == null || next == piece.to) {
      return null;
    }
    piece.table.read(next, out, deferred::get);
    next += out.size;
    return lane.environment.produced(out);
  }

  @Override
  public void close() {
    piece = null;
  }
}
