package dev.varve.sql.type.textsearch;

import dev.varve.sql.type.textsearch.TsQuery.Node;
import dev.varve.sql.type.textsearch.TsQuery.Operation;
import dev.varve.sql.type.textsearch.TsQuery.Operator;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Reads the syntax of `tsquery`, and that of `websearch_to_tsquery`, without recursion.
public final class TsQueryParser {
  /// Turns an operand's text into terms.
  @FunctionalInterface
  public interface Operands {
    /// Returns the terms, or null if the text has only stop words.
    @Nullable Node read(String text, int weights, boolean prefix);
  }

  /// A parsed part, and the positions that dropped stop words take before and after it.
  private record Part(@Nullable Node node, int before, int after) {}

  /// An operator that waits for its right side, or an open parenthesis.
  private record Pending(@Nullable Operator operator, int distance) {}

  private final LexemeText in;
  private final Operands operands;
  private final Deque<Part> parts = new ArrayDeque<>();
  private final Deque<Pending> pending = new ArrayDeque<>();
  private int count;

  /// Creates a parser for one text.
  public TsQueryParser(String text, Operands operands) {
    in = new LexemeText(text, "tsquery");
    this.operands = operands;
  }

  /// Reads lexemes, operators and parentheses.
  public TsQuery standard() {
    if (!in.skipSpace()) {
      return new TsQuery(null);
    }
    do {
      operand();
      while (in.skipSpace() && in.accept(')')) {
        reduce(0);
        in.require(pending.poll() != null);
      }
    } while (infix());
    return finish();
  }

  private void operand() {
    while (in.skipSpace() && (in.peek() == '!' || in.peek() == '(')) {
      push(in.peek() == '!' ? Operator.NOT : null, 0);
      in.at++;
    }
    if (in.peek() == LexemeText.END) {
      throw in.error("no operand");
    }
    in.require(in.peek() != ':');
    String text = in.lexeme(LexemeText.OPERATORS);
    int weights = 0;
    boolean prefix = false;
    if (in.accept(':')) {
      for (; "dcbaDCBA*".indexOf(in.peek()) >= 0; in.at++) {
        prefix |= in.peek() == '*';
        weights |= in.peek() == '*' ? 0 : 1 << ("dcbaDCBA".indexOf(in.peek()) % 4);
      }
    }
    add(operands.read(text, weights, prefix));
  }

  private boolean infix() {
    if (in.peek() == LexemeText.END) {
      return false;
    }
    if (in.accept('<')) {
      int distance = in.accept('-') ? 1 : TsQuery.checkDistance(in.number());
      in.require(in.accept('>'));
      push(Operator.PHRASE, distance);
    } else if (in.accept('&')) {
      push(Operator.AND, 0);
    } else {
      in.require(in.accept('|'));
      push(Operator.OR, 0);
    }
    return true;
  }

  /// Reads words, quoted phrases, `or` and `-`. No text is a syntax error.
  public TsQuery web() {
    while (true) {
      while (skipNoise() && in.accept('-')) {
        push(Operator.NOT, 0);
      }
      boolean quoted = in.accept('"');
      int start = in.at;
      while (in.peek() != LexemeText.END
          && in.peek() != '"'
          && (quoted || (!isNoise() && (in.peek() != ':' || in.at == start)))) {
        in.at++;
      }
      add(operands.read(in.text.substring(start, in.at), 0, false));
      in.at += quoted && in.peek() == '"' ? 1 : 0;
      if (!skipNoise()) {
        return finish();
      }
      push(acceptOr() ? Operator.OR : Operator.AND, 0);
    }
  }

  private boolean isNoise() {
    return LexemeText.isSpace(in.peek()) || LexemeText.OPERATORS.indexOf(in.peek()) >= 0;
  }

  private boolean skipNoise() {
    while (isNoise()) {
      in.at++;
    }
    return in.peek() != LexemeText.END;
  }

  /// `or` is an operator if it is a whole word and something follows it.
  private boolean acceptOr() {
    int start = in.at;
    if (!in.text.regionMatches(true, start, "or", 0, 2) || start + 2 == in.text.length()) {
      return false;
    }
    int next = in.text.codePointAt(start + 2);
    in.at = start + 2 + Character.charCount(next);
    boolean operator =
        next != '-' && next != '_' && !Character.isLetterOrDigit(next) && in.skipSpace();
    in.at = operator ? start + 2 : start;
    return operator;
  }

  private void add(@Nullable Node node) {
    count += node == null ? 1 : node.size();
    parts.push(new Part(node, 0, 0));
  }

  private void push(@Nullable Operator operator, int distance) {
    TsQuery.checkLimits(++count, 0);
    if (operator != null && operator != Operator.NOT) {
      reduce(operator.precedence);
    }
    pending.push(new Pending(operator, distance));
  }

  /// Applies the waiting operators that bind at least as tightly, up to an open parenthesis.
  private void reduce(int precedence) {
    while (pending.peek() instanceof Pending(Operator operator, int distance)
        && operator != null
        && operator.precedence >= precedence) {
      pending.pop();
      Part right = parts.pop();
      parts.push(
          operator == Operator.NOT
              ? new Part(
                  right.node == null ? null : Operation.not(right.node), right.before, right.after)
              : join(operator, distance, parts.pop(), right));
    }
  }

  /// A stop word that is dropped from a phrase widens the distance of the enclosing phrase.
  private static Part join(Operator operator, int distance, Part left, Part right) {
    boolean phrase = operator == Operator.PHRASE;
    int gap = Math.min(left.after + distance + right.before, TsQuery.DISTANCE_MAX);
    if (left.node != null && right.node != null) {
      Node both = Operation.of(operator, gap, left.node, right.node);
      return phrase ? new Part(both, left.before, right.after) : new Part(both, 0, 0);
    }
    if (!phrase) {
      return left.node != null || (right.node == null && left.before > right.before) ? left : right;
    }
    return left.node != null
        ? new Part(left.node, left.before, gap)
        : new Part(right.node, gap, right.node == null ? gap : right.after);
  }

  private TsQuery finish() {
    reduce(0);
    in.require(pending.isEmpty());
    return new TsQuery(parts.pop().node);
  }
}
