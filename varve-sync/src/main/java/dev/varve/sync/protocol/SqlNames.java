package dev.varve.sync.protocol;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// Quotes names and texts for SQL, and finds a table by the names that a message carries.
public final class SqlNames {
  /// The schema in which a base keeps its state.
  public static final String OWN_SCHEMA = "varve_sync";

  private SqlNames() {}

  public static String name(String text) {
    return '"' + text.replace("\"", "\"\"") + '"';
  }

  public static String literal(String text) {
    return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
  }

  public static @Nullable Table find(Schema schema, String namespace, String name) {
    return schema.findNamespace(namespace) == null
        ? null
        : schema.unchecked().findTable(new Name(namespace, name, -1));
  }

  /// Throws if the tables of a schema cannot be synced.
  public static void requireOrdinary(String schema) {
    if (schema.equals(OWN_SCHEMA)
        || schema.startsWith("pg_")
        || schema.equals("information_schema")) {
      throw new SqlException(
          SqlState.RESERVED_NAME,
          "tables in the schema " + Names.quote(schema) + " cannot be synced");
    }
  }
}
