package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Sorter;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The simple operators with one input.
final class Pipes {
  private Pipes() {}

  /// Computes columns. Those that it passes through are not copied.
  static final class Project extends Operator.Pipe {
    private final Evaluator[] values;
    private final Batch out;
    private final LateFailure failure = new LateFailure();

    Project(Operator input, Evaluator[] values) {
      super(input, Arrays.stream(values).map(value -> value.type).toList());
      this.values = values;
      out = new Batch(values.length);
    }

    @Override
    public void open(long expectedRows) {
      failure.open(expectedRows);
      super.open(expectedRows);
    }

    @Override
    @Nullable Division divide() {
      return Evaluator.arePortable(values)
          ? Division.above(
              input.divide(),
              (lane, rows) -> new Project(rows, Evaluator.copies(values, lane.environment)))
          : null;
    }

    @Override
    void dropBuffers() {
      super.dropBuffers();
      out.detach();
    }

    /// Returns whether the columns are distinct columns of the input.
    private boolean onlyReorders() {
      return Arrays.stream(values)
              .mapToInt(Evaluator::column)
              .filter(c -> c >= 0)
              .distinct()
              .count()
          == values.length;
    }

    @Override
    boolean defer(boolean[] late) {
      if (!onlyReorders()) {
        return false;
      }
      boolean[] inputs = new boolean[input.types.size()];
      Arrays.fill(inputs, true);
      for (int i = 0; i < values.length; i++) {
        inputs[values[i].column()] = late[i];
      }
      return input.defer(inputs);
    }

    @Override
    void fill(int column, int[] rows, int count, ColumnVector into) {
      input.fill(values[column].column(), rows, count, into);
    }

    @Override
    void narrow(int column, RowBound bound) {
      if (onlyReorders()) {
        input.narrow(values[column].column(), bound);
      }
    }

    @Override
    @Nullable Object reached(int column, boolean greatest, int count) {
      return onlyReorders() ? input.reached(values[column].column(), greatest, count) : null;
    }

    @Override
    public @Nullable Batch next() {
      failure.raise();
      Batch batch = input.next();
      return batch == null ? null : project(values, batch, out, failure);
    }
  }

  private static Batch project(Evaluator[] values, Batch batch, Batch out, LateFailure failure) {
    try {
      return project(values, batch, Batch.allRows(), batch.size, out);
    } catch (SqlException e) {
      int valid =
          failure.validRows(e, batch.size, row -> project(values, batch, new int[] {row}, 1, out));
      return project(values, batch, Batch.allRows(), valid, out);
    }
  }

  private static Batch project(Evaluator[] values, Batch batch, int[] rows, int count, Batch out) {
    for (int i = 0; i < values.length; i++) {
      out.columns[i] = values[i].vector(batch, rows, count);
    }
    out.size = count;
    return out;
  }

  /// Computes columns that can be much larger than their input, in slices of bounded size.
  static final class WideProject extends Operator.Pipe {
    private final Evaluator[] values;
    private final Batch slice;
    private final Environment environment;
    private final Batch out;
    private final LateFailure failure = new LateFailure();
    private @Nullable Batch batch;
    private int at;
    private int rows = 1;

    WideProject(Environment environment, Operator input, Evaluator[] values) {
      super(input, Arrays.stream(values).map(value -> value.type).toList());
      this.values = values;
      this.environment = environment;
      slice = new Batch(input.types);
      out = new Batch(values.length);
    }

    @Override
    public void open(long expectedRows) {
      super.open(expectedRows);
      failure.open(expectedRows);
      batch = null;
      rows = 1;
    }

    @Override
    void dropBuffers() {
      super.dropBuffers();
      slice.shrink();
      out.detach();
      batch = null;
    }

    @Override
    @Nullable Division divide() {
      return Evaluator.arePortable(values)
          ? Division.above(
              input.divide(),
              (lane, copy) ->
                  new WideProject(
                      lane.environment, copy, Evaluator.copies(values, lane.environment)))
          : null;
    }

    @Override
    public @Nullable Batch next() {
      failure.raise();
      if (batch == null || at == batch.size) {
        batch = input.next();
        at = 0;
      }
      if (batch == null) {
        return null;
      }
      out.size = Math.min(rows, batch.size - at);
      Batch part =
          out.size == batch.size ? batch : slice.select(batch, Batch.allRows(), at, out.size);
      at += out.size;
      project(values, part, out, failure);
      rows =
          Math.clamp(
              (long) out.size * Batch.TARGET_BYTES / out.bytes(0, out.size), 1, nextBatch(rows));
      return environment.produced(out);
    }
  }

  /// Runs its input only if a condition that reads no columns holds.
  static final class Gate extends Operator.Transparent {
    private final BooleanSupplier condition;
    private boolean passes;

    Gate(Operator input, Evaluator condition) {
      this(input, () -> condition.value() instanceof Boolean holds && holds);
    }

    Gate(Operator input, BooleanSupplier condition) {
      super(input);
      this.condition = condition;
    }

    @Override
    public void open(long expectedRows) {
      passes = condition.getAsBoolean();
      if (passes) {
        super.open(expectedRows);
      }
    }

    @Override
    @Nullable Division divide() {
      return passes ? super.divide() : null;
    }

    @Override
    boolean defer(boolean[] late) {
      return passes && super.defer(late);
    }

    @Override
    public @Nullable Batch next() {
      return passes ? input.next() : null;
    }
  }

  /// `LIMIT` and `OFFSET`.
  static final class Limit extends Operator.Pipe {
    private final RowLimit limit;
    private final Batch out;
    private long toSkip;
    private long remaining;

    Limit(Operator input, RowLimit limit) {
      super(input, input.types);
      this.limit = limit;
      out = new Batch(types);
    }

    @Override
    public void open(long expectedRows) {
      remaining = limit.count();
      toSkip = limit.offset();
      if (remaining > 0) {
        input.open(remaining + Math.min(toSkip, ALL_ROWS - remaining));
      }
    }

    @Override
    public @Nullable Batch next() {
      Batch batch;
      while (remaining > 0 && (batch = input.next()) != null) {
        int skipped = (int) Math.min(toSkip, batch.size);
        int taken = (int) Math.min(remaining, batch.size - skipped);
        toSkip -= skipped;
        remaining -= taken;
        if (taken > 0) {
          return taken == batch.size ? batch : out.clear().append(batch, skipped, taken);
        }
      }
      return null;
    }
  }

  /// Sorts. Directly below a [Limit], the expected row count is exact and it keeps no more.
  static final class Sort extends Operator.Pipe {
    private final Workspace workspace;
    private final RowOrder order;
    private final @Nullable TopCandidates candidates;
    private @Nullable RowOrder together;
    private @Nullable Sorter sorter;
    private Source sorted = EMPTY;

    /// `candidates` is given below a limit, and is part of the input.
    Sort(Workspace workspace, Operator input, RowOrder order, @Nullable TopCandidates candidates) {
      super(input, input.types);
      this.workspace = workspace;
      this.order = order;
      this.candidates = candidates;
    }

    /// Lets threads read the result, where rows that are equal in some leading keys go to the same
    /// one.
    Sort dividedBy(RowOrder keys) {
      together = keys;
      return this;
    }

    @Override
    @Nullable Division divide() {
      return together == null || sorter == null
          ? null
          : Division.of(types, sorter.pieces(together));
    }

    @Override
    public void open(long expectedRows) {
      sorter = new Sorter(workspace, types, order, candidates != null ? expectedRows : ALL_ROWS);
      if (candidates != null) {
        candidates.reset(expectedRows);
      }
      input.open(ALL_ROWS);
      if (candidates != null) {
        candidates.seed();
      }
      input.forEach(sorter::add);
      input.close();
      sorted = sorter.sorted();
    }

    @Override
    public @Nullable Batch next() {
      workspace.checkCancelled();
      return sorted.next();
    }

    @Override
    public void close() {
      super.close();
      if (sorter != null) {
        sorter.close();
      }
      sorter = null;
      sorted = EMPTY;
    }
  }
}
