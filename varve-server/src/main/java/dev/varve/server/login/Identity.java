package dev.varve.server.login;

import dev.varve.server.auth.User;
import dev.varve.server.command.Texts;
import dev.varve.server.service.Service;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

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
    return !User.isRevoked(user, service.users.cached(user.name()));
  }

  /// Returns whether the credentials still hold. Call it on the shard's thread.
  public boolean holdsNow() {
    return !User.isRevoked(user, service.users.find(user.name()));
  }

  /// Returns the name with one byte per character.
  public String storedName() {
    return user.name();
  }
}
