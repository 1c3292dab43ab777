package dev.varve.sql.plan.optimize;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Analyzers;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Effect;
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
import dev.varve.sql.storage.row.KeyRows;
import dev.varve.sql.table.IndexRanges;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TidType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses how to read one table.
final class ScanPlanner {
  static final double GET_COST = 15;
  static final double SEEK_COST = 30;
  private static final double ENTRY_COST = 2;
  private static final double MERGE_COST = 4;
  private static final double BANDS_PER_SHARD = 8;

  /// Entries are tested before their rows are fetched if at most this share passes.
  private static final double TESTED_SHARE_MAX = 0.5;

  /// The share of rows with one value of an indexed expression, which has no statistics.
  private static final double EXPRESSION_SELECTIVITY = 0.005;

  /// Optimistic, because the executor abandons a range that turns out to be large.
  private static final double BOUND_SELECTIVITY = 0.04;

  /// How many times as much a plan may cost if it does not depend on where the matches are.
  private static final double SAFETY_PRICE = 4;

  private static final double SEARCH_SELECTIVITY = 0.01;

  /// A reader of more rows than this gets an exact sort instead of a ranked scan.
  private static final double RANKED_ROWS_MAX = 1 << 15;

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
  private final double rowCost;

  /// The key of the partial or expression index that is being planned.
  private List<Var> computedKey = List.of();

  private List<Scalar> predicate = List.of();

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
    // Matches are often not spread evenly, so a limit alone does not favor a scan over an index.
    this.goal = goal.order().isEmpty() ? Goal.NONE : goal;
    conditions.forEach(condition -> restrictions.addAll(Restriction.of(condition, scan.columns())));
    conditions.stream()
        .filter(condition -> KeyLists.isLong(condition, estimates.tuning))
        .forEach(or -> restrictions.addAll(KeyLists.implied(or, scan.columns())));
    restrictions.sort(Comparator.comparingInt(restriction -> restriction.values().size()));
    if (hasChoice()) {
      estimates.gather(scan.table());
    } else if (!conditions.isEmpty()) {
      estimates.gatherIfJoined(scan.table());
    }
    rowCost = estimates.rowCost(scan.table());
    tableRows = estimates.rows(scan.table());
    resultRows = estimates.storedRows(scan.table()) * estimates.storedShare(scan, conditions);
  }

  /// Returns whether several indexes compete, none of which finds a single row. A range that is the
  /// only candidate needs no statistics, because it gives up when it turns out to be large.
  private boolean hasChoice() {
    int usable = 0;
    for (Index index : scan.table().accessPaths()) {
      if (index.isOrdered()) {
        if (hasWholeKey(index)) {
          return false;
        }
        Var first = column(index, 0);
        usable +=
            restrictions.stream().anyMatch(r -> r.column() == first) || direction(index) != 0
                ? 1
                : 0;
        usable += needsStatistics(index) ? 2 : 0;
      }
    }
    return usable > 1
        || (!conditions.isEmpty()
            && scan.table().indexes().stream()
                .anyMatch(index -> index.shape().predicate() != null));
  }

  private boolean hasWholeKey(Index index) {
    return index.unique() && equalities(index, 0).size() == index.columns().size();
  }

  /// Returns whether an index could be read in a way that cannot give up.
  private boolean needsStatistics(Index index) {
    int fixed = equalities(index, 0).size();
    return skipped(index, fixed) > 0
        || (!index.holdsRows()
            && (find(index, fixed, Op.NOT, Op.NOT) != null
                || (direction(index) != 0 && conditions.size() > fixed)
                || (restrictions.isEmpty() && covers(index))));
  }

  Candidate best() {
    Candidate single = bestSingleIndex();
    Candidate ranked = ranked(single);
    if (ranked != null) {
      return ranked;
    }
    Candidate best = intersected(single);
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
        ? finish(new Access.Combined(filters, best), resultRows, single.cost(), false, conditions)
        : single;
  }

  /// Plans a scan in the order of a derived index, unless the conditions name a single row. It
  /// needs no estimate to win, because it turns into a sort where that is cheaper.
  private @Nullable Candidate ranked(Candidate single) {
    if (goal.limit() > RANKED_ROWS_MAX
        || SortKey.distinct(goal.order()).size() != 1
        || !SearchPlanner.mayRank(scan)
        || !estimates.tuning.allows(Shortcut.RANKED_SCAN)) {
      return null;
    }
    Access best = access(single);
    SearchPlanner search = searchPlanner();
    Access.Ranking ranking = search.ranking(goal.order().getFirst());
    if (ranking == null || best instanceof Access.Lookup || best instanceof Access.Addresses) {
      return null;
    }
    List<Scalar> rest = new ArrayList<>(conditions);
    rest.remove(ranking.implied());
    rest.removeAll(Scalars.split(Op.AND, ranking.bound()));
    List<Access> filters = new ScanPlanner(context, estimates, scan, rest, Goal.NONE).filters(best);
    filters.removeIf(filter -> search.repeatsTenants(filter, ranking.index()));
    Access access =
        new Access.Ranked(
            ranking,
            estimates.completeRanks,
            Scalars.join(Op.AND, Estimates.cheapFirst(rest)),
            filters,
            best,
            single.plan() instanceof Rel.Filter filter ? filter.conditions() : List.of());
    return estimates.candidate(scan.through(access), single.rows(), single.cost(), true);
  }

  private SearchPlanner searchPlanner() {
    return new SearchPlanner(context, estimates, scan, conditions);
  }

  private static Access access(Candidate candidate) {
    return requireNonNull(SearchPlanner.scanOf(candidate.plan())).access();
  }

  /// Returns each index access that restricts the rows. The primary key's reads whole rows, so it
  /// counts only if it is the best.
  private List<Access> filters(Access best) {
    List<Access> filters = new ArrayList<>();
    for (Index index : Rels.concat(scan.table().accessPaths(), computedSearches())) {
      Candidate candidate = index.isOrdered() ? range(index) : search(index);
      Access access = candidate == null ? null : access(candidate);
      if (access instanceof Access.Search || access instanceof Access.Terms) {
        filters.add(access);
      } else if (access instanceof Access.Range r
          && r.operands().size() > r.zones().size() + (r.place() == null ? 0 : 1)
          && (!index.primary() || r.equals(best))) {
        filters.add(new Access.Range(index, r.prefix(), r.low(), r.high(), false, false));
      }
    }
    return filters;
  }

  /// Returns the text indexes on expressions. None of them is partial.
  private List<Index> computedSearches() {
    return scan.table().indexes().stream()
        .filter(i -> i.isReadable() && i.isComputed() && i.kind().equals(Analyzers.INDEX_KIND))
        .filter(i -> context.derivedKind(i.kind()) != null)
        .toList();
  }

  /// A derived index answers its predicate exactly, so the rows are not tested again.
  private @Nullable Candidate derivedSearch(Index index, DerivedKind kind) {
    for (Scalar condition : conditions) {
      if (condition instanceof Scalar.Call call && kind.supports(call.name())) {
        List<Scalar> operands = searchPlanner().operands(call, index);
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
    return finish(all, tableRows, SEEK_COST + tableRows * rowCost, false, conditions);
  }

  private Candidate bestSingleIndex() {
    Candidate best = fullScan();
    for (int i = 0; scan.table().isVirtual() && i < restrictions.size(); i++) {
      best = goal.cheaper(best, systemLookup(restrictions.get(i)));
    }
    for (Index index : Rels.concat(scan.table().accessPaths(), computedSearches())) {
      best = goal.cheaper(best, index.isOrdered() ? range(index) : search(index));
    }
    for (Index index : scan.table().indexes()) {
      if (index.isReadable() && index.isComputed() && context.derivedKind(index.kind()) == null) {
        Candidate found = computed(index);
        best = found != null && isSafer(found, best, index) ? found : goal.cheaper(best, found);
      }
    }
    boolean keyed = scan.table().accessPaths().stream().anyMatch(this::hasWholeKey);
    for (Index index : scan.table().accessPaths()) {
      Candidate skipping = index.isOrdered() && !keyed ? skipping(index) : null;
      if (skipping != null
          && estimates.tuning.reaches(Threshold.SKIP_SCAN_PERCENT, goal.percent(best, skipping))) {
        best = skipping;
      }
    }
    return goal.cheaper(best, byAddress());
  }

  /// The rows of a partial index are often at one end of the table, as those of a queue are. An
  /// ordered scan of the table only seems to reach them early.
  private boolean isSafer(Candidate partial, Candidate best, Index index) {
    return index.shape().predicate() != null
        && goal.isLimited()
        && (partial.ordered() || goal.cost(partial) < SAFETY_PRICE * goal.cost(best))
        && best.cost() > tableRows
        && resultRows < tableRows / 2;
  }

  private @Nullable Candidate byAddress() {
    Var key = scan.columns().getLast();
    if (conditions.stream().noneMatch(each -> Scalars.reads(each, List.of(key)))) {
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
    predicate = Scalars.split(Op.AND, bound.predicate());
    Candidate found = range(index);
    predicate = List.of();
    return found;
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
    boolean searches =
        access instanceof Access.Search
            || access instanceof Access.Terms
            || (access instanceof Access.Range range && range.index().isComputed() && !ordered);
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
    return range(index, equalities(index, 0), IndexRanges.Skip.NONE);
  }

  /// Plans a range for each stored value of the columns that precede a restricted one.
  private @Nullable Candidate skipping(Index index) {
    List<Restriction> fixed = equalities(index, 0);
    int width = skipped(index, fixed.size());
    return width == 0 || !estimates.isSampled(scan.table())
        ? null
        : range(
            index,
            Rels.concat(fixed, equalities(index, fixed.size() + width)),
            new IndexRanges.Skip(fixed.size(), width));
  }

  /// Returns the distance from a column of an index to the next restricted one, or 0.
  private int skipped(Index index, int position) {
    for (int next = position + 1;
        next < index.columns().size() && !index.space().columnar();
        next++) {
      Var column = column(index, next);
      if (restrictions.stream().anyMatch(r -> r.column() == column && r.op() != Op.NOT)) {
        return next - position;
      }
    }
    return 0;
  }

  /// @param used the equalities on the leading columns
  private @Nullable Candidate range(Index index, List<Restriction> used, IndexRanges.Skip skip) {
    List<List<Scalar>> prefix = used.stream().map(Restriction::values).toList();
    double seeks = used.stream().mapToDouble(this::choices).reduce(1, (a, b) -> a * b);
    boolean unique =
        index.unique()
            && prefix.size() == index.columns().size()
            && prefix.stream().noneMatch(List::isEmpty);
    if (unique && index.primary() && prefix.stream().allMatch(values -> values.size() == 1)) {
      return finish(
          new Access.Lookup(prefix.stream().map(List::getFirst).toList()),
          1,
          GET_COST,
          true,
          without(used));
    }
    int next = prefix.size() + skip.width();
    Access.Bound low = bound(index, next, Op.GT, Op.GE, used);
    Access.Bound high = bound(index, next, Op.LT, Op.LE, used);
    Restriction present = find(index, next, Op.NOT, Op.NOT);
    if (low == null && high == null && present != null && !index.holdsRows()) {
      low = Access.Bound.NOT_NULL;
      used.add(present);
    }
    int direction = direction(index);
    List<Access.Zone> zones =
        index.space().columnar() ? zones(column(index, 0)) : new ArrayList<>();
    boolean partial = index.shape().predicate() != null;
    boolean covered = covers(index);
    boolean spread = isSpread(index, next);
    Scalar place = spread ? place() : null;
    if (used.isEmpty()
        && direction == 0
        && zones.isEmpty()
        && (place == null || !index.holdsRows())
        && !partial
        && !covered) {
      return null;
    }
    List<Scalar> rest = without(used);
    double rows = unique ? seeks : scannedRows(used) * (zones.isEmpty() ? 1 : ZONE_SELECTIVITY);
    if (skip.width() > 0) {
      double share = boundSkipped(index, skip.position(), zones);
      rows = Math.max(1, rows * share);
      seeks = (seeks + 1) * groups(index, skip, used.subList(0, skip.position()), share);
    }
    rows = partial ? Math.max(1, rows * predicateShare(used)) : rows;
    // The bounds of a skipped column have chosen the entries already.
    List<Restriction> applied =
        skip.width() == 0 ? used : Rels.concat(used, bounds(index, skip.position()));
    List<Scalar> tests = covered || unique ? List.of() : entryTests(index, without(applied));
    boolean optional =
        !index.holdsRows()
            && !covered
            && !unique
            && direction == 0
            && tests.isEmpty()
            && skip.width() == 0
            && used.stream().allMatch(r -> Scalars.columns(r.values()).isEmpty());
    double perRow =
        index.holdsRows()
            ? rowCost
            : covered
                ? ENTRY_COST
                : tests.isEmpty()
                    ? rowCost + GET_COST
                    : ENTRY_COST + (rowCost + GET_COST) * estimates.storedShare(scan, tests);
    if (place != null) {
      rows = Math.max(Math.min(rows, resultRows), rows / BANDS_PER_SHARD);
    } else if (spread) {
      seeks *= BANDS_PER_SHARD;
      perRow += direction == 0 ? 0 : MERGE_COST;
    }
    Candidate found =
        finish(
            new Access.Range(
                index,
                prefix,
                low,
                high,
                direction < 0,
                optional,
                zones,
                skip,
                tests,
                direction != 0,
                place),
            rows,
            seeks * SEEK_COST + rows * perRow,
            direction != 0,
            optional ? conditions : rest);
    return direction == 0
        ? found
        : estimates.candidate(
            found.plan(),
            found.rows(),
            found.cost(),
            found.startup() + found.cost() * shareBeforeMatches(used),
            true);
  }

  /// Returns whether the entries with equal values in the first columns lie in several bands.
  private boolean isSpread(Index index, int columns) {
    return index.space().banded()
        && !index
            .columns()
            .subList(0, columns)
            .contains(requireNonNull(scan.table().distribution()).column());
  }

  /// Returns the only distribution value that the conditions allow, or null.
  private @Nullable Scalar place() {
    Var column = scan.columns().get(requireNonNull(scan.table().distribution()).column());
    return restrictions.stream()
        .filter(r ->
            r.column() == column && r.op() == Op.EQ && r.values().size() == 1 && r.array() == null)
        .map(r -> r.values().getFirst())
        .findFirst()
        .orElse(null);
  }

  /// Estimates the share of an ordered scan that precedes its first match, because a bounded column
  /// rises or falls with the sort key, as a time does with an id.
  private double shareBeforeMatches(List<Restriction> used) {
    SortKey key = goal.order().getFirst();
    int direction = estimates.trend(key.column()) * (key.descending() ? -1 : 1);
    double share = 0;
    for (Restriction r : restrictions) {
      boolean lower = r.op() == Op.GT || r.op() == Op.GE;
      if (r.column() != key.column()
          && r.op() != Op.EQ
          && r.op().isComparison()
          && !used.contains(r)
          && direction * estimates.trend(r.column()) == (lower ? 1 : -1)) {
        share = Math.max(share, 1 - estimates.takeMeasured(new ArrayList<>(List.of(r))));
      }
    }
    return share;
  }

  private double choices(Restriction restriction) {
    Scalar array = restriction.array();
    return array != null ? estimates.elements(array) : Math.max(1, restriction.values().size());
  }

  private List<Restriction> bounds(Index index, int position) {
    return Stream.of(find(index, position, Op.GT, Op.GE), find(index, position, Op.LT, Op.LE))
        .filter(Objects::nonNull)
        .toList();
  }

  /// Adds the bounds of a skipped column, and returns the share of rows within them.
  private double boundSkipped(Index index, int position, List<Access.Zone> zones) {
    List<Restriction> bounds = bounds(index, position);
    bounds.forEach(r ->
        zones.add(
            new Access.Zone(
                r.column(), r.op() == Op.LT || r.op() == Op.LE, r.values().getFirst())));
    return scannedRows(bounds) / tableRows;
  }

  /// Estimates the different values of the skipped columns.
  private double groups(
      Index index, IndexRanges.Skip skip, List<Restriction> before, double share) {
    double groups = 1;
    for (int i = 0; i < skip.width(); i++) {
      groups *= estimates.distinct(column(index, skip.position() + i));
    }
    return Math.max(1, share * Math.min(groups, scannedRows(before)));
  }

  /// Estimates the share of a range's rows that a partial index has.
  private double predicateShare(List<Restriction> used) {
    List<Var> restricted = used.stream().map(Restriction::column).toList();
    List<Scalar> others =
        predicate.stream().filter(each -> !Scalars.reads(each, restricted)).toList();
    return estimates.isSampled(scan.table()) && others.stream().allMatch(estimates::isMeasured)
        ? estimates.storedShare(scan, others)
        : BOUND_SELECTIVITY;
  }

  /// Returns whether a secondary index has all columns that the statement reads. The column store
  /// reads few columns faster than any index.
  private boolean covers(Index index) {
    return !scan.table().space().columnar()
        && has(index, scan.columns().stream().filter(estimates.read::has));
  }

  private boolean has(Index index, Stream<Var> columns) {
    return !index.holdsRows()
        && KeyRows.covers(scan.table(), index, columns.mapToInt(Var::ordinal).toArray())
        && estimates.tuning.allows(Shortcut.INDEX_ONLY);
  }

  /// Returns the conditions that the entries of an index decide, if they save enough fetches.
  private List<Scalar> entryTests(Index index, List<Scalar> rest) {
    List<Scalar> tests =
        rest.stream()
            .filter(c ->
                Scalars.reads(c, scan.columns())
                    && !predicate.contains(c)
                    && !Preconditions.mayFail(c)
                    && Effect.of(c) == Effect.NONE
                    && Scalars.subqueries(List.of(c)).isEmpty()
                    && !Scalars.any(
                        c,
                        part ->
                            part instanceof Scalar.Call call
                                && call.name().equals(Scalar.Call.MATCHES))
                    && Restriction.of(c, scan.columns()).stream().noneMatch(r -> r.source() == null)
                    && has(
                        index,
                        Scalars.columns(List.of(c)).stream().filter(scan.columns()::contains)))
            .toList();
    return estimates.isSampled(scan.table())
            && estimates.storedShare(scan, tests) <= TESTED_SHARE_MAX
        ? tests
        : List.of();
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

  private List<Restriction> equalities(Index index, int first) {
    List<Restriction> used = new ArrayList<>();
    double ranges = 1;
    for (Restriction next = find(index, first, Op.EQ, Op.IS_NULL);
        next != null;
        next = find(index, first + used.size(), Op.EQ, Op.IS_NULL)) {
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
    guessed.removeIf(restriction -> restriction.op() == Op.NOT);
    for (Restriction restriction : guessed) {
      Scalar first = restriction.op() == Op.EQ ? restriction.values().getFirst() : null;
      double share =
          first instanceof Var
              ? estimates.joinSelectivity(restriction.column(), first)
              : restriction.column().table() == null
                  ? expressionShare(restriction)
                  : 1 / estimates.distinct(restriction.column());
      double capped =
          first instanceof Var && tableRows == estimates.storedRows(scan.table())
              ? share
              : Math.min(share, BOUND_SELECTIVITY / 2);
      rows *= first == null ? BOUND_SELECTIVITY : Math.min(1, capped * choices(restriction));
    }
    return Math.max(1, rows);
  }

  private double expressionShare(Restriction restriction) {
    Scalar source = restriction.source();
    return source == null
        ? EXPRESSION_SELECTIVITY
        : Math.min(EXPRESSION_SELECTIVITY, estimates.selectivity(source) / choices(restriction));
  }

  private Access.@Nullable Bound bound(
      Index index, int position, Op exclusive, Op inclusive, List<Restriction> used) {
    Restriction restriction = find(index, position, exclusive, inclusive);
    if (restriction == null) {
      return null;
    }
    for (Restriction other : restrictions) {
      if (other != restriction
          && other.column() == restriction.column()
          && (other.op() == exclusive || other.op() == inclusive)) {
        estimates.gather(scan.table());
        restriction =
            scannedRows(List.of(other)) < scannedRows(List.of(restriction)) ? other : restriction;
      }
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
    stored = SortKey.distinct(stored);
    List<SortKey> wanted =
        SortKey.distinct(goal.order().stream().filter(key -> !isFixed(key.column())).toList());
    if (wanted.size() > stored.size()
        && !(index.isKey()
            && index.columns().stream().map(scan.columns()::get).noneMatch(this::mayBeNull))) {
      return 0;
    }
    int direction = 1;
    for (int i = 0; i < Math.min(wanted.size(), stored.size()); i++) {
      SortKey key = wanted.get(i);
      int needed = key.descending() == stored.get(i).descending() ? 1 : -1;
      boolean nullsMisplaced =
          (key.nullsFirst() == stored.get(i).nullsFirst()) != (needed > 0)
              && mayBeNull(key.column());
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

  private boolean mayBeNull(Var column) {
    return column.nullable()
        && !(column.ordinal() >= 0
            && scan.columns().contains(column)
            && scan.table().columns().get(column.ordinal()).notNull())
        && restrictions.stream().noneMatch(r -> r.column() == column && r.op() != Op.IS_NULL);
  }

  private boolean isFixed(Var column) {
    return restrictions.stream()
        .anyMatch(r ->
            r.column() == column
                && (r.op() == Op.IS_NULL || (r.op() == Op.EQ && r.values().size() == 1)));
  }
}
