package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.function.aggregate.Endpoint;
import dev.varve.sql.function.aggregate.PartialStates;
import dev.varve.sql.function.aggregate.SketchFunctions;
import dev.varve.sql.function.time.Buckets;
import dev.varve.sql.plan.Immutability;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.PlanText;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.PartialAggregates;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.plan.typing.NanosecondTimes;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.row.TimeRanges;
import dev.varve.sql.storage.series.RollUps;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The plans that read and maintain a roll-up, derived from its query.
///
/// A row of the state table has a group's keys, its [parts][PartialAggregates], and two flags. A
/// *total* covers all rows of the group, and counts unless its bucket is stale. A *retired* row
/// covers the rows that retention has deleted, and is merged with the remaining ones if the bucket
/// is stale. One row is both once no others remain.
public final class RollUpPlan {
  private static final ScalarFunction.Trait[] TRAITS = {
    ScalarFunction.Trait.STABLE, ScalarFunction.Trait.ACCEPTS_NULL
  };

  /// A roll-up that a query reads, with the plan of its rows.
  record Expansion(RollUpPlan steps, Table state, Rel rows) {}

  private final Relation query;
  private final Rel.Aggregate aggregate;

  /// The rows that are grouped: a scan of the time series, or those of [#finer].
  private final Rel source;

  private final @Nullable Expansion finer;
  private final Var time;
  private final Scalar.Call bucketCall;

  /// The bucket, then the other keys.
  private final List<Var> keys = new ArrayList<>();

  private final PartialAggregates steps;

  RollUpPlan(Binder binder, Relation query) {
    this.query = query;
    Rel rel = query.plan();
    while (expansion(binder, rel) == null
        && (rel instanceof Rel.Compute
            || rel instanceof Rel.Filter
            || rel instanceof Rel.Sort
            || rel instanceof Rel.Window)) {
      rel = ((Rel.Unary) rel).input();
    }
    if (!(rel instanceof Rel.Aggregate grouping)) {
      throw invalid("needs a plain GROUP BY, and cannot have LIMIT, UNION or gap filling");
    }
    aggregate = grouping;
    Map<Var, Scalar> computed = new HashMap<>();
    for (rel = grouping.input();
        expansion(binder, rel) == null && (rel instanceof Rel.Compute || rel instanceof Rel.Filter);
        rel = ((Rel.Unary) rel).input()) {
      Rels.expressions(rel).forEach(RollUpPlan::requireImmutable);
      for (int i = 0; rel instanceof Rel.Compute c && i < c.columns().size(); i++) {
        computed.put(c.columns().get(i), c.values().get(i));
      }
    }
    source = rel;
    finer = expansion(binder, rel);
    if (finer != null) {
      finer.steps.requireStableRows();
      time = finer.steps.keys.getFirst();
    } else if (rel instanceof Rel.Scan scan && scan.table().series() != null) {
      time = scan.columns().get(scan.table().timeColumn());
    } else {
      throw invalid(
          "must group the rows of one TIMESERIES table or roll-up, without joins or DISTINCT");
    }
    Var bucket =
        grouping.keys().stream()
            .filter(key -> isBucket(computed.get(key)))
            .findFirst()
            .orElseThrow(
                () -> invalid("must group by time_bucket of " + time + ", with constants"));
    bucketCall = (Scalar.Call) requireNonNull(computed.get(bucket));
    keys.add(bucket);
    grouping.keys().stream().filter(key -> key != bucket).forEach(keys::add);
    steps = new PartialAggregates(binder.types, grouping.calls());
  }

  private static @Nullable Expansion expansion(Binder binder, Rel rel) {
    return binder.rollUps.stream().filter(each -> each.rows == rel).findFirst().orElse(null);
  }

  /// Throws unless each row depends only on its group, as another roll-up of them needs.
  private void requireStableRows() {
    for (Rel rel = query.plan(); !(rel instanceof Rel.Aggregate); rel = ((Rel.Unary) rel).input()) {
      if (rel instanceof Rel.Window) {
        throw invalid("cannot read a roll-up that has a window function");
      }
      Rels.expressions(rel).forEach(RollUpPlan::requireImmutable);
    }
  }

  /// Throws if a late row would falsify a result. Once the finer roll-up has deleted a bucket, such
  /// a row forms a second one there, which counts and averages would take for a further bucket.
  public void requireFitForLateRows() {
    if (finer == null || !expires(finer.state)) {
      return;
    }
    for (SetCall call : aggregate.calls()) {
      boolean fits =
          call.is(Intrinsic.SUM)
              ? finer.steps.aggregate.calls().stream()
                  .filter(inner -> call.args().contains(inner.result()))
                  .allMatch(inner -> inner.is(Intrinsic.SUM) || inner.is(Intrinsic.COUNT))
              : PartialStates.mergesItself(call.function().method())
                  || call.function().method() instanceof Endpoint
                  || call.function().method() == SketchFunctions.MERGE.method();
      if (!fits) {
        throw invalid(
                "cannot compute "
                    + call.result()
                    + " from one that deletes buckets, because a late row would count as a further"
                    + " bucket")
            .withHint(
                "Divide sums, as in sum(total) / sum(n), or leave the finer roll-up without ttl and"
                    + " max_size.");
      }
    }
  }

  private static boolean expires(Table state) {
    TimeSeries series = requireNonNull(state.series());
    return series.ttlSeconds() > 0 || series.maxBytes() > 0;
  }

  private int depth() {
    return finer == null ? 0 : 1 + finer.steps.depth();
  }

  /// Binds the query of a materialized view. Throws if it cannot be a roll-up.
  public static RollUpPlan of(Schema schema, FunctionRegistry functions, Entry view) {
    Binder binder = new Binder(schema, functions, List.of());
    binder.enter(view);
    Query tree = (Query) Parser.parse(requireNonNull(view.source()).sql()).statement();
    RollUpPlan plan = new RollUpPlan(binder, binder.queries().bind(tree, Scope.empty()));
    if (binder.expanded.size() > plan.depth()) {
      throw invalid("cannot read a view");
    }
    return plan;
  }

  static SqlException invalid(String problem) {
    return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "a roll-up " + problem);
  }

  /// Stored literals mean the same in every session, although they are bound as conversions.
  private static void requireImmutable(Scalar value) {
    Map<Scalar, Scalar> literals = new HashMap<>();
    Scalars.visit(
        value,
        part -> {
          if (part.is(Op.CAST) && part.arg(0) instanceof Scalar.Constant(String _, SqlType _)) {
            literals.put(part, new Scalar.Constant(null, part.type()));
          }
        });
    if (!Immutability.holds(Scalars.replace(value, literals))
        || Scalars.any(
            value, part -> part instanceof Scalar.Call c && c.function().routine() != 0)) {
      throw invalid(
          "cannot aggregate or filter by "
              + PlanText.label(value)
              + ", which has a subquery or a user's function, or depends on the session");
    }
  }

  private boolean isBucket(@Nullable Scalar key) {
    return key instanceof Scalar.Call call
        && (call.name().equals("time_bucket") || call.name().equals(NanosecondTimes.BUCKET))
        && call.args().size() > 1
        && call.arg(1) == time
        && call.type().isSame(time.type())
        && call.args().stream().filter(arg -> Scalars.reads(arg, Rels.columns(source))).count()
            == 1;
  }

  /// Returns the time series that is summarized.
  public Table source() {
    return finer != null ? finer.steps.source() : ((Rel.Scan) source).table();
  }

  /// Returns the state of the roll-up that the query reads, or null if it reads the time series.
  public @Nullable Table finerState() {
    return finer == null ? null : finer.state;
  }

  /// Returns the columns of [#merged]: the keys, then the merged parts.
  public List<Var> columns() {
    return Rels.concat(keys, Rels.results(steps.merges));
  }

  /// Returns the number of keys.
  public int keyCount() {
    return keys.size();
  }

  /// Returns the arguments of `time_bucket`, with a null for the time.
  public List<Scalar> grid() {
    return GapFilling.grid(bucketCall);
  }

  /// Returns the view's query with its groups taken from the state and from the stale buckets.
  Relation read(Table state) {
    SqlType type = time.type();
    Function<Arguments, TimeRanges> stale =
        a ->
            RollUps.stale(
                (StatementContext) a.context(), state, () -> Buckets.of(a.values(), type));
    TableFunction list =
        TableFunction.records((a, _) -> rows(stale.apply(a), type)).estimating(_ -> 1);
    List<Var> ends = List.of(new Var("first", type), new Var("last", type));
    TableCall ranges =
        new TableCall(
            Scalars.call("stale_buckets", RowType.RECORD, grid(), list, TRAITS),
            ends.stream().map(end -> new TableFunction.Field(end.toString(), type)).toList(),
            ends);
    Rel live =
        new Rel.LoopJoin(
            JoinType.INNER,
            new Rel.Functions(List.of(ranges), null),
            new Rel.Filter(source, between(time, ends.getFirst(), ends.getLast())));
    Rel.Scan stored = scan(state);
    List<Scalar> args = new ArrayList<>(grid());
    args.set(1, stored.columns().getFirst());
    Scalar isStale =
        Scalars.call(
            "is_stale",
            SqlType.BOOLEAN,
            args,
            a -> stale.apply(a).covers(type.toLong(a.get(1)), type.toLong(a.get(1))),
            TRAITS);
    Rel groups =
        merged(
            List.of(
                stored(stored, List.of(Scalars.when(isStale, retired(stored), total(stored)))),
                parts(live)));
    Rel finished = new Rel.Compute(groups, Rels.results(aggregate.calls()), steps.finals);
    return query.withPlan(Rels.replace(query.plan(), aggregate, finished));
  }

  private static Iterator<Object[]> rows(TimeRanges ranges, SqlType type) {
    return IntStream.range(0, ranges.size())
        .mapToObj(i -> new Object[] {type.fromLong(ranges.low(i)), type.fromLong(ranges.high(i))})
        .iterator();
  }

  /// Returns a scan of the state table.
  public static Rel.Scan scan(Table state) {
    return (Rel.Scan) RelationBinder.scan(state, state.name()).plan();
  }

  /// Returns the flag of a state row that covers its whole group.
  public static Var total(Rel.Scan state) {
    return state.columns().get(state.table().columns().size() - 2);
  }

  /// Returns the flag of a state row that covers its group's deleted rows.
  public static Var retired(Rel.Scan state) {
    return state.columns().get(state.table().columns().size() - 1);
  }

  /// Returns the conditions for a time series' rows from one time to another.
  public static List<Scalar> between(Rel.Scan series, long first, long last) {
    return between(series.columns().get(series.table().timeColumn()), first, last);
  }

  private static List<Scalar> between(Var column, long first, long last) {
    return between(
        column,
        new Scalar.Constant(column.type().fromLong(first), column.type()),
        new Scalar.Constant(column.type().fromLong(last), column.type()));
  }

  private static List<Scalar> between(Var column, Scalar first, Scalar last) {
    return List.of(Scalars.test(Op.GE, column, first), Scalars.test(Op.LE, column, last));
  }

  /// Returns the parts in the state rows that pass some conditions.
  public Rel.Branch stored(Rel.Scan state, List<Scalar> conditions) {
    List<SqlType> types = columns().stream().map(Var::type).toList();
    return new Relation(
            new Rel.Filter(state, conditions), state.columns().subList(0, types.size()), List.of())
        .cast(types)
        .branch();
  }

  /// Returns the parts of the source's rows in a range of times.
  ///
  /// @param deleted the keys of the wanted rows, or null for all. Those of a finer roll-up's state
  ///   stand for their whole buckets.
  public Rel.Branch parts(long first, long last, @Nullable Set<byte[]> deleted) {
    List<Scalar> conditions = new ArrayList<>(between(time, first, last));
    if (deleted != null && finer != null) {
      Set<Long> buckets =
          deleted.stream().map(key -> SeriesKey.of(key).time()).collect(Collectors.toSet());
      conditions.add(
          Scalars.call(
              "is_deleted",
              SqlType.BOOLEAN,
              List.of(time),
              a -> buckets.contains(SeriesTimes.ticks(a.get(0)))));
    } else if (deleted != null) {
      conditions.add(
          Scalars.call(
              "is_deleted",
              SqlType.BOOLEAN,
              List.of(((Rel.Scan) source).columns().getLast()),
              a -> deleted.contains((byte[]) a.get(0))));
    }
    return parts(new Rel.Filter(source, conditions));
  }

  private Rel.Branch parts(Rel rows) {
    return new Rel.Branch(
        new Rel.Aggregate(Rels.replace(aggregate.input(), source, rows), keys, steps.parts),
        Rels.concat(keys, Rels.results(steps.parts)));
  }

  /// Merges the parts of each group.
  public Rel merged(List<Rel.Branch> parts) {
    return new Rel.Aggregate(
        new Rel.Union(parts, Rels.concat(keys, Rels.results(steps.parts))), keys, steps.merges);
  }
}
