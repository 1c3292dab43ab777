package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.PagedRows;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Runs [Rel.SortedJoin] in one sweep. It keeps the right rows from the current left row's first
/// bound on, as far as any left row has reached.
///
/// A left row starts with its keys and bounds, and a right row with its keys and its point. The
/// output has the other columns of both.
///
/// If bounds or points may fail, the first of those columns marks the rows where they did; see
/// [BandValues]. Such rows sort first within their key, and make the join test each pair with all
/// conditions, which raises the error if a pair reaches it.
@NullMarked
final class SortedJoin extends Operator {
  private static final int RETIRED_MARKS_MAX = 1 << 20;

  private final Workspace workspace;
  private final JoinType type;
  private final JoinType mirrored;
  private final Rel.Band band;
  private final Operator left;
  private final Operator right;
  private final @Nullable Evaluator condition;

  /// The condition together with those of the band, or null if the latter cannot fail.
  private final @Nullable Evaluator allConditions;

  private final RowOrder order;
  private final RowOrder keys;
  private final int keyCount;
  private final int leftStart;
  private final boolean tracksRight;
  private final Batch out;
  private @Nullable PagedRows window;
  private @Nullable Batch outer;
  private int outerRow;
  private boolean outerMatched;

  /// Whether the left row is paired with all right rows of its key.
  private boolean ignoresBand;

  /// The first right row that can still match.
  private long start;

  /// The next right row to pair with the left one, or -1 before the first.
  private long candidate;

  /// The right rows with a match, counted from [#firstMark].
  private BitSet matched = new BitSet();

  private long firstMark;

  SortedJoin(
      Workspace workspace,
      Rel.SortedJoin join,
      Operator left,
      Operator right,
      @Nullable Evaluator condition,
      @Nullable Evaluator allConditions) {
    super(
        Rels.concat(
            left.types.subList(
                join.leftKeys().size() + join.band().bounds().size(), left.types.size()),
            right.types.subList(join.leftKeys().size() + 1, right.types.size())));
    this.workspace = workspace;
    this.condition = condition;
    this.allConditions = allConditions;
    type = join.type();
    mirrored = type.mirrored();
    band = join.band();
    keyCount = join.leftKeys().size();
    leftStart = keyCount + band.bounds().size();
    tracksRight = mirrored.keepsLeft(true) || mirrored.keepsLeft(false);
    keys = RowOrder.ofLeading(keyCount);
    order =
        new RowOrder(
            IntStream.rangeClosed(0, keyCount)
                .mapToObj(
                    i -> new RowOrder.Key(i, i == keyCount && band.descending(), i == keyCount))
                .toList());
    this.left = new Pipes.Sort(workspace, left, order, null);
    this.right = new Pipes.Sort(workspace, right, order, null);
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    window = new PagedRows(workspace, right.types);
    left.open(ALL_ROWS);
    outer = left.next();
    if (outer != null || mirrored.keepsLeft(false)) {
      right.open(ALL_ROWS);
    }
    outerRow = 0;
    outerMatched = false;
    start = 0;
    candidate = -1;
    firstMark = 0;
    matched.clear();
  }

  @Override
  public @Nullable Batch next() {
    out.clear();
    long bytes = 0;
    for (int steps = 1; out.size < Batch.MAX_ROWS && bytes < Batch.TARGET_BYTES; steps++) {
      int before = out.size;
      if (outer != null) {
        step(outer);
      } else if (tracksRight && page(start) != null) {
        retire();
      } else {
        break;
      }
      bytes += out.size > before ? out.bytes(before, out.size) : 0;
      if (steps % Batch.MAX_ROWS == 0) {
        workspace.checkCancelled();
      }
    }
    return out.size == 0 ? null : out;
  }

  /// Adds at most one row.
  private void step(Batch bounds) {
    if (candidate < 0) {
      ignoresBand = hasFailed(bounds, leftStart, outerRow);
      if (hasNull(bounds, ignoresBand ? keyCount : leftStart)) {
        nextOuter(bounds);
        return;
      }
      PagedRows.Page page = page(start);
      if (page != null && precedes(page.rows(), page.index(start), bounds)) {
        retire();
        return;
      }
      candidate = start;
    }
    if (tracksRight && !type.returnsPairs()) {
      candidate = firstMark + matched.nextClearBit(mark(candidate));
    }
    boolean satisfied = outerMatched && (band.closest() || (!type.returnsPairs() && !tracksRight));
    PagedRows.Page page = satisfied ? null : page(candidate);
    if (page == null || !isWithin(page.rows(), page.index(candidate), bounds)) {
      nextOuter(bounds);
      return;
    }
    emit(bounds, page.rows(), page.index(candidate));
    Evaluator test = ignoresBand ? allConditions : condition;
    boolean matches = test == null || Boolean.TRUE.equals(test.value(out, out.size - 1));
    out.size -= matches && type.returnsPairs() ? 0 : 1;
    outerMatched |= matches;
    if (matches && tracksRight) {
      matched.set(mark(candidate));
    }
    candidate++;
  }

  private boolean hasFailed(Batch rows, int flag, int row) {
    return allConditions != null && rows.columns[flag].longs[row] != 0;
  }

  /// Returns whether the first right row can match neither the left row nor a later one.
  private boolean precedes(Batch points, int row, Batch bounds) {
    if (ignoresBand || hasFailed(points, keyCount + 1, row)) {
      int sign = keys.compare(points, row, bounds, outerRow);
      ignoresBand |= sign == 0;
      return sign < 0;
    }
    return order.compare(points, row, bounds, outerRow) < (band.from().inclusive() ? 0 : 1);
  }

  private boolean hasNull(Batch bounds, int columns) {
    for (int i = 0; i < columns; i++) {
      if (bounds.columns[i].nulls[outerRow]) {
        return true;
      }
    }
    return false;
  }

  private boolean isWithin(Batch points, int row, Batch bounds) {
    if (keys.compare(points, row, bounds, outerRow) != 0) {
      return false;
    }
    Access.Bound to = band.to();
    if (to == null || ignoresBand) {
      return true;
    }
    int sign =
        Vectors.compare(points.columns[keyCount], row, bounds.columns[keyCount + 1], outerRow);
    return sign == 0 ? to.inclusive() : (sign > 0) == band.descending();
  }

  private void nextOuter(Batch bounds) {
    if (type.keepsLeft(outerMatched)) {
      emit(bounds, null, 0);
    }
    outerMatched = false;
    candidate = -1;
    if (++outerRow == bounds.size) {
      outer = left.next();
      outerRow = 0;
    }
  }

  /// Passes a right row that no later left row can match.
  private void retire() {
    if (tracksRight) {
      if (mirrored.keepsLeft(matched.get(mark(start)))) {
        PagedRows.Page page = requireNonNull(page(start));
        emit(null, page.rows(), page.index(start));
      }
      if (mark(start) == RETIRED_MARKS_MAX) {
        matched = matched.get(RETIRED_MARKS_MAX, Integer.MAX_VALUE);
        firstMark = start;
      }
    }
    start++;
  }

  private int mark(long row) {
    return Math.toIntExact(row - firstMark);
  }

  /// Returns the page of a right row, or null after the last.
  private PagedRows.@Nullable Page page(long row) {
    PagedRows rows = requireNonNull(window);
    if (row == rows.size()) {
      Batch more = right.next();
      if (more == null) {
        return null;
      }
      rows.discardBefore(start);
      rows.add(more);
    }
    return rows.page(row);
  }

  private void emit(@Nullable Batch bounds, @Nullable Batch points, int row) {
    out.reserve(1);
    int width = left.types.size() - leftStart;
    for (int c = 0; c < out.columns.length; c++) {
      if (c < width && bounds != null) {
        Vectors.copyValue(bounds.columns[leftStart + c], outerRow, out.columns[c], out.size);
      } else if (c >= width && points != null) {
        Vectors.copyValue(points.columns[keyCount + 1 + c - width], row, out.columns[c], out.size);
      } else {
        out.columns[c].set(out.size, null);
      }
    }
    out.size++;
  }

  @Override
  public void close() {
    left.close();
    right.close();
    outer = null;
    if (window != null) {
      window.close();
      window = null;
    }
  }
}
