package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Exclusion;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.network.InetType;
import dev.varve.sql.type.range.RangeType;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Arranges and checks the index of an exclusion constraint.
final class ExclusionDefinitions {
  /// The operators, in the order of their parts in the index.
  private static final List<String> OPERATORS = List.of("=", "&&", "-|-", "<>");

  private ExclusionDefinitions() {}

  /// Returns the index with its operators, and with its parts in their stored order.
  static Index arrange(Index index, List<String> operators) {
    List<Integer> order =
        IntStream.range(0, operators.size())
            .boxed()
            .sorted(Comparator.comparingInt(i -> OPERATORS.indexOf(operators.get(i))))
            .toList();
    return index.rearranged(
        order,
        new Exclusion(
            order.stream().map(operators::get).toList(),
            IntStream.range(0, order.size()).mapToObj(order::indexOf).toList()));
  }

  static void validate(Table table, Index index, Exclusion exclusion) {
    String method = index.method();
    if (!method.matches("btree|hash|gist|spgist")) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "access method " + Names.quote(method) + " does not support exclusion constraints");
    }
    if (!index.isOrdered()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "an exclusion constraint on shapes or on searched values is not supported");
    }
    for (int part = 0; part < index.columns().size(); part++) {
      String operator = exclusion.operators().get(part);
      SqlType type = index.type(table, part);
      if (!isServed(method, operator, type)) {
        throw new SqlException(
                SqlState.WRONG_OBJECT_TYPE,
                "a %s exclusion constraint cannot compare %s with %s"
                    .formatted(method, type, operator))
            .withHint("Use =, or with gist also <>, && or -|-.");
      }
    }
  }

  private static boolean isServed(String method, String operator, SqlType type) {
    boolean range = RangeType.of(type) != null;
    return operator.equals("=")
        || (method.endsWith("gist")
            && switch (operator) {
              case "&&" -> range || type.definition() instanceof InetType;
              case "-|-" -> range;
              case "<>" -> !range;
              default -> false;
            });
  }
}
