package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.NameType;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/// Estimates row counts from table sizes, indexes and the shape of conditions.
final class Estimates {
  private static final double DEFAULT_DISTINCT = 100;
  private static final double ROWS_PER_INDEX_KEY = 10;

  /// A small table is planned as if it had this many rows, so that its indexes are used: a full
  /// scan would conflict with every concurrent write in a serializable transaction.
  private static final long MIN_TABLE_ROWS = 100;

  private static final Set<String> UNIQUE_SYSTEM_KEYS =
      Set.of("oid", "relname", "typname", "nspname", "conname", "indexrelid", "seqrelid");

  final IdentityHashMap<Table, Long> tableRows = new IdentityHashMap<>(4);
  final IdentityHashMap<Rel, Double> planRows = new IdentityHashMap<>();
  final ComputedIndexes computed;
  private final StatementContext context;

  Estimates(StatementContext context, ComputedIndexes computed) {
    this.computed = computed;
    this.context = context;
  }

  Candidate candidate(Rel plan, double rows, double cost, boolean ordered) {
    double bounded = Math.clamp(rows, 1, 1e18);
    planRows.put(plan, bounded);
    return new Candidate(plan, bounded, Math.min(cost, 1e100), ordered);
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

  static List<Scalar> cheapFirst(List<Scalar> conditions) {
    List<Scalar> sorted = new ArrayList<>(conditions);
    sorted.sort(
        Comparator.comparing(Scalars::isCorrelated)
            .thenComparing(
                c -> c instanceof Scalar.Call call && call.name().equals(Scalar.Call.MATCHES)));
    return sorted;
  }

  long storedRows(Table table) {
    return tableRows.computeIfAbsent(table, context::rowCount);
  }

  double rows(Table table) {
    return (double) Math.max(MIN_TABLE_ROWS, storedRows(table));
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
    if (!(value instanceof Var column) || column.table() == null) {
      return DEFAULT_DISTINCT;
    }
    Table table = column.table();
    double rows = (double) Math.max(1, storedRows(table));
    if (isUnique(column)) {
      return rows;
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

  /// Estimates the share of pairs with `a = b`. A column joined with a key is taken to refer to it.
  double joinSelectivity(Scalar a, Scalar b) {
    if (isUnique(a) != isUnique(b)) {
      return 1 / distinct(isUnique(a) ? a : b);
    }
    return 1 / Math.max(distinct(a), distinct(b));
  }

  double selectivity(List<Scalar> conditions) {
    double share = 1;
    for (Scalar condition : conditions) {
      share *= selectivity(condition);
    }
    return share;
  }

  double selectivity(Scalar condition) {
    if (!(condition instanceof Scalar.Apply apply)) {
      return 0.5;
    }
    return switch (apply.op()) {
      case AND -> selectivity(apply.args());
      case OR -> Math.min(1, apply.args().stream().mapToDouble(this::selectivity).sum());
      case NOT -> Math.max(0.1, 1 - selectivity(apply.arg(0)));
      case EQ, SAME ->
          apply.arg(0) instanceof Var && apply.arg(1) instanceof Var
              ? joinSelectivity(apply.arg(0), apply.arg(1))
              : oneValue(apply.arg(apply.arg(1) instanceof Var ? 1 : 0));
      case IN -> Math.min(0.5, (apply.args().size() - 1) * oneValue(apply.arg(0)));
      case NE -> 0.9;
      case IS_NULL, LIKE, ILIKE -> 0.1;
      default -> 0.33;
    };
  }

  /// Without information the guess is cautious, because too low an estimate leads to many lookups.
  private double oneValue(Scalar value) {
    double distinct = distinct(value);
    return 1 / (distinct == DEFAULT_DISTINCT && !isUnique(value) ? 10 : distinct);
  }
}
