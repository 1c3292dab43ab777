package dev.varve.sql.type.textsearch;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A `tsquery`.
///
/// @param root null for the empty query, which matches nothing
public record TsQuery(@Nullable Node root) implements Datum {
  /// The most operators that can lie above a term.
  public static final int DEPTH_MAX = 2000;

  /// The most terms and operators of a query.
  public static final int NODES_MAX = 100_000;

  /// The greatest distance in a phrase.
  public static final int DISTANCE_MAX = 1 << 14;

  /// A term or an operator.
  public sealed interface Node permits Term, Operation {
    /// Returns the number of terms and operators here and below.
    default int size() {
      return 1;
    }

    /// Returns the most operators between here and a term.
    default int depth() {
      return 0;
    }

    /// Returns the size of the lexemes here and below in UTF-8, with a terminator for each.
    int textBytes();
  }

  /// The operators, with their codes in the binary form and their precedence.
  public enum Operator {
    NOT(1, 4),
    AND(2, 2),
    OR(3, 1),
    PHRASE(4, 3);

    final int code;
    final int precedence;

    Operator(int code, int precedence) {
      this.code = code;
      this.precedence = precedence;
    }
  }

  /// A lexeme to look for. Terms are compared by identity, since a query can repeat a lexeme.
  public static final class Term implements Node {
    final byte[] utf8;
    private final String lexeme;
    private final int weights;
    private final boolean prefix;

    /// Creates a term.
    ///
    /// @param weights a bit for each accepted weight, or 0 to accept all
    public Term(String lexeme, int weights, boolean prefix) {
      utf8 = TsVector.checkLexeme(lexeme);
      this.lexeme = lexeme;
      this.weights = weights;
      this.prefix = prefix;
    }

    @Override
    public int textBytes() {
      return utf8.length + 1;
    }

    /// Returns the lexeme.
    public String lexeme() {
      return lexeme;
    }

    /// Returns a bit for each accepted weight, or 0 if all are accepted.
    public int weights() {
      return weights;
    }

    /// Returns whether longer lexemes match too.
    public boolean prefix() {
      return prefix;
    }

    /// Returns whether the term accepts the weight of a mark.
    public boolean accepts(int mark) {
      return weights == 0 || (weights >> TsVector.weight(mark) & 1) != 0;
    }
  }

  /// An operator and its operands. `NOT` has its one operand on both sides.
  public record Operation(
      Operator operator, int distance, Node left, Node right, int size, int depth, int textBytes)
      implements Node {
    /// Checks the limits.
    public Operation {
      checkLimits(size, depth);
    }

    /// Combines two nodes. Only a phrase has a distance.
    public static Operation of(Operator operator, int distance, Node left, Node right) {
      return new Operation(
          operator,
          operator == Operator.PHRASE ? Math.min(distance, DISTANCE_MAX) : 0,
          left,
          right,
          1 + left.size() + (operator == Operator.NOT ? 0 : right.size()),
          1 + Math.max(left.depth(), right.depth()),
          left.textBytes() + (operator == Operator.NOT ? 0 : right.textBytes()));
    }

    /// Negates a node.
    public static Operation not(Node operand) {
      return of(Operator.NOT, 0, operand, operand);
    }
  }

  static void checkLimits(int size, int depth) {
    if (size > NODES_MAX || depth > DEPTH_MAX) {
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX,
          "a tsquery may have at most %d terms and operators, in %d levels"
              .formatted(NODES_MAX, DEPTH_MAX));
    }
  }

  /// Returns a distance for a phrase unless it is out of range.
  public static int checkDistance(long distance) {
    if (distance < 0 || distance > DISTANCE_MAX) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "the distance in a phrase must be from 0 to " + DISTANCE_MAX);
    }
    return (int) distance;
  }

  /// Joins two queries. An empty one yields the other.
  public TsQuery join(Operator operator, int distance, TsQuery other) {
    return root == null
        ? other
        : other.root == null
            ? this
            : new TsQuery(Operation.of(operator, distance, root, other.root));
  }

  /// Returns the nodes in the order of the binary form: an operator, its right side, its left side.
  public List<Node> nodes() {
    List<Node> nodes = new ArrayList<>();
    Deque<Node> pending = new ArrayDeque<>();
    for (Node node = root; node != null; node = pending.poll()) {
      nodes.add(node);
      if (node instanceof Operation operation) {
        pending.push(operation.left());
        if (operation.operator() != Operator.NOT) {
          pending.push(operation.right());
        }
      }
    }
    return nodes;
  }

  /// Returns the terms in the order of [#nodes].
  public List<Term> terms() {
    List<Term> terms = new ArrayList<>();
    for (Node node : nodes()) {
      if (node instanceof Term term) {
        terms.add(term);
      }
    }
    return terms;
  }

  @Override
  public long steps() {
    return root == null ? 0 : 16L * root.size();
  }

  @Override
  public SqlType type() {
    return TsQueryType.TSQUERY;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TsQuery && toString().equals(other.toString());
  }

  @Override
  public int hashCode() {
    return toString().hashCode();
  }

  @Override
  public String toString() {
    StringBuilder out = new StringBuilder();
    if (root != null) {
      write(out, root, 0);
    }
    return out.toString();
  }

  private static void write(StringBuilder out, Node node, int precedence) {
    if (node instanceof Term term) {
      LexemeText.quote(out, term.lexeme);
      out.append(term.prefix ? ":*" : term.weights != 0 ? ":" : "");
      for (int weight = 3; weight >= 0; weight--) {
        if ((term.weights >> weight & 1) != 0) {
          out.append(TsVector.WEIGHTS.charAt(weight));
        }
      }
    } else if (node instanceof Operation it) {
      int own = it.operator.precedence;
      out.append(own < precedence ? "( " : "");
      if (it.operator != Operator.NOT) {
        write(out, it.left, own);
      }
      out.append(
          switch (it.operator) {
            case NOT -> "!";
            case AND -> " & ";
            case OR -> " | ";
            case PHRASE -> it.distance == 1 ? " <-> " : " <" + it.distance + "> ";
          });
      write(out, it.right, it.operator == Operator.PHRASE ? own + 1 : own);
      out.append(own < precedence ? " )" : "");
    }
  }
}
