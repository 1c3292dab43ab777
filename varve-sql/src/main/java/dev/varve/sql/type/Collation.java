package dev.varve.sql.type;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A named order of text.
///
/// @param id of the catalog entry, or 0 for a built-in collation
/// @param locale as ICU or the C library names it; `C` for the order of code points
/// @param deterministic whether only identical texts are equal
public record Collation(int id, String name, String locale, boolean deterministic) {
  /// The collation of text that has none of its own.
  public static final Collation DEFAULT = new Collation(0, "default", "C", true);

  /// The collations that order by code point, with PostgreSQL's object identifiers.
  public static final Map<String, Integer> BY_CODE_POINT =
      Map.of(
          "default",
          100,
          "C",
          950,
          "POSIX",
          951,
          "ucs_basic",
          962,
          "pg_c_utf8",
          811,
          "pg_unicode_fast",
          6411,
          "C.utf8",
          12_359,
          "C.UTF-8",
          12_358);

  private static final int UNICODE_OID = 963;
  private static final int FIRST_LOCALE_OID = 12_360;

  private static final class BuiltIn {
    static final Map<String, Collation> ALL = load();
  }

  private static Map<String, Collation> load() {
    Map<String, Collation> all = new LinkedHashMap<>();
    BiConsumer<String, String> add =
        (name, locale) -> all.put(name, new Collation(0, name, locale, true));
    add.accept("und-x-icu", "und");
    for (String region : TextOrder.REGIONS) {
      String language = region.substring(0, 2);
      add.accept(language + "-x-icu", language);
      add.accept(region.replace('_', '-') + "-x-icu", region.replace('_', '-'));
      Stream.of("", ".utf8", ".UTF-8")
          .forEach(suffix -> add.accept(region + suffix, region + ".utf8"));
    }
    add.accept("unicode", "und");
    new TreeSet<>(BY_CODE_POINT.keySet()).forEach(name -> add.accept(name, "C"));
    return all;
  }

  /// Returns the built-in collations.
  public static List<Collation> builtIn() {
    return List.copyOf(BuiltIn.ALL.values());
  }

  /// Returns the built-in collation with this name, or null.
  public static @Nullable Collation named(String name) {
    return BuiltIn.ALL.get(name);
  }

  /// Returns the collation of a string type or of its elements, or null for any other type.
  public static @Nullable Collation of(SqlType type) {
    SqlType named = type.isArray() ? type.element() : type;
    return named.definition() instanceof CollatedType collated
        ? collated.collation()
        : named.isString() ? DEFAULT : null;
  }

  /// Returns the object identifier of a built-in collation.
  public int builtInOid() {
    Integer known = BY_CODE_POINT.get(name);
    if (known != null) {
      return known;
    }
    return name.equals("unicode") ? UNICODE_OID : FIRST_LOCALE_OID + builtIn().indexOf(this);
  }

  /// Returns whether text is ordered by code point.
  public boolean isByCodePoint() {
    return locale.matches("C|POSIX|C\\.(?i:utf-?8)|PG_UNICODE_FAST");
  }

  /// Returns a string type, or an array of one, with this collation.
  public SqlType apply(SqlType type) {
    Collation present = of(type);
    if (present == null) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH, "collations are not supported by type " + type);
    }
    if (present.equals(this) || (present.isByCodePoint() && isByCodePoint())) {
      return type;
    }
    if (type.isArray() && type.domain() == null) {
      return apply(type.element()).array();
    }
    if (type.domain() != null
        || !(type.kind() == SqlType.Kind.TEXT || type.definition() instanceof CollatedType)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "only text and varchar can have the collation "
              + Names.quote(name)
              + "; use one of them instead of "
              + type);
    }
    return (isByCodePoint() ? SqlType.TEXT : new CollatedType(this).type())
        .with(type.precision(), type.scale());
  }

  /// Returns the only collation among some types that differs from the default, or null.
  public static @Nullable Collation among(List<SqlType> types) {
    List<Collation> found =
        types.stream()
            .flatMap(type -> Stream.ofNullable(of(type)))
            .filter(each -> !each.isByCodePoint())
            .distinct()
            .toList();
    return found.size() == 1 ? found.getFirst() : null;
  }

  /// Gives plain text, or an array of it, a collation. Any other type stays as it is.
  public static SqlType inherited(SqlType type, @Nullable Collation collation) {
    SqlType named = type.isArray() ? type.element() : type;
    return collation != null
            && named.kind() == SqlType.Kind.TEXT
            && named.domain() == null
            && type.domain() == null
        ? collation.apply(type)
        : type;
  }
}
