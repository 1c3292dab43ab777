package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.CodeNumbers;
import dev.varve.sql.exec.batch.RowTable;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Joins a stream of left rows with one hash table of right rows. Several probes may share a table.
final class JoinProbe implements Source {
  private static final int FIRST_BURST = 16;

  /// A table, with a mark for each row that has met a match if the join needs those. Threads only
  /// set marks, so they need no lock.
  record Table(RowTable rows, boolean[] matched) {}

  private final Environment environment;
  private final JoinType type;
  private final List<SqlType> types;
  private final int keyCount;
  private final int leftWidth;
  private final @Nullable Evaluator condition;
  private final boolean tracksLeft;
  final boolean tracksRight;
  private final Batch buffers;
  private final Batch out;
  private BitSet leftMatched = new BitSet();
  private boolean inPieces;
  private boolean lastPiece;
  private @Nullable Table table;
  private Source input = EMPTY;
  private @Nullable Batch batch;

  /// The position of the batch's first row in [#leftMatched].
  private int base;

  private int leftRow;

  /// The pairs found so far, and the rows of the table once enough pairs repay their codes.
  private long pairs;

  private @Nullable Batch coded;
  private @Nullable CodeNumbers matches;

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
    this.types = types;
    this.keyCount = keyCount;
    this.leftWidth = leftWidth;
    this.condition = condition;
    tracksLeft = type.keepsLeft(true) || type.keepsLeft(false);
    tracksRight = type.mirrored().keepsLeft(true) || type.mirrored().keepsLeft(false);
    buffers = new Batch(types);
    out = new Batch(types.size());
  }

  /// Returns whether [#copyFor] is possible.
  boolean isPortable() {
    return condition == null || condition.isPortable();
  }

  /// Returns a probe for another thread.
  JoinProbe copyFor(Environment other) {
    return new JoinProbe(
        other,
        type,
        types,
        keyCount,
        leftWidth,
        condition == null ? null : condition.copyFor(other));
  }

  /// Prepares rows that have been loaded for probing.
  Table table(RowTable rows) {
    pairs = 0;
    return new Table(rows.index(), new boolean[tracksRight ? rows.rows().size : 0]);
  }

  /// Starts to probe a table. If it is one of several pieces, `matched` remembers left rows across
  /// them.
  JoinProbe start(Table right, Source probing, @Nullable BitSet matched, boolean last) {
    table = right;
    matches = null;
    coded = null;
    input = probing;
    inPieces = matched != null;
    leftMatched = matched == null ? new BitSet() : matched;
    lastPiece = last;
    batch = null;
    base = 0;
    reserve(Math.min(Batch.MAX_ROWS, right.rows.rows().size));
    return this;
  }

  private void reserve(int rows) {
    candidates = Batch.fit(candidates, rows);
    lefts = Batch.fit(lefts, rows);
    rights = Batch.fit(rights, rows);
    selected = Batch.fit(selected, rows);
  }

  @Override
  public @Nullable Batch next() {
    out.size = 0;
    while (out.size == 0 && table != null) {
      if (batch == null) {
        advance(table.rows);
      } else if (leftRow < batch.size) {
        pairs(batch, table);
      } else {
        leftAlone(batch);
      }
      environment.functions().checkCancelled();
    }
    return out.size == 0 ? null : environment.produced(out);
  }

  private void advance(RowTable rows) {
    batch = input.next();
    if (batch == null) {
      close();
    } else {
      reserve(batch.size);
      if (keyCount == 1
          && CodeNumbers.suits(batch.columns[0])
          && environment.tuning.reaches(Threshold.DICTIONARY_MEMO_ROWS, batch.size)) {
        matches = matches != null ? matches : new CodeNumbers(batch.columns[0].type, rows::find);
        matches.find(batch.columns[0], batch.size, candidates);
      } else {
        rows.find(batch, candidates);
      }
      leftRow = 0;
    }
  }

  /// Returns the right rows that the join returns on their own, once all probes have ended.
  Source rightAlone(Table right) {
    boolean wanted = type.mirrored().keepsLeft(true);
    reserve(Math.min(Batch.MAX_ROWS, right.matched.length));
    return new Source() {
      private int row;

      @Override
      public @Nullable Batch next() {
        int count = 0;
        for (; row < right.matched.length && count < rights.length; row++) {
          rights[count] = row;
          count += right.matched[row] == wanted ? 1 : 0;
        }
        emit(null, right.rows.rows(), count, false);
        return count == 0 ? null : environment.produced(out);
      }
    };
  }

  private void pairs(Batch left, Table right) {
    boolean unique = right.rows.isUnique();
    int count = unique ? collectUnique(left.size) : collect(left.size, right);
    pairs += count;
    if (coded == null
        && environment.tuning.reaches(
            Threshold.CODED_JOIN_MATCHES, pairs / (right.rows.rows().size + Batch.MAX_ROWS))) {
      coded = right.rows.coded();
    }
    Batch stored = coded != null ? coded : right.rows.rows();
    int tested = -1;
    if (condition != null && count > 0) {
      emit(left, stored, count, unique);
      tested = count;
      count = condition.select(out, Batch.allRows(), count, selected);
      Vectors.pick(lefts, selected, 0, count, lefts, 0);
      Vectors.pick(rights, selected, 0, count, rights, 0);
    }
    if (unique && type == JoinType.LEFT && !inPieces && count > 0 && count < left.size) {
      emitPadded(left, stored, count);
      return;
    }
    markMatches(count, right);
    if (!type.returnsPairs()) {
      out.size = 0;
    } else if (count != tested) {
      emit(left, stored, count, unique);
    }
  }

  /// Returns each left row once and in order, with its only match or with nulls.
  private void emitPadded(Batch left, Batch right, int pairCount) {
    int alone = spreadMatches(left.size, pairCount);
    emit(left, right, left.size, true);
    for (int c = leftWidth; c < out.columns.length; c++) {
      Vectors.setNulls(out.columns[c], lefts, alone);
    }
    batch = null;
  }

  /// Gives each left row some right row, and lists and counts those that it does not match.
  private int spreadMatches(int size, int pairCount) {
    Arrays.fill(candidates, 0, size, -1);
    for (int i = 0; i < pairCount; i++) {
      candidates[lefts[i]] = rights[i];
    }
    int alone = 0;
    for (int row = 0; row < size; row++) {
      lefts[alone] = row;
      alone += candidates[row] >>> 31;
      rights[row] = Math.max(0, candidates[row]);
    }
    return alone;
  }

  private void markMatches(int count, Table right) {
    for (int i = 0; tracksLeft && i < count; i++) {
      leftMatched.set(base + lefts[i]);
    }
    for (int i = 0; tracksRight && i < count; i++) {
      right.matched[rights[i]] = true;
    }
  }

  /// Collects all pairs of a batch whose rows have at most one match each.
  private int collectUnique(int size) {
    int count = 0;
    for (int row = 0; row < size; row++) {
      lefts[count] = row;
      rights[count] = candidates[row];
      count += ~candidates[row] >>> 31;
    }
    leftRow = size;
    return count;
  }

  /// Collects pairs with equal keys. A semi or anti join skips those that cannot change its result.
  private int collect(int size, Table right) {
    RowTable rows = right.rows;
    boolean leftOnly = !type.returnsPairs() && tracksLeft;
    boolean rightOnly = !type.returnsPairs() && tracksRight && condition == null;
    int count = 0;
    for (; leftRow < size; leftRow++, burst = FIRST_BURST) {
      int match = candidates[leftRow];
      // The thread that marks a key's first row goes on to mark the others.
      if (match < 0
          || (leftOnly && leftMatched.get(base + leftRow))
          || (rightOnly && right.matched[match])) {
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
    emit(left, null, tracksLeft && lastPiece ? collectAlone(left.size) : 0, true);
    if (inPieces) {
      base += left.size;
    } else {
      leftMatched.clear();
    }
    batch = null;
  }

  /// Collects the left rows that the join returns on their own.
  private int collectAlone(int size) {
    boolean wanted = type.keepsLeft(true);
    int count = 0;
    for (int row = 0; row < size; row++) {
      lefts[count] = row;
      count += leftMatched.get(base + row) == wanted ? 1 : 0;
    }
    return count;
  }

  /// @param distinct whether no left row occurs twice, so that a full batch of them needs no copy
  private void emit(@Nullable Batch left, @Nullable Batch right, int count, boolean distinct) {
    out.size = count;
    if (count == 0) {
      return;
    }
    buffers.reserve(count);
    for (int c = 0; c < out.columns.length; c++) {
      Batch side = c < leftWidth ? left : right;
      ColumnVector own = buffers.columns[c];
      out.columns[c] = own;
      if (side == null) {
        own.clear();
        Vectors.fillNulls(own, 0, count);
      } else if (c >= leftWidth) {
        Vectors.select(side.columns[keyCount + c - leftWidth], rights, count, own);
      } else if (distinct && count == side.size) {
        out.columns[c] = side.columns[keyCount + c];
      } else {
        Vectors.select(side.columns[keyCount + c], lefts, count, own);
      }
    }
  }

  void close() {
    table = null;
    matches = null;
    coded = null;
    input = EMPTY;
  }
}
