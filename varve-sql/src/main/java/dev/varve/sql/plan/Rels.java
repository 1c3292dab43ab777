package dev.varve.sql.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Properties of plans.
public final class Rels {
  private Rels() {}

  /// Returns the elements of both collections.
  public static <T> List<T> concat(Collection<? extends T> first, Collection<? extends T> second) {
    List<T> all = new ArrayList<>(first.size() + second.size());
    all.addAll(first);
    all.addAll(second);
    return all;
  }

  /// Adds a filter unless there are no conditions.
  public static Rel filter(Rel input, List<Scalar> conditions) {
    return conditions.isEmpty() ? input : new Rel.Filter(input, conditions);
  }

  /// Replaces an operator below a chain of filters, computations, sorts and windows.
  public static Rel replace(Rel plan, Rel old, Rel other) {
    if (plan == old) {
      return other;
    }
    return switch (plan) {
      case Rel.Filter r -> new Rel.Filter(replace(r.input(), old, other), r.conditions());
      case Rel.Compute r ->
          new Rel.Compute(replace(r.input(), old, other), r.columns(), r.values());
      case Rel.Sort r -> new Rel.Sort(replace(r.input(), old, other), r.keys());
      case Rel.Window r -> new Rel.Window(replace(r.input(), old, other), r.spec(), r.calls());
      default -> throw new IllegalArgumentException("not a chain");
    };
  }

  /// Returns the operators that feed this one.
  public static List<Rel> inputs(Rel rel) {
    return switch (rel) {
      case Rel.Unary r -> List.of(r.input());
      case Rel.Binary r -> List.of(r.left(), r.right());
      case Rel.Union r -> r.branches().stream().map(Rel.Branch::plan).toList();
      case Rel.Recursive r -> List.of(r.seed().plan(), r.step().plan());
      case Rel.Gather r -> r.inputs().stream().map(input -> input.source().plan()).toList();
      default -> List.of();
    };
  }

  /// Returns the expressions that the operator itself evaluates.
  public static List<Scalar> expressions(Rel rel) {
    return switch (rel) {
      case Rel.Scan r -> r.access().operands();
      case Rel.Filter r -> r.conditions();
      case Rel.Barrier r -> r.gate();
      case Rel.Lock r -> r.keys();
      case Rel.Union r when r.pruning() != null -> r.pruning().operands();
      case Rel.FileScan r -> r.operands();
      case Rel.CopyScan r -> r.conditions();
      case Rel.Gather r -> concat(r.operands(), r.route().expressions());
      case Rel.GapFill r -> r.expressions();
      case Rel.Compute r -> r.values();
      case Rel.Rows r when r.rows() instanceof LazyRows lazy -> lazy.sample();
      case Rel.Rows r -> r.rows().stream().flatMap(List::stream).toList();
      case Rel.Functions r -> r.calls().stream().map(TableCall::call).toList();
      case Rel.CommonScan r -> List.of(r.table().query());
      case Rel.WorkScan r -> List.of(r.iteration());
      case Rel.Limit r -> List.of(r.count(), r.offset());
      case Rel.HashLookup r -> concat(r.keys(), r.values());
      case Rel.Join r -> r.conditions();
      case Rel.HashJoin r -> concat(concat(r.leftKeys(), r.rightKeys()), r.conditions());
      case Rel.SortedJoin r ->
          concat(
              concat(r.leftKeys(), r.rightKeys()), concat(r.band().conditions(), r.conditions()));
      case Rel.Window r ->
          Stream.of(r.spec().start(), r.spec().end())
              .flatMap(b -> Stream.ofNullable(b.offset()))
              .toList();
      default -> List.of();
    };
  }

  /// Returns the columns that the operator or any operator below it introduces.
  public static Set<Var> columns(Rel rel) {
    Set<Var> columns = new HashSet<>();
    visit(rel, r -> columns.addAll(introduced(r)));
    return columns;
  }

  /// Returns the columns that the operator itself introduces.
  public static List<Var> introduced(Rel rel) {
    return switch (rel) {
      case Rel.Scan r -> r.columns();
      case Rel.Compute r -> r.columns();
      case Rel.Rows r -> r.columns();
      case Rel.Functions r -> r.columns();
      case Rel.FileScan r -> r.columns();
      case Rel.CopyScan r -> r.columns();
      case Rel.Gather r -> List.copyOf(columns(r.fragment()));
      case Rel.CommonScan r -> r.columns();
      case Rel.WorkScan r -> r.columns();
      case Rel.Returned r -> r.columns();
      case Rel.Union r -> r.columns();
      case Rel.Recursive r -> concat(r.columns(), List.of(r.iteration()));
      case Rel.Aggregate r -> results(r.calls());
      case Rel.Window r -> results(r.calls());
      case Rel.GapFill r -> r.fills().stream().map(Rel.Fill::result).toList();
      default -> List.of();
    };
  }

  /// Returns the result columns of the calls.
  public static List<Var> results(List<SetCall> calls) {
    return calls.stream().map(SetCall::result).toList();
  }

  /// Visits every operator of a plan, without entering subqueries.
  public static void visit(Rel rel, Consumer<Rel> visitor) {
    visitor.accept(rel);
    for (Rel input : inputs(rel)) {
      visit(input, visitor);
    }
  }

  /// Returns the columns that a plan reads from enclosing queries.
  public static Set<Var> correlation(Rel rel) {
    Set<Var> read = new LinkedHashSet<>();
    visit(rel, r -> read.addAll(Scalars.columns(expressions(r))));
    read.removeAll(columns(rel));
    return read;
  }

  /// Returns whether two runs of a plan on the same data can differ.
  public static boolean isVolatile(Rel rel) {
    List<Scalar> all = new ArrayList<>();
    List<Rel> fragments = new ArrayList<>(0);
    visit(
        rel,
        r -> {
          all.addAll(expressions(r));
          if (r instanceof Rel.Gather gather) {
            fragments.add(gather.fragment());
          }
        });
    return all.stream().anyMatch(Scalars::isVolatile)
        || fragments.stream().anyMatch(Rels::isVolatile);
  }
}
