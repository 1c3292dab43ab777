package dev.varve.sql.syntax;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The places of a text's expressions, for rewriting the text. An expression that the parser has
/// made from another form has none.
public final class Spans {
  /// The offsets of the first character and of the one after the last.
  public record Span(int start, int end) {
    /// Returns whether another span lies within this one, and is shorter.
    public boolean encloses(Span other) {
      return start <= other.start && other.end <= end && !equals(other);
    }
  }

  final Map<Expr, Span> places = new HashMap<>();
  final Map<Expr, Integer> unnamed = new HashMap<>();

  Spans() {}

  /// Returns the place of each expression.
  public Map<Expr, Span> places() {
    return places;
  }

  /// Returns where an entry of a select list without an alias ends, or null for another expression.
  public @Nullable Integer endOfUnnamed(Expr expr) {
    return unnamed.get(expr);
  }
}
