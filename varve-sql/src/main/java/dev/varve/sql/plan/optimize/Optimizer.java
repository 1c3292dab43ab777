package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.CommonTable;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Recheck;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.distribute.Distributor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Turns a logical plan into an executable one in a single top-down pass. Filters and the wanted
/// order travel down; candidates with estimates come back up.
public final class Optimizer {
  private static final double UNKNOWN_ROWS = 1000;
  static final double UNKNOWN_LIMIT = 100;
  private static final double CURSOR_ROWS = 10;
  private static final double ROUND_TRIP_COST = 500;
  private static final int MAX_UNNESTED = 32;
  private static final int MAX_STEPS = 5000;

  private final StatementContext context;
  private final Estimates estimates;
  private final JoinPlanner joins;
  private final Folding folding;
  final StreamPlanner streams;
  private final ScalarInlining inlining;
  private final SharedFilters shared;
  private final IdentityHashMap<Rel, Candidate> pinned = new IdentityHashMap<>(2);

  /// Whether the operators being planned can run many times in one statement.
  private boolean repeated;

  private @Nullable Rel cursor;
  private int decorrelations;
  private int steps;

  private record Request(List<Scalar> filters, Goal goal, boolean repeated) {}

  private IdentityHashMap<Rel, Map<Request, Candidate>> inputs = new IdentityHashMap<>(2);

  /// The expressions for which each subquery may become a join. A second join of the same subquery
  /// would introduce its columns twice.
  private final IdentityHashMap<Rel, List<Scalar>> joinedAt = new IdentityHashMap<>(2);

  /// Creates an optimizer for one statement.
  public Optimizer(StatementContext context, FunctionRegistry functions) {
    this(context, functions, RunValues.UNKNOWN);
  }

  /// Creates an optimizer that uses what is known of the values of a run.
  public Optimizer(StatementContext context, FunctionRegistry functions, RunValues tests) {
    this.context = context;
    folding = new Folding(tests);
    inlining = new ScalarInlining(context, functions);
    shared = new SharedFilters(folding);
    estimates = new Estimates(context, new ComputedIndexes(context, functions), tests);
    joins = new JoinPlanner(this, estimates);
    streams = new StreamPlanner(this, estimates);
  }

  /// Optimizes the query of a cursor, whose reader may stop after a few rows.
  public Command optimizeCursor(Command command) {
    cursor = command.source();
    return optimize(command);
  }

  /// Optimizes a command and all its subqueries.
  public Command optimize(Command command) {
    Command optimized = withNested(command);
    // Only now are all readers of a stored WITH query known.
    for (CommonTable table : shared.tables()) {
      List<Scalar> wanted = shared.of(table);
      if (!wanted.isEmpty() && estimates.tuning.allows(Shortcut.SHARED_FILTERS)) {
        table.query().replan(optimize(new Rel.Filter(table.query().logical(), wanted), Goal.NONE));
      }
    }
    return optimized;
  }

  private Command withNested(Command command) {
    estimates.read.add(command.expressions());
    estimates.read.add(command.source());
    optimizeSubqueries(command.expressions());
    Command planned =
        command.with(
            optimize(command.source(), Goal.NONE),
            command.nested().stream()
                .map(n -> new Command.Nested(withNested(n.command()), n.rows()))
                .toList());
    Rel.Scan target = command.changedScan();
    Recheck recheck = target == null ? null : Recheck.of(command.source(), List.of(target));
    if (recheck != null) {
      optimizeSubqueries(recheck.expressions());
    }
    return planned.with(recheck);
  }

  private Rel optimize(Rel logical, Goal goal) {
    Rel plan =
        apart(
                () -> {
                  Candidate first =
                      logical == cursor
                          ? withCompleteRanks(true, () -> ranked(logical, CURSOR_ROWS))
                          : null;
                  return first != null ? first : plan(logical, List.of(), goal);
                })
            .plan();
    Rels.visit(
        plan,
        rel -> {
          optimizeSubqueries(Rels.expressions(rel));
          if (rel instanceof Rel.Lock lock && lock.recheck() != null) {
            optimizeSubqueries(lock.recheck().expressions());
          }
        });
    return plan;
  }

  /// Estimates the rows of a logical plan.
  public double estimate(Rel logical) {
    return plan(logical, List.of(), Goal.NONE).rows();
  }

  /// Returns the ids of the functions whose calls were replaced by their expressions.
  public Set<Integer> inlinedFunctions() {
    return inlining.inlined;
  }

  /// Returns whether other estimates might have led to another plan.
  public boolean hadChoices() {
    return estimates.hadChoices;
  }

  /// Returns the table sizes on which the plan is based.
  public IdentityHashMap<Table, Long> tableRows() {
    return estimates.tableRows;
  }

  /// Returns the estimated row count of each operator.
  public IdentityHashMap<Rel, Double> estimatedRows() {
    return estimates.planRows;
  }

  private void optimizeSubqueries(List<Scalar> expressions) {
    for (Subquery subquery : Scalars.subqueries(expressions)) {
      boolean exists = subquery.kind() == Subquery.Kind.EXISTS;
      Goal goal = exists ? Goal.FIRST : Goal.NONE;
      subquery.optimize(logical -> {
        // EXISTS does not evaluate its select list, even if that is volatile.
        Rel rows = exists && logical instanceof Rel.Compute list ? list.input() : logical;
        return subquery.correlation().isEmpty()
            ? optimize(rows, goal)
            : repeatedly(() -> optimize(rows, goal));
      });
    }
  }

  <T> T repeatedly(Supplier<T> planner) {
    boolean before = repeated;
    repeated = true;
    T planned = planner.get();
    repeated = before;
    return planned;
  }

  /// Turns subqueries into joins if they would otherwise index a large table for themselves. Such
  /// an index is built once for the statement, so it is better where the join would run repeatedly.
  private Rel decorrelate(
      Rel.Unary owner, Rel input, List<Scalar> expressions, List<Scalar> filters, Goal goal) {
    if (repeated
        || decorrelations >= MAX_UNNESTED
        || (goal.isLimited() && goal.order().isEmpty())
        || expressions.stream().noneMatch(Scalars::isCorrelated)
        || isSorted(input)) {
      return input;
    }
    List<Scalar> rewritten = new ArrayList<>(expressions);
    Rel joined =
        Decorrelation.apply(
            input,
            rewritten,
            subquery -> {
              optimizeSubqueries(List.of(subquery));
              List<Scalar> place = Rels.expressions(owner);
              return indexesLargeTable(subquery.plan())
                  && joinedAt.computeIfAbsent(subquery.logical(), _ -> place) == place;
            });
    if (joined == input) {
      return input;
    }
    // A single row needs no index, and a join would keep an ordered scan from ending early.
    decorrelations++;
    Candidate outer = plan(input, filters, goal);
    if (outer.rows() < 2 || (goal.isLimited() && outer.ordered())) {
      return input;
    }
    Collections.copy(expressions, rewritten);
    return joined;
  }

  /// Returns whether the rows come from a sort, whose order a join would not keep.
  static boolean isSorted(Rel rel) {
    return switch (rel) {
      case Rel.Sort _ -> true;
      case Rel.Aggregate _ -> false;
      case Rel.Unary r -> isSorted(r.input());
      case Rel.CommonScan r -> isSorted(r.table().query().logical());
      default -> false;
    };
  }

  private boolean indexesLargeTable(Rel plan) {
    return plan instanceof Rel.HashLookup lookup
        ? estimates.tuning.reaches(
            Threshold.DECORRELATED_ROWS,
            estimates.planRows.getOrDefault(lookup.input(), 0.0).longValue())
        : Rels.inputs(plan).stream().anyMatch(this::indexesLargeTable);
  }

  /// Plans the rows of `rel` that pass the filters, none of which is volatile.
  Candidate plan(Rel rel, List<Scalar> filters, Goal goal) {
    context.checkCancelled();
    steps++;
    Candidate best =
        switch (rel) {
          case Rel.Scan r -> scan(r, filters, goal);
          case Rel.Filter r ->
              new SetJoins(this, estimates).improve(r, filters, goal, filter(r, filters, goal));
          case Rel.Barrier r -> barrier(r, filters, goal);
          case Rel.Lock r -> lock(r, filters, goal);
          case Rel.Compute r -> compute(r, filters, goal);
          case Rel.Join r -> new LateSubqueries(estimates).apply(joins.plan(r, filters, goal));
          case Rel.LoopJoin r -> new LateralPlanner(this, joins, estimates).plan(r, filters, goal);
          case Rel.Aggregate r -> aggregate(r, filters, goal);
          case Rel.Window r -> window(r, filters, goal);
          case Rel.Sort r -> sort(r, filters, goal);
          case Rel.Limit r ->
              new LateSubqueries(estimates)
                  .apply(
                      estimates.filter(
                          estimates.completeRanks
                              ? withCompleteRanks(false, () -> limit(r))
                              : limit(r),
                          filters));
          case Rel.Union r -> new UnionPlanner(this, estimates, r, false).plan(filters, goal);
          case Rel.GapFill r -> gapFill(r, filters);
          case Rel.CommonScan r ->
              r.table().canInline()
                  ? plan(r.table().query().logical(), filters, goal)
                  : commonScan(r, filters);
          case Rel.Recursive r ->
              leaf(
                  new Rel.Recursive(
                      branch(r.seed()),
                      repeatedly(() -> branch(r.step())),
                      r.iteration(),
                      r.distinct(),
                      r.columns()),
                  UNKNOWN_ROWS,
                  filters);
          case Rel.Rows r -> leaf(r, r.rows().size(), filters);
          case Rel.Functions r ->
              leaf(r, r.calls().stream().mapToDouble(this::rows).max().orElse(1), filters);
          case Rel.Returned r ->
              withLookup(r.columns(), filters, applied -> leaf(r, UNKNOWN_LIMIT, applied));
          case Rel.Gather r ->
              r.crossesShards()
                      && !r.writes()
                      && !Rels.isVolatile(r.fragment())
                      && Rels.correlation(r).isEmpty()
                  ? withLookup(Distributor.visible(r), filters, applied -> gather(r, applied))
                  : gather(r, filters);
          case Rel.CopyScan r -> leaf(r, UNKNOWN_ROWS, filters);
          case Rel.WorkScan r -> leaf(r, 1, filters);
          case Rel.FileScan r ->
              withLookup(
                  r.columns(),
                  filters,
                  applied ->
                      leaf(
                          FileHints.pushed(r, applied),
                          r.source().layout().estimatedRows(),
                          applied));
          case Rel.HashJoin _,
              Rel.SortedJoin _,
              Rel.HashLookup _,
              Rel.BestOfGroups _,
              Rel.FirstOfGroups _,
              Rel.Reorder _,
              Rel.TopOfGroups _ ->
              throw new IllegalArgumentException("already optimized");
        };
    return best.ordered() && goal.order().isEmpty()
        ? new Candidate(best.plan(), best.rows(), best.cost(), best.startup(), false)
        : best;
  }

  /// Like [#plan], for an input that each order of the joins around it asks for again.
  Candidate input(Rel rel, List<Scalar> filters, Goal goal) {
    Request request = new Request(List.copyOf(filters), goal, repeated);
    Map<Request, Candidate> known = inputs.computeIfAbsent(rel, _ -> new HashMap<>(2));
    Candidate found = known.get(request);
    if (found == null) {
      found = plan(rel, filters, goal);
      known.put(request, found);
    }
    return found;
  }

  /// Plans a part that shares no operator with the rest, although it may read the same logical
  /// plan.
  Candidate apart(Supplier<Candidate> planner) {
    IdentityHashMap<Rel, Map<Request, Candidate>> others = inputs;
    inputs = new IdentityHashMap<>(2);
    Candidate planned = planner.get();
    inputs = others;
    return planned;
  }

  /// Returns whether there is time for alternatives that plan a whole input again. They nest, so
  /// their number can grow exponentially.
  boolean mayExplore() {
    return steps < MAX_STEPS;
  }

  /// Returns whether the parts of a condition that read no row cannot fail, so that nothing needs
  /// to guard them.
  boolean hasHarmlessValues(Scalar part) {
    return Scalars.columns(List.of(part)).isEmpty()
        ? Scalars.cannotFail(part) || folding.decide(Scalars.test(Op.IS_NULL, part)) != null
        : part.args().stream()
            .limit(part.is(Op.ANY) ? 2 : Long.MAX_VALUE)
            .allMatch(this::hasHarmlessValues);
  }

  boolean isRepeated() {
    return repeated;
  }

  private double rows(TableCall call) {
    TableFunction function = TableCall.functionOf(call.call());
    if (function == null) {
      return 1;
    }
    // Other arguments can be costly to compute, and say nothing about the number of rows.
    boolean counts =
        call.call().args().stream()
            .map(Scalar::type)
            .allMatch(type ->
                type.isArray()
                    || type.isNumeric()
                    || type.isDateTime()
                    || type.isSame(SqlType.INTERVAL));
    double known =
        !counts || !estimates.hadChoices
            ? Double.NaN
            : estimates.measure(new Measure.Results((Scalar.Call) call.call()));
    return Double.isNaN(known)
        ? function
            .estimate()
            .applyAsDouble(call.call().args().stream().map(Optimizer::constant).toArray())
        : known;
  }

  private static @Nullable Object constant(Scalar value) {
    if (value.is(Op.CAST)) {
      return constant(value.arg(0));
    }
    return value instanceof Scalar.Constant constant ? constant.value() : null;
  }

  private Rel.Branch branch(Rel.Branch branch) {
    return new Rel.Branch(plan(branch.plan(), List.of(), Goal.NONE).plan(), branch.columns());
  }

  private Candidate gather(Rel.Gather gather, List<Scalar> filters) {
    List<Scalar> rest = new ArrayList<>(filters);
    Rel.Gather r = Distributor.narrowed(gather, rest);
    List<Rel.Input> inputs =
        r.inputs().stream()
            .map(input -> new Rel.Input(input.rows(), branch(input.source())))
            .toList();
    Rel planned =
        new Rel.Gather(
            r.fragment(),
            r.operands(),
            inputs,
            r.route(),
            r.change(),
            r.writes(),
            r.changesSettings(),
            r.crossesShards(),
            r.functions());
    double rows = Distributor.estimate(r);
    return estimates.filter(
        estimates.candidate(planned, rows, ROUND_TRIP_COST + rows, false), rest);
  }

  private Candidate leaf(Rel rel, double rows, List<Scalar> filters) {
    return estimates.filter(estimates.candidate(rel, rows, rows, false), filters);
  }

  private Candidate scan(Rel.Scan scan, List<Scalar> filters, Goal goal) {
    if (scan.table().spansTables()) {
      return new PartitionPlanner(this, estimates, context.schema(), scan, filters).plan(goal);
    }
    return withLookup(
        scan.columns(),
        filters,
        applied ->
            new ScanPlanner(
                    context,
                    estimates,
                    scan,
                    Conditions.withAgreement(applied, scan.columns()),
                    applied == filters ? goal : Goal.NONE)
                .best());
  }

  private Candidate lock(Rel.Lock lock, List<Scalar> filters, Goal goal) {
    Candidate input = plan(lock.input(), filters, goal);
    Recheck recheck =
        Recheck.of(
            Rels.filter(lock.input(), List.copyOf(filters)),
            lock.targets().stream().map(Rel.LockTarget::scan).toList());
    return estimates.candidate(
        new Rel.Lock(input.plan(), lock.targets(), recheck),
        input.rows(),
        input.cost(),
        input.ordered());
  }

  private Candidate barrier(Rel.Barrier barrier, List<Scalar> filters, Goal goal) {
    BarrierPlanner planner = new BarrierPlanner(this, estimates, barrier);
    return Rels.isVolatile(barrier) || Preconditions.mayFail(barrier)
        ? planner.plan(filters, goal)
        : withLookup(
            List.copyOf(Rels.columns(barrier)),
            filters,
            applied -> planner.plan(applied, applied == filters ? goal : Goal.NONE));
  }

  private Candidate commonScan(Rel.CommonScan scan, List<Scalar> filters) {
    Subquery query = scan.table().query();
    optimizeSubqueries(List.of(query));
    shared.note(scan, filters);
    estimates.derive(scan.columns(), query.columns());
    double rows = estimates.planRows.getOrDefault(query.plan(), UNKNOWN_ROWS);
    return query.correlation().isEmpty()
        ? withLookup(scan.columns(), filters, applied -> leaf(scan, rows, applied))
        : leaf(scan, rows, filters);
  }

  /// Adds a temporary hash index where a correlated subquery would otherwise scan for every row.
  private Candidate withLookup(
      List<Var> columns, List<Scalar> filters, Function<List<Scalar>, Candidate> planner) {
    Candidate direct = planner.apply(filters);
    Set<Var> outer = Scalars.columns(filters);
    columns.forEach(outer::remove);
    if (outer.isEmpty() || JoinPlanner.seeksBy(direct.plan(), outer)) {
      return direct;
    }
    List<Scalar> fixed = new ArrayList<>(filters);
    // The index also holds rows that no lookup asks for, so what may fail is tested afterwards.
    List<Scalar> later =
        Conditions.take(fixed, f -> Scalars.reads(f, outer) || Preconditions.mayFail(f));
    Conditions.Keys keys = Conditions.keys(later, new HashSet<>(columns), outer);
    if (keys.left().isEmpty() || !estimates.tuning.allows(Shortcut.HASH_LOOKUP)) {
      return direct;
    }
    Rel lookup = new Rel.HashLookup(planner.apply(fixed).plan(), keys.left(), keys.right());
    return estimates.filter(
        estimates.candidate(lookup, direct.rows(), direct.rows(), false),
        later,
        direct.rows() * estimates.selectivity(keys.rest()));
  }

  /// Folds and simplifies the conditions of a filter or a join.
  List<Scalar> simplify(List<Scalar> conditions) {
    List<Scalar> expanded = new ArrayList<>();
    for (Scalar condition : conditions) {
      Scalar inlined = inlining.apply(condition);
      expanded.addAll(inlined == condition ? List.of(condition) : Scalars.split(Op.AND, inlined));
    }
    return Conditions.simplify(folding.apply(expanded));
  }

  private Candidate filter(Rel.Filter filter, List<Scalar> filters, Goal goal) {
    List<Scalar> conditions = simplify(filter.conditions());
    List<Scalar> last = Conditions.take(conditions, Scalars::isVolatile);
    conditions.replaceAll(condition -> KeyLists.asSubquery(condition, estimates.tuning));
    List<Scalar> pushed = new ArrayList<>();
    Rel input = filter.input();
    int unnested = 0;
    // Inner joins are added first, so that they take part in the choice of the join order.
    conditions.sort(
        Comparator.comparing(
            c -> Scalars.isCorrelated(c) || (c.is(Op.NOT) && c.arg(0) instanceof Subquery)));
    for (Scalar condition : conditions) {
      Rel joined = unnested < MAX_UNNESTED ? Unnesting.join(input, condition, folding) : null;
      if (joined == null || !estimates.tuning.allows(Shortcut.UNNESTING)) {
        pushed.add(condition);
      } else {
        input = joined;
        unnested++;
      }
    }
    input = decorrelate(filter, input, pushed, Rels.concat(pushed, filters), goal);
    pushed.addAll(filters);
    return estimates.filter(plan(input, pushed, goal), last);
  }

  private Candidate compute(Rel.Compute compute, List<Scalar> filters, Goal goal) {
    List<Scalar> after = new ArrayList<>(filters);
    after.replaceAll(filter -> substituted(filter, compute));
    if (goal.isLimited() && SearchPlanner.mayRank(compute)) {
      after.replaceAll(filter -> RankOrder.withDistance(filter, compute));
    }
    List<Scalar> before = Conditions.take(after, f -> !Scalars.reads(f, compute.columns()));
    List<Scalar> values = new ArrayList<>(compute.values());
    values.replaceAll(inlining::apply);
    // Volatile values are computed in the order of their own query, and for all its rows.
    boolean isVolatile = values.stream().anyMatch(Scalars::isVolatile);
    if (!goal.order().isEmpty() && !isVolatile && SearchPlanner.mayRank(compute)) {
      // The order's column may be computed from these.
      var _ = estimates.computed.mayOrder(compute);
    }
    Goal passed =
        (goal.order().isEmpty() || !isVolatile)
                && (Collections.disjoint(SortKey.columns(goal.order()), compute.columns())
                    || estimates.computed.mayOrder(compute))
            ? goal
            : Goal.NONE;
    Candidate input =
        plan(decorrelate(compute, compute.input(), values, before, passed), before, passed);
    // A value that may fail waits for the conditions, unless they read it.
    Set<Var> read = Scalars.columns(after);
    IntPredicate waits =
        i ->
            !after.isEmpty()
                && !isVolatile
                && !read.contains(compute.columns().get(i))
                && Preconditions.mayFail(values.get(i));
    Candidate filtered =
        estimates.filter(computed(input, compute.columns(), values, waits.negate()), after);
    return computed(filtered, compute.columns(), values, waits);
  }

  /// Writes a filter in terms of the input, if the computed columns that it reads are constants or
  /// widened columns. The branches of a union often have such columns.
  private Scalar substituted(Scalar filter, Rel.Compute compute) {
    if (!Scalars.reads(filter, compute.columns()) || !folding.isHarmless(filter)) {
      return filter;
    }
    IdentityHashMap<Scalar, Scalar> definitions = new IdentityHashMap<>();
    for (int i = 0; i < compute.columns().size(); i++) {
      Scalar value = compute.values().get(i);
      if (value instanceof Scalar.Constant || Conditions.isWidened(value)) {
        definitions.put(compute.columns().get(i), value);
      }
    }
    Scalar result = Scalars.replace(filter, definitions);
    return Scalars.reads(result, compute.columns())
            || !estimates.tuning.allows(Shortcut.SUBSTITUTED_FILTERS)
        ? filter
        : Conditions.withoutWidening(result);
  }

  /// Adds the columns at some positions.
  private Candidate computed(
      Candidate input, List<Var> columns, List<Scalar> values, IntPredicate wanted) {
    List<Integer> positions = IntStream.range(0, columns.size()).filter(wanted).boxed().toList();
    if (positions.isEmpty()) {
      return input;
    }
    Rel plan =
        new Rel.Compute(
            input.plan(),
            positions.stream().map(columns::get).toList(),
            positions.stream().map(values::get).toList());
    return estimates.candidate(plan, input.rows(), input.cost(), input.ordered());
  }

  private Candidate aggregate(Rel.Aggregate aggregate, List<Scalar> filters, Goal goal) {
    List<Scalar> after = new ArrayList<>(filters);
    List<Scalar> before =
        Preconditions.takeOnGroups(
            after,
            Rels.concat(aggregate.keys(), Rels.results(aggregate.calls())),
            aggregate.keys(),
            f -> !aggregate.keys().isEmpty() && !Scalars.isCorrelated(f));
    if (aggregate.calls().isEmpty()
        && !aggregate.keys().isEmpty()
        && aggregate.keys().stream()
            .allMatch(key -> Conditions.fix(before, key, Rels.columns(aggregate)))
        && !Rels.isVolatile(aggregate)
        && estimates.tuning.allows(Shortcut.FIRSTS_OF_GROUPS)) {
      return estimates.filter(
          joins.first(plan(aggregate.input(), before, Goal.FIRST), Goal.FIRST), after);
    }
    Candidate ranked = new RankedGroups(this, estimates, goal).aggregate(aggregate, before, after);
    if (ranked != null) {
      return ranked;
    }
    Candidate all = plan(aggregate.input(), before, Goal.NONE);
    Candidate input = Goal.NONE.cheaper(all, extremes(aggregate));
    input = Goal.NONE.cheaper(input, FirstsPlanner.ofAggregate(this, estimates, aggregate, before));
    double groups = 1;
    for (Var key : aggregate.keys()) {
      groups *= Math.max(estimates.distinct(key), estimates.isStored(key) ? 1 : input.rows() / 10);
    }
    Rel plan = new Rel.Aggregate(input.plan(), aggregate.keys(), aggregate.calls());
    Candidate hashed =
        estimates.candidate(
            plan, Math.min(groups, input.rows()), input.cost() + input.rows(), false);
    return streams.aggregate(
        aggregate, before, after, goal, estimates.filter(hashed, after), all.rows());
  }

  /// For nothing but `min` and `max` of indexed columns, plans an input of one row for each.
  private @Nullable Candidate extremes(Rel.Aggregate aggregate) {
    Rel input = aggregate.input();

    if (!aggregate.keys().isEmpty()
        || aggregate.calls().isEmpty()
        || !aggregate.calls().stream()
            .allMatch(call ->
                call.is(AggregateFunction.Intrinsic.MIN)
                    || call.is(AggregateFunction.Intrinsic.MAX))
        || !JoinPlanner.canRepeat(input)
        || !mayExplore()
        || Rels.isVolatile(input)
        || !estimates.tuning.allows(Shortcut.INDEXED_EXTREMES)) {
      return null;
    }
    List<Var> columns =
        aggregate.calls().stream().flatMap(call -> call.inputs().stream()).distinct().toList();
    List<Rel.Branch> branches = new ArrayList<>();
    double cost = 0;
    for (SetCall call : aggregate.calls()) {
      boolean max = call.is(AggregateFunction.Intrinsic.MAX);

      Var column = call.args().getFirst();
      Goal first = new Goal(List.of(new SortKey(column, max, max)), 1);
      Candidate ordered =
          apart(() ->
              plan(
                  input,
                  column.nullable()
                      ? List.of(Scalars.not(Scalars.test(Op.IS_NULL, column)))
                      : List.of(),
                  first));
      if (!ordered.ordered() || SearchPlanner.isRanked(ordered.plan())) {
        return null;
      }
      cost += first.cost(ordered);
      branches.add(new Rel.Branch(joins.first(ordered, first).plan(), columns));
    }
    return estimates.candidate(
        branches.size() == 1 ? branches.getFirst().plan() : new Rel.Union(branches, columns),
        branches.size(),
        cost,
        false);
  }

  private Candidate window(Rel.Window window, List<Scalar> filters, Goal goal) {
    List<Scalar> after = new ArrayList<>(filters);
    List<Scalar> before =
        Preconditions.takeOnGroups(
            after, Rels.columns(window), window.spec().partition(), _ -> true);
    Candidate ranked = new RankedGroups(this, estimates, goal).window(window, before, after);
    if (ranked != null) {
      return ranked;
    }
    Candidate all = plan(window.input(), before, Goal.NONE);
    Candidate input =
        FirstsPlanner.keepsFirsts(window, after)
                && estimates.tuning.allows(Shortcut.FIRSTS_OF_GROUPS)
            ? FirstsPlanner.ofWindow(this, estimates, window, before, all)
            : all;
    input = FirstsPlanner.ofRanks(estimates, window, after, input);
    Rel plan = new Rel.Window(input.plan(), window.spec(), window.calls());
    Candidate general = estimates.candidate(plan, input.rows(), input.cost() + input.rows(), false);
    return streams.window(
        window, before, after, goal, estimates.filter(general, after), all.rows());
  }

  private <T extends @Nullable Candidate> T withCompleteRanks(
      boolean complete, Supplier<T> planner) {
    boolean before = estimates.completeRanks;
    estimates.completeRanks = complete;
    T planned = planner.get();
    estimates.completeRanks = before;
    return planned;
  }

  private Candidate sort(Rel.Sort sort, List<Scalar> filters, Goal outer) {
    boolean satisfies =
        Collections.indexOfSubList(SortKey.distinct(sort.keys()), SortKey.distinct(outer.order()))
            == 0;
    if (!satisfies
        && outer.isLimited()
        && SearchPlanner.mayRank(sort)
        && mayExplore()
        && !Rels.isVolatile(sort)) {
      // The sort of a `DISTINCT ON` is in vain if its groups come in the outer order.
      Candidate ranked = plan(sort.input(), filters, outer);
      if (ranked.ordered() && SearchPlanner.isRanked(ranked.plan())) {
        return ranked;
      }
    }
    Goal goal =
        new Goal(
            sort.keys(),
            outer.order().isEmpty() || satisfies ? outer.limit() : Double.POSITIVE_INFINITY);
    Candidate input =
        new NearestPlanner(estimates, goal)
            .improve(plan(sort.input(), filters, goal), sort.input(), filters);
    input = streams.sort(sort.input(), filters, goal, input);
    return estimates.candidate(
        input.ordered()
            ? SearchPlanner.inOrder(input.plan(), sort.keys())
            : new Rel.Sort(input.plan(), sort.keys()),
        input.rows(),
        goal.cost(input),
        goal.cost(input),
        satisfies);
  }

  /// Returns a logical operator that stands for a finished plan. No filter or join key enters it.
  Rel pin(Candidate planned) {
    Rel.Limit wrapper = new Rel.Limit(planned.plan(), Scalars.NULL, Scalars.NULL);
    pinned.put(wrapper, planned);
    return wrapper;
  }

  private Candidate limit(Rel.Limit limit) {
    Candidate finished = pinned.get(limit);
    if (finished != null) {
      return finished;
    }
    // Columns that the sort does not need are computed only for the rows within the limit. Volatile
    // ones are also computed for the rows that a sort or an offset drops.
    Rel.Sort sort = limit.input() instanceof Rel.Sort s ? s : null;
    if ((sort == null ? limit.input() : sort.input()) instanceof Rel.Compute compute
        && (sort == null || Collections.disjoint(SortKey.columns(sort.keys()), compute.columns()))
        && ((sort == null && limit.offset() == Scalars.NULL)
            || compute.values().stream().noneMatch(Scalars::isVolatile))) {
      Rel limited =
          new Rel.Limit(
              sort == null ? compute.input() : new Rel.Sort(compute.input(), sort.keys()),
              limit.count(),
              limit.offset());
      return plan(
          new Rel.Compute(limited, compute.columns(), compute.values()), List.of(), Goal.NONE);
    }
    double count =
        limit.count() == Scalars.NULL
            ? Double.POSITIVE_INFINITY
            : estimates.number(limit.count(), UNKNOWN_LIMIT);
    Goal goal = new Goal(List.of(), Math.max(1, count + estimates.number(limit.offset(), 0)));
    // All pages of a query must take the same plan, since a ranked scan and a sort can differ.
    Candidate page = limit.offset() == Scalars.NULL ? null : ranked(limit.input(), count);
    Candidate input = page != null ? page : plan(limit.input(), List.of(), goal);
    if (sort != null && SearchPlanner.isRanked(input.plan())) {
      // A page that reaches the end of a ranked scan may hold its late rows. Moving those to their
      // places in the whole order would make that page overlap the one before.
      double rows = Math.min(count, input.rows());
      Rel unsorted = input.plan() instanceof Rel.Reorder reorder ? reorder.input() : input.plan();
      Rel limited = new Rel.Limit(unsorted, limit.count(), limit.offset());
      return estimates.candidate(
          new Rel.Sort(estimates.candidate(limited, rows, 0, false).plan(), sort.keys()),
          rows,
          goal.cost(input),
          false);
    }
    return estimates.candidate(
        new Rel.Limit(input.plan(), limit.count(), limit.offset()),
        Math.min(count, input.rows()),
        goal.cost(input),
        false);
  }

  /// Plans the first rows of a plan, or returns null if no derived index ranks them.
  private @Nullable Candidate ranked(Rel rel, double rows) {
    Candidate first =
        SearchPlanner.mayRank(rel) && mayExplore()
            ? plan(rel, List.of(), new Goal(List.of(), Math.max(1, rows)))
            : null;
    return first != null && SearchPlanner.isRanked(first.plan()) ? first : null;
  }

  /// A condition on the keys removes whole groups, so it can apply before their gaps are filled.
  private Candidate gapFill(Rel.GapFill fill, List<Scalar> filters) {
    List<Scalar> after = new ArrayList<>(filters);
    List<Scalar> before =
        Preconditions.takeOnGroups(
            after, Rels.columns(fill), fill.keys(), _ -> !fill.keys().isEmpty());
    Candidate input = plan(fill.input(), before, Goal.NONE);
    return estimates.filter(
        estimates.candidate(
            fill.over(input.plan()), input.rows(), input.cost() + input.rows(), false),
        after);
  }
}
