package dev.varve.sql.catalog;

import dev.varve.sql.type.SqlType;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The PostgreSQL extensions that Varve has. Their types and functions are built in, so they can
/// also be used without `CREATE EXTENSION`.
public enum ExtensionKind {
  BTREE_GIN("btree_gin", "1.3", "scalar types in gin indexes"),
  BTREE_GIST("btree_gist", "1.8", "scalar types in gist indexes"),
  CITEXT("citext", "1.8", "text that ignores case", "citext"),
  HSTORE("hstore", "1.8", "maps from text to text", "hstore"),
  LTREE("ltree", "1.3", "paths in trees", "ltree", "lquery", "ltxtquery"),
  PG_STAT_STATEMENTS("pg_stat_statements", "1.12", "counts and times of statements"),
  PG_TRGM("pg_trgm", "1.6", "similarity of texts by their trigrams"),
  PGCRYPTO("pgcrypto", "1.4", "digests, password hashes and random bytes"),
  /// Always installed. It has an entry only to hold a comment.
  PLPGSQL("plpgsql", "1.0", "the language PL/pgSQL"),
  POSTGIS(
      "postgis", "3.6.0", "points, lines and polygons", "geometry", "geography", "box2d", "box3d"),
  TIMESCALEDB("timescaledb", "2.21.0", "hypertables, stored as time series"),
  UNACCENT("unaccent", "1.1", "removal of accents from text"),
  UUID_OSSP("uuid-ossp", "1.1", "UUIDs of versions 1, 3, 4 and 5"),
  VECTOR("vector", "0.8.1", "vector types and their indexes", "vector", "halfvec", "sparsevec"),
  BLOOM("bloom", "1.0", "indexes for equality on any of their columns"),
  CUBE("cube", "1.5", "points and boxes of any dimension", "cube"),
  EARTHDISTANCE("earthdistance", "1.2", "distances on a spherical Earth"),
  FUZZYSTRMATCH("fuzzystrmatch", "1.2", "edit distances and phonetic codes"),
  INTARRAY("intarray", "1.5", "arrays of integers as sets", "query_int");

  private final String sqlName;
  private final String version;
  private final String description;

  @SuppressWarnings("ImmutableEnumChecker") // The set is immutable.
  private final Set<String> types;

  ExtensionKind(String sqlName, String version, String description, String... types) {
    this.sqlName = sqlName;
    this.version = version;
    this.description = description;
    this.types = Set.of(types);
  }

  /// Returns the extension with this name, or null.
  public static @Nullable ExtensionKind named(String name) {
    return Stream.of(values()).filter(kind -> kind.sqlName.equals(name)).findAny().orElse(null);
  }

  /// Returns the extension that has a type or its elements, or null.
  public static @Nullable ExtensionKind of(SqlType type) {
    if (type.domain() != null) {
      return null;
    }
    SqlType named = type.isArray() ? type.element() : type;
    String name = named.definition().identity().name();
    for (ExtensionKind kind : values()) {
      if (kind.types.contains(name) && UserTypes.id(named) == 0) {
        return kind;
      }
    }
    return null;
  }

  /// Returns the extension that has a function or operator class of this name, or null.
  public static @Nullable ExtensionKind owning(String name) {
    return Stream.of(values()).filter(kind -> name.matches(kind.members())).findAny().orElse(null);
  }

  /// Returns whether a database can have its own objects with the extension's names.
  public boolean isRecent() {
    return this == HSTORE || this == LTREE || this == UNACCENT || compareTo(CUBE) >= 0;
  }

  /// Like [#isRecent()], for the name of a built-in type.
  public static boolean isRecent(@Nullable SqlType type) {
    ExtensionKind kind = type == null ? null : of(type);
    return type != null
        && kind != null
        && (kind.isRecent() || (kind == POSTGIS && !type.name().startsWith("geometry")));
  }

  /// Returns whether users' functions come before the built-in ones with this name.
  public static boolean yieldsFunction(String name) {
    ExtensionKind kind = owning(name);
    return (kind != null && kind.isRecent()) || name.equals("crypt") || name.equals("gen_salt");
  }

  private String members() {
    return switch (this) {
      case BLOOM, BTREE_GIN -> "";
      case BTREE_GIST ->
          "gist_(int\\d|float\\d|v?bit|bool|bpchar|bytea|cash|cidr|date|enum|inet|interval"
              + "|macaddr|numeric|oid|text|time\\w*|uuid)_ops";
      case LTREE ->
          "ltree_r?isparent|nlevel|subltree|subpath|index|text2ltree|ltree2text|lca|gist__?ltree_ops";
      case UNACCENT -> "unaccent";
      case CUBE -> "cube(_\\w+)?|distance_(taxicab|chebyshev)|gist_cube_ops";
      case EARTHDISTANCE ->
          "earth(_distance|_box)?|sec_to_gc|gc_to_sec|ll_to_earth|latitude|longitude|geo_distance";
      case FUZZYSTRMATCH ->
          "(text_)?soundex|difference|levenshtein(_less_equal)?|d?metaphone|dmetaphone_alt|daitch_mokotoff";
      case INTARRAY -> "icount|sort(_asc|_desc)?|uniq|idx|subarray|intset|gi(n|st)__int(big)?_ops";
      case CITEXT -> "citext_\\w+";
      case HSTORE ->
          "(\\w+_)?hstore(_\\w+)?|hs_(concat|contains|contained)|[as](keys|vals)|each|delete|fetchval"
              + "|slice(_array)?|exist|isexists|exists_(any|all)|(is)?defined|tconvert"
              + "|populate_record";
      case PG_STAT_STATEMENTS -> "pg_stat_statements_reset";
      case PG_TRGM ->
          "(strict_word_|word_)?similarity|show_trgm|(show|set)_limit|gi(n|st)_trgm_ops";
      case PGCRYPTO -> "digest|hmac|crypt|gen_salt|gen_random_bytes";
      case PLPGSQL, TIMESCALEDB -> "";
      case POSTGIS ->
          "geometry(type)?|geography|box[23]d|geomfromewk[bt]|postgis_\\w+"
              + "|gist_geography_ops|gist_geometry_ops_2d|st_(?!knn|ontopof)[a-z\\d]+";
      case UUID_OSSP -> "uuid_(generate_\\w+|nil|ns_\\w+)";
      case VECTOR ->
          "(vector|halfvec|sparsevec)_\\w+|bit_(hamming|jaccard)_ops|l2_norm(alize)?|inner_product"
              + "|(l1|l2|cosine|hamming|jaccard)_distance|binary_quantize|subvector";
    };
  }

  /// Returns the schema in which a built-in type is listed: that of its extension if that is
  /// installed, and otherwise `pg_catalog`.
  public static Namespace schemaOf(Schema schema, SqlType type) {
    ExtensionKind kind = of(type);
    Entry entry = kind == null ? null : kind.find(schema);
    return entry == null ? Namespace.PG_CATALOG : schema.namespace(entry);
  }

  /// Returns the name in SQL.
  public String sqlName() {
    return sqlName;
  }

  /// Returns the names of the types.
  public Set<String> types() {
    return types;
  }

  /// Returns the version whose behaviour Varve has.
  public String version() {
    return version;
  }

  /// Returns the comment that a new installation has.
  public String description() {
    return description;
  }

  /// Returns whether a database has the extension.
  public boolean isIn(Catalog catalog, int database) {
    return catalog.find(InstalledExtension.key(database, sqlName)) != null;
  }

  /// Returns the entry that records the installation, or null.
  public @Nullable Entry find(Schema schema) {
    return schema.catalog().find(InstalledExtension.key(schema.path().database(), sqlName));
  }

  /// Returns the schema of the extension's objects, which is `public` unless it is installed in
  /// another one.
  public Namespace home(Schema schema) {
    Entry entry = find(schema);
    if (entry != null) {
      return schema.namespace(entry);
    }
    Namespace usual = this == PLPGSQL ? null : schema.findNamespace(Namespace.PUBLIC.name());
    return usual == null ? Namespace.PG_CATALOG : usual;
  }

  /// Returns whether a schema can qualify the names of extensions' functions and operator classes.
  public static boolean isAnyIn(Schema schema, String name) {
    return Stream.of(values()).anyMatch(kind -> kind.home(schema).name().equals(name));
  }
}
