package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A type as written, in lower case with single spaces: `double precision`, or `decimal` with the
/// arguments 10 and 2.
///
/// @param schema null if the name has none, or if that is `pg_catalog`
/// @param array whether brackets or `ARRAY` follow
public record TypeName(
    @Nullable String schema,
    String name,
    List<Integer> arguments,
    boolean array,
    int position,
    @Nullable Name collation) {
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
