package dev.varve.sql.syntax;

import org.jspecify.annotations.Nullable;

/// An identifier, folded to lower case unless it was quoted.
///
/// @param schema the schema that was written before the name of a table, type or the like
public record Name(@Nullable String schema, String text, int position) {
  /// Creates a name without a schema.
  public Name(String text, int position) {
    this(null, text, position);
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
