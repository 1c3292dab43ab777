package dev.varve.sql.plan.optimize;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.bind.IndexExpressions;
import dev.varve.sql.plan.bind.SystemColumns;
import dev.varve.sql.storage.DerivedKind;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TidType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Chooses how to read one table.
final class ScanPlanner {
  static final double GET_COST = 15;
  private static final double SEEK_COST = 30;

  /// Optimistic, because the executor abandons a range that turns out to be large.
  private static final double BOUND_SELECTIVITY = 0.04;

  private static final double SEARCH_SELECTIVITY = 0.01;
  private static final double ZONE_SELECTIVITY = 0.5;
  private static final int MAX_OR_BRANCHES = 64;
  private static final int MAX_DISJUNCTIONS = 8;
  private static final int MAX_COMBINED_RANGES = 10_000;

  /// An array combines with a short list, but not with another array.
  private static final int ARRAY_RANGES = 1000;

  private final StatementContext context;
  private final Estimates estimates;
  private final Rel.Scan scan;
  private final List<Scalar> conditions;
  private final Goal goal;
  private final List<Restriction> restrictions = new ArrayList<>();
  private final double tableRows;
  private final double resultRows;

  /// The key of the partial or expression index that is being planned.
  private List<Var> computedKey = List.of();

  ScanPlanner(
      StatementContext context,
      Estimates estimates,
      Rel.Scan scan,
      List<Scalar> conditions,
      Goal goal) {
    this.context = context;
    this.estimates = estimates;
    this.scan = scan;
    this.conditions = conditions;
    this.goal = goal;
    conditions.forEach(condition -> restrictions.addAll(Restriction.of(condition, scan.columns())));
    conditions.stream()
        .filter(condition -> KeyLists.isLong(condition, estimates.tuning))
        .forEach(or -> restrictions.addAll(KeyLists.implied(or, scan.columns())));
    restrictions.sort(Comparator.comparingInt(restriction -> restriction.values().size()));
    if (hasChoice()) {
      estimates.gather(scan.table());
    }
    tableRows = estimates.rows(scan.table());
    resultRows = estimates.storedRows(scan.table()) * estimates.selectivity(conditions);
  }

  /// Returns whether several indexes compete, none of which finds a single row. A range that is the
  /// only candidate needs no statistics, because it gives up when it turns out to be large.
  private boolean hasChoice() {
    int usable = 0;
    for (Index index : scan.table().accessPaths()) {
      if (index.isOrdered()) {
        if (index.unique() && equalities(index).size() == index.columns().size()) {
          return false;
        }
        Var first = column(index, 0);
        usable +=
            restrictions.stream().anyMatch(r -> r.column() == first) || direction(index) != 0
                ? 1
                : 0;
      }
    }
    return usable > 1;
  }

  Candidate best() {
    Candidate best = intersected(bestSingleIndex());
    List<Scalar> choices =
        conditions.stream()
            .filter(c -> c.is(Op.OR) && c.args().size() <= MAX_OR_BRANCHES)
            .limit(MAX_DISJUNCTIONS)
            .toList();
    for (Scalar choice : choices) {
      best = goal.cheaper(best, union(choice, best.cost()));
    }
    Rel.Scan chosen = SearchPlanner.scanOf(best.plan());
    boolean ordinary =
        chosen == null
            || chosen.access() instanceof Access.Range
            || chosen.access() instanceof Access.Lookup;
    return ordinary && !estimates.tuning.allows(Shortcut.INDEX_SCAN) ? fullScan() : best;
  }

  /// Adds the other usable indexes to a plan, if one of them is not ordered.
  private Candidate intersected(Candidate single) {
    if (single.ordered() || scan.table().indexes().stream().allMatch(Index::isOrdered)) {
      return single;
    }
    Access best = access(single);
    List<Access> filters = filters(best);
    boolean worthwhile =
        filters.size() > 1
            && !filters.stream().allMatch(Access.Range.class::isInstance)
            && filters.stream().allMatch(filter -> Scalars.columns(filter.operands()).isEmpty());
    return worthwhile
        ? finish(
            new Access.Combined(filters, null, best), resultRows, single.cost(), false, conditions)
        : single;
  }

  /// Plans a scan for the first rows of a ranking, unless the conditions name a single row.
  @Nullable Candidate ranked(Access.Ranking ranking, double rows) {
    Access best = access(bestSingleIndex());
    if (best instanceof Access.Lookup || best instanceof Access.Addresses) {
      return null;
    }
    Rel plan =
        new Rel.Scan(
            scan.table(),
            scan.alias(),
            scan.columns(),
            new Access.Combined(filters(best), ranking, best));
    return estimates.filter(
        estimates.candidate(plan, rows, SEEK_COST + rows * GET_COST, false), conditions, rows);
  }

  private static Access access(Candidate candidate) {
    return requireNonNull(SearchPlanner.scanOf(candidate.plan())).access();
  }

  /// Returns each index access that restricts the rows. The primary key's reads whole rows, so it
  /// counts only if it is the best.
  private List<Access> filters(Access best) {
    List<Access> filters = new ArrayList<>();
    for (Index index : scan.table().accessPaths()) {
      Candidate candidate = index.isOrdered() ? range(index) : search(index);
      Access access = candidate == null ? null : access(candidate);
      if (access instanceof Access.Search || access instanceof Access.Terms) {
        filters.add(access);
      } else if (access instanceof Access.Range r
          && r.operands().size() > r.zones().size()
          && (!index.primary() || r.equals(best))) {
        filters.add(new Access.Range(index, r.prefix(), r.low(), r.high(), false, false));
      }
    }
    return filters;
  }

  /// A derived index answers its predicate exactly, so the rows are not tested again.
  private @Nullable Candidate derivedSearch(Index index, DerivedKind kind) {
    for (Scalar condition : conditions) {
      if (condition instanceof Scalar.Call call && kind.supports(call.name())) {
        List<Scalar> operands = SearchPlanner.operands(call, scan, index);
        if (operands != null) {
          double rows = tableRows * SEARCH_SELECTIVITY;
          return finish(
              new Access.Search(index, call.name(), operands),
              rows,
              SEEK_COST + rows * GET_COST,
              false,
              conditions.stream().filter(other -> other != condition).toList());
        }
      }
    }
    return null;
  }

  private Candidate fullScan() {
    boolean zoned = scan.table().space().columnar() && scan.table().series() == null;
    Access.Full all = new Access.Full(zoned ? zones(null) : List.of());
    return finish(all, tableRows, SEEK_COST + tableRows, false, conditions);
  }

  private Candidate bestSingleIndex() {
    Candidate best = fullScan();
    for (int i = 0; scan.table().isVirtual() && i < restrictions.size(); i++) {
      best = goal.cheaper(best, systemLookup(restrictions.get(i)));
    }
    for (Index index : scan.table().accessPaths()) {
      best = goal.cheaper(best, index.isOrdered() ? range(index) : search(index));
    }
    for (Index index : scan.table().indexes()) {
      if (index.isReadable() && index.isComputed() && context.derivedKind(index.kind()) == null) {
        best = goal.cheaper(best, computed(index));
      }
    }
    return goal.cheaper(best, byAddress());
  }

  private @Nullable Candidate byAddress() {
    Var key = scan.columns().getLast();
    if (!key.used() || scan.table().series() != null) {
      return null;
    }
    Var address = new Var("ctid", TidType.TID);
    for (Scalar condition : conditions) {
      for (Restriction r :
          Restriction.on(SystemColumns.address(scan), address, condition, scan.columns())) {
        if (r.op() == Op.EQ) {
          List<Scalar> values =
              r.values().stream().map(v -> v.is(Op.ELEMENTS) ? v.arg(0) : v).toList();
          return finish(
              new Access.Addresses(values),
              values.size(),
              GET_COST * values.size(),
              false,
              conditions);
        }
      }
    }
    return null;
  }

  private @Nullable Candidate systemLookup(Restriction restriction) {
    Var column = restriction.column();
    if (restriction.op() != Op.EQ || !Estimates.isSystemKey(column)) {
      return null;
    }
    for (Scalar value : restriction.values()) {
      SqlType type = value.is(Op.ELEMENTS) ? value.type().element() : value.type();
      if (!type.isInteger() && !type.isString() && type.kind() != SqlType.Kind.NULL) {
        return null;
      }
    }
    double keys = restriction.values().size();
    double rows =
        keys
            * Math.max(1, (double) estimates.storedRows(scan.table()) / estimates.distinct(column));
    return finish(
        new Access.SystemLookup(column.ordinal(), restriction.values()),
        rows,
        keys * GET_COST + rows,
        false,
        conditions);
  }

  /// Plans with a column that stands for each expression of the key, if the index has all rows that
  /// the conditions allow.
  private @Nullable Candidate computed(Index index) {
    IndexExpressions bound = estimates.computed.of(scan, index);
    if (bound == null || !estimates.implies(conditions, bound.predicate())) {
      return null;
    }
    if (index.isInverted()) {
      return terms(index, bound.key());
    }
    if (!index.isOrdered()) {
      return search(index, bound.key().getFirst());
    }
    List<Var> key = new ArrayList<>();
    for (Scalar part : bound.key()) {
      key.add(part instanceof Var column ? column : estimates.computed.column(part, goal));
      for (int i = 0; !(part instanceof Var) && i < conditions.size(); i++) {
        restrictions.addAll(Restriction.on(part, key.getLast(), conditions.get(i), scan.columns()));
      }
    }
    computedKey = key;
    return range(index);
  }

  /// Reads each branch of an `OR` through its own index, without the rows of earlier branches.
  private @Nullable Candidate union(Scalar or, double costLimit) {
    List<Scalar> others = new ArrayList<>(conditions);
    others.remove(or);
    List<Rel.Branch> branches = new ArrayList<>();
    double cost = 0;
    for (Scalar branch : or.args()) {
      Candidate part =
          new ScanPlanner(
                  context,
                  estimates,
                  scan,
                  Rels.concat(Scalars.split(Op.AND, branch), others),
                  Goal.NONE)
              .bestSingleIndex();
      cost += part.cost();
      if (cost >= costLimit) {
        return null;
      }
      branches.add(new Rel.Branch(part.plan(), scan.columns()));
      others.add(Scalars.not(Scalars.test(Op.SAME, branch, Scalars.TRUE)));
    }
    return estimates.candidate(new Rel.Union(branches, scan.columns()), resultRows, cost, false);
  }

  private Candidate finish(
      Access access, double scanned, double cost, boolean ordered, List<Scalar> rest) {
    boolean searches = access instanceof Access.Search || access instanceof Access.Terms;
    double rows =
        access instanceof Access.Lookup ? 1 : searches ? Math.min(scanned, resultRows) : resultRows;
    double shown =
        rest.isEmpty() ? rows : Math.min(scanned, (double) estimates.storedRows(scan.table()));
    return estimates.filter(
        estimates.candidate(
            new Rel.Scan(scan.table(), scan.alias(), scan.columns(), access), shown, cost, ordered),
        rest,
        rows);
  }

  private @Nullable Candidate terms(Index index, List<? extends Scalar> key) {
    Access access = new TermPlanner(scan, index, key).access(conditions);
    double rows = tableRows * SEARCH_SELECTIVITY;
    return access == null
        ? null
        : finish(access, rows, SEEK_COST + rows * GET_COST, false, conditions);
  }

  private @Nullable Candidate search(Index index) {
    if (index.isInverted()) {
      return terms(index, index.columns().stream().map(scan.columns()::get).toList());
    }
    DerivedKind derived = context.derivedKind(index.kind());
    if (derived != null) {
      return derivedSearch(index, derived);
    }
    return search(index, column(index, 0));
  }

  private @Nullable Candidate search(Index index, Scalar key) {
    SpatialPlanner.Plan plan =
        SpatialPlanner.plan(scan, index, context.indexKind(index), key, conditions);
    double rows = tableRows * SEARCH_SELECTIVITY;
    return plan == null
        ? null
        : finish(plan.access(), rows, SEEK_COST + rows * GET_COST, false, plan.rest());
  }

  private @Nullable Candidate range(Index index) {
    List<Restriction> used = equalities(index);
    List<List<Scalar>> prefix = used.stream().map(Restriction::values).toList();
    double seeks =
        prefix.stream()
            .mapToDouble(values -> Math.max(1, values.size()))
            .reduce(1, (a, b) -> a * b);
    boolean unique =
        index.unique()
            && prefix.size() == index.columns().size()
            && prefix.stream().noneMatch(List::isEmpty);
    if (unique && index.primary() && seeks == 1) {
      return finish(
          new Access.Lookup(prefix.stream().map(List::getFirst).toList()),
          1,
          GET_COST,
          true,
          without(used));
    }
    Access.Bound low = bound(index, prefix.size(), Op.GT, Op.GE, used);
    Access.Bound high = bound(index, prefix.size(), Op.LT, Op.LE, used);
    int direction = direction(index);
    List<Access.Zone> zones = index.space().columnar() ? zones(column(index, 0)) : List.of();
    boolean partial = index.shape().predicate() != null;
    if (used.isEmpty() && direction == 0 && zones.isEmpty() && !partial) {
      return null;
    }
    double rows = unique ? seeks : scannedRows(used) * (zones.isEmpty() ? 1 : ZONE_SELECTIVITY);
    rows = partial ? Math.max(1, rows * BOUND_SELECTIVITY) : rows;
    boolean covering = index.holdsRows();
    boolean optional =
        !covering
            && !unique
            && direction == 0
            && used.stream().allMatch(r -> Scalars.columns(r.values()).isEmpty());
    double cost = seeks * SEEK_COST + rows * (covering ? 1 : 1 + GET_COST);
    return finish(
        new Access.Range(index, prefix, low, high, direction < 0, optional, zones),
        rows,
        cost,
        direction != 0,
        optional ? conditions : without(used));
  }

  private List<Access.Zone> zones(@Nullable Var time) {
    List<Access.Zone> zones = new ArrayList<>();
    for (Restriction r : restrictions) {
      if (r.column() != time
          && r.values().size() == 1
          && r.column().type().layout() != SqlType.Layout.OBJECT
          && Scalars.columns(r.values()).isEmpty()) {
        if (r.op() != Op.GT && r.op() != Op.GE) {
          zones.add(new Access.Zone(r.column(), true, r.values().getFirst()));
        }
        if (r.op() != Op.LT && r.op() != Op.LE) {
          zones.add(new Access.Zone(r.column(), false, r.values().getFirst()));
        }
      }
    }
    return zones;
  }

  private List<Restriction> equalities(Index index) {
    List<Restriction> used = new ArrayList<>();
    double ranges = 1;
    for (Restriction next = find(index, 0, Op.EQ, Op.IS_NULL);
        next != null;
        next = find(index, used.size(), Op.EQ, Op.IS_NULL)) {
      boolean unbounded = next.values().stream().anyMatch(value -> value.is(Op.ELEMENTS));
      double count = unbounded ? ARRAY_RANGES : Math.max(1, next.values().size());
      if (ranges > 1 && count > 1 && ranges * count > MAX_COMBINED_RANGES) {
        break;
      }
      ranges *= count;
      used.add(next);
    }
    return used;
  }

  private double scannedRows(List<Restriction> used) {
    double rows = tableRows;
    List<Restriction> guessed = new ArrayList<>(used);
    if (estimates.isSampled(scan.table())) {
      rows *= estimates.takeMeasured(guessed);
    }
    for (Restriction restriction : guessed) {
      Scalar first = restriction.op() == Op.EQ ? restriction.values().getFirst() : null;
      double share =
          first instanceof Var
              ? estimates.joinSelectivity(restriction.column(), first)
              : 1 / estimates.distinct(restriction.column());
      double capped =
          first instanceof Var && tableRows == estimates.storedRows(scan.table())
              ? share
              : Math.min(share, BOUND_SELECTIVITY / 2);
      rows *= first == null ? BOUND_SELECTIVITY : Math.min(1, capped * restriction.values().size());
    }
    return Math.max(1, rows);
  }

  private Access.@Nullable Bound bound(
      Index index, int position, Op exclusive, Op inclusive, List<Restriction> used) {
    Restriction restriction = find(index, position, exclusive, inclusive);
    if (restriction == null) {
      return null;
    }
    used.add(restriction);
    return new Access.Bound(restriction.values().getFirst(), restriction.op() == inclusive);
  }

  private @Nullable Restriction find(Index index, int position, Op one, Op other) {
    for (int i = 0; position < index.columns().size() && i < restrictions.size(); i++) {
      Restriction restriction = restrictions.get(i);
      if (restriction.column() == column(index, position)
          && (restriction.op() == one || restriction.op() == other)) {
        return restriction;
      }
    }
    return null;
  }

  private Var column(Index index, int position) {
    return index.isComputed()
        ? computedKey.get(position)
        : scan.columns().get(index.columns().get(position));
  }

  private List<Scalar> without(List<Restriction> used) {
    return conditions.stream()
        .filter(condition -> used.stream().noneMatch(r -> r.source() == condition))
        .toList();
  }

  /// Returns 1 or -1 if a forward or backward scan is in the goal's order, and otherwise 0. Equal
  /// entries of a non-unique index are in primary key order.
  private int direction(Index index) {
    if (goal.order().isEmpty()) {
      return 0;
    }
    Index primary = scan.table().primaryKey();
    List<SortKey> stored =
        primary == null || primary.isOutdated() || index.unique()
            ? order(index)
            : Rels.concat(order(index), order(primary));
    List<SortKey> wanted = goal.order().stream().filter(key -> !isFixed(key.column())).toList();
    if (wanted.size() > stored.size() && !index.primary()) {
      return 0;
    }
    int direction = 1;
    for (int i = 0; i < Math.min(wanted.size(), stored.size()); i++) {
      SortKey key = wanted.get(i);
      int needed = key.descending() == stored.get(i).descending() ? 1 : -1;
      boolean nullsMisplaced =
          (key.nullsFirst() == stored.get(i).nullsFirst()) != (needed > 0)
              && key.column().nullable();
      if (key.column() != stored.get(i).column()
          || nullsMisplaced
          || (i > 0 && needed != direction)) {
        return 0;
      }
      direction = needed;
    }
    return direction;
  }

  private List<SortKey> order(Index index) {
    return IntStream.range(0, index.columns().size())
        .mapToObj(
            i -> new SortKey(column(index, i), index.descending().get(i), index.nullsFirst(i)))
        .filter(key -> !isFixed(key.column()))
        .toList();
  }

  private boolean isFixed(Var column) {
    return restrictions.stream()
        .anyMatch(
            r ->
                r.column() == column
                    && (r.op() == Op.IS_NULL || (r.op() == Op.EQ && r.values().size() == 1)));
  }
}
