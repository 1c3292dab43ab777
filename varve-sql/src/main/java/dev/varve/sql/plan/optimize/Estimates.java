package dev.varve.sql.plan.optimize;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Immutability;
import dev.varve.sql.plan.Implication;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.statistics.ColumnStatistics;
import dev.varve.sql.storage.statistics.TableStatistics;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.NameType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Estimates row counts from table sizes and statistics, or else from indexes and the shape of
/// conditions.
final class Estimates {

  private static final double UNIT_ROW_BYTES = 128;
  private static final double TREND_MIN = 0.95;

  /// A sort below a join keeps all its rows, even under a limit.
  private static final double FULL_SORT_COST = 12;

  private static final long VERY_LARGE_ROWS = 100_000;
  private static final double DEFAULT_DISTINCT = 100;
  private static final double ROWS_PER_INDEX_KEY = 10;

  /// The assumed length of an unknown array.
  private static final double ARRAY_ELEMENTS = 10;

  /// The leaves of a partitioned table, and the tables below a subquery, get statistics up to this
  /// many.
  private static final int MORE_SAMPLES_MAX = 16;

  /// Applications ask for narrow ranges, so two unknown bounds select far less than two guesses.
  private static final double UNKNOWN_RANGE_SHARE = 0.005;

  /// A small table is planned as if it had this many rows, so that its indexes are used: a full
  /// scan would conflict with every concurrent write in a serializable transaction.
  private static final long MIN_TABLE_ROWS = 100;

  /// Functions that keep most values distinct.
  private static final Set<String> SPELLINGS = Set.of("lower", "upper", "btrim", "md5");

  private static final Set<String> UNIQUE_SYSTEM_KEYS =
      Set.of("oid", "relname", "typname", "nspname", "conname", "indexrelid", "seqrelid");

  final IdentityHashMap<Table, Long> tableRows = new IdentityHashMap<>(4);
  final IdentityHashMap<Rel, Double> planRows = new IdentityHashMap<>();
  private final IdentityHashMap<Rel, Candidate> candidates = new IdentityHashMap<>();
  final ComputedIndexes computed;
  final ReadColumns read = new ReadColumns();
  final Tuning tuning;
  private final RunValues values;

  /// Whether a decision has asked for the statistics of a table.
  boolean hadChoices;

  /// Whether a ranked scan that is planned now must miss no row, because it may be read to its end.
  boolean completeRanks;

  private boolean joins;

  /// The columns of the table whose stored rows are being estimated, or none.
  private List<Var> scanned = List.of();

  private int moreSamples;
  private final StatementContext context;

  /// The columns below a barrier, whose frequent values an estimate must not reveal.
  private final Set<Var> hidden = new HashSet<>();

  /// For a column of a union or of a stored `WITH` query, one whose values are much the same.
  private final IdentityHashMap<Scalar, Scalar> origins = new IdentityHashMap<>(0);

  Estimates(StatementContext context, ComputedIndexes computed, RunValues values) {
    this.values = values;
    this.computed = computed;
    this.context = context;
    tuning = context.tuning();
  }

  Candidate candidate(Rel plan, double rows, double cost, boolean ordered) {
    return candidate(plan, rows, cost, startup(plan, cost), ordered);
  }

  Candidate candidate(Rel plan, double rows, double cost, double startup, boolean ordered) {
    double total = Math.min(cost, 1e100);
    Candidate candidate =
        new Candidate(plan, Math.clamp(rows, 1, 1e18), total, Math.min(startup, total), ordered);
    planRows.put(plan, candidate.rows());
    candidates.put(plan, candidate);
    return candidate;
  }

  /// Returns the last estimates of a plan.
  Candidate of(Rel plan) {
    Candidate known = candidates.get(plan);
    return known != null ? known : new Candidate(plan, 1, 0, 0, false);
  }

  /// Gives a plan the estimates of an equivalent one.
  Candidate like(Candidate old, Rel plan) {
    return candidate(plan, old.rows(), old.cost(), old.startup(), old.ordered());
  }

  private double startup(Rel plan, double cost) {
    return switch (plan) {
      case Rel.Scan _ -> ScanPlanner.SEEK_COST;
      case Rel.Filter _, Rel.Compute _, Rel.Barrier _, Rel.Lock _ ->
          of(((Rel.Unary) plan).input()).startup();
      case Rel.LoopJoin r -> of(r.left()).startup() + indexing(r.right());
      case Rel.HashJoin r
          when r.type().returnsPairs() || r.type() == JoinType.SEMI || r.type() == JoinType.ANTI ->
          of(r.left()).startup() + of(r.right()).cost() + of(r.right()).rows();
      case Rel.Union _ ->
          Rels.inputs(plan).stream().mapToDouble(input -> of(input).startup()).sum();
      case Rel.Functions _, Rel.Rows _, Rel.FileScan _, Rel.HashLookup _ -> 0;
      default -> cost;
    };
  }

  /// Returns the cost of a plan's temporary indexes, which all its runs share.
  double indexing(Rel plan) {
    return plan instanceof Rel.HashLookup lookup
        ? 2 * (of(lookup.input()).cost() + of(lookup.input()).rows())
        : Rels.inputs(plan).stream().mapToDouble(this::indexing).sum();
  }

  /// Adds a sort unless the rows are in a goal's order.
  Candidate sorted(Candidate input, Goal goal) {
    return input.ordered() || goal.order().isEmpty()
        ? input
        : candidate(
            new Rel.Sort(input.plan(), goal.order()),
            input.rows(),
            input.cost() + FULL_SORT_COST * input.rows(),
            true);
  }

  Candidate filter(Candidate input, List<Scalar> conditions) {
    return filter(input, conditions, input.rows() * selectivity(conditions));
  }

  Candidate filter(Candidate input, List<Scalar> conditions, double rows) {
    if (conditions.isEmpty()) {
      return input;
    }

    return candidate(
        new Rel.Filter(input.plan(), cheapFirst(conditions)),
        rows,
        input.cost() + 0.1 * input.rows(),
        input.ordered());
  }

  /// Sorts conditions into the order of evaluation. A plain comparison guards one that may fail.
  static List<Scalar> cheapFirst(List<Scalar> conditions) {
    List<Scalar> sorted = new ArrayList<>(conditions);
    sorted.sort(
        Comparator.comparing(Scalars::isCorrelated)
            .thenComparing(
                c -> c instanceof Scalar.Call call && call.name().equals(Scalar.Call.MATCHES))
            .thenComparing(c -> Preconditions.mayFail(c) || Scalars.isVolatile(c)));
    return sorted;
  }

  long storedRows(Table table) {
    return tableRows.computeIfAbsent(table, context::rowCount);
  }

  double rows(Table table) {
    return (double) Math.max(MIN_TABLE_ROWS, storedRows(table));
  }

  /// Returns the cost of scanning one row of a table.
  double rowCost(Table table) {
    TableStatistics known = TableStatistics.known(context, table);
    return known == null ? 1 : Math.max(1, (double) known.rowBytes() / UNIT_ROW_BYTES);
  }

  /// Returns whether a table is large enough to need statistics for itself.
  boolean isSampled(Table table) {
    return tuning.reaches(Threshold.SAMPLED_ROWS, storedRows(table));
  }

  /// Makes sure that a large table has statistics.
  void gather(Table table) {
    if (!table.isVirtual() && isSampled(table)) {
      hadChoices = true;
      var _ = TableStatistics.current(context, table);
    }
  }

  /// Gathers statistics for a table that [#gatherBelow] could not see, but that may be joined.
  void gatherIfJoined(Table table) {
    if (joins
        && TableStatistics.known(context, table) == null
        && isSampled(table)
        && moreSamples++ < MORE_SAMPLES_MAX) {
      gather(table);
    }
  }

  /// Gathers statistics for the tables of a join. A small table gets them too if it is joined with
  /// a very large one, since its conditions then decide how many of those rows match.
  void gatherBelow(Rel join) {
    List<Table> tables = new ArrayList<>();
    Rels.visit(
        join,
        rel -> {
          if (rel instanceof Rel.Scan scan && !scan.table().isVirtual()) {
            tables.add(scan.table());
          }
        });
    boolean all = tables.stream().anyMatch(table -> storedRows(table) >= VERY_LARGE_ROWS);
    for (Table table : tables) {
      if (all ? storedRows(table) > 0 : isSampled(table)) {
        hadChoices = true;
        joins = true;
        var _ = TableStatistics.current(context, table);
      }
    }
  }

  /// Lets the statistics of `sources` serve for joins and groups of `columns`.
  void derive(List<Var> columns, List<Var> sources) {
    for (int i = 0; i < columns.size(); i++) {
      Scalar source = origin(sources.get(i));
      Table table = columns.get(i).table();
      if ((table == null || table.spansTables()) && statistics(source) != null) {
        origins.put(columns.get(i), source);
      }
    }
  }

  private Scalar origin(Scalar value) {
    return origins.getOrDefault(value, value);
  }

  /// Returns whether [#distinct] knows more of a column than its type.
  boolean isStored(Var column) {
    return column.table() != null || origins.containsKey(column);
  }

  void hide(Set<Var> columns) {
    hidden.addAll(columns);
  }

  /// Hides the columns of a partition if a column of its table is hidden.
  void hideLike(Var column, List<Var> columns) {
    if (hidden.contains(column)) {
      hidden.addAll(columns);
    }
  }

  private @Nullable ColumnStatistics statistics(Scalar value) {
    if (!(value instanceof Var column) || column.table() == null || column.ordinal() < 0) {
      return null;
    }
    TableStatistics all = TableStatistics.known(context, column.table());
    return all == null ? null : all.of(column.table().columns().get(column.ordinal()));
  }

  /// Removes the restrictions that statistics can judge, and returns the share of rows that pass
  /// them. Two bounds on a column count as one range, which needs the values of both.
  double takeMeasured(List<Restriction> restrictions) {
    Map<Object, List<Restriction>> groups = new LinkedHashMap<>();
    for (Restriction r : restrictions) {
      groups
          .computeIfAbsent(
              r.op() != Op.EQ && r.op().isComparison() ? r.column() : groups.size(),
              _ -> new ArrayList<>())
          .add(r);
    }
    double share = 1;
    for (List<Restriction> group : groups.values()) {
      double measured = share(group);
      if (!Double.isNaN(measured)) {
        share *= measured;
        group.forEach(restrictions::remove);
      }
    }
    return share;
  }

  /// Returns the share of rows that pass one restriction or the bounds of one range, or NaN.
  private double share(List<Restriction> group) {
    Restriction first = group.getFirst();
    Var column = first.column();
    ColumnStatistics known = hidden.contains(column) ? null : statistics(column);
    if (known == null) {
      return Double.NaN;
    }
    if (first.values().isEmpty()) {
      return first.op() != Op.IS_NULL
          ? Math.max(Measure.Share.RANGE_MIN, 1 - known.nullShare())
          : column.isPadded() && scanned.isEmpty() ? Double.NaN : known.nullShare();
    }
    long rows = storedRows(requireNonNull(column.table()));
    Scalar array = first.array();
    List<Scalar> operands =
        array != null
            ? List.of(array)
            : group.stream()
                .flatMap(r -> r.values().stream())
                .limit(Measure.Share.VALUES_MAX)
                .toList();
    if (!operands.stream()
        .allMatch(each ->
            isComparable(
                    array != null && each.type().isArray() ? each.type().element() : each.type(),
                    column.type())
                && Folding.isFixed(each))) {
      return Double.NaN;
    }
    if (array == null && first.op() == Op.EQ && known.common().isEmpty()) {
      return Math.min(1, first.values().size() * (1 - known.nullShare()) / known.distinctIn(rows));
    }
    return measure(
        new Measure.Share(
            known,
            rows,
            array != null ? List.of(Op.ANY) : group.stream().map(Restriction::op).toList(),
            operands,
            Math.max(1, (double) first.values().size() / Measure.Share.VALUES_MAX)));
  }

  /// Like [#selectivity], for stored rows, to which no outer join has added nulls.
  double storedShare(Rel.Scan scan, List<Scalar> conditions) {
    scanned = scan.columns();
    double share = selectivity(conditions);
    scanned = List.of();
    return share;
  }

  /// Returns the result of a measure, or NaN.
  double measure(Measure measure) {
    try {
      @Nullable Object[] literals = measure.operands().stream().map(this::evaluate).toArray();
      if (!Arrays.asList(literals).contains(null)) {
        return measure.of(literals);
      }
    } catch (SqlException _) {
      return Double.NaN; // The statement reports it if it evaluates the expression.
    }
    return measure.operands().stream().allMatch(Folding::isFixed)
        ? values.measure(measure)
        : Double.NaN;
  }

  /// Returns 1 or -1 if a column's values rise or fall with the stored order of the rows, and
  /// otherwise 0.
  int trend(Var column) {
    ColumnStatistics known = hidden.contains(column) ? null : statistics(column);
    return known == null || Math.abs(known.correlation()) < TREND_MIN
        ? 0
        : (int) Math.signum(known.correlation());
  }

  /// Estimates the length of an array.
  double elements(Scalar array) {
    return Math.max(1, number(array, ARRAY_ELEMENTS));
  }

  private static boolean isComparable(SqlType a, SqlType b) {
    return a.isSame(b) || (a.isNumeric() && b.isNumeric()) || (isLocalTime(a) && isLocalTime(b));
  }

  /// Returns the value of an expression if it is the same in every run, or else null.
  @Nullable Object immutableValue(Scalar value) {
    try {
      return Immutability.holds(value) ? evaluate(value) : null;
    } catch (SqlException _) {
      return null; // The statement reports it if it evaluates the expression.
    }
  }

  private static boolean isLocalTime(SqlType type) {
    return type.kind() == SqlType.Kind.DATE || type.kind() == SqlType.Kind.TIMESTAMP;
  }

  /// Returns the value of an integer expression in this run, or else a guess.
  double number(Scalar value, double otherwise) {
    double known = value == Scalars.NULL ? Double.NaN : measure(new Measure.Count(value));
    return Double.isNaN(known) ? otherwise : known;
  }

  /// Evaluates casts, sums, products and `COALESCE` of literals. Returns null for anything else.
  private @Nullable Object evaluate(Scalar value) {
    if (!(value instanceof Scalar.Apply(Op op, List<Scalar> args, SqlType type))) {
      return value instanceof Scalar.Constant literal ? literal.value() : null;
    }
    if (op == Op.COALESCE) {
      return args.stream()
          .filter(arg -> !(arg instanceof Scalar.Constant literal && literal.value() == null))
          .findFirst()
          .map(this::evaluate)
          .orElse(null);
    }
    Object first = args.isEmpty() || type.domain() != null ? null : evaluate(args.getFirst());
    if (first == null) {
      return null;
    }
    return switch (op) {
      case CAST -> Casts.convert(first, args.getFirst().type(), type, false, context);
      case NEGATE -> Arithmetic.negate(first, type);
      case ADD, SUBTRACT, MULTIPLY -> {
        Object second = evaluate(args.getLast());
        yield second == null
            ? null
            : Arithmetic.apply(op.symbol().charAt(0), first, second, type, context);
      }
      default -> null;
    };
  }

  /// Returns whether the rows of a system table can be looked up by a column.
  static boolean isSystemKey(Var column) {
    Table table = column.table();
    return table != null
        && table.isVirtual()
        && SystemTable.of(table).key(column.ordinal()) != SystemTable.Key.NONE;
  }

  private static boolean isUnique(Scalar value) {
    if (value instanceof Var column && column.table() != null && isSystemKey(column)) {
      return UNIQUE_SYSTEM_KEYS.contains(column.table().columns().get(column.ordinal()).name());
    }
    return value instanceof Var column
        && column.table() != null
        && column.table().readableIndexes().stream()
            .anyMatch(i -> i.isKey() && i.columns().equals(List.of(column.ordinal())));
  }

  /// Estimates the number of different values.
  double distinct(Scalar value) {
    if (value.type().kind() == SqlType.Kind.BOOLEAN) {
      return 2;
    }
    if (!(origin(value) instanceof Var column) || column.table() == null) {
      return DEFAULT_DISTINCT;
    }
    Table table = column.table();
    double rows = (double) Math.max(1, storedRows(table));
    if (isUnique(value) && value instanceof Var own) {
      return (double) Math.max(1, storedRows(requireNonNull(own.table())));
    }
    if (isUnique(column)) {
      return rows;
    }
    ColumnStatistics known = statistics(column);
    if (known != null) {
      return known.distinctIn(storedRows(table));
    }
    // A system table has few kinds of object, and most databases have few schemas.
    if (table.isVirtual()
        && column.ordinal() >= 0
        && (column.type().isSame(NameType.BYTE)
            || table.columns().get(column.ordinal()).name().endsWith("namespace"))) {
      return 3;
    }
    boolean indexed =
        isSystemKey(column)
            || table.readableIndexes().stream()
                .anyMatch(i -> i.columns().getFirst() == column.ordinal());
    return Math.max(Math.min(rows, DEFAULT_DISTINCT), indexed ? rows / ROWS_PER_INDEX_KEY : 1);
  }

  /// Estimates the share of pairs with `a = b`. Without statistics, a column joined with a key is
  /// taken to refer to it.
  double joinSelectivity(Scalar a, Scalar b) {
    if (isUnique(a) != isUnique(b) && statistics(isUnique(a) ? b : a) == null) {
      return 1 / distinct(isUnique(a) ? a : b);
    }
    return presentShare(a) * presentShare(b) / Math.max(distinct(a), distinct(b));
  }

  /// Filters may have removed the nulls already, so they count only in part.
  private double presentShare(Scalar value) {
    ColumnStatistics known = hidden.contains(value) ? null : statistics(value);
    return known == null ? 1 : Math.max(0.25, 1 - known.nullShare());
  }

  /// Returns whether the conditions of this run imply the predicate of a partial index.
  boolean implies(List<Scalar> conditions, Scalar predicate) {
    return new Implication(test -> Folding.isFixed(test) && Boolean.TRUE.equals(values.holds(test)))
        .proves(conditions, predicate);
  }

  /// Estimates how many values of a key lie in the range of `other`, if the key covers a much wider
  /// range, as that of a calendar does. Returns 0 in any other case.
  double reachedKeys(Scalar key, Scalar other) {
    ColumnStatistics keys = hidden.contains(origin(key)) ? null : statistics(origin(key));
    ColumnStatistics others = hidden.contains(origin(other)) ? null : statistics(origin(other));
    if (keys == null
        || others == null
        || keys.histogram().isEmpty()
        || others.histogram().isEmpty()
        || !(key.type().isSame(other.type())
            || (key.type().isInteger() && other.type().isInteger()))) {
      return 0;
    }
    double share =
        keys.shareBelow(others.histogram().getLast(), true)
            - keys.shareBelow(others.histogram().getFirst(), false);
    return share < 0.5 ? Math.max(distinct(other), share * distinct(key)) : 0;
  }

  double selectivity(List<Scalar> conditions) {
    double share = 1;
    List<Restriction> restrictions = new ArrayList<>();
    for (Scalar condition : conditions) {
      List<Var> columns =
          Scalars.columns(List.of(condition)).stream()
              .filter(each -> scanned.isEmpty() || scanned.contains(each))
              .toList();
      List<Restriction> own =
          columns.size() == 1 && statistics(columns.getFirst()) != null
              ? Restriction.of(condition, columns)
              : List.of();
      if (own.size() == 1) {
        restrictions.addAll(own);
      } else {
        double measured = own.isEmpty() ? Double.NaN : share(own);
        share *= Double.isNaN(measured) ? guess(condition) : measured;
      }
    }
    share *= takeMeasured(restrictions);
    Set<Var> enclosed = bounded(restrictions, Op.GT, Op.GE);
    enclosed.retainAll(bounded(restrictions, Op.LT, Op.LE));
    for (Restriction rest : restrictions) {
      share *=
          enclosed.contains(rest.column()) && rest.op() != Op.EQ
              ? 1
              : guess(requireNonNull(rest.source()));
    }
    return share * Math.pow(UNKNOWN_RANGE_SHARE, enclosed.size());
  }

  private static Set<Var> bounded(List<Restriction> restrictions, Op exclusive, Op inclusive) {
    Set<Var> columns = new HashSet<>();
    for (Restriction each : restrictions) {
      if (each.op() == exclusive || each.op() == inclusive) {
        columns.add(each.column());
      }
    }
    return columns;
  }

  double selectivity(Scalar condition) {
    return selectivity(List.of(condition));
  }

  private double guess(Scalar condition) {
    if (condition.is(Op.EQ)
        && (Folding.isFixed(condition)
            || (!scanned.isEmpty() && !Scalars.reads(condition, scanned)))) {
      return 1;
    }
    if (!(condition instanceof Scalar.Apply apply)) {
      return 0.5;
    }
    return switch (apply.op()) {
      case AND -> selectivity(apply.args());
      case OR -> Math.min(1, apply.args().stream().mapToDouble(this::selectivity).sum());
      case NOT ->
          Math.max(
              isMeasured(apply.arg(0)) ? Measure.Share.RANGE_MIN : 0.1,
              1 - selectivity(apply.arg(0)));
      case EQ, SAME ->
          apply.arg(0) instanceof Var && apply.arg(1) instanceof Var
              ? joinSelectivity(apply.arg(0), apply.arg(1))
              : oneValue(apply.arg(apply.arg(1) instanceof Var ? 1 : 0));
      case IN ->
          apply.args().stream().allMatch(arg -> arg instanceof Scalar.Constant)
              ? 1
              : Math.min(0.5, (apply.args().size() - 1) * oneValue(apply.arg(0)));
      case ANY ->
          Scalars.isMembership(apply)
              ? Math.min(0.33, elements(apply.arg(1)) * oneValue(apply.arg(0)))
              : 0.33;
      case NE ->
          isMeasured(apply)
              ? Math.max(Measure.Share.RANGE_MIN, 1 - selectivity(Scalars.not(apply)))
              : 0.9;
      case IS_NULL, LIKE, ILIKE -> 0.1;
      default -> 0.33;
    };
  }

  boolean isMeasured(Scalar condition) {
    Set<Var> columns = Scalars.columns(List.of(condition));
    return columns.size() == 1 && statistics(columns.iterator().next()) != null;
  }

  /// Without information the guess is cautious, because too low an estimate leads to many lookups.
  private double oneValue(Scalar value) {
    if (value instanceof Scalar.Call call
        && SPELLINGS.contains(call.name())
        && call.args().size() == 1) {
      return oneValue(call.arg(0));
    }
    if (Conditions.isWidened(value)) {
      return oneValue(value.arg(0));
    }
    double distinct = origins.containsKey(value) ? Math.min(10, distinct(value)) : distinct(value);
    return 1
        / (distinct == DEFAULT_DISTINCT && !isUnique(value) && statistics(value) == null
            ? 10
            : distinct);
  }
}
