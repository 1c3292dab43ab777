package dev.varve.sql.plan.compose;

import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Set;

/// Binds `ASOF JOIN` as a search, for each left row, for the closest right row that matches.
public final class AsofJoin {
  private static final Set<Op> INEQUALITIES = Set.of(Op.LT, Op.LE, Op.GT, Op.GE);

  private AsofJoin() {}

  /// The first inequality between the two sides defines "closest".
  public static Rel plan(Query.Join join, Rel left, Rel right, List<Scalar> on) {
    List<Scalar> conditions = Scalars.split(Op.AND, Scalars.join(Op.AND, on));
    Set<Var> inner = Rels.columns(right);
    Set<Var> outer = Rels.columns(left);
    for (Scalar condition : conditions) {
      if (!(condition instanceof Scalar.Apply test) || !INEQUALITIES.contains(test.op())) {
        continue;
      }
      int side = Scalars.reads(test.arg(0), inner) ? 0 : 1;
      if (readsOnly(test.arg(side), inner, outer) && readsOnly(test.arg(1 - side), outer, inner)) {
        boolean backward = (test.is(Op.LT) || test.is(Op.LE)) == (side == 0);
        Projection key = new Projection(right);
        SortKey order = new SortKey(key.add(test.arg(side)), backward, backward);
        Rel closest = new Rel.Sort(key.over(Rels.filter(right, conditions)), List.of(order));
        return new Rel.LoopJoin(
            join.kind() == Query.JoinKind.ASOF ? JoinType.INNER : JoinType.LEFT,
            left,
            new Rel.Limit(closest, Scalars.ONE, Scalars.NULL));
      }
    }
    throw new SqlException(
            SqlState.SYNTAX_ERROR,
            "ASOF JOIN needs an inequality between its two sides, such as ON a.ts >= b.ts")
        .at(join.position());
  }

  private static boolean readsOnly(Scalar value, Set<Var> side, Set<Var> other) {
    return Scalars.reads(value, side) && !Scalars.reads(value, other);
  }
}
