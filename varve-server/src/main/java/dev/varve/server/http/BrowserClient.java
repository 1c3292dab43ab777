package dev.varve.server.http;

import dev.varve.server.login.Identity;
import dev.varve.server.login.SqlConnection;
import dev.varve.server.reply.CommandException;
import dev.varve.server.service.Service;
import dev.varve.server.sql.Principal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;

/// Makes something that a browser keeps open, such as a SQL session, a client of the server. It
/// then counts toward `max-clients`, appears in `CLIENT LIST`, and is ended by `CLIENT KILL` and
/// `ACL DELUSER`.
///
/// @threads safe
final class BrowserClient<T> {
  private final SqlConnection connection;
  private final T resource;

  /// Completes when the client is closed, which the server may do before it is open.
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  /// @param library the name that `CLIENT LIST` shows
  /// @param interrupt stops the running work; must not block
  /// @param release runs afterwards on a worker, and may block
  BrowserClient(
      Service service,
      Identity user,
      Peer peer,
      String library,
      Function<Principal, T> open,
      Consumer<T> interrupt,
      Consumer<T> release) {
    try {
      connection = peer.connect(this::close);
    } catch (CommandException full) {
      throw new Rejection(503, String.valueOf(full.getMessage()));
    }
    try {
      if (!connection.resume(user, library)) {
        throw Peer.signedOut();
      }
      resource = open.apply(connection.principal());
    } catch (RuntimeException e) {
      connection.close();
      throw e;
    }
    var _ =
        closed.thenRun(() -> {
          interrupt.accept(resource);
          Runnable cleanup =
              () -> {
                try (SqlConnection _ = connection) {
                  release.accept(resource);
                }
              };
          try {
            service.sql().workers().execute(cleanup);
          } catch (RejectedExecutionException _) {
            // The server has stopped all work, so this does not block.
            cleanup.run();
          }
        });
  }

  /// Returns what was opened, even after it is closed.
  T get() {
    return resource;
  }

  SqlConnection connection() {
    return connection;
  }

  boolean isClosed() {
    return closed.isDone();
  }

  /// Does not wait.
  void close() {
    closed.complete(true);
  }
}
