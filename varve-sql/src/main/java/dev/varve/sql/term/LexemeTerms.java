package dev.varve.sql.term;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.textsearch.TsQuery;
import dev.varve.sql.type.textsearch.TsQuery.Node;
import dev.varve.sql.type.textsearch.TsQuery.Operation;
import dev.varve.sql.type.textsearch.TsQuery.Operator;
import dev.varve.sql.type.textsearch.TsQueryType;
import dev.varve.sql.type.textsearch.TsVector;
import dev.varve.sql.type.textsearch.TsVectorType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `tsvector_ops`: each lexeme is a term. Weights, distances and negations are left to the test on
/// the rows found.
final class LexemeTerms implements TermClass {
  /// Deeper alternations of `&` and `|` do not narrow the search.
  private static final int LEVELS_MAX = 32;

  @Override
  public @Nullable String name(String method) {
    return method.equals("gin") || method.equals("gist") ? "tsvector_ops" : null;
  }

  @Override
  public boolean accepts(SqlType type) {
    return type.isSame(TsVectorType.TSVECTOR);
  }

  @Override
  public void terms(Object value, Consumer<byte[]> out) {
    TsVector vector = (TsVector) value;
    for (int i = 0; i < vector.size(); i++) {
      out.accept(vector.utf8(i));
    }
  }

  @Override
  public boolean supports(String operator, SqlType indexed, SqlType operand) {
    return (operator.equals("@@") || operator.equals("@@@")) && operand.isSame(TsQueryType.TSQUERY);
  }

  @Override
  public TermQuery query(String operator, Object operand, FunctionContext context) {
    Node root = ((TsQuery) operand).root();
    return root == null ? TermQuery.any(List.of()) : query(root, 0);
  }

  private static TermQuery query(Node node, int level) {
    if (node instanceof TsQuery.Term term) {
      byte[] bytes = term.lexeme().getBytes(UTF_8);
      return term.prefix() ? new TermQuery.Prefix(bytes) : new TermQuery.Term(bytes);
    }
    Operator operator = ((Operation) node).operator();
    if (operator == Operator.NOT || level == LEVELS_MAX) {
      return TermQuery.ALL;
    }
    boolean any = operator == Operator.OR;
    List<TermQuery> parts = new ArrayList<>();
    Deque<Node> pending = new ArrayDeque<>(List.of(node));
    while (!pending.isEmpty()) {
      Node next = pending.pop();
      if (next instanceof Operation it
          && it.operator() != Operator.NOT
          && (it.operator() == Operator.OR) == any) {
        pending.push(it.right());
        pending.push(it.left());
      } else {
        parts.add(query(next, level + 1));
      }
    }
    return any ? TermQuery.any(parts) : TermQuery.all(parts);
  }
}
