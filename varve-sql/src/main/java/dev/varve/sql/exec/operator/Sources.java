package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Operators that generate rows or pass on those of others.
final class Sources {
  private Sources() {}

  /// Reads a stream that is obtained on each opening.
  static final class Replay extends Operator {
    private final Environment environment;
    private final Supplier<Source> opener;
    private Source rows = EMPTY;

    Replay(Environment environment, List<SqlType> types, Supplier<Source> opener) {
      super(types);
      this.environment = environment;
      this.opener = opener;
    }

    @Override
    public void open(long expectedRows) {
      rows = opener.get();
    }

    @Override
    public @Nullable Batch next() {
      Batch batch = rows.next();
      return batch == null ? null : environment.produced(batch);
    }

    @Override
    public void close() {
      rows = EMPTY;
    }
  }

  /// `VALUES`.
  static Operator rows(
      Environment environment,
      List<SqlType> types,
      int count,
      IntFunction<@Nullable Object[]> row) {
    Batch out = new Batch(types);
    return new Replay(
        environment,
        types,
        () ->
            new Source() {
              private int at;

              @Override
              public @Nullable Batch next() {
                out.clear();
                for (long bytes = 0;
                    at < count && out.size < Batch.MAX_ROWS && bytes < Batch.TARGET_BYTES; ) {
                  bytes += out.appendValues(row.apply(at++)).bytes(out.size - 1, out.size);
                }
                return out.size == 0 ? null : out;
              }
            });
  }

  /// `generate_series`, from evaluators for its start, end and step.
  static Operator series(Environment environment, SqlType type, Evaluator[] args) {
    Batch out = new Batch(List.of(type));
    return new Replay(
        environment,
        List.of(type),
        () -> {
          Object start = args[0].value();
          Object stop = args[1].value();
          Object step = args[2].value();
          return start == null || stop == null || step == null
              ? Source.EMPTY
              : new Series(out, start, stop, step);
        });
  }

  private static final class Series implements Source {
    private final Batch out;
    private final Object stop;
    private final Object step;
    private final int direction;
    private @Nullable Object value;
    private int wanted = 4;

    Series(Batch out, Object start, Object stop, Object step) {
      this.out = out;
      this.stop = stop;
      this.step = step;
      value = start;
      direction =
          Integer.signum(
              Values.compare(step, step instanceof Interval ? new Interval(0, 0, 0) : (Object) 0L));
      if (direction == 0) {
        throw new SqlException(
            SqlState.INVALID_PARAMETER_VALUE, "the step of generate_series must not be zero");
      }
    }

    @Override
    public @Nullable Batch next() {
      wanted = Operator.nextBatch(wanted);
      out.clear().reserve(wanted);
      while (out.size < wanted && value != null && direction * Values.compare(value, stop) <= 0) {
        out.columns[0].set(out.size++, value);
        try {
          value = Arithmetic.apply('+', value, step, out.columns[0].type);
        } catch (SqlException _) {
          value = null; // The next value overflows the type, so it is past the end.
        }
      }
      return out.size == 0 ? null : out;
    }
  }

  /// `UNION ALL`.
  static final class Append extends Operator {
    private final List<Operator> inputs;
    private int current;

    Append(List<SqlType> types, List<Operator> inputs) {
      super(types);
      this.inputs = inputs;
    }

    @Override
    public void open(long expectedRows) {
      current = 0;
      inputs.getFirst().open(expectedRows);
    }

    @Override
    public @Nullable Batch next() {
      Batch batch;
      while ((batch = inputs.get(current).next()) == null && current + 1 < inputs.size()) {
        inputs.get(current++).close();
        inputs.get(current).open(ALL_ROWS);
      }
      return batch;
    }

    @Override
    public void close() {
      inputs.get(current).close();
    }
  }
}
