package dev.varve.sql.plan;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.type.RowType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the columns of which a plan needs to know only whether they are null, so that their long
/// values need not be read.
public final class NullTests {
  private final Set<Var> tested = new HashSet<>();
  private final Set<Var> read = new HashSet<>();

  /// Whether the plan has an operator whose use of columns is not listed here.
  private boolean unknown;

  private NullTests() {}

  /// Returns such columns of an optimized command, outside its subqueries.
  public static Set<Var> of(Command command) {
    NullTests uses = new NullTests();
    Rels.visit(command.source(), uses::add);
    command.expressions().forEach(uses::add);
    uses.add(command.recheck());
    uses.tested.removeAll(uses.read);
    return uses.unknown ? Set.of() : uses.tested;
  }

  private void add(@Nullable Recheck recheck) {
    if (recheck != null) {
      Rels.visit(
          recheck.plan(),
          rel -> {
            // A subquery may share its columns with a join in the optimized plan.
            unknown |= !Scalars.subqueries(Rels.expressions(rel)).isEmpty();
            Rels.expressions(rel).forEach(this::add);
          });
    }
  }

  private void add(Rel rel) {
    Rels.expressions(rel).forEach(this::add);
    switch (rel) {
      case Rel.Compute _,
          Rel.Filter _,
          Rel.Barrier _,
          Rel.Limit _,
          Rel.Rows _,
          Rel.LoopJoin _,
          Rel.HashJoin _,
          Rel.HashLookup _ -> {}
      case Rel.Scan r -> {
        if (r.access() instanceof Access.Range range) {
          range.tests().forEach(this::add);
        } else {
          unknown |= !(r.access() instanceof Access.Full || r.access() instanceof Access.Lookup);
        }
      }
      case Rel.Lock r -> add(r.recheck());
      case Rel.Sort r -> read.addAll(SortKey.columns(r.keys()));
      case Rel.Union r -> r.branches().forEach(branch -> read.addAll(branch.columns()));
      case Rel.Aggregate r -> {
        read.addAll(r.keys());
        for (SetCall call : r.calls()) {
          boolean counts = call.is(AggregateFunction.Intrinsic.COUNT) && !call.distinct();
          (counts ? tested : read).addAll(call.args());
          read.addAll(SortKey.columns(call.order()));
        }
      }
      default -> unknown = true;
    }
  }

  private void add(Scalar scalar) {
    if (scalar.is(Op.IS_NULL)
        && scalar.arg(0) instanceof Var column
        && !(column.type().base().definition() instanceof RowType)) {
      tested.add(column);
    } else if (scalar instanceof Var || scalar instanceof Subquery) {
      read.addAll(Scalars.columns(List.of(scalar)));
    } else {
      scalar.args().forEach(this::add);
    }
  }
}
