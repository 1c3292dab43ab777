package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// Runs an aggregate that reads a whole group at once.
public final class Reductions {
  private final SetCall call;
  private final Workspace workspace;
  private final Workspace.Account memory;
  private final List<SqlType> types;
  private final List<AggregateFunction.Order> order;

  /// Prepares a call whose function is a reduction. Its results are charged to `memory`.
  public Reductions(SetCall call, Workspace workspace, Workspace.Account memory) {
    this.call = call;
    this.workspace = workspace;
    this.memory = memory;
    types = call.args().stream().skip(call.firstPassed()).map(Var::type).toList();
    order =
        call.order().stream()
            .map(key -> new AggregateFunction.Order(key.descending(), key.nullsFirst()))
            .toList();
  }

  /// Returns the values of a row in the columns `args`, from index `first` on.
  public static @Nullable Object[] arguments(Batch batch, int row, int[] args, int first) {
    @Nullable Object[] values = new Object[args.length - first];
    for (int i = 0; i < values.length; i++) {
      values[i] = batch.columns[args[first + i]].get(row);
    }
    return values;
  }

  /// Yields the arguments of each row, and then null.
  public interface Input {
    @Nullable Object @Nullable [] get();

    /// Passes over some of the remaining rows.
    default void skip(long rows) {
      for (long i = 0; i < rows; i++) {
        var _ = get();
      }
    }
  }

  /// Returns the result for the rows that `source` yields before its first null.
  public @Nullable Object apply(long size, Input source) {
    Rows rows = new Rows(source);
    if (!rows.hasNext()
        && call.function().form() != AggregateFunction.Form.HYPOTHETICAL
        && !((AggregateFunction.Reduction) call.function().method()).takesEmptyGroup()) {
      return null;
    }
    Object result =
        ((AggregateFunction.Reduction) call.function().method())
            .apply(
                new AggregateFunction.Group(
                    workspace.functions(), call.result().type(), types, order, size, rows));
    if (Values.size(result) > 2L * SqlType.VALUE_BYTES_MAX + 64) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "the result of an aggregate exceeds the limit of 64 MiB for one value");
    }
    return result;
  }

  private final class Rows implements Iterator<@Nullable Object[]>, AggregateFunction.Skipping {
    private final Input source;
    private @Nullable Object @Nullable [] ahead;
    private long bytes;

    Rows(Input source) {
      this.source = source;
      ahead = source.get();
    }

    @Override
    public void skip(long rows) {
      source.skip(rows - 1);
      ahead = source.get();
    }

    @Override
    public boolean hasNext() {
      return ahead != null;
    }

    @Override
    public @Nullable Object[] next() {
      @Nullable Object[] row = ahead;
      if (row == null) {
        throw new NoSuchElementException();
      }
      if (!call.function().isOrderedSet()) {
        for (Object value : row) {
          bytes +=
              value instanceof String text ? 3L * text.length() + 8 : 8 + Values.memoryBytes(value);
        }
        memory.require(bytes, "one result of an aggregate");
      }
      ahead = source.get();
      return row;
    }
  }
}
