package dev.varve.sql.plan;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Set;

/// Decides whether a plan can run on `StreamedBytes`. It can if it only stores, returns, compares,
/// measures or hashes its `bytea` columns and parameters. Any other plan gets them as arrays.
public final class Streaming {
  private static final Set<Op> TESTS =
      Set.of(Op.IS_NULL, Op.SAME, Op.EQ, Op.NE, Op.LT, Op.LE, Op.GT, Op.GE);

  private Streaming() {}

  /// Tests an optimized command. The rows that a change returns may outlive its pieces.
  public static boolean suits(Command command) {
    return suits(command.source())
        && command.expressions().stream().allMatch(Streaming::suits)
        && command.nested().stream().allMatch(nested -> suits(nested.command()))
        && ((command.change() == null && command.nested().isEmpty())
            || areArrays(command.outputs()));
  }

  /// Tests an expression, whose own result may be streamed.
  public static boolean suits(Scalar scalar) {
    return !Scalars.any(scalar, part -> !acceptsOperands(part));
  }

  /// Returns whether an expression's result may be streamed.
  public static boolean mayYield(Scalar scalar) {
    // The type comes last, because a stored query without columns has none.
    return (scalar instanceof Var column
            ? column.table() == null || column.ordinal() != Table.ROW_KEY
            : scalar instanceof Scalar.Parameter || (scalar.is(Op.CAST) && mayYield(scalar.arg(0))))
        && scalar.type().kind() == SqlType.Kind.BYTES;
  }

  private static boolean areArrays(List<? extends Scalar> values) {
    return values.stream().noneMatch(Streaming::mayYield);
  }

  private static boolean acceptsOperands(Scalar scalar) {
    if (scalar instanceof Subquery query) {
      return areArrays(query.args()) && areArrays(query.columns()) && suits(query.plan());
    }
    return areArrays(scalar.args())
        || mayYield(scalar)
        || (scalar instanceof Scalar.Apply apply && TESTS.contains(apply.op()))
        || (scalar instanceof Scalar.Call call && call.function().streams(call.name()));
  }

  private static boolean suits(Rel rel) {
    return acceptsColumns(rel)
        && Rels.expressions(rel).stream().allMatch(Streaming::suits)
        && Rels.inputs(rel).stream().allMatch(Streaming::suits);
  }

  private static boolean acceptsColumns(Rel rel) {
    return switch (rel) {
      case Rel.Compute _,
          Rel.Filter _,
          Rel.Barrier _,
          Rel.Limit _,
          Rel.LoopJoin _,
          Rel.CopyScan _,
          Rel.Returned _ ->
          true;
      case Rel.Scan r
          when r.access() instanceof Access.Lookup || r.access() instanceof Access.Range ->
          true;
      case Rel.Scan _,
          Rel.Lock _,
          Rel.HashJoin _,
          Rel.SortedJoin _,
          Rel.HashLookup _,
          Rel.Functions _,
          Rel.CommonScan _ ->
          areArrays(Rels.expressions(rel));
      case Rel.Rows r -> !(r.rows() instanceof LazyRows);
      case Rel.Union r -> areArrays(Rels.expressions(r)) && areArrays(SortKey.columns(r.order()));
      case Rel.Sort r -> areArrays(SortKey.columns(r.keys()));
      case Rel.TopOfGroups r -> areArrays(r.keys());
      case Rel.BestOfGroups r -> areArrays(r.keys()) && areArrays(SortKey.columns(r.order()));
      case Rel.Aggregate r -> areArrays(r.keys()) && accept(r.calls());
      case Rel.Window r ->
          areArrays(r.spec().partition())
              && areArrays(SortKey.columns(r.spec().order()))
              && accept(r.calls());
      default -> false;
    };
  }

  private static boolean accept(List<SetCall> calls) {
    return calls.stream()
        .allMatch(call ->
            areArrays(call.inputs())
                || (call.is(AggregateFunction.Intrinsic.COUNT) && !call.distinct()));
  }
}
