package dev.varve.sql.catalog;

import dev.varve.sql.type.DataType;
import dev.varve.sql.type.DomainType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A type as PostgreSQL's clients name it.
///
/// @param typeName the name in `pg_type`
/// @param length the size of the binary format, or -1 if it varies
public record PgType(int oid, String typeName, int length, SqlType type) {
  /// Types that Varve reads as another, unless it has a type of that identifier.
  private static final List<PgType> ALIASES =
      List.of(
          new PgType(26, "oid", 4, SqlType.BIGINT),
          new PgType(600, "point", 16, SqlType.POINT),
          new PgType(1043, "varchar", -1, SqlType.TEXT),
          new PgType(1015, "_varchar", -1, SqlType.TEXT.array()));

  private static final Map<Long, PgType> BY_OID = new LinkedHashMap<>();

  static {
    Types.all().forEach(type -> add(describe(type)));
    ALIASES.forEach(PgType::add);
    Types.all().forEach(type -> add(describe(type.array())));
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

  /// Returns the names that `pg_type.typinput` can have.
  public static List<String> inputFunctions() {
    return Stream.concat(
            Stream.of("domain_in", "enum_in", "record_in"),
            BY_OID.values().stream().map(PgType::inputFunction))
        .distinct()
        .toList();
  }

  String inputFunction() {
    return type.isArray() ? "array_in" : typeName + "in";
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
  public String format(long modifier) {
    if (type.domain() != null) {
      return type.domain().name();
    }
    if (modifier >= 0) {
      return type.definition().standardName(type.definition().withModifier((int) modifier));
    }
    return switch (typeName) {
      case "varchar" -> "character varying";
      case "_varchar" -> "character varying[]";
      default ->
          oid == type.definition().identity().oid()
              ? type.definition().standardName(type)
              : typeName;
    };
  }
}
