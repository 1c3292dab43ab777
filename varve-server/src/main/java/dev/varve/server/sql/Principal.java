package dev.varve.server.sql;

import dev.varve.sql.catalog.Accounts;
import dev.varve.sql.txn.Activity;

/// The user of a SQL session, as the server knows it.
public interface Principal {
  /// What the user's ACL rules allow.
  enum Role {
    NONE,
    USER,
    ADMINISTRATOR
  }

  /// Returns the user's name.
  String name();

  /// Returns the role under the current rules.
  Role role();

  /// Notes the client's connection, if it has one.
  default void describeTo(Activity activity) {}

  /// Returns the server's users.
  Accounts accounts();

  /// Returns the id of the SQL role that logged in, or 0 if it was a user of the server.
  default int roleId() {
    return 0;
  }

  /// Records an event in the audit log.
  void audit(String event, String detail, String outcome);

  /// Counts a reply toward the client's buffers, or releases it if the number is negative. Throws
  /// SQLSTATE 53200 if it does not fit.
  default void charge(long bytes) {}
}
