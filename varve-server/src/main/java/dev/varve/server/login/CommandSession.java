package dev.varve.server.login;

import dev.varve.server.command.Args;
import dev.varve.server.reply.Reply;
import java.util.concurrent.CompletableFuture;

/// Runs commands without a socket. Users, limits and the audit log apply as usual.
///
/// @threads safe; futures complete on server threads, so their callbacks must not block
public interface CommandSession extends AutoCloseable {
  /// Returns `OK` or an error. Not needed if the default user has no password.
  default CompletableFuture<Reply> login(String user, String password) {
    return execute(Args.of("AUTH", user, password));
  }

  /// Runs a command that has exactly one reply. Errors are replies too.
  CompletableFuture<Reply> execute(Args args);

  @Override
  void close();
}
