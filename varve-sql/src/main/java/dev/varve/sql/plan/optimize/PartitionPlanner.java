package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.PartitionMap;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Pruning;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans the scan of a partitioned table as a union of its leaves. It leaves out those that
/// constants exclude; other operands exclude leaves each time that the union is opened. A parent
/// becomes a union of itself and all its descendants.
final class PartitionPlanner {
  private final Optimizer optimizer;
  private final Estimates estimates;
  private final Schema schema;
  private final Rel.Scan scan;
  private final List<Scalar> filters;
  private final List<Scalar> operands = new ArrayList<>();
  private final Map<Scalar, Integer> positions = new HashMap<>();
  private final Map<String, Scalar> keys = new HashMap<>();

  PartitionPlanner(
      Optimizer optimizer,
      Estimates estimates,
      Schema schema,
      Rel.Scan scan,
      List<Scalar> filters) {
    this.optimizer = optimizer;
    this.estimates = estimates;
    this.schema = schema;
    this.scan = scan;
    this.filters = filters;
  }

  Candidate plan(Goal goal) {
    var _ = estimates.storedRows(scan.table());
    if (!scan.table().isPartitioned()) {
      List<Rel.Branch> all =
          Stream.concat(Stream.of(scan.table().alone()), schema.descendants(scan.table()).stream())
              .map(this::branch)
              .toList();
      return new UnionPlanner(
              optimizer, estimates, new Rel.Union(all, scan.columns(), List.of(), null), true)
          .plan(filters, goal);
    }
    Pruning.Level root = level(scan.table());
    @Nullable Object[] constants = operands.stream().map(estimates::immutableValue).toArray();
    List<Rel.Branch> branches = new ArrayList<>();
    Map<Integer, Integer> places = new HashMap<>();
    root.visit(
        constants,
        leaf -> {
          places.put(leaf.id(), branches.size());
          branches.add(branch(leaf));
        });
    if (branches.isEmpty()) {
      return estimates.candidate(new Rel.Rows(scan.columns(), List.of()), 0, 1, true);
    }
    Pruning pruning =
        Arrays.asList(constants).contains(null)
            ? new Pruning(List.copyOf(operands), root, places)
            : null;
    Candidate all =
        new UnionPlanner(
                optimizer,
                estimates,
                new Rel.Union(branches, scan.columns(), List.of(), pruning),
                true)
            .plan(filters, goal);
    // An equality on the whole key leaves one partition for each run.
    boolean single =
        pruning != null
            && root.test() instanceof Pruning.All test
            && test.comparisons().stream()
                    .filter(each -> each.op() == Op.EQ)
                    .map(Pruning.Comparison::part)
                    .distinct()
                    .count()
                == root.map().key.parts().size();
    int share = single ? Math.min(branches.size(), root.map().partitions.size()) : 1;
    return estimates.candidate(all.plan(), all.rows() / share, all.cost() / share, all.ordered());
  }

  private Rel.Branch branch(Table leaf) {
    List<Var> own = new ArrayList<>();
    for (int i = 0; i < leaf.columns().size(); i++) {
      own.add(new Var(leaf, scan.alias(), i));
    }
    own.add(new Var(leaf, scan.alias(), Table.ROW_KEY));
    List<Var> ordered = new ArrayList<>();
    scan.table().columns().forEach(column -> ordered.add(own.get(leaf.columnIndex(column.name()))));
    ordered.add(own.getLast());
    estimates.read.addSources(scan.columns(), ordered);
    estimates.hideLike(scan.columns().getLast(), own);
    return new Rel.Branch(new Rel.Scan(leaf, scan.alias(), own, new Access.Full()), ordered);
  }

  private Pruning.Level level(Table table) {
    PartitionMap map = schema.catalog().partitions().map(table);
    List<Scalar> key =
        map.key.parts().stream()
            .map(
                part ->
                    keys.computeIfAbsent(
                        part.text(table), sql -> estimates.computed.bind(sql, scan)))
            .toList();
    Map<Integer, Pruning.Level> below = new HashMap<>();
    map.partitions.stream()
        .filter(Table::isPartitioned)
        .forEach(each -> below.put(each.id(), level(each)));
    return new Pruning.Level(
        map,
        all(estimates.tuning.allows(Shortcut.PARTITION_PRUNING) ? filters : List.of(), key),
        below);
  }

  private Pruning.Test all(List<Scalar> conditions, List<Scalar> key) {
    List<Pruning.Comparison> comparisons = new ArrayList<>();
    List<Pruning.Test> tests = new ArrayList<>();
    for (Scalar condition : conditions) {
      if (condition.is(Op.OR)) {
        tests.add(
            new Pruning.Any(
                condition.args().stream()
                    .map(each -> all(Scalars.split(Op.AND, each), key))
                    .toList()));
      } else if (condition.is(Op.IN) && key.contains(condition.arg(0))) {
        tests.add(
            new Pruning.Any(
                condition.args().stream()
                    .skip(1)
                    .map(each -> all(List.of(Scalars.test(Op.EQ, condition.arg(0), each)), key))
                    .toList()));
      } else {
        for (int part = 0; part < key.size(); part++) {
          compare(condition, part, key.get(part), comparisons);
        }
      }
    }
    return new Pruning.All(comparisons, tests);
  }

  private void compare(Scalar condition, int part, Scalar subject, List<Pruning.Comparison> found) {
    if (condition.equals(subject) || (condition.is(Op.NOT) && condition.arg(0).equals(subject))) {
      found.add(
          new Pruning.Comparison(
              part, Op.EQ, operand(condition.equals(subject) ? Scalars.TRUE : Scalars.FALSE)));
    } else if (condition.is(Op.IS_NULL) && condition.arg(0).equals(subject)) {
      found.add(new Pruning.Comparison(part, Op.IS_NULL, -1));
    } else if (Scalars.isMembership(condition)) {
      Scalar array = condition.arg(1);
      if (condition.arg(0).equals(subject)
          && isFixed(array)
          && array.type().isArray()
          && hashAlike(subject.type(), array.type().element())) {
        found.add(new Pruning.Comparison(part, Op.ANY, operand(array)));
      }
    } else if (condition instanceof Scalar.Apply apply
        && apply.op().isComparison()
        && !apply.is(Op.NE)) {
      boolean left = apply.arg(0).equals(subject);
      Scalar value = apply.arg(left ? 1 : 0);
      if (apply.arg(left ? 0 : 1).equals(subject)
          && isFixed(value)
          && hashAlike(subject.type(), value.type())) {
        found.add(
            new Pruning.Comparison(
                part, left ? apply.op() : apply.op().mirrored(), operand(value)));
      } else if (apply.arg(left ? 0 : 1).equals(subject)
          && isFixed(value)
          && widens(value.type(), subject.type())) {
        found.add(
            new Pruning.Comparison(
                part,
                left ? apply.op() : apply.op().mirrored(),
                operand(Scalars.cast(value, subject.type().base().unconstrained()))));
      }
    }
  }

  /// Returns whether values of two types compare and hash without a conversion.
  private static boolean hashAlike(SqlType a, SqlType b) {
    return a.isSame(b) || (a.isInteger() && b.isInteger());
  }

  /// Returns whether a comparison converts its operand to the key's type.
  private static boolean widens(SqlType operand, SqlType key) {
    return (operand.isInteger() && key.kind() == SqlType.Kind.DECIMAL)
        || (operand.kind() == SqlType.Kind.DATE && key.kind() == SqlType.Kind.TIMESTAMP);
  }

  /// Returns whether an expression has one value while the scan is open.
  private boolean isFixed(Scalar value) {
    return !Scalars.reads(value, scan.columns())
        && Effect.of(value) == Effect.NONE
        && !Scalars.isCorrelated(value);
  }

  private int operand(Scalar value) {
    return positions.computeIfAbsent(
        value,
        _ -> {
          operands.add(value);
          return operands.size() - 1;
        });
  }
}
