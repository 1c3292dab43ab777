package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.spatial.SpatialKind;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.term.ScalarTerms;
import dev.varve.sql.term.TermClass;
import dev.varve.sql.term.TermClasses;
import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.network.InetType;
import dev.varve.sql.type.range.RangeType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Serves PostgreSQL's access methods and operator classes with Varve's kinds of index.
final class IndexMethods {
  private static final Set<String> METHODS =
      Set.of("btree", "hash", "brin", "gin", "gist", "spgist", "bloom");

  /// The types after which operator classes are named.
  private static final String TYPES =
      "(int[248]|float[48]|numeric|money|bool|text|varchar|bpchar|char|name|citext|bytea|bit|varbit"
          + "|date|time|timetz|timestamp|timestamptz|interval|uuid|jsonb|array|record|enum|range|multirange|ltree"
          + "|inet|cidr|macaddr8?|oid|tsvector|tsquery|vector|halfvec|sparsevec)";

  /// The operator classes that an ordered index serves, by method. None changes what it finds.
  private static final Map<String, String> ORDERED_CLASSES =
      Map.of(
          "btree", TYPES + "(_pattern)?_ops|btree_hstore_ops",
          "hash", TYPES + "(_pattern)?_ops|hash_(hstore|ltree)_ops",
          "brin", TYPES + "_(minmax|minmax_multi|bloom|inclusion)_ops",
          "gist", "(inet|range|multirange)_ops",
          "spgist", "(inet|range|text)_ops");

  /// Storage parameters of the methods, which cannot change a result.
  private static final Set<String> HINTS =
      Set.of(
          "fastupdate", "gin_pending_list_limit", "pages_per_range", "autosummarize", "buffering");

  /// An inverted index numbers its parts in a byte.
  private static final int INVERTED_PARTS_MAX = 32;

  private IndexMethods() {}

  /// Returns whether a name after `USING` is one of these methods. A registered kind comes first.
  static boolean has(DdlContext ddl, String method) {
    return METHODS.contains(method) && !ddl.editor().hasIndexKind(method);
  }

  /// Returns whether the kind `vector` serves a method. That kind checks the classes and options.
  static boolean isVector(DdlContext ddl, String method) {
    return method.equals("vector")
        || method.equals("hnsw")
        || (method.equals("ivfflat") && !ddl.editor().hasIndexKind(method));
  }

  /// Returns the kind of index that serves a method for the types and classes of the parts.
  static String kind(String method, List<SqlType> types, Map<Integer, String> classes) {
    boolean inverted = method.equals("gin") || method.equals("bloom");
    for (int part = 0; part < types.size(); part++) {
      TermClass terms =
          TermClasses.find(method, classes.get(part), CollatedType.plain(types.get(part)));
      inverted |= terms != null && !(terms instanceof ScalarTerms);
    }
    if (inverted) {
      return Index.INVERTED;
    }
    return method.endsWith("gist") && SpatialKind.accepts(types.getFirst())
        ? "spatial"
        : Index.ORDERED;
  }

  /// Returns the extension that gives a method its classes for scalar types.
  static ExtensionKind scalarExtension(String method) {
    return switch (method) {
      case "gin" -> ExtensionKind.BTREE_GIN;
      case "bloom" -> ExtensionKind.BLOOM;
      default -> ExtensionKind.BTREE_GIST;
    };
  }

  private static void requireExtension(Schema schema, String method, SqlType type) {
    ExtensionKind kind = scalarExtension(method);
    if (kind.find(schema) == null) {
      throw new SqlException(
              SqlState.UNDEFINED_OBJECT,
              "data type %s has no default operator class for access method %s"
                  .formatted(type, Names.quote(method)))
          .withHint("Run CREATE EXTENSION " + kind.sqlName() + ".");
    }
  }

  /// Returns the options that have an effect.
  static Map<String, String> withoutHints(String method, Map<String, String> options) {
    Map<String, String> rest = TableOptions.withoutHints(options);
    rest.keySet().removeIf(name -> !method.equals(Index.ORDERED) && HINTS.contains(name));
    rest.keySet()
        .removeIf(
            name -> method.equals("bloom") && name.matches("length|col([12]?[1-9]|[123]0|3[12])"));
    return rest;
  }

  /// Returns the name of an operator class without its schema.
  static String className(Schema schema, Name name) {
    if (name.schema() != null
        && !schema.namespace(name.schema(), name.position()).equals(Namespace.PG_CATALOG)
        && !ExtensionKind.isAnyIn(schema, name.schema())) {
      throw error(SqlState.UNDEFINED_OBJECT, "operator class", name, "does not exist");
    }
    return name.text();
  }

  /// Checks an index of one of these methods against its table.
  static void validate(Schema schema, Table table, Index index) {
    String method = index.method();
    if (!method.equals(Index.ORDERED)
        && (index.unique()
            || index.descending().contains(true)
            || !index.shape().nullsLow().isEmpty())) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a " + method + " index cannot be unique or have an order");
    }
    if (index.isInverted() && index.columns().size() > INVERTED_PARTS_MAX) {
      throw new SqlException(
          SqlState.TOO_MANY_COLUMNS,
          "a " + method + " index may have at most " + INVERTED_PARTS_MAX + " columns");
    }
    if (index.isInverted() && !index.options().isEmpty()) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "a "
              + method
              + " index has no option "
              + Names.quote(index.options().keySet().iterator().next()));
    }
    for (int part = 0; part < index.columns().size(); part++) {
      SqlType type = index.type(table, part);
      String name = index.shape().classes().get(part);
      validatePart(index, type, name);
      if (TermClasses.find(method, name, CollatedType.plain(type)) instanceof ScalarTerms) {
        requireExtension(schema, method, type);
      }
    }
  }

  private static void validatePart(Index index, SqlType type, @Nullable String name) {
    String method = index.method();
    TermClass terms = TermClasses.find(method, name, type);
    if (terms != null && !terms.accepts(index.isOrdered() ? CollatedType.plain(type) : type)) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "operator class "
              + Names.quote(requireNonNull(terms.name(method)))
              + " does not accept data type "
              + type);
    }
    boolean served =
        index.isInverted()
            ? terms != null
            : index.isOrdered()
                ? isOrdered(method, type, name)
                : name == null
                    || name.matches(
                        "(quad_|kd_)?point_ops|(sp)?gist_geometry_ops_2d|gist_geography_ops");
    if (!served) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT,
          (name == null
                  ? "data type " + type + " has no default operator class"
                  : "operator class " + Names.quote(name) + " does not exist")
              + " for access method "
              + Names.quote(method));
    }
  }

  private static boolean isOrdered(String method, SqlType type, @Nullable String name) {
    if (method.equals("gist")
        && TermClasses.find(method, name, CollatedType.plain(type)) instanceof ScalarTerms) {
      return true;
    }
    if (name != null) {
      return name.matches(ORDERED_CLASSES.getOrDefault(method, ""));
    }
    return !method.endsWith("gist")
        || RangeType.of(type) != null
        || (method.equals("spgist") && (type.isString() || type.definition() instanceof InetType));
  }
}
