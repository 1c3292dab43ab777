package dev.varve.sql.plan.compose;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Form;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.function.aggregate.Endpoint;
import dev.varve.sql.function.aggregate.PartialStates;
import dev.varve.sql.function.aggregate.SketchFunctions;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits aggregates into three steps: *parts* that summarize some rows, *merges* that combine
/// parts, and *finals* that compute each result from the merged parts. The order and the types of
/// the parts are stored, so they must not change.
public final class PartialAggregates {
  public final List<SetCall> parts = new ArrayList<>();
  public final List<SetCall> merges = new ArrayList<>();
  public final List<Scalar> finals = new ArrayList<>();
  private final Coercion types;

  public PartialAggregates(Coercion types, List<SetCall> calls) {
    this.types = types;
    calls.forEach(call -> finals.add(Scalars.cast(split(call), call.result().type())));
  }

  /// Returns the steps, or null if a result cannot be combined from parts without losing digits.
  public static @Nullable PartialAggregates find(Coercion types, List<SetCall> calls) {
    return calls.stream().allMatch(PartialAggregates::splitsExactly)
        ? new PartialAggregates(types, calls)
        : null;
  }

  private static boolean splitsExactly(SetCall call) {
    AggregateFunction.Method method = call.function().method();
    return !call.distinct()
        && call.order().isEmpty()
        && (call.is(Intrinsic.COUNT)
            || call.is(Intrinsic.AVG)
            || method instanceof Endpoint
            || SketchFunctions.returnsSketch(call.function())
            || PartialStates.mergesItself(method)
            || (PartialStates.of(method) != null && call.result().type().isFloat()));
  }

  private Scalar split(SetCall call) {
    AggregateFunction function = call.function();
    SqlType type = call.result().type();
    if (call.distinct() || !call.order().isEmpty()) {
      throw unsupported(call);
    }
    if (call.is(Intrinsic.COUNT)) {
      return add(function, call.args(), type, plain(Intrinsic.SUM));
    }
    if (PartialStates.mergesItself(function.method())) {
      return add(function, call.args(), type, function);
    }
    if (SketchFunctions.returnsSketch(function)) {
      return add(function, call.args(), type, SketchFunctions.MERGE);
    }
    if (call.is(Intrinsic.AVG)) {
      return types.arithmetic(
          Op.DIVIDE,
          add(plain(Intrinsic.SUM), call.args(), type, plain(Intrinsic.SUM)),
          add(plain(Intrinsic.COUNT), call.args(), SqlType.BIGINT, plain(Intrinsic.SUM)));
    }
    if (function.method() instanceof Endpoint end) {
      return endpoint(call, plain(end == Endpoint.FIRST ? Intrinsic.MIN : Intrinsic.MAX));
    }
    PartialStates steps = PartialStates.of(function.method());
    if (steps == null) {
      throw unsupported(call);
    }
    List<Var> args =
        function.method() instanceof Intrinsic
            ? Rels.concat(call.args(), call.args())
            : call.args();
    Var state =
        add(
            AggregateFunction.folding(new PartialStates.Partial(function)),
            args,
            SqlType.TEXT,
            steps.merge());
    return Scalars.call("finish", type, List.of(state), a -> steps.finish(a.text(0)));
  }

  private Var endpoint(SetCall call, AggregateFunction extreme) {
    Var time = call.args().getLast();
    var _ = add(extreme, List.of(time), time.type(), extreme);
    Var partTime = parts.getLast().result();
    Var part = new Var(call.result().toString(), call.result().type());
    Var merged = new Var(part.toString(), part.type());
    parts.add(new SetCall(part, call.function(), call.args(), true, false, List.of()));
    merges.add(
        new SetCall(
            merged, call.function(), List.of(partTime, part, partTime), true, false, List.of()));
    return merged;
  }

  /// Adds a part, and returns its merged value.
  private Var add(
      AggregateFunction partial, List<Var> args, SqlType type, AggregateFunction merge) {
    Var part = new Var("part" + (parts.size() + 1), type);
    Var merged = new Var("merge(" + part + ")", type);
    parts.add(new SetCall(part, partial, args, false, false, List.of()));
    merges.add(new SetCall(merged, merge, List.of(part), false, false, List.of()));
    return merged;
  }

  private static AggregateFunction plain(Intrinsic function) {
    return new AggregateFunction(Form.PLAIN, function);
  }

  private static SqlException unsupported(SetCall call) {
    return new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "a roll-up cannot use "
                + call.result()
                + ", whose result cannot be combined from parts")
        .withHint(
            "Use count, sum, avg, min, max, first, last, or a boolean, bitwise or statistical"
                + " aggregate, without DISTINCT or ORDER BY. For a percentile, use"
                + " approx_percentile(0.95, percentile_agg(x)).");
  }
}
