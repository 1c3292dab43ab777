package dev.varve.sql.catalog;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The user on whose behalf a session runs statements.
public interface Caller {
  /// The application itself, which may do anything.
  Caller EMBEDDED =
      new Caller() {
        @Override
        public String user() {
          return "default";
        }

        @Override
        public boolean isAdministrator() {
          return true;
        }

        @Override
        public Map<String, String> settings() {
          return Map.of();
        }
      };

  /// Returns the user's name.
  String user();

  /// Returns whether the user needs no privileges.
  boolean isAdministrator();

  /// Returns the connection's settings, for `current_setting` and `pg_settings`.
  Map<String, String> settings();

  /// Throws if the caller could not deliver a row of `RETURNING`. The statement then fails before
  /// its changes commit.
  default void checkReturned(@Nullable Object[] row) {}
}
