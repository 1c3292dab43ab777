package dev.varve.sql.function.aggregate;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Fold;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.function.AggregateFunction.Method;
import dev.varve.sql.function.AggregateFunction.State;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Splits a statistical aggregate into steps whose intermediate results can be stored as text: the
/// fields of its state, separated by spaces.
public final class PartialStates {
  /// A state that consists of integers, booleans, floats and decimals.
  interface Storable extends State {
    List<Object> save();

    void load(List<Object> fields);
  }

  /// The step that summarizes rows for a function.
  public record Partial(AggregateFunction function) implements Fold {
    @Override
    public State start() {
      return requireNonNull(of(function.method())).new Saving(false);
    }
  }

  private final Fold fold;

  private PartialStates(Fold fold) {
    this.fold = fold;
  }

  /// Returns the steps of an aggregate, or null if its state cannot be stored. Those of an
  /// [Intrinsic] take its argument twice.
  public static @Nullable PartialStates of(Method method) {
    return switch (method) {
      case Intrinsic.VAR_SAMP -> new PartialStates(Statistics.spreadOfPairs(1, false));
      case Intrinsic.VAR_POP -> new PartialStates(Statistics.spreadOfPairs(0, false));
      case Intrinsic.STDDEV_SAMP -> new PartialStates(Statistics.spreadOfPairs(1, true));
      case Intrinsic.STDDEV_POP -> new PartialStates(Statistics.spreadOfPairs(0, true));
      case Fold fold when fold.start() instanceof Storable -> new PartialStates(fold);
      default -> null;
    };
  }

  /// Returns whether an aggregate of its own results equals the aggregate of all their rows.
  public static boolean mergesItself(Method method) {
    return method == Intrinsic.SUM
        || method == Intrinsic.MIN
        || method == Intrinsic.MAX
        || (method instanceof Fold fold && fold.start() instanceof Aggregates.Combination);
  }

  /// Returns the aggregate that combines states.
  public AggregateFunction merge() {
    return AggregateFunction.folding(() -> new Saving(true));
  }

  /// Returns the function's result for a state.
  public @Nullable Object finish(String state) {
    return load(state).result();
  }

  private Storable load(String text) {
    Storable state = (Storable) fold.start();
    String[] parts = text.split(" ", -1);
    List<Object> fields = new ArrayList<>();
    for (Object example : state.save()) {
      String part = parts[fields.size()];
      fields.add(
          switch (example) {
            case Long _ -> Long.valueOf(part);
            case Boolean _ -> Boolean.valueOf(part);
            case Double _ -> Double.valueOf(part);
            default -> new BigDecimal(part);
          });
    }
    state.load(fields);
    return state;
  }

  private final class Saving implements State {
    private final Storable state = (Storable) fold.start();
    private final boolean merges;

    Saving(boolean merges) {
      this.merges = merges;
    }

    @Override
    public void add(@Nullable Object[] row) {
      if (merges) {
        state.merge(load((String) requireNonNull(row[0])));
      } else {
        state.add(row);
      }
    }

    @Override
    public void merge(State later) {
      state.merge(((Saving) later).state);
    }

    @Override
    public String result() {
      return state.save().stream().map(Object::toString).collect(Collectors.joining(" "));
    }

    @Override
    public long bytes() {
      return 24 + state.bytes();
    }
  }
}
