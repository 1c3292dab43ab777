package dev.varve.sql.plan.distribute;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.CommonTable;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.LazyRows;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Route;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rewrites a bound command so that it reads distributed tables only within a [Rel.Gather]. It
/// works from the scans upwards, and keeps each operator on the shards for as long as that is
/// correct.
public final class Distributor {

  private static final double SENT_ROWS_MAX = 50_000;

  final Binder binder;
  final FunctionRegistry functions;
  final boolean changesSettings;
  private final StatementContext context;
  private final boolean hasSideEffects;
  private final ToDoubleFunction<Rel> estimator;
  private final Joins joins = new Joins(this);
  private final Reductions reductions = new Reductions(this);
  private final IdentityHashMap<Rel, Placed> placed = new IdentityHashMap<>();
  private final IdentityHashMap<Subquery, Subquery> subqueries = new IdentityHashMap<>();
  private final IdentityHashMap<CommonTable, CommonTable> stored = new IdentityHashMap<>();

  /// The scans whose rows the statement changes or locks.
  private final Set<Var> rowKeys = new HashSet<>();

  /// The columns that hold their rows' distribution values, wherever those rows are by now.
  final Set<Var> keys = new HashSet<>();

  /// Whether the statement joins the rows of all shards off their distribution columns.
  boolean crossesShards;

  /// The columns of enclosing rows that must not reach a shard; see [#placeUncorrelated].
  final Set<Var> withheld = new HashSet<>();

  private Distributor(
      StatementContext context,
      Binder binder,
      ToDoubleFunction<Rel> estimator,
      boolean hasSideEffects,
      boolean changesSettings) {
    this.changesSettings = changesSettings;
    this.hasSideEffects = hasSideEffects;
    this.context = context;
    this.binder = binder;
    this.estimator = estimator;
    functions = binder.functions();
  }

  /// Rewrites a statement.
  ///
  /// @param estimator returns the number of rows of a logical plan
  /// @param hasSideEffects whether the statement changes what its own expressions observe, which
  ///   only the coordinator can then evaluate
  /// @param firesTriggers whether a command may fire triggers
  public static Command distribute(
      Command command,
      StatementContext context,
      Binder binder,
      ToDoubleFunction<Rel> estimator,
      boolean hasSideEffects,
      Predicate<Command> firesTriggers) {
    boolean changesSettings = hasSideEffects && SideEffects.changesSettings(command, firesTriggers);
    Distributor first =
        new Distributor(context, binder, estimator, hasSideEffects, changesSettings);
    Command placed = first.distribute(command, true);
    if (!first.crossesShards) {
      return placed;
    }
    // The gathers that were made before the join was found need its limit too.
    Distributor second =
        new Distributor(context, binder, estimator, hasSideEffects, changesSettings);
    second.crossesShards = true;
    return second.distribute(command, true);
  }

  /// @param whole whether the command is the statement, and not a change in its `WITH`
  private Command distribute(Command command, boolean whole) {

    Rel.Scan target =
        switch (command.change()) {
          case Command.Update c -> c.target();
          case Command.Delete c -> c.target();
          case Command.Merge c -> c.target();
          case null, default -> null;
        };
    if (target != null) {
      rowKeys.add(target.columns().getLast());
    }
    Placed source = place(command.source());
    Rel.Gather direct = whole ? new DirectChanges(this, context).plan(command, source) : null;
    if (direct != null) {
      return command.with(direct, List.of());
    }
    boolean wide = source.isWide();
    return new Command(
        central(source),
        central(command.change(), wide),
        central(command.outputs(), wide),
        command.columns(),
        command.versions().with(central(command.versions().stored(), wide)),
        command.rowSources().stream()
            .map(row -> new Command.RowSource((Subquery) central(row.query(), wide), row.columns()))
            .toList(),
        command.checks().stream()
            .map(check -> check.with(central(check.condition(), false)))
            .toList(),
        command.nested().stream()
            .map(each -> new Command.Nested(distribute(each.command(), false), each.rows()))
            .toList());
  }

  private Command.@Nullable Change central(Command.@Nullable Change change, boolean wide) {
    return switch (change) {
      case Command.Insert(
              Rel.Scan target,
              List<Integer> ordinals,
              List<Var> values,
              Command.Upsert upsert)
          when upsert != null ->
          new Command.Insert(
              target,
              ordinals,
              values,
              new Command.Upsert(
                  upsert.arbiters(),
                  upsert.excluded(),
                  central(upsert.row(), false),
                  central(upsert.condition(), false)));
      case Command.Update c -> new Command.Update(c.target(), central(c.row(), wide));
      case Command.Merge c ->
          new Command.Merge(
              c.target(),
              c.hasSource(),
              c.action(),
              c.clauses().stream()
                  .map(when ->
                      new Command.When(
                          when.match(),
                          central(when.condition(), wide),
                          central(when.change(), wide),
                          central(when.values(), wide)))
                  .toList());
      case Command.Instead c ->
          new Command.Instead(
              c.view(),
              c.event(),
              c.assigned(),
              central(c.old(), wide),
              central(c.row(), wide),
              c.result());
      case null, default -> change;
    };
  }

  /// Like [#place], for a plan that several attempts may reach.
  Placed placeOnce(Rel rel) {
    Placed known = placed.get(rel);
    if (known == null) {
      known = place(rel);
      placed.put(rel, known);
    }
    return known;
  }

  /// Places a plan that would read all shards for each enclosing row. The shards get no column of
  /// that row, so that the coordinator can fetch their rows once and index them.
  Placed placeUncorrelated(Rel rel) {
    crossesShards = true;
    return placeWithholding(rel);
  }

  /// Places a plan so that the shards get no column of an enclosing row.
  Placed placeWithholding(Rel rel) {
    List<Var> added = Rels.correlation(rel).stream().filter(withheld::add).toList();
    try {
      return place(rel);
    } finally {
      added.forEach(withheld::remove);
    }
  }

  Placed place(Rel rel) {
    context.checkCancelled();
    return switch (rel) {
      case Rel.Scan r -> scan(r);
      case Rel.Filter r -> joins.inner(r);
      case Rel.Join r -> r.type() == JoinType.INNER ? joins.inner(r) : joins.outer(r);
      case Rel.LoopJoin r -> joins.lateral(r);
      case Rel.Compute r -> compute(place(r.input()), r, (_, _) -> false);
      case Rel.Aggregate r -> reductions.aggregate(r);
      case Rel.Sort r -> reductions.sort(r);
      case Rel.Window r -> reductions.window(r);
      case Rel.Limit r -> reductions.limit(r);
      case Rel.Lock r -> lock(r);
      case Rel.Rows r -> list(r);
      case Rel.Functions r -> functions(r);
      case Rel.CopyScan r ->
          new Placed.Central(
              new Rel.CopyScan(r.source(), r.columns(), central(r.conditions(), false)), false);
      case Rel.CommonScan r ->
          r.table().canInline() ? place(r.table().query().logical()) : stored(r);
      case Rel.Barrier r ->
          above(
              r.input(),
              input -> new Rel.Barrier(input, r.view(), r.opaque(), central(r.gate(), false)));
      case Rel.GapFill r -> above(r.input(), input -> gapFill(r, input));
      case Rel.Union r -> {
        List<Placed> parts = r.branches().stream().map(branch -> place(branch.plan())).toList();
        List<Rel.Branch> branches =
            IntStream.range(0, parts.size())
                .mapToObj(i -> new Rel.Branch(central(parts.get(i)), r.branches().get(i).columns()))
                .toList();
        inheritKeys(r.columns(), r.branches().stream().map(Rel.Branch::columns).toList());
        yield new Placed.Central(
            new Rel.Union(branches, r.columns(), r.order()),
            parts.stream().anyMatch(Placed::isWide));
      }
      case Rel.Recursive r ->
          new Placed.Central(
              new Rel.Recursive(
                  central(r.seed()), central(r.step()), r.iteration(), r.distinct(), r.columns()),
              false);
      default -> new Placed.Central(rel, false);
    };
  }

  private Placed scan(Rel.Scan scan) {
    Distribution distribution = scan.table().distribution();
    if (distribution == null) {
      return new Placed.Central(scan, false);
    }

    if (distribution.column() >= 0) {
      keys.add(scan.columns().get(distribution.column()));
      return new Placed.Sharded(
          scan, Routes.of(scan.columns().get(distribution.column())), List.of());
    }
    return rowKeys.contains(scan.columns().getLast())
        ? new Placed.Central(scan, false)
        : new Placed.Anywhere(scan);
  }

  /// Notes the columns that copy a key from each of their sources.
  private void inheritKeys(List<Var> columns, List<? extends List<? extends Scalar>> sources) {
    IntStream.range(0, columns.size())
        .filter(i ->
            sources.stream()
                .allMatch(source ->
                    Route.plain(source.get(i)) instanceof Var copied && keys.contains(copied)))
        .forEach(i -> keys.add(columns.get(i)));
  }

  private Placed above(Rel input, UnaryOperator<Rel> operator) {
    Placed rows = place(input);
    return new Placed.Central(operator.apply(central(rows)), rows.isWide());
  }

  private Rel.Branch central(Rel.Branch branch) {
    return new Rel.Branch(central(place(branch.plan())), branch.columns());
  }

  private Rel gapFill(Rel.GapFill fill, Rel input) {
    UnaryOperator<List<Access.Bound>> bounds =
        all ->
            all.stream()
                .map(bound -> new Access.Bound(central(bound.value(), false), bound.inclusive()))
                .toList();
    return new Rel.GapFill(
        input,
        fill.keys(),
        fill.bucket(),
        central(fill.grid(), false),
        bounds.apply(fill.starts()),
        bounds.apply(fill.ends()),
        fill.fills().stream()
            .map(each ->
                new Rel.Fill(
                    each.result(), each.value(), each.linear(), central(each.options(), false)))
            .toList());
  }

  private Placed stored(Rel.CommonScan scan) {
    Subquery query = scan.table().query();
    Placed rows = placeOnce(query.logical());
    inheritKeys(scan.columns(), List.of(query.columns()));
    CommonTable table =
        stored.computeIfAbsent(
            scan.table(), old -> new CommonTable(old.name(), central(rows), query.columns(), true));
    return new Placed.Central(new Rel.CommonScan(table, scan.columns()), rows.isWide());
  }

  private Placed list(Rel.Rows rows) {
    if (rows.rows() instanceof LazyRows) {
      return new Placed.Central(rows, false);
    }
    Rel own =
        new Rel.Rows(rows.columns(), rows.rows().stream().map(row -> central(row, false)).toList());
    List<Scalar> values = Rels.expressions(rows);
    return !context.tuning().reaches(Threshold.SENT_LIST_ROWS, rows.rows().size())
            && Scalars.subqueries(values).isEmpty()
            && new Expressions(this, null).ship(values) != null
        ? new Placed.Anywhere(own)
        : new Placed.Central(own, false);
  }

  private Placed functions(Rel.Functions calls) {
    List<Scalar> shipped = new Expressions(this, null).ship(Rels.expressions(calls));
    List<Scalar> values = shipped != null ? shipped : central(Rels.expressions(calls), false);
    Rel plan =
        new Rel.Functions(
            IntStream.range(0, values.size())
                .mapToObj(i ->
                    new TableCall(
                        values.get(i),
                        calls.calls().get(i).fields(),
                        calls.calls().get(i).columns()))
                .toList(),
            calls.ordinality());
    return shipped != null ? new Placed.Anywhere(plan) : new Placed.Central(plan, false);
  }

  /// Rows of several shards are locked from the coordinator, which knows how many it needs.
  private Placed lock(Rel.Lock lock) {

    lock.targets().forEach(target -> rowKeys.add(target.scan().columns().getLast()));
    Placed input = place(lock.input());
    return input instanceof Placed.Sharded rows && rows.route().isPinned()
        ? rows.with(new Rel.Lock(rows.plan(), lock.targets()))
        : new Placed.Central(new Rel.Lock(central(input), lock.targets()), input.isWide());
  }

  /// Applies conditions, on the shards as far as possible.
  Placed filter(Placed input, List<Scalar> conditions) {
    if (conditions.isEmpty()) {
      return input;
    }
    List<Scalar> rest = new ArrayList<>(conditions);
    Placed result = input;
    if (!(input instanceof Placed.Central)) {
      Set<Var> own = Rels.columns(input.plan());
      // A subquery is placed by the route, so the conditions without one come first.
      for (boolean plain : new boolean[] {true, false}) {
        Expressions expressions =
            new Expressions(this, result instanceof Placed.Sharded rows ? rows.route() : null);
        List<Scalar> shipped = new ArrayList<>();
        rest.removeIf(c ->
            (Scalars.subqueries(List.of(c)).stream().allMatch(Shipping::isOperand)
                        && !Scalars.isVolatile(c))
                    == plain
                && expressions.shipInto(shipped, c));
        Rel plan = Rels.filter(result.plan(), shipped);
        result =
            result instanceof Placed.Sharded rows
                ? new Placed.Sharded(
                    plan,
                    Routes.filtered(rows.route(), shipped, own),
                    Rels.concat(rows.inputs(), expressions.inputs))
                : new Placed.Anywhere(plan);
      }
    }
    return rest.isEmpty()
        ? result
        : new Placed.Central(
            new Rel.Filter(central(result), central(rest, result.isWide())), result.isWide());
  }

  /// Adds columns, on the shards as far as possible.
  ///
  /// @param defers offered each column that a shard cannot compute; if it accepts, the caller does
  Placed compute(Placed input, Rel.Compute compute, BiPredicate<Var, Scalar> defers) {
    Expressions expressions =
        new Expressions(this, input instanceof Placed.Sharded rows ? rows.route() : null);
    inheritKeys(compute.columns(), List.of(compute.values()));
    Map<Var, Scalar> shipped = new LinkedHashMap<>();
    Map<Var, Scalar> kept = new LinkedHashMap<>();
    boolean maySetZone = changesSettings && SideEffects.changesSettings(compute.values());
    for (int i = 0; i < compute.columns().size(); i++) {
      Var column = compute.columns().get(i);
      Scalar value = compute.values().get(i);
      Effect effect = hasSideEffects ? Effect.of(value) : Effect.NONE;
      boolean followsEffects =
          effect == Effect.OBSERVES
              || effect == Effect.CHANGES
              || (maySetZone && SideEffects.usesZone(value));
      List<Scalar> one =
          input instanceof Placed.Central || followsEffects
              ? null
              : expressions.ship(List.of(value));
      if (one != null) {
        shipped.put(column, one.getFirst());
      } else if (!(input instanceof Placed.Sharded && defers.test(column, value))) {
        kept.put(column, central(value, input.isWide()));
      }
    }
    Rel plan = computing(input.plan(), shipped);
    Placed result =
        switch (input) {
          case Placed.Sharded rows ->
              new Placed.Sharded(
                  plan,
                  Routes.computed(
                      rows.route(), List.copyOf(shipped.keySet()), List.copyOf(shipped.values())),
                  Rels.concat(rows.inputs(), expressions.inputs));
          case Placed.Anywhere _ -> new Placed.Anywhere(plan);
          case Placed.Central _ -> input;
        };
    return kept.isEmpty()
        ? result
        : new Placed.Central(computing(central(result), kept), result.isWide());
  }

  private static Rel computing(Rel input, Map<Var, Scalar> values) {
    return values.isEmpty()
        ? input
        : new Rel.Compute(input, List.copyOf(values.keySet()), List.copyOf(values.values()));
  }

  /// Returns the plan by which the coordinator gets a part's rows.
  Rel central(Placed part) {
    return part instanceof Placed.Sharded rows ? gather(rows, null) : part.plan();
  }

  Rel.Gather gather(Placed.Sharded rows, Rel.@Nullable RemoteChange change) {
    List<Scalar> more =
        change == null
            ? List.of()
            : new Command(rows.plan(), change.change(), change.outputs(), List.of()).expressions();
    return new Rel.Gather(
        rows.plan(),
        Shipping.operands(rows.plan(), more, functions),
        rows.inputs().stream().distinct().toList(),
        rows.route(),
        change,
        hasRowKeys(rows.plan()),
        changesSettings,
        crossesShards,
        functions);
  }

  List<Scalar> central(List<Scalar> values, boolean wide) {
    return values.stream().map(value -> central(value, wide)).toList();
  }

  /// Returns an expression as the coordinator evaluates it.
  ///
  /// @param wide whether it is evaluated for the rows of all shards
  Scalar central(Scalar value, boolean wide) {
    if (value instanceof Subquery query) {
      Placed rows = placeOnce(query.logical());
      List<Scalar> args = central(query.args(), wide);
      Subquery known = subqueries.get(query);
      if (known == null) {
        if (wide && !query.correlation().isEmpty() && readsAllShards(central(rows))) {
          rows = placeUncorrelated(query.logical());
        }
        known = new Subquery(query.kind(), central(rows), query.columns(), query.op(), args);
        subqueries.put(query, known);
      }
      return known;
    }
    if (value instanceof Scalar.Call call) {
      requireSupported(call);
      if ((call.name().equals("match") || call.name().equals(Scalar.Call.MATCHES))
          && readsDistributed(call)) {
        throw unsupported(
            "MATCH on a distributed table must be evaluated on its shards; move it into a subquery"
                + " on that table");
      }
    }
    return value.args().isEmpty()
        ? value
        : Expressions.withArgs(value, central(value.args(), wide));
  }

  /// Guesses the rows of a gather. The coordinator has no statistics of other shards.
  public static double estimate(Rel.Gather gather) {
    Rel top = gather.fragment();
    while (top instanceof Rel.Filter || top instanceof Rel.Compute || top instanceof Rel.Sort) {
      top = ((Rel.Unary) top).input();
    }
    return switch (top) {
      case Rel.Aggregate r when r.keys().isEmpty() -> 1;
      case Rel.Limit _ -> 100;
      default -> readsAllShards(gather) ? top instanceof Rel.Aggregate ? 1e4 : 1e6 : 100;
    };
  }

  private static boolean readsAllShards(Rel plan) {
    return (plan instanceof Rel.Gather gather
            && new Placed.Sharded(plan, gather.route(), List.of()).isWide())
        || (!(plan instanceof Rel.CommonScan)
            && Rels.inputs(plan).stream().anyMatch(Distributor::readsAllShards));
  }

  static void requireSupported(Scalar.Call call) {
    if (call.name().equals("knn_search") && readsDistributed(call)) {
      throw unsupported(
          "KNN_SEARCH cannot read a distributed table; use ORDER BY column <-> vector LIMIT count");
    }
    if (call.name().equals("<ctid>") && readsDistributed(call)) {
      throw unsupported("the rows of a distributed table have no ctid");
    }
  }

  private static boolean readsDistributed(Scalar.Call call) {
    return call.args().stream()
        .anyMatch(arg -> arg instanceof Var column && column.isDistributed());
  }

  private static SqlException unsupported(String message) {
    return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, message);
  }

  /// Returns whether a plan has rows that the statement changes or locks.
  boolean hasRowKeys(Rel plan) {
    return !Collections.disjoint(rowKeys, Rels.columns(plan));
  }

  /// Returns whether sending a plan's rows to the shards is better than fetching theirs.
  boolean isSmall(Rel plan) {
    return rows(plan) <= SENT_ROWS_MAX;
  }

  /// Returns whether this shard has rows of a distributed table that a plan reads.
  boolean hasSample(Rel plan) {
    return plan instanceof Rel.Scan scan
        ? Distribution.of(scan.table()) != null && context.rowCount(scan.table()) > 0
        : Rels.inputs(plan).stream().anyMatch(this::hasSample);
  }

  /// Estimates a plan's rows. Of a distributed table, it knows only those of this shard.
  double rows(Rel plan) {
    return estimator.applyAsDouble(plan);
  }

  /// Returns the way in which a fragment reads rows that the coordinator sends along.
  Placed.Sharded send(Rel plan, List<Var> columns, Route route) {
    Var rows = new Var("rows from the coordinator", SqlType.NULL);
    return new Placed.Sharded(
        new Rel.Returned(rows, columns),
        route,
        List.of(new Rel.Input(rows, new Rel.Branch(plan, columns))));
  }

  /// Returns whether a part needs nothing from the coordinator that depends on an enclosing row.
  static boolean isSelfContained(Placed.Sharded part) {
    return part.inputs().stream()
        .allMatch(input -> Rels.correlation(input.source().plan()).isEmpty());
  }

  /// Returns the columns that the operators above a plan can read.
  public static List<Var> visible(Rel rel) {
    return switch (rel) {
      case Rel.Aggregate r -> Rels.concat(r.keys(), Rels.results(r.calls()));
      case Rel.Union r -> r.columns();
      case Rel.Recursive r -> r.columns();
      case Rel.Gather r -> visible(r.fragment());
      case Rel.Join r when !r.type().returnsPairs() -> visible(r.left());
      case Rel.LoopJoin r when !r.type().returnsPairs() -> visible(r.left());
      default ->
          Stream.concat(
                  Rels.inputs(rel).stream().flatMap(input -> visible(input).stream()),
                  Rels.introduced(rel).stream())
              .distinct()
              .toList();
    };
  }

  /// Returns a gather whose shards also test those of the conditions that they can, and removes
  /// those from the list.
  public static Rel.Gather narrowed(Rel.Gather gather, List<Scalar> conditions) {
    FunctionRegistry functions = gather.functions();
    List<Scalar> shipped = new ArrayList<>();
    conditions.removeIf(condition ->
        gather.change() == null
            && !(gather.changesSettings() && SideEffects.observes(condition))
            && !(gather.crossesShards() && readsOtherRows(condition, gather))
            && !Scalars.any(
                condition,
                part ->
                    (part instanceof Subquery query && !Shipping.isOperand(query))
                        || (!Shipping.runsOnShard(part, functions) && !Shipping.isConstant(part)))
            && shipped.add(condition));
    if (shipped.isEmpty()) {
      return gather;
    }
    Rel fragment = new Rel.Filter(gather.fragment(), shipped);
    return new Rel.Gather(
        fragment,
        Shipping.operands(fragment, List.of(), functions),
        gather.inputs(),
        Routes.filtered(gather.route(), shipped, Rels.columns(fragment)),
        null,
        gather.writes(),
        gather.changesSettings(),
        gather.crossesShards(),
        functions);
  }

  private static boolean readsOtherRows(Scalar condition, Rel.Gather gather) {
    Set<Var> own = Rels.columns(gather.fragment());
    return Scalars.any(condition, part -> part instanceof Var column && !own.contains(column));
  }
}
