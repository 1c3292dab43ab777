package dev.varve.sql.function.information;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.TextCase;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The functions by which tools ask what an index or its access method can do. PostgreSQL's methods
/// have its answers.
final class IndexProperties {
  /// The methods that have each property.
  private static final Map<String, Set<String>> OF_METHODS =
      Map.of(
          "can_order", Set.of("btree"),
          "can_unique", Set.of("btree"),
          "can_multi_col", Set.of("btree", "gist", "gin", "brin", "bloom", "text"),
          "can_exclude", Set.of("btree", "hash", "gist", "spgist"),
          "can_include", Set.of("btree", "gist", "spgist"));

  private IndexProperties() {}

  static void addTo(Builtins table) {
    table.add("pg_indexam_has_property(bigint, text) boolean", IndexProperties::ofMethod, STABLE);
    table.add("pg_index_has_property(regclass, text) boolean", IndexProperties::ofIndex, STABLE);
    table.add(
        "pg_index_column_has_property(regclass, bigint, text) boolean",
        IndexProperties::ofPart,
        STABLE);
  }

  private static @Nullable Object ofMethod(Arguments a) {
    Set<String> methods = OF_METHODS.get(TextCase.lower(a.text(1)));
    return methods == null
        ? null
        : a.context().findSystemRows("pg_am", "oid", a.integer(0)).stream()
            .filter(row -> "i".equals(row.get("amtype")))
            .map(row -> methods.contains(String.valueOf(row.get("amname"))))
            .findAny()
            .orElse(null);
  }

  private static @Nullable Object ofIndex(Arguments a) {
    PgRelation relation = RelationFunctions.find(a);
    Index index = relation == null ? null : relation.index();
    if (index == null) {
      return null;
    }
    String method = index.method();
    return switch (TextCase.lower(a.text(1))) {
      case "clusterable" -> Set.of("btree", "gist").contains(method);
      case "index_scan" -> !Set.of("gin", "brin", "bloom").contains(method);
      case "bitmap_scan" -> !Set.of("hnsw", "ivfflat", "vector").contains(method);
      case "backward_scan" -> Set.of("btree", "hash").contains(method);
      default -> null;
    };
  }

  private static @Nullable Object ofPart(Arguments a) {
    PgRelation relation = RelationFunctions.find(a);
    Index index = relation == null ? null : relation.index();
    if (relation == null
        || index == null
        || a.integer(1) < 1
        || a.integer(1) > relation.columns().size()) {
      return null;
    }
    int part = (int) a.integer(1) - 1;
    boolean key = part < index.columns().size();
    boolean btree = index.isOrdered() && index.shape().method() == null;
    return switch (TextCase.lower(a.text(2))) {
      case "asc" -> key ? btree && !index.descending().get(part) : null;
      case "desc" -> key ? btree && index.descending().get(part) : null;
      case "nulls_first" -> key ? btree && index.nullsFirst(part) : null;
      case "nulls_last" -> key ? btree && !index.nullsFirst(part) : null;
      case "orderable" -> key && btree;
      case "returnable" -> btree;
      case "search_array", "search_nulls" -> key ? btree : null;
      case "distance_orderable" -> key && index.kind().equals("vector");
      default -> null;
    };
  }
}
