package dev.varve.sql.plan.compose;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.function.aggregate.PartialStates;
import dev.varve.sql.plan.CommonTable;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans several grouping sets as one aggregation that reads its input once.
///
/// Each row is repeated for each set, with the set's number and with nulls for the keys that the
/// set lacks. An empty set also gets one row of nulls, which every aggregate skips, so that it has
/// a result for an empty input. If one set has all keys, as in `ROLLUP` and `CUBE`, its groups are
/// repeated in place of the rows.
///
/// @param keys the column of each key, which has the same [Var] before and after grouping
/// @param masks the column of each call of `GROUPING`
public record GroupingSets(
    List<Set<Scalar>> sets, Map<Scalar, Var> keys, Map<List<Scalar>, Var> masks) {
  static final int MAX_SETS = 4096;
  private static final int MAX_CUBE = 12;
  private static final int MAX_CHAIN = 32;

  /// Expands a `GROUP BY` list. `key` binds one expression.
  public static List<Set<Scalar>> expand(List<Expr> elements, Function<Expr, Scalar> key) {
    List<Set<Scalar>> product = List.of(new LinkedHashSet<>());
    for (Expr element : elements) {
      product = product(product, expand(element, key));
    }
    return product;
  }

  private static List<Set<Scalar>> expand(Expr element, Function<Expr, Scalar> key) {
    List<Expr> parts =
        element instanceof Expr.Operation operation ? operation.operands() : List.of();
    List<Set<Scalar>> sets = new ArrayList<>();
    switch (element instanceof Expr.Operation operation ? operation.operator() : "") {
      case "row" -> sets.addAll(expand(parts, key));
      case "distinct" -> sets.addAll(new LinkedHashSet<>(expand(parts, key)));
      case "grouping sets" -> {
        for (Expr part : parts) {
          sets.addAll(expand(part, key));
          checkCount(sets.size());
        }
      }
      case "rollup" -> {
        checkCount(parts.size() + 1L);
        sets.add(Set.of());
        for (Expr part : parts) {
          sets.addFirst(product(sets.subList(0, 1), expand(part, key)).getFirst());
        }
      }
      case "cube" -> {
        if (parts.size() > MAX_CUBE) {
          throw new SqlException(
                  SqlState.TOO_MANY_COLUMNS, "CUBE takes at most " + MAX_CUBE + " elements")
              .at(element.position());
        }
        sets.add(Set.of());
        for (Expr part : parts) {
          sets = product(sets, List.of(expand(part, key).getFirst(), Set.of()));
        }
      }
      default -> sets.add(Set.of(key.apply(element)));
    }
    return sets;
  }

  private static List<Set<Scalar>> product(List<Set<Scalar>> left, List<Set<Scalar>> right) {
    checkCount((long) left.size() * right.size());
    List<Set<Scalar>> sets = new ArrayList<>();
    for (Set<Scalar> first : left) {
      for (Set<Scalar> second : right) {
        sets.add(new LinkedHashSet<>(Rels.concat(first, second)));
      }
    }
    if (sets.stream().mapToLong(Set::size).sum() > MAX_SETS * 32L) {
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX,
          "the grouping sets have more than " + MAX_SETS * 32 + " keys in all");
    }
    return sets;
  }

  private static void checkCount(long sets) {
    if (sets > MAX_SETS) {
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX,
          "GROUP BY may have at most " + MAX_SETS + " grouping sets");
    }
  }

  /// @param tuning null if the plan will not run
  /// @param direct for each call's result, its arguments before `WITHIN GROUP` in terms of the keys
  public Rel plan(
      Coercion types,
      @Nullable Tuning tuning,
      Rel input,
      List<SetCall> calls,
      Map<Var, List<Scalar>> direct) {
    // If no set has all keys, their combinations may be far more than the groups of the result.
    boolean hasFinest = !keys.isEmpty() && sets.stream().anyMatch(set -> set.size() == keys.size());
    PartialAggregates steps =
        hasFinest && tuning != null && calls.stream().allMatch(GroupingSets::hasPlainParts)
            ? PartialAggregates.find(types, calls)
            : null;
    if (steps == null || !requireNonNull(tuning).allows(Shortcut.FINEST_GROUPING)) {
      return repeating(input, calls, direct);
    }
    Rel finest = new Rel.Aggregate(input, List.copyOf(keys.values()), steps.parts);
    List<Scalar> finals = new ArrayList<>();
    for (SetCall call : calls) {
      Scalar value = steps.finals.get(finals.size());
      // The sum of no counts is null.
      finals.add(
          call.is(Intrinsic.COUNT)
              ? new Scalar.Apply(Op.COALESCE, List.of(value, Scalars.ZERO), value.type())
              : value);
    }
    Rel merged =
        isChain() && requireNonNull(tuning).reaches(Threshold.CASCADED_SETS, sets.size())
            ? cascading(finest, steps)
            : repeating(finest, steps.merges, Map.of());
    return calls.isEmpty() ? merged : new Rel.Compute(merged, Rels.results(calls), finals);
  }

  /// Returns whether each set is within the one before, as in `ROLLUP`.
  private boolean isChain() {
    return sets.size() <= MAX_CHAIN
        && IntStream.range(1, sets.size()).allMatch(i -> sets.get(i - 1).containsAll(sets.get(i)));
  }

  /// Computes each set from the stored groups of the one before.
  private Rel cascading(Rel finest, PartialAggregates steps) {
    List<Rel.Branch> branches = new ArrayList<>();
    List<Scalar> grouped = List.copyOf(keys.keySet());
    List<Var> columns = Rels.concat(Rels.results(steps.parts), keys.values());
    int width = steps.parts.size();
    Rel groups = finest;
    for (int i = 0; i < sets.size(); i++) {
      CommonTable stored = new CommonTable("grouping set " + (i + 1), groups, columns, true);
      Rel.CommonScan next = stored.reference();
      Rel.CommonScan own = stored.reference();
      List<Scalar> values = Rels.concat(own.columns().subList(0, width), labels(i));
      for (Map.Entry<Scalar, Var> key : keys.entrySet()) {
        int at = grouped.indexOf(key.getKey());
        values.add(
            at < 0
                ? new Scalar.Constant(null, key.getValue().type())
                : own.columns().get(width + at));
      }
      Projection row = new Projection(own);
      List<Var> result = values.stream().map(row::add).toList();
      branches.add(new Rel.Branch(row.over(own), result));
      grouped =
          grouped.stream().filter(sets.get(Math.min(i + 1, sets.size() - 1))::contains).toList();
      List<SetCall> merges =
          IntStream.range(0, width)
              .mapToObj(
                  at ->
                      new SetCall(
                          copy(next.columns().get(at)),
                          steps.merges.get(at).function(),
                          List.of(next.columns().get(at)),
                          false,
                          false,
                          List.of()))
              .toList();
      List<Var> kept = grouped.stream().map(key -> requireNonNull(keys.get(key))).toList();
      groups = new Rel.Aggregate(next, kept, merges);
      columns = Rels.concat(Rels.results(merges), kept);
    }
    keys.values().forEach(Var::markNullable);
    return new Rel.Union(
        branches,
        Stream.of(
                Rels.results(steps.merges),
                List.of(new Var("grouping set", SqlType.INTEGER)),
                masks.values(),
                keys.values())
            .flatMap(Collection::stream)
            .toList());
  }

  private static boolean hasPlainParts(SetCall call) {
    return !call.marked()
        && (call.is(Intrinsic.COUNT)
            || call.is(Intrinsic.AVG)
            || PartialStates.mergesItself(call.function().method()));
  }

  private Rel repeating(Rel input, List<SetCall> calls, Map<Var, List<Scalar>> direct) {
    List<Var> labels =
        Rels.concat(List.of(new Var("grouping set", SqlType.INTEGER)), masks.values());
    List<Var> flags =
        keys.values().stream().map(key -> new Var("has " + key, SqlType.BOOLEAN)).toList();
    List<Var> ownLabels = copies(labels);
    List<List<Scalar>> descriptions = new ArrayList<>();
    for (int i = 0; i < sets.size(); i++) {
      Set<Scalar> set = sets.get(i);
      descriptions.add(
          Rels.concat(
              labels(i),
              keys.keySet().stream()
                  .map(key -> set.contains(key) ? Scalars.TRUE : Scalars.FALSE)
                  .toList()));
    }
    Rel repeated =
        new Rel.Join(
            JoinType.INNER,
            input,
            new Rel.Rows(Rels.concat(ownLabels, flags), descriptions),
            List.of());
    Projection values = new Projection(repeated);
    List<Var> branch = new ArrayList<>(ownLabels);
    for (Var key : keys.values()) {
      key.markNullable();
      branch.add(
          values.add(Scalars.when(flags.get(branch.size() - labels.size()), key, Scalars.NULL)));
    }
    Map<Var, Var> arguments = new LinkedHashMap<>();
    Var anyRow = values.add(Scalars.TRUE);
    List<SetCall> renamed = calls.stream().map(call -> renamed(call, anyRow, arguments)).toList();
    List<Var> groupKeys = Rels.concat(labels, keys.values());
    List<Var> columns = Rels.concat(groupKeys, arguments.values());
    List<List<Scalar>> totals = new ArrayList<>();
    for (int i = 0; i < sets.size(); i++) {
      if (sets.get(i).isEmpty()) {
        totals.add(
            Rels.concat(
                labels(i), Collections.nCopies(columns.size() - labels.size(), Scalars.NULL)));
      }
    }
    List<Var> totalColumns = copies(columns);
    Rel all =
        new Rel.Union(
            List.of(
                new Rel.Branch(values.over(repeated), Rels.concat(branch, arguments.keySet())),
                new Rel.Branch(new Rel.Rows(totalColumns, totals), totalColumns)),
            columns);
    Projection overKeys = new Projection(all);
    for (SetCall call : renamed) {
      List<Scalar> given = direct.getOrDefault(call.result(), List.of());
      for (int i = 0; i < given.size(); i++) {
        call.args().set(call.firstPassed() + i, overKeys.add(given.get(i)));
      }
    }
    return new Rel.Aggregate(overKeys.over(all), groupKeys, renamed);
  }

  /// Returns a set's number and its value of each `GROUPING`.
  private List<Scalar> labels(int set) {
    List<Scalar> labels =
        new ArrayList<>(List.of(new Scalar.Constant((long) set, SqlType.INTEGER)));
    for (List<Scalar> of : masks.keySet()) {
      long mask = 0;
      for (Scalar key : of) {
        mask = mask << 1 | (sets.get(set).contains(key) ? 0 : 1);
      }
      labels.add(new Scalar.Constant(mask, SqlType.INTEGER));
    }
    return labels;
  }

  /// An aggregate reads copies of its columns, because a key is null in some sets.
  private static SetCall renamed(SetCall call, Var anyRow, Map<Var, Var> arguments) {
    UnaryOperator<Var> copy = column -> arguments.computeIfAbsent(column, GroupingSets::copy);
    return new SetCall(
        call.result(),
        call.function(),
        (call.args().isEmpty() ? List.of(anyRow) : call.args())
            .stream().map(copy).collect(Collectors.toCollection(ArrayList::new)),
        call.marked(),
        call.distinct(),
        call.order().stream()
            .map(key -> new SortKey(copy.apply(key.column()), key.descending(), key.nullsFirst()))
            .toList());
  }

  private static List<Var> copies(List<Var> columns) {
    return columns.stream().map(GroupingSets::copy).toList();
  }

  private static Var copy(Var column) {
    return new Var(column.toString(), column.type());
  }
}
