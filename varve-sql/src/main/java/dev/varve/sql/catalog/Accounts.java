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

  /// Without a server there is only the application. The store may have other accounts, which a
  /// server has defined.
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
      };

  /// Returns what the account with this name may do.
  Access access(String name);

  /// Returns the names of all accounts.
  List<String> names();

  /// Returns the cost of new password verifiers.
  default int scramIterations() {
    return 16_384;
  }
}
