package dev.varve.sql.function;

import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The bodies of operations that have syntax instead of a name. They depend on nothing but their
/// arguments and result type, so a plan that calls them can be sent to another node.
public enum Primitive implements ScalarFunction.Body {
  ARRAY,
  /// An array of arrays.
  STACK,
  ROW,
  /// An element of an array.
  ELEMENT,
  /// JSON's null as SQL's.
  NOT_JSON_NULL,
  /// A `char(n)` with its trailing spaces.
  PADDED;

  @Override
  public @Nullable Object apply(Arguments a) {
    return switch (this) {
      case ARRAY -> ArrayValue.of(a.resultType().element(), a.values());
      case STACK -> ArrayAccess.stack(a.resultType(), Arrays.asList(a.values()));
      case ROW -> new RowValue((RowType) a.resultType().definition(), a.values());
      case ELEMENT -> ArrayAccess.element(a.array(0), ArrayAccess.subscripts(a, a.count()));
      case NOT_JSON_NULL -> a.get(0).equals(Jsonb.NULL) ? null : a.get(0);
      case PADDED -> a.get(0).toString();
    };
  }
}
