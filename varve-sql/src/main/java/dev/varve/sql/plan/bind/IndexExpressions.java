package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.IndexShape;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Parser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// An index's key and predicate as expressions over the columns of one scan.
public record IndexExpressions(List<Scalar> key, Scalar predicate) {
  /// Binds the stored text.
  public static IndexExpressions of(
      Index index, Rel.Scan scan, Schema schema, FunctionRegistry functions) {
    List<Scalar> key = new ArrayList<>();
    for (int i = 0; i < index.columns().size(); i++) {
      IndexShape.Expression computed = index.shape().expressions().get(i);
      key.add(
          computed == null
              ? scan.columns().get(index.columns().get(i))
              : bind(computed.sql(), scan, schema, functions));
    }
    String predicate = index.shape().predicate();
    return new IndexExpressions(
        key, predicate == null ? Scalars.TRUE : bind(predicate, scan, schema, functions));
  }

  /// Returns whether the key of a text index consists of these values, in any order.
  public boolean searches(Index index, List<Scalar> values) {
    List<Scalar> searched = key.subList(0, index.searchedParts());
    return searched.size() == values.size()
        && searched.containsAll(values)
        && values.containsAll(searched);
  }

  /// Binds one stored expression.
  public static Scalar bind(String sql, Rel.Scan scan, Schema schema, FunctionRegistry functions) {
    List<Var> named = new ArrayList<>();
    Map<Scalar, Scalar> columns = new HashMap<>();
    for (Column column : scan.table().columns()) {
      named.add(new Var(column.name(), column.type()));
      columns.put(named.getLast(), scan.columns().get(named.size() - 1));
    }
    return Scalars.replace(
        Binder.forExpressions(schema.forStoredText(), functions)
            .bind(Parser.parseExpression(sql), named),
        columns);
  }
}
