package dev.varve.server.sql;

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

  /// Returns whether the server has a user with this name.
  boolean knows(String user);

  /// Records an event in the audit log.
  void audit(String event, String detail, String outcome);

  /// Counts a reply toward the client's buffers, or releases it if the number is negative. Throws
  /// SQLSTATE 53200 if it does not fit.
  default void charge(long bytes) {}
}
