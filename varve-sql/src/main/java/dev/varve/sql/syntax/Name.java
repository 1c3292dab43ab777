package dev.varve.sql.syntax;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An identifier, folded to lower case unless it was quoted.
///
/// @param schema the schema that was written before the name of a table, type or the like
public record Name(@Nullable String schema, String text, int position) {
  /// Creates a name without a schema.
  public Name(String text, int position) {
    this(null, text, position);
  }

  /// Reads a name that is given as a string, in which it may be qualified and quoted.
  public static Name parse(String text) {
    List<String> parts = Identifiers.split(text, '.');
    if (parts.isEmpty() || parts.size() > 3 || parts.contains("")) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "invalid name syntax: " + Names.quote(text));
    }
    return new Name(parts.size() > 1 ? parts.get(parts.size() - 2) : null, parts.getLast(), -1);
  }

  /// Returns the name with its schema, if any, for messages.
  public String qualified() {
    return schema == null ? text : schema + "." + text;
  }

  /// Returns the name with its schema, if any, as SQL text.
  public String sql() {
    return (schema == null ? "" : Parser.quote(schema) + ".") + Parser.quote(text);
  }
}
