package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Ddl;
import org.jspecify.annotations.Nullable;

/// The user on whose behalf a session runs statements.
public interface Caller {
  /// The application itself, which may do anything.
  Caller EMBEDDED =
      new Caller() {
        @Override
        public String user() {
          return Role.DEFAULT;
        }

        @Override
        public boolean isAdministrator() {
          return true;
        }

        @Override
        public boolean awaitsDurability() {
          return false;
        }
      };

  /// Returns the user's name.
  String user();

  /// Returns whether the user needs no privileges.
  boolean isAdministrator();

  /// Returns the users that are defined outside SQL.
  default Accounts accounts() {
    return Accounts.EMBEDDED;
  }

  /// Returns whether the session notes what it reads, so that it can wait until that is durable.
  default boolean awaitsDurability() {
    return true;
  }

  /// Throws if the caller could not deliver a row of `RETURNING`. The statement then fails before
  /// its changes commit.
  default void checkReturned(@Nullable Object[] row) {}

  /// Reports a schema change that a routine has attempted, for an audit log.
  default void routineDefined(Ddl statement, String sql, boolean succeeded) {}
}
