package dev.varve.sql.term;

import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.hstore.Hstore;
import dev.varve.sql.type.hstore.HstoreType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `gin_hstore_ops` and `gist_hstore_ops`. Each key is a term, and so is a hash of each pair whose
/// value is not null.
final class HstoreTerms implements TermClass {
  @Override
  public @Nullable String name(String method) {
    return method.equals("gin") || method.equals("gist") ? method + "_hstore_ops" : null;
  }

  @Override
  public boolean accepts(SqlType type) {
    return type.isSame(HstoreType.HSTORE);
  }

  @Override
  public void terms(Object value, Consumer<byte[]> out) {
    Hstore pairs = (Hstore) value;
    for (int i = 0; i < pairs.size(); i++) {
      out.accept(JsonbTerms.key(pairs.key(i)));
      if (pairs.value(i) != null) {
        out.accept(narrowest(pairs, i));
      }
    }
  }

  private static byte[] narrowest(Hstore pairs, int pair) {
    String value = pairs.value(pair);
    return value == null
        ? JsonbTerms.key(pairs.key(pair))
        : JsonbTerms.pair(pairs.key(pair), value);
  }

  @Override
  public boolean supports(String operator, SqlType indexed, SqlType operand) {
    return operator.matches("@>|\\?[|&]?");
  }

  @Override
  public TermQuery query(String operator, Object operand, FunctionContext context) {
    List<TermQuery> terms = new ArrayList<>();
    if (operand instanceof Hstore part) {
      for (int i = 0; i < part.size(); i++) {
        terms.add(new TermQuery.Term(narrowest(part, i)));
      }
    } else {
      (operand instanceof ArrayValue array ? array.elements().stream() : Stream.of(operand))
          .filter(Objects::nonNull)
          .forEach(key -> terms.add(new TermQuery.Term(JsonbTerms.key(key.toString()))));
    }
    return operator.equals("?|") ? TermQuery.any(terms) : TermQuery.all(terms);
  }
}
