package dev.varve.sql.catalog;

import java.util.List;

/// The users that are defined outside SQL: a server's ACL users. Each is also a role.
///
/// @threads safe
public interface Accounts {
  /// An account's level of access to SQL.
  enum Access {
    /// There is no such account.
    ABSENT,
    NONE,
    USER,
    ADMINISTRATOR
  }

  /// The accounts of work that belongs to no session.
  Accounts EMBEDDED =
      new Accounts() {
        @Override
        public Access access(String name) {
          return name.equals(Role.DEFAULT) ? Access.ADMINISTRATOR : Access.ABSENT;
        }

        @Override
        public List<String> names() {
          return List.of(Role.DEFAULT);
        }

        @Override
        public boolean isInProcess() {
          return true;
        }
      };

  /// Returns what the account with this name may do.
  Access access(String name);

  /// Returns the names of all accounts.
  List<String> names();

  /// Returns whether the session belongs to the application itself, and not to a server.
  default boolean isInProcess() {
    return false;
  }

  /// Returns the cost of new password verifiers.
  default int scramIterations() {
    return 16_384;
  }
}
