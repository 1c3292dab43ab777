package dev.varve.sql.catalog;

import dev.varve.sql.type.SqlType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The optional clauses of an index. A *part* is a position in [Index#columns].
///
/// @param expressions by part
/// @param nullsLow the parts in which null sorts below all values instead of above them
/// @param included the table positions of the `INCLUDE` columns
/// @param predicate the `WHERE` condition of a partial index
/// @param method the declared access method, if the index's kind has another name
/// @param classes the declared operator classes, by part
/// @param exclusion null unless the index enforces an exclusion constraint
public record IndexShape(
    Map<Integer, Expression> expressions,
    Set<Integer> nullsLow,
    boolean nullsNotDistinct,
    List<Integer> included,
    @Nullable String predicate,
    @Nullable String method,
    Map<Integer, String> classes,
    @Nullable Exclusion exclusion) {
  /// No optional clause.
  public static final IndexShape PLAIN =
      new IndexShape(Map.of(), Set.of(), false, List.of(), null, null, Map.of(), null);

  /// A computed part of the key.
  public record Expression(String sql, SqlType type) {}

  /// Copies the collections.
  public IndexShape {
    expressions = Map.copyOf(expressions);
    nullsLow = Set.copyOf(nullsLow);
    included = List.copyOf(included);
    classes = Map.copyOf(classes);
  }

  /// Returns whether there is no clause besides the access method and operator classes.
  public boolean isPlain() {
    return equals(PLAIN.using(method, classes));
  }

  /// Returns a copy with another access method and operator classes.
  public IndexShape using(@Nullable String newMethod, Map<Integer, String> newClasses) {
    return new IndexShape(
        expressions,
        nullsLow,
        nullsNotDistinct,
        included,
        predicate,
        newMethod,
        newClasses,
        exclusion);
  }

  /// See [Index#rearranged].
  IndexShape rearranged(List<Integer> order, Exclusion operators) {
    return new IndexShape(
        moved(expressions, order),
        nullsLow.stream().map(order::indexOf).collect(Collectors.toSet()),
        nullsNotDistinct,
        included,
        predicate,
        method,
        moved(classes, order),
        operators);
  }

  private static <T> Map<Integer, T> moved(Map<Integer, T> byPart, List<Integer> order) {
    Map<Integer, T> moved = new HashMap<>();
    byPart.forEach((part, value) -> moved.put(order.indexOf(part), value));
    return moved;
  }

  /// Returns the text of the key's expressions and of the predicate.
  public List<String> texts() {
    return Stream.concat(
            expressions.values().stream().map(Expression::sql), Stream.ofNullable(predicate))
        .toList();
  }

  /// Returns a copy with other included columns.
  public IndexShape withIncluded(List<Integer> value) {
    return new IndexShape(
        expressions, nullsLow, nullsNotDistinct, value, predicate, method, classes, exclusion);
  }

  /// Returns a copy with other expressions and another predicate.
  public IndexShape map(UnaryOperator<Expression> change) {
    Map<Integer, Expression> changed = new HashMap<>(expressions);
    changed.replaceAll((_, expression) -> change.apply(expression));
    return new IndexShape(
        changed,
        nullsLow,
        nullsNotDistinct,
        included,
        predicate == null ? null : change.apply(new Expression(predicate, SqlType.BOOLEAN)).sql(),
        method,
        classes,
        exclusion);
  }
}
