package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// Ties `MATCH` and `KNN_SEARCH` to an index, whose analyzer, statistics or metric define their
/// results. The index's name, or an empty string, becomes their last argument.
final class SearchCalls {
  private SearchCalls() {}

  static boolean handles(String name) {
    return name.equals("match") || name.equals("match_against") || name.equals("knn_search");
  }

  /// Appends the index's name to the arguments, and returns the function to call.
  static String rewrite(Binder binder, String name, List<Scalar> args) {
    if (!binder.functions.contains(Scalar.Call.MATCHES)) {
      throw new SqlException(
          SqlState.UNDEFINED_FUNCTION, name + " needs dev.varve:varve-search on the class path");
    }
    boolean text = !name.equals("knn_search");
    if (text ? args.size() < 2 : args.size() != 3) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR,
          text
              ? "expected MATCH(column, ...) AGAINST(query)"
              : "expected KNN_SEARCH(column, vector, count)");
    }
    String index =
        find(
            binder.schema(), text ? "text" : "vector", args.subList(0, text ? args.size() - 1 : 1));
    if (!text && index.isEmpty()) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT,
          "KNN_SEARCH needs a column with a vector index; create one, or use ORDER BY column <->"
              + " vector LIMIT count");
    }
    args.add(new Scalar.Constant(index, SqlType.TEXT));
    return text ? "match" : name;
  }

  /// The name has its schema if the search path would not find this index.
  private static String find(Schema schema, String kind, List<Scalar> columns) {
    Table table = columns.getFirst() instanceof Var first ? first.table() : null;
    if (table == null) {
      return "";
    }
    if (table.spansTables() && kind.equals("text")) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "MATCH and its scores cannot be used with a partitioned table or a parent; search one"
              + " table, or use @@");
    }
    if (table.spansTables()) {
      return "";
    }
    List<Integer> positions =
        columns.stream()
            .map(c -> c instanceof Var column && column.table() == table ? column.ordinal() : -1)
            .toList();
    return table.readableIndexes().stream()
        .filter(
            index ->
                index.kind().equals(kind)
                    && index.columns().size() == positions.size()
                    && positions.containsAll(index.columns()))
        .map(
            index ->
                schema.findIndexOwner(index.name()) == table
                    ? index.name()
                    : new Name(schema.schemaName(table), index.name(), -1).sql())
        .findFirst()
        .orElse("");
  }

  /// Turns a `MATCH` score into a condition, and leaves any other value alone.
  static Scalar asCondition(Binder binder, Scalar value) {
    binder.policies.tested(value);
    return value instanceof Scalar.Call call && call.name().equals("match")
        ? new Scalar.Call(
            Scalar.Call.MATCHES,
            binder.functions.resolve(
                Scalar.Call.MATCHES, call.args().stream().map(Scalar::type).toList()),
            call.args())
        : value;
  }
}
