package dev.varve.sql.plan.compose;

import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.PlanText;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.typing.NanosecondTimes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Turns expressions into columns, computing each distinct expression once.
public final class Projection {
  private final Set<Var> available;
  private final Map<Scalar, Var> known = new HashMap<>();
  private final List<Var> columns = new ArrayList<>();
  private final List<Scalar> values = new ArrayList<>();

  public Projection(Rel input) {
    available = Rels.columns(input);
  }

  public Var add(Scalar value) {
    if (value instanceof Var column && available.contains(column)) {
      return column;
    }
    Var column = known.get(value);
    if (column == null || Scalars.isVolatile(value)) {
      column = new Var(PlanText.label(value), value.type());
      column.markNanoseconds(NanosecondTimes.isTime(value));
      column.takesFrom(List.of(value));
      if (Effect.of(value) == Effect.CHANGES) {
        known.keySet().removeIf(earlier -> Effect.of(earlier) == Effect.OBSERVES);
      }
      known.put(value, column);
      columns.add(column);
      values.add(value);
    }
    return column;
  }

  public List<Scalar> values() {
    return values;
  }

  public void rewrite(UnaryOperator<Scalar> rewriter) {
    values.replaceAll(rewriter);
  }

  public Rel over(Rel input) {
    return columns.isEmpty() ? input : new Rel.Compute(input, columns, values);
  }
}
