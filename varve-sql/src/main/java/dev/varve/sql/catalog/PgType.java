package dev.varve.sql.catalog;

import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.DomainType;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import dev.varve.sql.type.range.MultirangeType;
import dev.varve.sql.type.range.RangeType;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A type as PostgreSQL's clients name it.
///
/// @param typeName the name in `pg_type`
/// @param length the size of the binary format, or -1 if it varies
public record PgType(int oid, String typeName, int length, SqlType type) {
  /// The identifier of the pseudo-type `"any"`.
  public static final long ANY = 2276;

  /// The identifier of the pseudo-type `internal`.
  public static final long INTERNAL = 2281;

  /// The names of the types that only appear in signatures, by their identifiers.
  public static final Map<Long, String> PSEUDO = pseudo();

  /// Types that Varve reads as another, unless it has a type of that identifier.
  private static final List<PgType> ALIASES =
      List.of(
          new PgType(600, "point", 16, SqlType.POINT),
          new PgType(1043, "varchar", -1, SqlType.TEXT),
          new PgType(1015, "_varchar", -1, SqlType.TEXT.array()));

  private static final Map<Long, PgType> BY_OID = new LinkedHashMap<>();

  static {
    Types.all().forEach(type -> add(describe(type)));
    ALIASES.forEach(PgType::add);
    Types.all().stream()
        .filter(type -> type.definition().identity().arrayOid() != 0)
        .forEach(type -> add(describe(type.array())));
  }

  private static Map<Long, String> pseudo() {
    Map<Long, String> names =
        new TreeMap<>(
            Map.of(
                705L,
                "unknown",
                2275L,
                "cstring",
                ANY,
                "any",
                2277L,
                "anyarray",
                2278L,
                "void",
                2279L,
                "trigger",
                INTERNAL,
                "internal",
                2283L,
                "anyelement",
                2776L,
                "anynonarray",
                3500L,
                "anyenum"));
    names.keySet().removeIf(oid -> Types.find(oid.intValue()) != null);
    PseudoType.IN_SIGNATURES.forEach(
        type -> names.put((long) type.definition().identity().oid(), type.name()));
    return Collections.unmodifiableMap(names);
  }

  private static void add(PgType type) {
    BY_OID.putIfAbsent((long) type.oid, type);
  }

  private static PgType describe(SqlType type) {
    DataType.Identity identity = type.definition().identity();
    return new PgType(identity.oid(), identity.name(), identity.length(), type);
  }

  /// Returns the built-in types and their arrays.
  public static List<PgType> values() {
    return List.copyOf(BY_OID.values());
  }

  /// Returns the start of the names of the type's [TypeRoutines].
  public String functionPrefix() {
    if (typeName.startsWith("_")) {
      return "array_";
    }
    if (typeName.equals("money")) {
      return "cash_";
    }
    if (typeName.equals("polygon")) {
      return "poly_";
    }
    if (type.definition() instanceof MultirangeType) {
      return "multirange_";
    }
    if (type.definition() instanceof RangeType) {
      return "range_";
    }
    return typeName.matches(
            "jsonb?|jsonpath|date|time.*|interval|numeric|uuid|record|point|inet|cidr|(var)?bit|macaddr8?|xml|box|circle|line|lseg|path|pg_.*|vector|hstore|ltree|lquery|ltxtquery|void|trigger|.*range")
        ? typeName + "_"
        : typeName;
  }

  /// Returns the type of a column that is declared with this one. A parameter has [#type], which is
  /// `text` for `varchar`.
  public SqlType declared() {
    return typeName.endsWith("varchar") && oid < Oids.FIRST
        ? SqlType.named(typeName, List.of())
        : type;
  }

  /// Returns the built-in type with this identifier, or null.
  public static @Nullable PgType find(long oid) {
    return BY_OID.get(oid);
  }

  /// Returns the entry of a type or domain.
  public static PgType of(SqlType type) {
    DomainType domain = type.domain();
    if (domain != null) {
      return new PgType(domain.oid(), domain.name(), type.definition().identity().length(), type);
    }
    if (CollatedType.plain(type) != type) {
      return of(CollatedType.plain(type));
    }
    PgType known = find(type.definition().oid(type));
    return known != null && known.type.isSame(type)
        ? known
        : type.kind() == SqlType.Kind.NULL ? of(SqlType.TEXT) : describe(type.unconstrained());
  }

  /// Returns the type modifier, or -1.
  public static int modifier(SqlType type) {
    return type.domain() != null ? -1 : type.definition().modifier(type);
  }

  /// Returns the name as `format_type` writes it.
  ///
  /// @param modifier -1 for a type without one, or less if it is not known
  public String format(long modifier) {
    if (type.domain() != null) {
      return type.domain().name();
    }
    if (modifier >= 0) {
      return type.definition().standardName(type.definition().withModifier((int) modifier));
    }
    return switch (typeName) {
      case "bpchar", "_bpchar" ->
          (modifier == -1 ? "bpchar" : "character") + (type.isArray() ? "[]" : "");
      case "bit", "_bit" -> (modifier == -1 ? "\"bit\"" : "bit") + (type.isArray() ? "[]" : "");
      case "varchar" -> "character varying";
      case "_varchar" -> "character varying[]";
      default ->
          oid == type.definition().identity().oid()
              ? type.definition().standardName(type)
              : typeName;
    };
  }
}
