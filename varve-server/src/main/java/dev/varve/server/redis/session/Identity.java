package dev.varve.server.redis.session;

import dev.varve.server.auth.User;
import dev.varve.server.command.Texts;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A user with the credentials that it had at one time. Whoever has checked those credentials can
/// open further sessions without the password, until the user is disabled or deleted or loses a
/// password.
///
/// @threads safe
public final class Identity {
  private final Service service;
  private final User user;

  private Identity(Service service, User user) {
    this.service = service;
    this.user = user;
  }

  /// Looks up a user. This checks no password.
  public static CompletableFuture<Optional<Identity>> find(Service service, String name) {
    // Nothing is committed, so this also works while a cluster has no leader.
    return CompletableFuture.supplyAsync(
        () ->
            Optional.ofNullable(service.users.find(Texts.wire(name)))
                .map(user -> new Identity(service, user)),
        service.shard);
  }

  public String name() {
    return SqlPrincipal.sqlName(user.name());
  }

  /// Returns whether the user needs no password.
  public boolean isOpen() {
    return user.isOpen();
  }

  /// Returns whether the credentials still hold, as the shard last saw them.
  public boolean isValid() {
    return isValid(service.users.cached(user.name()));
  }

  private boolean isValid(@Nullable User now) {
    return !ConnectionCommands.isRevoked(user, now);
  }

  /// Logs a session in, or out if the credentials no longer hold. Runs on the shard's thread.
  boolean applyTo(ClientSession session) {
    session.loggedIn = isValid(service.users.find(user.name()));
    if (session.loggedIn) {
      session.user = user.name();
    }
    return session.loggedIn;
  }
}
