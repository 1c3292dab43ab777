package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// The operators of pgvector and `pg_trgm` whose symbols release 0.1 gave another meaning for the
/// same operands.
final class SearchOperators {
  private SearchOperators() {}

  /// Returns the function that an operator calls.
  static String function(Schema schema, String symbol, List<Scalar> operands) {
    if (symbol.equals("||") && joinsVectors(operands)) {
      return "vector_concat";
    }
    // Without the extension, two texts are read as vectors.
    return symbol.equals("<->") && areTexts(operands) && ExtensionKind.PG_TRGM.find(schema) != null
        ? "similarity_dist"
        : symbol;
  }

  /// Returns whether one operand is text and the other can be.
  static boolean areTexts(List<Scalar> operands) {
    return operands.stream().anyMatch(each -> each.type().isString())
        && operands.stream().allMatch(each -> each.type().isString() || Coercion.isUntyped(each));
  }

  /// Beside a literal that is not a vector, `||` concatenates text.
  private static boolean joinsVectors(List<Scalar> operands) {
    return operands.stream().anyMatch(each -> each.type().kind() == SqlType.Kind.VECTOR)
        && operands.stream()
            .allMatch(
                each ->
                    each instanceof Scalar.Constant(String text, SqlType _)
                        ? text.strip().startsWith("[") && text.strip().endsWith("]")
                        : each.type().kind() == SqlType.Kind.VECTOR
                            || each.type().kind() == SqlType.Kind.NULL);
  }
}
