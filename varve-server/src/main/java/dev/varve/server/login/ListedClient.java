package dev.varve.server.login;

import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.flow.Buffers;
import dev.varve.sql.function.RedisAccess;
import dev.varve.sql.storage.StatementContext;
import java.net.InetSocketAddress;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// A SQL client's entry among the [Clients], and its way to the commands and keys of the server.
///
/// @threads safe, unless a method says otherwise
public interface ListedClient {
  InetSocketAddress remote();

  InetSocketAddress local();

  /// Returns the account of the client's buffers.
  Buffers.Account account();

  /// Shows the client as logged in. Call it on the shard's thread.
  ///
  /// @param user the name, with one byte per character
  /// @param isSqlRole whether that names a SQL role, which has no ACL user
  /// @param library the name of the client's library in the list
  void loggedIn(String user, boolean isSqlRole, String library);

  /// Counts and logs a failed login. Call it on the shard's thread.
  ///
  /// @param limited whether the client's address has had too many of them
  void loginRefused(String user, boolean limited);

  /// Records a statement that began at this `System.nanoTime`, for statistics and the slow log.
  void record(String sql, long began, boolean failed);

  /// Returns whether a user's ACL rules allow a command, given with its subcommand and keys.
  boolean allows(User user, Args command);

  /// Returns the rows of a table function that reads keys. Without a user, none may be read.
  Iterator<@Nullable Object[]> readKeys(
      StatementContext statement,
      @Nullable User user,
      RedisAccess.Source source,
      long database,
      byte[] key,
      @Nullable String option);

  /// Closes the client's connection soon.
  void kill();

  /// Reports, exactly once, that the connection is closed.
  void disconnected();
}
