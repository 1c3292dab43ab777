package dev.varve.sql.setting;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// A message to the client that does not make its statement fail.
///
/// @param code the SQLSTATE's five characters; a routine can use one that [SqlState] lacks
public record Notice(
    Level level,
    SqlState state,
    String message,
    @Nullable String detail,
    @Nullable String hint,
    String code) {
  /// Creates a notice without a hint.
  public Notice(Level level, SqlState state, String message, @Nullable String detail) {
    this(level, state, message, detail, null, state.code());
  }

  /// The severities that `client_min_messages` knows, in ascending order.
  public enum Level {
    DEBUG5,
    DEBUG4,
    DEBUG3,
    DEBUG2,
    DEBUG1,
    DEBUG,
    LOG,
    INFO,
    NOTICE,
    WARNING,
    ERROR
  }

  /// Returns a notice, such as that `IF EXISTS` skipped an object.
  public static Notice of(String message) {
    return of(SqlState.SUCCESSFUL_COMPLETION, message);
  }

  /// Returns a notice with a SQLSTATE.
  public static Notice of(SqlState state, String message) {
    return new Notice(Level.NOTICE, state, message, null);
  }

  /// Returns the notice that a role was created because a dump names it.
  public static Notice ofRestoredRole(String name) {
    return of("role " + Names.quote(name) + " was created without login; ALTER ROLE can allow one");
  }

  /// Returns a warning of a likely mistake.
  public static Notice warning(SqlState state, String message) {
    return new Notice(Level.WARNING, state, message, null);
  }
}
