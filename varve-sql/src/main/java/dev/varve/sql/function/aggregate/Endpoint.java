package dev.varve.sql.function.aggregate;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.Values;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The aggregates `first(value, time)` and `last(value, time)`. They skip rows without a time, and
/// keep the earlier row of a tie.
public enum Endpoint implements AggregateFunction.Fold {
  FIRST,
  LAST;

  static void addTo(Builtins table) {
    for (Endpoint end : values()) {
      table.add(
          end.name().toLowerCase(Locale.ROOT) + "(anyelement, any) anyelement",
          AggregateFunction.folding(end),
          ScalarFunction.Trait.ACCEPTS_NULL);
    }
  }

  @Override
  public AggregateFunction.State start() {
    return new Best(this == FIRST ? -1 : 1);
  }

  private static final class Best implements AggregateFunction.State {
    private final int direction;
    private @Nullable Object value;
    private @Nullable Object time;

    Best(int direction) {
      this.direction = direction;
    }

    @Override
    public void add(@Nullable Object[] row) {
      offer(row[0], row[1]);
    }

    @Override
    public void merge(AggregateFunction.State later) {
      offer(((Best) later).value, ((Best) later).time);
    }

    private void offer(@Nullable Object candidate, @Nullable Object at) {
      if (at != null && (time == null || Integer.signum(Values.compare(at, time)) == direction)) {
        value = candidate;
        time = at;
      }
    }

    @Override
    public @Nullable Object result() {
      return value;
    }

    @Override
    public long bytes() {
      return 24 + Values.memoryBytes(value) + Values.memoryBytes(time);
    }
  }
}
