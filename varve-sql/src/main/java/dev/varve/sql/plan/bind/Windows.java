package dev.varve.sql.plan.bind;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Projection;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.TimeTzType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The window functions of one `SELECT`.
final class Windows {
  private static final Expr.Frame DEFAULT_FRAME =
      new Expr.Frame(
          Expr.FrameUnit.RANGE,
          new Expr.FrameBound(-1, null),
          new Expr.FrameBound(0, null),
          Expr.Exclusion.NO_OTHERS);

  /// The arguments and keys, computed before the first window.
  final Projection inputs;

  private final Map<String, Expr.Window> named = new HashMap<>();
  private final Map<Rel.WindowSpec, List<SetCall>> calls = new LinkedHashMap<>();

  Windows(Rel from, Map<String, Expr.Window> definitions) {
    inputs = new Projection(from);
    definitions.forEach((name, window) -> named.put(name, resolve(window)));
  }

  /// Keeps the first row of each partition in the given order.
  static Rel firstOfEach(Rel input, List<Var> partition, List<SortKey> order) {
    Var number = new Var("row_number()", SqlType.BIGINT);
    Rel.FrameBound current = new Rel.FrameBound(0, null);
    Rel.WindowSpec spec =
        new Rel.WindowSpec(
            partition, order, Expr.FrameUnit.ROWS, current, current, Expr.Exclusion.NO_OTHERS);
    Rel numbered =
        window(
            input,
            spec,
            List.of(
                new SetCall(
                    number,
                    AggregateFunction.Form.WINDOW,
                    AggregateFunction.Intrinsic.ROW_NUMBER,
                    List.of())));
    return new Rel.Filter(numbered, List.of(Scalars.test(Op.EQ, number, Scalars.ONE)));
  }

  /// Keeps the rows of a sorted input up to a position, and those that tie with the last of them.
  static Rel upToRank(Rel.Sort input, Scalar last) {
    Var rank = new Var("rank()", SqlType.BIGINT);
    Rel.FrameBound current = new Rel.FrameBound(0, null);
    Rel ranked =
        new Rel.Window(
            input,
            new Rel.WindowSpec(
                List.of(),
                input.keys(),
                Expr.FrameUnit.ROWS,
                current,
                current,
                Expr.Exclusion.NO_OTHERS),
            List.of(
                new SetCall(
                    rank,
                    AggregateFunction.Form.WINDOW,
                    AggregateFunction.Intrinsic.RANK,
                    List.of())));
    return new Rel.Filter(ranked, List.of(Scalars.test(Op.LE, rank, last)));
  }

  private static Rel window(Rel input, Rel.WindowSpec spec, List<SetCall> calls) {
    List<SortKey> keys =
        Rels.concat(spec.partition().stream().map(SortKey::ascending).toList(), spec.order());
    boolean sorted =
        keys.isEmpty()
            || (input instanceof Rel.Window below
                && below.spec().partition().equals(spec.partition())
                && below.spec().order().equals(spec.order()));
    return new Rel.Window(sorted ? input : new Rel.Sort(input, keys), spec, calls);
  }

  void add(
      Var result,
      AggregateFunction function,
      List<Scalar> args,
      boolean marked,
      Expr.Window over,
      ExprBinder exprs) {
    Expr.Window window = resolve(over);
    List<Var> partition = exprs.bindAll(window.partition()).stream().map(inputs::add).toList();
    List<SortKey> order =
        window.order().stream()
            .map(
                key ->
                    new SortKey(
                        inputs.add(exprs.bind(key.expr())), key.descending(), key.nullsFirst()))
            .toList();
    Expr.Frame frame = window.frame() == null ? DEFAULT_FRAME : window.frame();
    partition.forEach(key -> exprs.strict().key(key, false));
    SortKey.columns(order).forEach(key -> exprs.strict().key(key, true));
    if (frame.unit() == Expr.FrameUnit.GROUPS && order.isEmpty()) {
      exprs.strict().reject(SqlState.WINDOWING_ERROR, "GROUPS mode requires an ORDER BY clause");
    }
    Rel.WindowSpec spec =
        new Rel.WindowSpec(
            partition,
            order,
            frame.unit(),
            bound(frame.unit(), frame.start(), order, exprs),
            bound(frame.unit(), frame.end(), order, exprs),
            frame.exclusion());
    calls
        .computeIfAbsent(spec, _ -> new ArrayList<>())
        .add(
            new SetCall(
                result,
                function,
                args.stream().map(inputs::add).toList(),
                marked,
                false,
                List.of()));
  }

  private static Rel.FrameBound bound(
      Expr.FrameUnit unit, Expr.FrameBound bound, List<SortKey> order, ExprBinder exprs) {
    if (bound.offset() == null) {
      return new Rel.FrameBound(bound.direction(), null);
    }
    SqlType type = SqlType.BIGINT;
    if (unit == Expr.FrameUnit.RANGE) {
      SqlType key = order.size() == 1 ? order.getFirst().column().type() : SqlType.NULL;
      if (order.size() != 1) {
        throw new SqlException(
            SqlState.WINDOWING_ERROR, "RANGE with an offset needs exactly one ORDER BY key");
      }
      if (!key.isNumeric()
          && !key.isDateTime()
          && key.kind() != SqlType.Kind.TIME
          && !key.isSame(TimeTzType.TYPE)
          && key.kind() != SqlType.Kind.INTERVAL) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "RANGE with an offset is not supported for a key of type " + key);
      }
      type = key.isFloat() ? SqlType.DOUBLE : key.isNumeric() ? SqlType.DECIMAL : SqlType.INTERVAL;
    }
    if (type.equals(SqlType.DECIMAL)
        && exprs.binder.strict.isOn()
        && exprs.bind(bound.offset()).type().isFloat()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "RANGE with a float offset is not supported for an exact key");
    }
    Scalar offset = exprs.typed(bound.offset(), type, "a frame offset");
    if (!Scalars.columns(List.of(offset)).isEmpty()) {
      throw new SqlException(
          SqlState.INVALID_COLUMN_REFERENCE, "a frame offset cannot refer to columns");
    }
    return new Rel.FrameBound(bound.direction(), offset);
  }

  private Expr.Window resolve(Expr.Window window) {
    Name name = window.base();
    if (name == null) {
      return window;
    }
    Expr.Window base = named.get(name.text());
    if (base == null) {
      throw new SqlException(
              SqlState.UNDEFINED_OBJECT,
              "window "
                  + Names.quote(name.text())
                  + " does not exist"
                  + Names.suggest(name.text(), named.keySet()))
          .at(name.position());
    }
    if (!window.partition().isEmpty() || (!window.order().isEmpty() && !base.order().isEmpty())) {
      throw new SqlException(
              SqlState.WINDOWING_ERROR,
              "cannot override the partition or order of window " + Names.quote(name.text()))
          .at(name.position());
    }
    return new Expr.Window(
        null,
        base.partition(),
        Rels.concat(base.order(), window.order()),
        window.frame() == null ? base.frame() : window.frame());
  }

  /// Returns the expressions that the windows compute from their input.
  List<Scalar> reads() {
    return inputs.values();
  }

  List<Var> results() {
    return calls.values().stream().flatMap(List::stream).map(SetCall::result).toList();
  }

  /// Makes the windows read groups instead of rows.
  void group(Grouping grouping) {
    inputs.rewrite(grouping::grouped);
    calls.forEach(
        (spec, list) -> {
          Rels.concat(spec.partition(), SortKey.columns(spec.order()))
              .forEach(grouping::requireGrouped);
          list.forEach(call -> call.args().forEach(grouping::requireGrouped));
        });
  }

  Rel over(Rel input) {
    Rel plan = inputs.over(input);
    for (Map.Entry<Rel.WindowSpec, List<SetCall>> entry : calls.entrySet()) {
      plan = window(plan, entry.getKey(), entry.getValue());
    }
    return plan;
  }
}
