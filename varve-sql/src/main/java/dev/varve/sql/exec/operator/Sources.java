package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Operators that generate rows or pass on those of others.
final class Sources {
  private Sources() {}

  /// Reads a stream that is obtained on each opening.
  static class Replay extends Operator {
    private final Environment environment;
    private final LongFunction<Source> opener;
    private Source rows = EMPTY;

    Replay(Environment environment, List<SqlType> types, LongFunction<Source> opener) {
      super(types);
      this.environment = environment;
      this.opener = opener;
    }

    @Override
    public void open(long expectedRows) {
      rows = opener.apply(expectedRows);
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
      Effect effect,
      IntFunction<@Nullable Object[]> row) {
    Batch out = new Batch(types);
    return new Replay(
        environment,
        types,
        _ ->
            new Source() {
              private final int most =
                  environment.ordersNow(effect) ? 1 : Batch.limit(environment.tuning, count);
              private int at;

              @Override
              public @Nullable Batch next() {
                out.clear();
                for (long bytes = 0;
                    at < count && out.size < most && bytes < Batch.TARGET_BYTES; ) {
                  bytes += out.appendValues(row.apply(at++)).bytes(out.size - 1, out.size);
                }
                return out.size == 0 ? null : out;
              }
            });
  }

  /// `UNION ALL`.
  static final class Append extends Operator {
    private final Supplier<List<Operator>> chosen;
    private List<Operator> inputs = List.of();
    private final boolean endsWithConstants;
    private int current;

    /// @param endsWithConstants whether there are two inputs, and the second is a few constant rows
    Append(List<SqlType> types, Supplier<List<Operator>> chosen, boolean endsWithConstants) {
      super(types);
      this.endsWithConstants = endsWithConstants;
      this.chosen = chosen;
    }

    @Override
    public void open(long expectedRows) {
      current = 0;
      inputs = chosen.get();
      if (!inputs.isEmpty()) {
        inputs.getFirst().open(expectedRows);
      }
    }

    @Override
    @Nullable Division divide() {
      Division first = inputs.size() == 1 || endsWithConstants ? inputs.getFirst().divide() : null;
      if (first == null || inputs.size() == 1) {
        return first;
      }
      Batch constants = new Batch(types);
      Operator second = inputs.getLast();
      try {
        second.open(ALL_ROWS);
        second.forEach(batch -> constants.append(batch, 0, batch.size));
      } finally {
        second.close();
      }
      return new Division(
          first.pieces() + 1,
          lane -> {
            Operator copy = first.copier().apply(lane);
            Operator last = new Replay(lane.environment, types, _ -> constants.read());
            return new Append(
                types, () -> List.of(lane.piece < first.pieces() ? copy : last), false);
          });
    }

    @Override
    public @Nullable Batch next() {
      if (inputs.isEmpty()) {
        return null;
      }
      Batch batch;
      while ((batch = inputs.get(current).next()) == null && current + 1 < inputs.size()) {
        inputs.get(current++).close();
        inputs.get(current).open(ALL_ROWS);
      }
      return batch;
    }

    @Override
    public void close() {
      if (current < inputs.size()) {
        inputs.get(current).close();
      }
    }
  }
}
