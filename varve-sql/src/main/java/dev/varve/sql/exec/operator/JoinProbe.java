package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.RowTable;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.type.SqlType;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Joins a stream of left rows with one hash table of right rows.
final class JoinProbe implements Source {
  private static final int FIRST_BURST = 16;

  private final Environment environment;
  private final JoinType type;
  private final int keyCount;
  private final int leftWidth;
  private final @Nullable Evaluator condition;
  private final boolean tracksLeft;
  private final boolean tracksRight;
  private final Batch out;
  private final BitSet rightMatched = new BitSet();
  private BitSet leftMatched = new BitSet();
  private boolean inPieces;
  private boolean lastPiece;
  private @Nullable RowTable table;
  private Source input = EMPTY;
  private @Nullable Batch batch;

  /// The position of the batch's first row in [#leftMatched].
  private int base;

  private int leftRow;
  private int rightRow;

  /// How many pairs of one row a semi or anti join tests at a time. It grows until a pair passes.
  private int burst = FIRST_BURST;

  /// The next right row to try for each row of the batch.
  private int[] candidates = {};

  private int[] lefts = {};
  private int[] rights = {};
  private int[] selected = {};

  JoinProbe(
      Environment environment,
      JoinType type,
      List<SqlType> types,
      int keyCount,
      int leftWidth,
      @Nullable Evaluator condition) {
    this.environment = environment;
    this.type = type;
    this.keyCount = keyCount;
    this.leftWidth = leftWidth;
    this.condition = condition;
    tracksLeft = type.keepsLeft(true) || type.keepsLeft(false);
    tracksRight = type.mirrored().keepsLeft(true) || type.mirrored().keepsLeft(false);
    out = new Batch(types);
  }

  /// Takes over a table. If it is one of several pieces, `matched` remembers left rows across them.
  void start(RowTable rows, Source probing, @Nullable BitSet matched, boolean last) {
    table = rows;
    input = probing;
    inPieces = matched != null;
    leftMatched = matched == null ? new BitSet() : matched;
    lastPiece = last;
    rightMatched.clear();
    batch = null;
    base = 0;
    rightRow = 0;
    reserve(Math.min(Batch.MAX_ROWS, rows.rows().size));
  }

  private void reserve(int rows) {
    candidates = Batch.fit(candidates, rows);
    lefts = Batch.fit(lefts, rows);
    rights = Batch.fit(rights, rows);
    selected = Batch.fit(selected, rows);
  }

  @Override
  public @Nullable Batch next() {
    out.clear();
    while (out.size == 0 && table != null) {
      if (batch == null) {
        advance(table);
      } else if (leftRow < batch.size) {
        pairs(batch, table);
      } else {
        leftAlone(batch);
      }
      environment.workspace.checkCancelled();
    }
    return environment.produced(out);
  }

  private void advance(RowTable rows) {
    batch = input.next();
    if (batch != null) {
      reserve(batch.size);
      rows.find(batch, candidates);
      leftRow = 0;
    } else if (tracksRight && rightRow < rows.rows().size) {
      int count = 0;
      for (; rightRow < rows.rows().size && count < rights.length; rightRow++) {
        if (type.mirrored().keepsLeft(rightMatched.get(rightRow))) {
          rights[count++] = rightRow;
        }
      }
      emit(null, rows.rows(), count);
    } else {
      close();
    }
  }

  private void pairs(Batch left, RowTable rows) {
    int count = collect(left.size, rows);
    if (condition != null && count > 0) {
      emit(left, rows.rows(), count);
      count = condition.select(out, Batch.allRows(), count, selected);
      for (int i = 0; i < count; i++) {
        lefts[i] = lefts[selected[i]];
        rights[i] = rights[selected[i]];
      }
    }
    for (int i = 0; tracksLeft && i < count; i++) {
      leftMatched.set(base + lefts[i]);
    }
    for (int i = 0; tracksRight && i < count; i++) {
      rightMatched.set(rights[i]);
    }
    emit(left, rows.rows(), type.returnsPairs() ? count : 0);
  }

  /// Collects pairs with equal keys. A semi or anti join skips those that cannot change its result.
  private int collect(int size, RowTable rows) {
    boolean leftOnly = !type.returnsPairs() && tracksLeft;
    boolean rightOnly = !type.returnsPairs() && tracksRight && condition == null;
    int count = 0;
    for (; leftRow < size; leftRow++, burst = FIRST_BURST) {
      int match = candidates[leftRow];
      if (match < 0
          || (leftOnly && leftMatched.get(base + leftRow))
          || (rightOnly && rightMatched.get(match))) {
        continue;
      }
      int limit = leftOnly ? Math.min(lefts.length, count + burst) : lefts.length;
      for (; match >= 0; match = leftOnly && condition == null ? -1 : rows.next(match)) {
        if (count == limit) {
          burst = Math.min(Batch.MAX_ROWS, 4 * burst);
          candidates[leftRow] = match;
          return count;
        }
        lefts[count] = leftRow;
        rights[count++] = match;
      }
    }
    return count;
  }

  private void leftAlone(Batch left) {
    int count = 0;
    for (int row = 0; tracksLeft && lastPiece && row < left.size; row++) {
      if (type.keepsLeft(leftMatched.get(base + row))) {
        lefts[count++] = row;
      }
    }
    emit(left, null, count);
    if (inPieces) {
      base += left.size;
    } else {
      leftMatched.clear();
    }
    batch = null;
  }

  private void emit(@Nullable Batch left, @Nullable Batch right, int count) {
    out.clear().reserve(count);
    for (int c = 0; count > 0 && c < out.columns.length; c++) {
      Batch side = c < leftWidth ? left : right;
      if (side == null) {
        Vectors.fillNulls(out.columns[c], 0, count);
      } else {
        Vectors.gather(
            side.columns[keyCount + (c < leftWidth ? c : c - leftWidth)],
            c < leftWidth ? lefts : rights,
            0,
            count,
            out.columns[c],
            0);
      }
    }
    out.size = count;
  }

  void close() {
    if (table != null) {
      table.close();
    }
    table = null;
    input = EMPTY;
  }
}
