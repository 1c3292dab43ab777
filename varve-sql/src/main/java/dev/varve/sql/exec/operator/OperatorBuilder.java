package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Compiler;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.CommonTable;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.LazyRows;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Pruning;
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
import dev.varve.sql.table.FunctionRows;
import dev.varve.sql.table.RowSource;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Instantiates an optimized plan. The columns that are needed travel down, so that no other column
/// is decoded, computed or copied.
public final class OperatorBuilder {
  /// An operator and the columns of its batches.
  public record Node(Operator operator, List<Var> layout) {}

  private final Environment environment;
  private final Workspace workspace;
  private final @Nullable IdentityHashMap<Rel, Measurement> measurements;
  private final Map<CommonTable, StoredTable> commonTables = new HashMap<>();
  private final Map<Subquery, Operator> subqueries = new HashMap<>();
  private final IdentityHashMap<Rel, SubqueryEvaluator> uncorrelated = new IdentityHashMap<>(0);
  private final IdentityHashMap<Rel, SegmentTotals> totals = new IdentityHashMap<>(0);

  /// The sorts below windows that threads can share, with the number of their partition keys.
  private final IdentityHashMap<Rel, Integer> partitioned = new IdentityHashMap<>(0);

  private final List<Gather> gathers = new ArrayList<>(0);

  /// The join filters whose scans have not been built yet, from the outermost join inwards.
  private final List<JoinFilter.Target> prefilters = new ArrayList<>(0);

  private final CheckedOperator.@Nullable Plan checks =
      CheckedOperator.ENABLED ? new CheckedOperator.Plan() : null;

  /// Whether the operators being built see rows that are hidden from the reader.
  private boolean hidden;

  /// Creates a builder. If `measurements` is given, every operator reports to it.
  public OperatorBuilder(
      Environment environment, @Nullable IdentityHashMap<Rel, Measurement> measurements) {
    this.environment = environment;
    this.measurements = measurements;
    workspace = environment.workspace;
  }

  /// Returns the operators built so far that read other shards.
  public List<Gather> gathers() {
    return gathers;
  }

  /// Returns whether the operators report to `EXPLAIN ANALYZE`.
  public boolean measures() {
    return measurements != null;
  }

  /// Asserts that no operator built so far is open.
  public boolean isClosed() {
    return checks == null || checks.isClosed();
  }

  private Operator checked(Operator operator) {
    return checks == null ? operator : checks.check(operator);
  }

  /// Returns a compiler for batches with these columns.
  public Compiler compiler(List<Var> layout) {
    return new Compiler(environment, layout, subquery -> evaluator(subquery, layout));
  }

  private Evaluator evaluator(Subquery subquery, List<Var> layout) {
    SubqueryEvaluator evaluator =
        new SubqueryEvaluator(
            environment,
            subquery,
            planOf(subquery),
            new Correlation(environment, subquery.correlation(), layout),
            compiler(layout).compileAll(subquery.args()));
    if (subquery.correlation().isEmpty()) {
      evaluator.shareWith(uncorrelated.computeIfAbsent(subquery.logical(), _ -> evaluator));
    }
    return evaluator;
  }

  /// A subquery that the optimizer put in several places has one instance, which is open only
  /// briefly.
  private Operator planOf(Subquery subquery) {
    Operator plan = subqueries.get(subquery);
    if (plan == null) {
      plan = select(subquery.plan(), subquery.columns());
      subqueries.put(subquery, plan);
    }
    return plan;
  }

  /// Compiles expressions that read no batch.
  public Evaluator[] constants(List<? extends Scalar> values) {
    return compiler(List.of()).compileAll(values);
  }

  /// Compiles the operands of a scan.
  public Evaluator[] operands(Access access) {
    Evaluator[] operands = constants(access.operands());
    for (int i = 0; i < operands.length; i++) {
      operands[i] = access.isHint(i) ? operands[i].orNull() : operands[i];
    }
    return operands;
  }

  /// Returns an operator that yields exactly these values.
  public Operator select(Rel rel, List<? extends Scalar> values) {
    return project(build(rel, plus(Set.of(), values)), values);
  }

  private Operator project(Node node, List<? extends Scalar> values) {
    if (node.layout.equals(values)) {
      return node.operator;
    }
    Evaluator[] compiled = compiler(node.layout).compileAll(values);
    boolean wide =
        values.stream()
            .anyMatch(v ->
                !(v instanceof Var)
                    && v.type().layout() == SqlType.Layout.OBJECT
                    && !v.type().isNumeric());
    Operator input = checked(OneByOne.before(environment, values, node.operator));
    return checked(
        wide
            ? new Pipes.WideProject(environment, input, compiled)
            : new Pipes.Project(input, compiled));
  }

  /// Returns an operator that yields at least those of the needed columns that the plan has.
  public Node build(Rel rel, Set<Var> needed) {
    if (rel instanceof Rel.Scan scan && scan.table().spansTables()) {
      throw new IllegalArgumentException("partitions not planned");
    }
    if (rel instanceof Rel.Scan scan
        && scan.access() instanceof Access.Range range
        && !range.tests().isEmpty()) {
      return testedScan(scan, range.tests(), among(scan.columns(), needed));
    }
    Rel kept = UnreadJoins.replacement(rel, needed);
    if (kept != null && environment.tuning.allows(Shortcut.UNREAD_JOINS)) {
      return measured(rel, build(kept, needed));
    }
    return measured(
        rel,
        switch (rel) {
          case Rel.Scan r when r.access() instanceof Access.Combined ->
              new Node(
                  new CombinedScan(environment, this, r, among(r.columns(), needed)),
                  among(r.columns(), needed));
          case Rel.Scan r when r.access() instanceof Access.Ranked -> {
            List<Var> layout = among(r.columns(), needed);
            yield new Node(new RankedScan(environment, this, r, layout), layout);
          }
          case Rel.Scan r when r.access() instanceof Access.Firsts a -> {
            List<Var> key = a.range().index().columns().stream().map(r.columns()::get).toList();
            List<Var> layout = among(r.columns(), plus(plus(needed, key), a.operands()));
            yield new Node(new SkipScan(environment, this, r, layout), layout);
          }
          case Rel.Scan r -> scan(r, among(r.columns(), needed));
          case Rel.FileScan r -> {
            List<Var> layout = among(r.columns(), needed);
            int[] columns =
                Arrays.stream(positions(layout, r.columns())).map(r.positions()::get).toArray();
            yield new Node(
                new SourceScan(environment, r.source(), layout, columns, constants(r.operands())),
                layout);
          }
          case Rel.CopyScan r -> new Node(new CopyScan(environment, this, r), r.columns());
          case Rel.Gather r -> {
            List<Var> layout = among(Distributor.visible(r), needed);
            yield new Node(new Gather(environment, this, r, layout), layout);
          }
          case Rel.Filter r -> filter(r, needed);
          case Rel.Barrier r -> barrier(r, needed);
          case Rel.Lock r -> {
            Set<Var> read = plus(needed, r.keys());
            RowRecheck recheck =
                r.recheck() == null ? null : new RowRecheck(environment, this, r.recheck(), read);
            Node input = narrow(r.input(), recheck == null ? read : recheck.columns());
            yield new Node(new LockRows(environment, input, r, recheck), input.layout);
          }
          case Rel.Compute r -> compute(r, needed);
          case Rel.Rows r ->
              new Node(
                  Sources.rows(
                      environment,
                      types(r.columns()),
                      r.rows().size(),
                      Effect.of(r),
                      values(r.rows())),
                  r.columns());
          case Rel.Functions r -> functions(r, among(r.columns(), needed));
          case Rel.Aggregate r -> aggregate(r, needed);
          case Rel.Sort r -> sort(r, needed, false);
          case Rel.Reorder r -> {
            Node input = narrow(r.input(), plus(needed, SortKey.columns(r.keys())));
            yield new Node(
                new Reorder(workspace, input.operator, RowOrder.of(r.keys(), input.layout)),
                input.layout);
          }
          case Rel.Limit r -> limit(r, needed);
          case Rel.Window r -> window(r, needed);
          case Rel.GapFill r -> gapFill(r, needed);
          case Rel.FirstOfGroups r -> {
            Node input = leading(r.input(), r.keys(), needed);
            yield new Node(
                new FirstOfGroups(workspace, input.operator, r.keys().size()), input.layout);
          }
          case Rel.BestOfGroups r -> {
            Node input = leading(r.input(), r.keys(), plus(needed, SortKey.columns(r.order())));
            yield new Node(
                new BestOfGroups(
                    workspace,
                    input.operator,
                    r.keys().size(),
                    RowOrder.of(r.order(), input.layout)),
                input.layout);
          }
          case Rel.HashJoin r -> hashJoin(r, needed);
          case Rel.TopOfGroups r -> topOfGroups(r, needed);
          case Rel.SortedJoin r -> sortedJoin(r, needed);
          case Rel.LoopJoin r -> loopJoin(r, needed);
          case Rel.HashLookup r -> hashLookup(r, needed);
          case Rel.Union r -> union(r, needed);
          case Rel.CommonScan r -> {
            List<Var> layout = among(r.columns(), needed);
            yield new Node(
                stored(r.table())
                    .reader(environment, types(layout), positions(layout, r.columns())),
                layout);
          }
          case Rel.WorkScan r ->
              replay(
                  r.columns(),
                  _ -> ((Spool) requireNonNull(environment.slot(r.iteration()).value)).read());
          case Rel.Returned r ->
              replay(
                  r.columns(),
                  _ -> ((Spool) requireNonNull(environment.slot(r.rows()).value)).read());
          case Rel.Recursive r ->
              new Node(
                  new Recursion(
                      workspace,
                      select(r.seed().plan(), r.seed().columns()),
                      select(r.step().plan(), r.step().columns()),
                      environment.slot(r.iteration()),
                      r.distinct()),
                  r.columns());
          case Rel.Join _ -> throw new IllegalArgumentException("not optimized");
        });
  }

  private Node scan(Rel.Scan scan, List<Var> layout) {
    int[] columns = layout.stream().mapToInt(Var::ordinal).toArray();
    Access access = scan.access();
    return new Node(
        new SourceScan(environment, access.source(scan.table()), layout, columns, operands(access))
            .withTotals(totals.remove(scan))
            .forTable(scan),
        layout);
  }

  /// The measurement counts the entries, and not only those that pass.
  private Node testedScan(Rel.Scan scan, List<Scalar> tests, List<Var> layout) {
    workspace.addMinimum(Minimums.of(scan, layout));
    List<Var> indexed = among(scan.columns(), plus(Set.of(scan.columns().getLast()), tests));
    Operator entries = scan(scan, indexed).operator;
    Measurement measurement = measurement(scan);
    Operator keys =
        new Filter(
            checked(measurement == null ? entries : measurement.wrap(entries)),
            compiler(indexed).compile(Scalars.join(Op.AND, tests)),
            new int[] {indexed.size() - 1});
    return new Node(
        checked(new RowFetch(environment, checked(keys), scan.table(), layout)), layout);
  }

  private @Nullable Measurement measurement(Rel rel) {
    return measurements == null || hidden
        ? null
        : measurements.computeIfAbsent(rel, _ -> new Measurement());
  }

  private Node functions(Rel.Functions functions, List<Var> layout) {
    RowSource source = new FunctionRows(functions.calls().stream().map(TableCall::source).toList());
    Evaluator[] operands =
        constants(functions.calls().stream().flatMap(call -> call.operands().stream()).toList());
    return new Node(
        new SourceScan(
            environment, source, layout, positions(layout, functions.columns()), operands),
        layout);
  }

  private IntFunction<@Nullable Object[]> values(List<List<Scalar>> rows) {
    if (rows instanceof LazyRows) {
      Compiler compiler = compiler(List.of());
      return row -> compiler.evaluate(rows.get(row));
    }
    List<Evaluator[]> compiled = rows.stream().map(this::constants).toList();
    return row -> Evaluator.values(compiled.get(row));
  }

  /// Adds an operator's measurement, and the join filters of a scan.
  private Node measured(Rel rel, Node node) {
    workspace.addMinimum(Minimums.of(rel, node.layout));
    Measurement measurement = measurement(rel);
    Operator rows = measurement == null ? node.operator : measurement.wrap(node.operator);
    for (int i = prefilters.size() - 1; i >= 0; i--) {
      if (prefilters.get(i).scan() == rel) {
        JoinFilter.Target target = prefilters.remove(i);
        rows =
            new Prefilter(
                checked(rows),
                target.filter(),
                node.layout.indexOf(target.column()),
                measurement == null ? null : measurement.dropped);
      }
    }
    rows = checked(rows);
    return rows == node.operator ? node : new Node(rows, node.layout);
  }

  private static Set<Var> plus(Set<Var> needed, List<? extends Scalar> read) {
    Set<Var> all = Scalars.columns(List.copyOf(read));
    all.addAll(needed);
    return all;
  }

  private static List<Var> among(List<Var> columns, Set<Var> needed) {
    List<Var> kept = new ArrayList<>(columns);
    kept.retainAll(needed);
    return kept;
  }

  private static List<SqlType> types(List<Var> columns) {
    return columns.stream().map(Var::type).toList();
  }

  private static int[] positions(List<Var> wanted, List<Var> all) {
    return wanted.stream().mapToInt(all::indexOf).toArray();
  }

  /// Like [#build], without surplus columns.
  private Node narrow(Rel rel, Set<Var> needed) {
    Node node = build(rel, needed);
    List<Var> layout = among(node.layout, needed);
    return new Node(project(node, layout), layout);
  }

  /// Returns an operator that yields the keys, followed by the node's layout.
  private Node keyed(Rel rel, List<Scalar> keys, Set<Var> needed) {
    return keyed(build(rel, plus(needed, keys)), keys, needed);
  }

  private Node keyed(Node node, List<Scalar> keys, Set<Var> needed) {
    List<Var> carried = among(node.layout, needed);
    return new Node(project(node, Rels.<Scalar>concat(keys, carried)), carried);
  }

  private Node replay(List<Var> columns, LongFunction<Source> opener) {
    return new Node(new Sources.Replay(environment, types(columns), opener), columns);
  }

  private Node filter(Rel.Filter filter, Set<Var> needed) {
    Node input = build(filter.input(), plus(needed, filter.conditions()));
    List<Scalar> fixed =
        filter.conditions().stream()
            .filter(c ->
                Scalars.any(c, part -> part instanceof Var || part instanceof Subquery)
                    ? Scalars.cannotFail(c) && !Scalars.reads(c, input.layout)
                    : !Scalars.isVolatile(c))
            .toList();
    Operator rows =
        fixed.isEmpty()
            ? input.operator
            : new Pipes.Gate(
                input.operator, compiler(List.of()).compile(Scalars.join(Op.AND, fixed)));
    rows =
        OneByOne.before(
            environment, filter.conditions(), guarded(rows, filter, input.layout, fixed));
    List<Var> layout = input.layout;
    List<List<Scalar>> stages = FilterStages.of(filter);
    for (int i = 0; i < stages.size(); i++) {
      Set<Var> later = needed;
      for (List<Scalar> stage : stages.subList(i + 1, stages.size())) {
        later = plus(later, stage);
      }
      List<Var> kept = among(layout, later);
      Evaluator condition = compiler(layout).compile(Scalars.join(Op.AND, stages.get(i)));
      rows = checked(new Filter(checked(rows), condition, positions(kept, layout)));
      rows = new ParallelRows(environment, rows);
      layout = kept;
    }
    return new Node(rows, layout);
  }

  /// Skips the input if a condition on the enclosing query's row is not true, since that condition
  /// may guard an index key. The filter raises the error of such a condition, if a row reaches it.
  private Operator guarded(
      Operator input, Rel.Filter filter, List<Var> layout, List<Scalar> tested) {
    List<Scalar> guards =
        filter.conditions().stream()
            .filter(c ->
                !tested.contains(c)
                    && !Scalars.reads(c, layout)
                    && Effect.of(c) == Effect.NONE
                    && Scalars.subqueries(List.of(c)).isEmpty())
            .toList();
    if (guards.isEmpty()) {
      return input;
    }
    Scalar all = Scalars.test(Op.COALESCE, Scalars.join(Op.AND, guards), Scalars.FALSE);
    Evaluator holds = compiler(List.of()).compile(all).orNull();
    return new Pipes.Gate(input, () -> !(holds.value() instanceof Boolean value) || value);
  }

  private Node barrier(Rel.Barrier barrier, Set<Var> needed) {
    Evaluator gate = compiler(List.of()).compile(Scalars.join(Op.AND, barrier.gate()));
    boolean enclosing = hidden;
    hidden |= barrier.opaque();
    Node input = build(barrier.input(), needed);
    hidden = enclosing;
    return new Node(new Pipes.Gate(input.operator, gate), input.layout);
  }

  private Node compute(Rel.Compute compute, Set<Var> needed) {
    // A volatile function runs even if nothing reads its result.
    List<Var> columns =
        IntStream.range(0, compute.columns().size())
            .filter(i ->
                needed.contains(compute.columns().get(i))
                    || Scalars.isVolatile(compute.values().get(i)))
            .mapToObj(compute.columns()::get)
            .toList();
    Node node =
        keyed(
            compute.input(),
            Arrays.stream(positions(columns, compute.columns()))
                .mapToObj(compute.values()::get)
                .toList(),
            needed);
    return new Node(node.operator, Rels.concat(columns, node.layout));
  }

  private Node aggregate(Rel.Aggregate aggregate, Set<Var> needed) {
    List<SetCall> calls =
        aggregate.calls().stream().filter(call -> needed.contains(call.result())).toList();
    List<Var> inputs =
        Rels.concat(
            aggregate.keys(),
            calls.stream().flatMap(call -> call.inputs().stream()).distinct().toList());
    // An argument that is also a key has its own column, which HashAggregate can set to null.
    List<int[]> arguments =
        calls.stream()
            .map(call -> call.inputs().stream().mapToInt(inputs::lastIndexOf).toArray())
            .toList();
    SegmentTotals headers = totalsOf(aggregate, calls);
    Operator input = select(aggregate.input(), inputs);
    UnaryOperator<Operator> group =
        rows -> new HashAggregate(environment, rows, aggregate.keys().size(), calls, arguments);
    List<Var> layout = Rels.concat(aggregate.keys(), Rels.results(calls));
    if (aggregate.presorted().isEmpty()) {
      Operator groups = group.apply(input);
      return new Node(headers == null ? groups : headers.over(checked(groups)), layout);
    }
    // The keys lead both layouts. A hash table keeps no order, so each chunk's groups are sorted.
    RowOrder order = RowOrder.of(aggregate.presorted(), layout);
    return new Node(
        Incremental.of(input, order, rows -> sorted(checked(group.apply(rows)), order, false)),
        layout);
  }

  /// Returns the totals for the scan below an aggregate, if its segments' headers can help.
  private @Nullable SegmentTotals totalsOf(Rel.Aggregate aggregate, List<SetCall> calls) {
    if (!(aggregate.input() instanceof Rel.Scan scan)
        || !aggregate.keys().isEmpty()
        || !scan.table().space().columnar()
        || !calls.stream().allMatch(call -> SegmentTotals.answers(call, scan.columns()))
        || !environment.tuning.allows(Shortcut.SEGMENT_HEADERS)) {
      return null;
    }
    totals.put(scan, new SegmentTotals(scan.table(), calls));
    return totals.get(scan);
  }

  private Node sort(Rel.Sort sort, Set<Var> needed, boolean limited) {
    Node input = narrow(sort.input(), plus(needed, SortKey.columns(sort.keys())));
    RowOrder order = RowOrder.of(sort.keys(), input.layout);
    boolean top = limited && !sort.keys().isEmpty() && environment.tuning.allows(Shortcut.TOP_ROWS);
    Integer partitionKeys = partitioned.remove(sort);
    if (partitionKeys != null) {
      RowOrder partition = RowOrder.of(sort.keys().subList(0, partitionKeys), input.layout);
      return new Node(
          new Pipes.Sort(workspace, input.operator, order, null).dividedBy(partition),
          input.layout);
    }
    if (sort.presorted() == 0) {
      return new Node(sorted(input.operator, order, top), input.layout);
    }
    RowOrder presorted = RowOrder.of(sort.keys().subList(0, sort.presorted()), input.layout);
    return new Node(
        Incremental.of(input.operator, presorted, rows -> sorted(rows, order, top)), input.layout);
  }

  /// @param top whether only the expected number of rows is read
  private Operator sorted(Operator input, RowOrder order, boolean top) {
    TopCandidates candidates =
        top ? new TopCandidates(environment.tuning, input, order.first()) : null;
    Operator rows =
        candidates == null ? input : checked(new ParallelRows(environment, checked(candidates)));
    return new Pipes.Sort(workspace, rows, order, candidates);
  }

  private Node limit(Rel.Limit limit, Set<Var> needed) {
    Node input =
        limit.input() instanceof Rel.Sort sort
            ? measured(sort, sort(sort, needed, true))
            : build(limit.input(), needed);
    return new Node(new Pipes.Limit(input.operator, RowLimit.of(limit, this)), input.layout);
  }

  private Node window(Rel.Window window, Set<Var> needed) {
    Rel.WindowSpec spec = window.spec();
    List<Var> read = Rels.concat(spec.partition(), SortKey.columns(spec.order()));
    window.calls().forEach(call -> read.addAll(call.args()));
    if (Window.divisibleSort(window) == window.input()) {
      partitioned.put(window.input(), spec.partition().size());
    }
    Node input = narrow(window.input(), plus(needed, read));
    Evaluator[] offsets =
        constants(
            Stream.of(spec.start(), spec.end())
                .map(bound -> Objects.requireNonNullElse(bound.offset(), Scalars.ZERO))
                .toList());
    // The filter above raises the bound's error, if a row reaches it.
    Evaluator last =
        compiler(List.of())
            .compile(window.cutoff() == null ? Scalars.NULL : window.cutoff().last())
            .orNull();
    return new Node(
        new ParallelRows(
            environment,
            checked(new Window(environment, input.operator, input.layout, window, offsets, last))),
        Rels.concat(input.layout, Rels.results(window.calls())));
  }

  /// Like [#build], with some distinct columns at the start of the layout.
  private Node leading(Rel rel, List<Var> first, Set<Var> needed) {
    Node node = build(rel, plus(needed, first));
    List<Var> layout = Stream.concat(first.stream(), node.layout.stream()).distinct().toList();
    return new Node(project(node, layout), layout);
  }

  private Node topOfGroups(Rel.TopOfGroups top, Set<Var> needed) {
    Node input = leading(top.input(), top.keys(), plus(needed, List.of(top.order().column())));
    Evaluator count = compiler(List.of()).compile(top.count()).orNull();
    Operator rows =
        new TopOfGroups(
            environment,
            input.operator,
            top.keys().size(),
            RowOrder.of(List.of(top.order()), input.layout).first(),
            () -> count.value() instanceof Long number ? number : Long.MAX_VALUE,
            false);
    return new Node(new ParallelRows(environment, checked(rows)), input.layout);
  }

  private Node gapFill(Rel.GapFill fill, Set<Var> needed) {
    List<Var> values = fill.fills().stream().map(Rel.Fill::value).toList();
    Node input =
        leading(
            fill.input(),
            Rels.concat(fill.keys(), List.of(fill.bucket())),
            plus(needed, Rels.concat(values, fill.expressions())));
    return new Node(
        new GapFill(environment, this, input, fill),
        Rels.concat(input.layout, fill.fills().stream().map(Rel.Fill::result).toList()));
  }

  private Node hashJoin(Rel.HashJoin join, Set<Var> needed) {
    Set<Var> carried = plus(needed, join.conditions());
    List<JoinFilter> filters = JoinFilter.of(join);
    filters.forEach(filter -> prefilters.addAll(filter.targets));
    Node left = keyed(join.left(), join.leftKeys(), carried);
    Node right = keyed(join.right(), join.rightKeys(), carried);
    List<Var> layout = Rels.concat(left.layout, right.layout);
    Evaluator condition =
        join.conditions().isEmpty()
            ? null
            : compiler(layout).compile(Scalars.join(Op.AND, join.conditions()));
    return new Node(
        new HashJoin(
            environment,
            join.type(),
            left.operator,
            right.operator,
            join.leftKeys().size(),
            condition,
            filters),
        layout);
  }

  private Node sortedJoin(Rel.SortedJoin join, Set<Var> needed) {
    if (AsOfJoin.computes(join) && environment.tuning.allows(Shortcut.AS_OF_TABLE)) {
      return asOfJoin(join, needed);
    }
    Set<Var> carried = plus(needed, mayFail(join) ? join.allConditions() : join.conditions());
    List<Scalar> bounds = Rels.concat(join.leftKeys(), join.band().bounds());
    List<Scalar> points = Rels.concat(join.rightKeys(), List.of(join.band().point()));
    Node left = banded(join, build(join.left(), plus(carried, bounds)), bounds, carried);
    Node right = banded(join, build(join.right(), plus(carried, points)), points, carried);
    return sweep(join, left, right);
  }

  private static boolean mayFail(Rel.SortedJoin join) {
    return !join.band().conditions().stream().allMatch(Scalars::cannotFail);
  }

  /// The far bound is a condition on the closest row, since the others are no nearer to it.
  private Node asOfJoin(Rel.SortedJoin join, Set<Var> needed) {
    Rel.Band band = join.band();
    Set<Var> carried = band.to() == null ? needed : plus(needed, band.conditions());
    Node left =
        keyed(join.left(), Rels.concat(join.leftKeys(), List.of(band.from().value())), carried);
    Node right = keyed(join.right(), Rels.concat(join.rightKeys(), List.of(band.point())), carried);
    List<Var> layout = Rels.concat(left.layout, right.layout);
    Evaluator far =
        band.to() == null ? null : compiler(layout).compile(band.conditions().getLast());
    UnaryOperator<Operator> sweep =
        spilled -> {
          List<Var> bounds = leadingColumns(left);
          List<Var> points = leadingColumns(right);
          Node lefts = new Node(left.operator, Rels.concat(bounds, left.layout));
          Node rights = new Node(spilled, Rels.concat(points, right.layout));
          List<Scalar> farBound = band.bounds().subList(1, band.bounds().size());
          Node joined =
              sweep(
                  join,
                  banded(join, lefts, Rels.<Scalar>concat(bounds, farBound), carried),
                  banded(join, rights, List.copyOf(points), carried));
          return project(joined, layout);
        };
    return new Node(
        new AsOfJoin(environment, join, left.operator, right.operator, far, sweep), layout);
  }

  /// Names the keys of a result of [#keyed].
  private static List<Var> leadingColumns(Node keyed) {
    List<SqlType> types = keyed.operator.types;
    return types.subList(0, types.size() - keyed.layout.size()).stream()
        .map(type -> new Var("key", type))
        .toList();
  }

  private Node sweep(Rel.SortedJoin join, Node left, Node right) {
    Rel.Band band = join.band();
    Var number = new Var("number", SqlType.BIGINT);
    List<Var> layout =
        Rels.concat(
            band.closest() ? Rels.concat(left.layout, List.of(number)) : left.layout, right.layout);
    Operator rows =
        new SortedJoin(
            workspace,
            join,
            band.closest() ? new Numbered(left.operator, null) : left.operator,
            right.operator,
            join.conditions().isEmpty()
                ? null
                : compiler(layout).compile(Scalars.join(Op.AND, join.conditions())),
            mayFail(join)
                ? compiler(layout).compile(Scalars.join(Op.AND, join.allConditions()))
                : null);
    return new Node(
        band.closest()
            ? sorted(checked(rows), RowOrder.of(List.of(SortKey.ascending(number)), layout), false)
            : rows,
        layout);
  }

  /// Like [#keyed] for one side of a sorted join, whose keys are followed by its values of the
  /// band.
  private Node banded(Rel.SortedJoin join, Node input, List<Scalar> leading, Set<Var> needed) {
    if (!mayFail(join)) {
      return keyed(input, leading, needed);
    }
    List<Var> carried = among(input.layout, needed);
    Evaluator[] values = compiler(input.layout).compileAll(Rels.<Scalar>concat(leading, carried));
    return new Node(
        checked(new BandValues(input.operator, values, join.leftKeys().size(), leading.size())),
        Rels.concat(List.of(new Var("failed", SqlType.BOOLEAN)), carried));
  }

  private Node loopJoin(Rel.LoopJoin join, Set<Var> needed) {
    List<Var> passed = List.copyOf(Rels.correlation(join.right()));
    Node left = narrow(join.left(), plus(needed, passed));
    Node right = narrow(join.right(), needed);
    Effect effect = Effect.of(join);
    return new Node(
        new LoopJoin(
            join.type(),
            left.operator,
            right.operator,
            new Correlation(environment, passed, left.layout),
            () -> environment.ordersNow(effect)),
        Rels.concat(left.layout, right.layout));
  }

  private Node hashLookup(Rel.HashLookup lookup, Set<Var> needed) {
    Node input = narrow(lookup.input(), plus(needed, lookup.keys()));
    Operator keyed = project(input, Rels.<Scalar>concat(lookup.keys(), input.layout));
    return new Node(
        new HashLookup(environment, input.operator, keyed, constants(lookup.values())),
        input.layout);
  }

  private Node union(Rel.Union union, Set<Var> needed) {
    List<Var> layout = among(union.columns(), plus(needed, SortKey.columns(union.order())));
    List<Operator> inputs = new ArrayList<>();
    for (Rel.Branch branch : union.branches()) {
      List<Var> columns =
          Arrays.stream(positions(layout, union.columns()))
              .mapToObj(branch.columns()::get)
              .toList();
      List<Evaluator> evaluators = new ArrayList<>();
      Operator rows = environment.collecting(evaluators, () -> select(branch.plan(), columns));
      inputs.add(union.order().isEmpty() ? new UnionBranch(environment, rows, evaluators) : rows);
    }
    Supplier<List<Operator>> chosen = chosen(union.pruning(), inputs);
    return new Node(
        union.order().isEmpty()
            ? new Sources.Append(types(layout), chosen, endsWithConstants(union))
            : new MergeAppend(types(layout), chosen, RowOrder.of(union.order(), layout)),
        layout);
  }

  private static boolean endsWithConstants(Rel.Union union) {
    return union.branches().size() == 2
        && union.pruning() == null
        && union.branches().getLast().plan() instanceof Rel.Rows rows
        && !(rows.rows() instanceof LazyRows)
        && Rels.expressions(rows).stream().allMatch(value -> value instanceof Scalar.Constant);
  }

  /// An operand that fails excludes no partition, whose own filter then reports the error.
  private Supplier<List<Operator>> chosen(@Nullable Pruning pruning, List<Operator> inputs) {
    if (pruning == null) {
      return () -> inputs;
    }
    Evaluator[] operands = constants(pruning.operands());
    Arrays.setAll(operands, i -> operands[i].orNull());
    return () -> pruning.select(Evaluator.values(operands), inputs);
  }

  private StoredTable stored(CommonTable table) {
    StoredTable stored = commonTables.get(table);
    if (stored == null) {
      stored =
          new StoredTable(
              workspace,
              planOf(table.query()),
              new Correlation(environment, table.query().correlation(), List.of()));
      environment.onFinish(stored::reset);
      commonTables.put(table, stored);
    }
    return stored;
  }
}
