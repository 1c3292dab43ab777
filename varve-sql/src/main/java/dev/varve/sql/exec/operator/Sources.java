package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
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
}
