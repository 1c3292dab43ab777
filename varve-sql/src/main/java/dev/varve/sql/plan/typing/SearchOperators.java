package dev.varve.sql.plan.typing;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.textsearch.TsQueryType;
import dev.varve.sql.type.textsearch.TsVectorType;
import java.util.List;

/// The rules for search operators that overloads cannot express. Some of their symbols have a
/// second meaning for the same operands.
public final class SearchOperators {
  private SearchOperators() {}

  /// Returns the function that an operator calls.
  public static String function(Schema schema, String symbol, List<Scalar> operands) {
    if (symbol.equals("||") && joinsVectors(operands)) {
      return "vector_concat";
    }
    // Without the extension, two texts are read as vectors.
    return symbol.equals("<->") && areTexts(operands) && ExtensionKind.PG_TRGM.find(schema) != null
        ? "similarity_dist"
        : symbol;
  }

  /// Returns the type of an untyped right operand, which is usually that of the left one.
  public static SqlType rightType(String symbol, SqlType left) {
    return symbol.equals("@@") && left.isSame(TsVectorType.TSVECTOR)
        ? TsQueryType.TSQUERY
        : left.unconstrained();
  }

  /// Returns whether one operand is text and the other can be.
  public static boolean areTexts(List<Scalar> operands) {
    return operands.stream().anyMatch(each -> each.type().isString())
        && operands.stream().allMatch(each -> each.type().isString() || Coercion.isUntyped(each));
  }

  /// With a literal operand that is not a vector, `||` concatenates text.
  private static boolean joinsVectors(List<Scalar> operands) {
    return operands.stream().anyMatch(each -> each.type().kind() == SqlType.Kind.VECTOR)
        && operands.stream()
            .allMatch(each ->
                each instanceof Scalar.Constant(String text, SqlType _)
                    ? text.strip().startsWith("[") && text.strip().endsWith("]")
                    : each.type().kind() == SqlType.Kind.VECTOR
                        || each.type().kind() == SqlType.Kind.NULL);
  }
}
