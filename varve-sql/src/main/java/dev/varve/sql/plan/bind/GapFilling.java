package dev.varve.sql.plan.bind;

import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.PlanText;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Projection;
import dev.varve.sql.plan.typing.NanosecondTimes;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Binds `time_bucket_gapfill`, `locf` and `interpolate` in one `SELECT`. They are bound as calls,
/// which become a [Rel.GapFill] once the grouping is known.
final class GapFilling {
  private static final String BUCKET = "time_bucket_gapfill";
  private static final String LOCF = "locf";
  private static final String INTERPOLATE = "interpolate";

  private final Binder binder;
  private final Rel rows;
  private final List<Scalar> where;
  private final List<Access.Bound> starts = new ArrayList<>();
  private final List<Access.Bound> ends = new ArrayList<>();
  private Scalar.@Nullable Call bucket;
  private boolean used;

  GapFilling(Binder binder, Rel rows, List<Scalar> where) {
    this.binder = binder;
    this.rows = rows;
    this.where = where;
  }

  static boolean handles(String name) {
    return name.equals(BUCKET) || name.equals(LOCF) || name.equals(INTERPOLATE);
  }

  static Scalar bind(Scope scope, ExprBinder exprs, String name, List<Expr> arguments) {
    GapFilling gaps = scope.gaps;
    if (gaps == null) {
      throw misplaced(name + " is allowed only in the select list, GROUP BY and ORDER BY");
    }
    gaps.used = true;
    List<Scalar> args = exprs.bindAll(CallNotations.positional(name, withZone(name, arguments)));
    return name.equals(BUCKET) ? gaps.bucket(exprs, args) : gaps.fill(name, args);
  }

  /// The zone is optional although it precedes the bounds.
  private static List<Expr> withZone(String name, List<Expr> arguments) {
    if (!name.equals(BUCKET)
        || arguments.size() != 4
        || arguments.stream().anyMatch(each -> Composites.is(each, "=>"))) {
      return arguments;
    }
    List<Expr> all = new ArrayList<>(arguments);
    all.add(2, new Expr.Literal(null, arguments.get(2).position()));
    return all;
  }

  private Scalar bucket(ExprBinder exprs, List<Scalar> args) {
    if (args.size() < 2 || args.size() > 5) {
      throw undefined(
          BUCKET + " takes a width, a time, and optionally a zone, a start and a finish");
    }
    boolean zoned = args.size() > 2 && !isNull(args.get(2));
    if (!(exprs.function(
            NanosecondTimes.function("time_bucket", args),
            new ArrayList<>(args.subList(0, zoned ? 3 : 2)))
        instanceof Scalar.Call plain)) {
      throw undefined(BUCKET + " needs an interval and a timestamp, or two integers");
    }
    Scalar.Call call = new Scalar.Call(BUCKET, plain.function(), plain.args());
    if (bucket != null && !bucket.equals(call)) {
      throw misplaced("a query can have only one " + BUCKET);
    }
    bucket = call;
    for (int i = 0; i < args.size(); i++) {
      if (i != 1 && !isFixed(args.get(i))) {
        throw misplaced("the width, zone, start and finish of " + BUCKET + " cannot vary by row");
      }
      if (i > 2 && !isNull(args.get(i))) {
        Scalar end =
            NanosecondTimes.isTime(call)
                ? binder.types.nanoseconds.asNanoseconds(args.get(i))
                : args.get(i);
        (i == 3 ? starts : ends).add(new Access.Bound(binder.types.cast(end, call.type()), i == 3));
      }
    }
    return call;
  }

  private Scalar fill(String name, List<Scalar> args) {
    if (args.isEmpty() || args.size() > 3) {
      throw undefined(name + " takes one to three arguments");
    }
    while (args.size() < 3) {
      args.add(Scalars.NULL);
    }
    SqlType type = args.getFirst().type();
    if (name.equals(LOCF)) {
      args.set(1, binder.types.cast(args.get(1), type));
      args.set(2, binder.types.require(args.get(2), SqlType.BOOLEAN, "treat_null_as_missing"));
    } else if (!type.isNumeric()) {
      throw undefined("interpolate needs a number, not " + type);
    } else if (!args.stream()
        .skip(1)
        .allMatch(
            point ->
                isNull(point)
                    || (point.type().definition() instanceof RowType row
                        && row.fields().size() == 2))) {
      throw undefined("the points of interpolate must be rows of a time and a value");
    }
    return Scalars.call(
        name,
        type,
        args,
        _ -> {
          throw misplaced(name + " must enclose an aggregate, and cannot be nested");
        },
        ScalarFunction.Trait.ACCEPTS_NULL,
        ScalarFunction.Trait.STABLE);
  }

  private static boolean isNull(Scalar value) {
    return value instanceof Scalar.Constant constant && constant.value() == null;
  }

  private boolean isFixed(Scalar value) {
    return !Scalars.reads(value, Rels.columns(rows)) && !Scalars.isVolatile(value);
  }

  /// Fills the gaps between the groups, and makes `values` and the windows read the result.
  Rel over(Rel groups, Grouping grouping, List<Scalar> values, Windows windows) {
    if (!used) {
      return groups;
    }
    if (bucket == null || !grouping.keys().contains(bucket) || grouping.hasSeveralSets()) {
      throw misplaced("gap filling needs " + BUCKET + " as a key of a plain GROUP BY");
    }
    Scalar.Call call = bucket;
    Var slot = (Var) grouping.grouped(call);
    List<Var> keys =
        grouping.keys().stream()
            .map(key -> (Var) grouping.grouped(key))
            .filter(key -> key != slot)
            .toList();
    Projection inputs = new Projection(groups);
    Map<Scalar, Var> results = new HashMap<>();
    List<Rel.Fill> fills = new ArrayList<>();
    for (Scalar value : Rels.concat(values, windows.reads())) {
      Scalars.visit(
          value,
          part -> {
            if (part instanceof Scalar.Call fill && isFill(fill) && !results.containsKey(fill)) {
              Var result =
                  new Var(fill.name() + "(" + PlanText.label(fill.arg(0)) + ")", fill.type());
              results.put(fill, result);
              fills.add(
                  new Rel.Fill(
                      result,
                      inputs.add(fill.arg(0)),
                      fill.name().equals(INTERPOLATE),
                      fill.args().subList(1, 3)));
            }
          });
    }
    values.replaceAll(value -> Scalars.replace(value, results));
    windows.inputs.rewrite(value -> Scalars.replace(value, results));
    Rel sorted =
        new Rel.Sort(
            inputs.over(groups),
            Rels.concat(keys, List.of(slot)).stream().map(SortKey::ascending).toList());
    return new Rel.GapFill(
        sorted,
        keys,
        slot,
        grid(call),
        starts.isEmpty() ? inferred(call, Op.GT, Op.GE, "start") : starts,
        ends.isEmpty() ? inferred(call, Op.LT, Op.LE, "finish") : ends,
        fills);
  }

  /// Returns the arguments of a call of `time_bucket`, with a null for the time.
  static List<Scalar> grid(Scalar.Call call) {
    List<Scalar> grid = new ArrayList<>();
    for (int i = 0; i < call.args().size(); i++) {
      grid.add(
          i == 1
              ? Scalars.NULL
              : Scalars.cast(call.arg(i), call.function().parameterTypes().get(i)));
    }
    return grid;
  }

  private boolean isFill(Scalar.Call call) {
    return (call.name().equals(LOCF) || call.name().equals(INTERPOLATE))
        && call.function().routine() == 0
        && !binder.functions.isAdded(call.name());
  }

  private List<Access.Bound> inferred(Scalar.Call call, Op exclusive, Op inclusive, String what) {
    List<Access.Bound> bounds = new ArrayList<>();
    for (Scalar condition : where) {
      for (int side = 0; side < 2; side++) {
        if (condition instanceof Scalar.Apply test
            && test.op().isComparison()
            && uncast(test.arg(side)).equals(uncast(call.arg(1)))
            && isFixed(test.arg(1 - side))) {
          Op op = side == 0 ? test.op() : test.op().mirrored();
          if (op == exclusive || op == inclusive || op == Op.EQ) {
            bounds.add(
                new Access.Bound(Scalars.cast(test.arg(1 - side), call.type()), op != exclusive));
          }
        }
      }
    }
    if (bounds.isEmpty()) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          BUCKET + " needs a " + what + "; pass it, or compare the time with it in WHERE");
    }
    return bounds;
  }

  private static Scalar uncast(Scalar value) {
    return value.is(Op.CAST) ? value.arg(0) : value;
  }

  private static SqlException misplaced(String message) {
    return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, message);
  }

  private static SqlException undefined(String message) {
    return new SqlException(SqlState.UNDEFINED_FUNCTION, message);
  }
}
