package dev.varve.sql.term;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `array_ops`: each element that is not null is a term. An empty array has the empty term.
///
/// @param className `array_ops`, or one of the classes of `intarray`, which start with their method
record ArrayTerms(String className) implements TermClass {
  private static final Set<String> OPERATORS = Set.of("@>", "<@", "&&", "=");
  private static final byte[] EMPTY = {};

  @Override
  public @Nullable String name(String method) {
    return (isGeneral() ? method.equals("gin") : className.startsWith(method + "__"))
        ? className
        : null;
  }

  private boolean isGeneral() {
    return className.equals("array_ops");
  }

  @Override
  public boolean isDefault() {
    return isGeneral() || className.equals("gist__int_ops");
  }

  @Override
  public boolean accepts(SqlType type) {
    return type.isArray()
        && (isGeneral()
            ? type.element().kind() != SqlType.Kind.VECTOR
            : type.element().isSame(SqlType.INTEGER));
  }

  @Override
  public void terms(Object value, Consumer<byte[]> out) {
    ArrayValue array = (ArrayValue) value;
    if (array.size() == 0) {
      out.accept(EMPTY);
    }
    elements(array, out);
  }

  private static void elements(ArrayValue array, Consumer<byte[]> out) {
    DataType type = array.type().element().definition();
    KeyWriter key = new KeyWriter();
    for (Object element : array.elements()) {
      if (element != null) {
        type.writeKey(key.clear(), element);
        out.accept(key.toByteArray());
      }
    }
  }

  /// Elements of the two types must have the same key encoding.
  @Override
  public boolean supports(String operator, SqlType indexed, SqlType operand) {
    if (!OPERATORS.contains(operator) || !operand.isArray()) {
      return false;
    }
    SqlType a = indexed.element();
    SqlType b = operand.element();
    return a.isSame(b)
        || (a.isInteger() && b.isInteger())
        || (a.kind() == SqlType.Kind.TEXT && b.kind() == SqlType.Kind.TEXT);
  }

  @Override
  public TermQuery query(String operator, Object operand, FunctionContext context) {
    List<TermQuery> terms = new ArrayList<>();
    elements((ArrayValue) operand, term -> terms.add(new TermQuery.Term(term)));
    if (operator.equals("<@") || (operator.equals("=") && ((ArrayValue) operand).size() == 0)) {
      terms.add(new TermQuery.Term(EMPTY));
    }
    return operator.equals("@>") || operator.equals("=")
        ? TermQuery.all(terms)
        : TermQuery.any(terms);
  }
}
