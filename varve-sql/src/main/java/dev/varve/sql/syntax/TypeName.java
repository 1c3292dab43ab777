package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A type as written, in lower case with single spaces: `double precision`, or `decimal` with the
/// arguments 10 and 2.
///
/// @param schema null if the name has none, or if that is `pg_catalog` and no user's type can hide
///   it
/// @param array whether brackets or `ARRAY` follow
public record TypeName(
    @Nullable String schema,
    String name,
    List<Integer> arguments,
    boolean array,
    int position,
    @Nullable Name collation) {
  /// PostgreSQL's types that yield to a user's type or table of the same name.
  public static final Set<String> YIELDING =
      Set.of(
          "box",
          "circle",
          "line",
          "lseg",
          "macaddr8",
          "path",
          "pg_snapshot",
          "polygon",
          "txid_snapshot",
          "xml");

  /// Creates a name without `COLLATE`.
  public TypeName(
      @Nullable String schema, String name, List<Integer> arguments, boolean array, int position) {
    this(schema, name, arguments, array, position, null);
  }

  /// Creates the name of a built-in type that is no array.
  public TypeName(String name, List<Integer> arguments, int position) {
    this(null, name, arguments, false, position);
  }

  /// Returns the built-in type of this name, or throws.
  public SqlType builtIn() {
    try {
      SqlType type = SqlType.named(schema == null ? name : schema + "." + name, arguments);
      return array ? type.array() : type;
    } catch (SqlException e) {
      throw e.at(position);
    }
  }
}
