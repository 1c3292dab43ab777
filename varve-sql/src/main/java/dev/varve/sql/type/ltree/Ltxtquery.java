package dev.varve.sql.type.ltree;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// A condition on the labels of a path, wherever they are, such as `a* & !(b | c@)`.
public final class Ltxtquery implements Datum {
  /// Limits the depth of recursion.
  private static final int WORDS_MAX = 128;

  private static final int DEPTH_MAX = 256;

  private sealed interface Node {}

  private record Word(LabelPattern pattern) implements Node {}

  private record Not(Node operand) implements Node {}

  private record Pair(Node left, boolean and, Node right) implements Node {}

  private final Node root;
  private int words;
  private int negations;

  Ltxtquery(String text) {
    LabelReader in = new LabelReader("ltxtquery", text);
    root = chain(in, false, 0);
    in.expectEnd();
  }

  private Node chain(LabelReader in, boolean and, int depth) {
    Node node = and ? operand(in, depth) : chain(in, true, depth);
    while (in.skipSpace().accept(and ? '&' : '|')) {
      node = new Pair(node, and, and ? operand(in, depth) : chain(in, true, depth));
    }
    return node;
  }

  private Node operand(LabelReader in, int depth) {
    if (depth > DEPTH_MAX || words == WORDS_MAX || negations > WORDS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "an ltxtquery may have %1$d words, %1$d negations and %2$d levels of parentheses"
              .formatted(WORDS_MAX, DEPTH_MAX));
    }
    if (in.skipSpace().accept('!')) {
      negations++;
      return new Not(operand(in, depth));
    }
    if (in.accept('(')) {
      Node inner = chain(in, false, depth + 1);
      in.expect(')');
      return inner;
    }
    words++;
    return new Word(LabelPattern.read(in));
  }

  /// Returns whether a path satisfies the condition.
  public boolean matches(Ltree path) {
    return holds(root, path.labels());
  }

  private static boolean holds(Node node, List<String> labels) {
    return switch (node) {
      case Word word -> labels.stream().anyMatch(word.pattern::matches);
      case Not not -> !holds(not.operand, labels);
      case Pair pair ->
          holds(pair.left, labels) == pair.and ? holds(pair.right, labels) : !pair.and;
    };
  }

  private static String text(Node node, boolean outermost) {
    return switch (node) {
      case Word word -> word.pattern.toString();
      case Not(Word word) -> "!" + word.pattern;
      case Not not -> "!( " + text(not.operand, true) + " )";
      case Pair pair -> {
        String both = text(pair.left, false) + (pair.and ? " & " : " | ") + text(pair.right, false);
        yield pair.and || outermost ? both : "( " + both + " )";
      }
    };
  }

  @Override
  public SqlType type() {
    return LtreeType.LTXTQUERY;
  }

  @Override
  public String toString() {
    return text(root, true);
  }
}
