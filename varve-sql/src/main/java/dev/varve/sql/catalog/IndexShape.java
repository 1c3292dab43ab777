package dev.varve.sql.catalog;

import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The optional clauses of an ordered index. A *part* is a position in [Index#columns].
///
/// @param expressions by part
/// @param nullsLow the parts in which null sorts below all values instead of above them
/// @param included the table positions of the `INCLUDE` columns
/// @param predicate the `WHERE` condition of a partial index
public record IndexShape(
    Map<Integer, Expression> expressions,
    Set<Integer> nullsLow,
    boolean nullsNotDistinct,
    List<Integer> included,
    @Nullable String predicate) {
  /// No optional clause.
  public static final IndexShape PLAIN = new IndexShape(Map.of(), Set.of(), false, List.of(), null);

  /// A computed part of the key.
  public record Expression(String sql, SqlType type) {}

  /// Copies the collections.
  public IndexShape {
    expressions = Map.copyOf(expressions);
    nullsLow = Set.copyOf(nullsLow);
    included = List.copyOf(included);
  }
}
