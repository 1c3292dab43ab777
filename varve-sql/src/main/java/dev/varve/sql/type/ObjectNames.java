package dev.varve.sql.type;

import org.jspecify.annotations.Nullable;

/// Translates between the names of objects and their identifiers, as one session sees them.
public interface ObjectNames {
  /// Returns the identifier of the object with this name, or throws.
  long oid(ObjectIdType kind, String name);

  /// Returns the name of an object as SQL text, or null if there is none.
  @Nullable String name(ObjectIdType kind, long oid);

  /// Returns the identifier of a user's text search configuration, or 0 if there is none.
  long searchConfiguration(String name);

  /// Returns the name of a user's text search configuration or of an extension's dictionary as SQL
  /// text, or null.
  @Nullable String searchObject(long oid);
}
