package dev.varve.sql.term;

import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ltree.Lquery;
import dev.varve.sql.type.ltree.Ltree;
import dev.varve.sql.type.ltree.LtreeType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `gist_ltree_ops`, and `gist__ltree_ops` for arrays. A path's term is its labels, each followed
/// by the byte 1, so the terms of its descendants start with it.
record LtreeTerms(boolean ofArrays) implements TermClass {
  /// A search for ancestors lists only those up to this size, and scans the longer ones.
  private static final int LISTED_BYTES_MAX = 128;

  @Override
  public @Nullable String name(String method) {
    return !method.equals("gist") ? null : ofArrays ? "gist__ltree_ops" : "gist_ltree_ops";
  }

  @Override
  public boolean accepts(SqlType type) {
    return type.isArray() == ofArrays && (ofArrays ? type.element() : type).isSame(LtreeType.LTREE);
  }

  @Override
  public void terms(Object value, Consumer<byte[]> out) {
    (value instanceof ArrayValue array ? array.elements().stream() : Stream.of(value))
        .filter(Objects::nonNull)
        .forEach(path -> out.accept(term((Ltree) path)));
  }

  private static byte[] term(Ltree path) {
    return LtreeType.sortKey(path.text().isEmpty() ? "" : path + ".");
  }

  @Override
  public boolean supports(String operator, SqlType indexed, SqlType operand) {
    return operator.equals("~")
        ? operand.isSame(LtreeType.LQUERY)
        : operator.matches("=|<@|@>") && operand.isSame(LtreeType.LTREE);
  }

  @Override
  public TermQuery query(String operator, Object operand, FunctionContext context) {
    byte[] term = term(operand instanceof Lquery query ? query.start() : (Ltree) operand);
    return switch (operator) {
      case "=" -> new TermQuery.Term(term);
      case "@>" -> ancestors(term);
      default -> term.length == 0 ? TermQuery.ALL : new TermQuery.Prefix(term);
    };
  }

  private static TermQuery ancestors(byte[] term) {
    List<TermQuery> found = new ArrayList<>();
    for (int end = 0; end <= Math.min(term.length, LISTED_BYTES_MAX); end++) {
      if (end == LISTED_BYTES_MAX) {
        found.add(new TermQuery.Prefix(Arrays.copyOf(term, end)));
      } else if (end == 0 || term[end - 1] == 1) {
        found.add(new TermQuery.Term(Arrays.copyOf(term, end)));
      }
    }
    return TermQuery.any(found);
  }
}
