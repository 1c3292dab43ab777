package dev.varve.server.login;

import static java.util.Objects.requireNonNull;

import dev.varve.server.auth.Logins;
import dev.varve.server.auth.User;
import dev.varve.server.command.Texts;
import dev.varve.server.config.Setting;
import dev.varve.server.service.Service;
import dev.varve.server.sql.Principal;
import dev.varve.server.sql.SessionState;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A client whose statements run outside the shard. It still counts toward the server's limits and
/// statistics, appears in `CLIENT LIST`, and is closed by `CLIENT KILL` and `ACL DELUSER`.
///
/// @threads one at a time; methods may block
public final class SqlConnection implements AutoCloseable {
  private final Service service;
  private final ListedClient client;
  private String storedName = User.DEFAULT;
  private int roleId;

  /// Opens a session, or throws `CommandException` if there are `max-clients` already.
  ///
  /// @param stop asks the connection to close after its current reply; must not block
  /// @param abort closes it at once; must not block
  public SqlConnection(
      Service service,
      Clients clients,
      InetSocketAddress remote,
      InetSocketAddress local,
      Runnable stop,
      Runnable abort) {
    this.service = service;
    client = clients.list(remote, local, stop, abort);
  }

  /// Returns the user with this name, which holds one byte per character, or null.
  public @Nullable User findUser(String name) {
    return service
        .shard
        .call(() -> Optional.ofNullable(service.users.find(name)))
        .join()
        .orElse(null);
  }

  /// Returns the SQL role with this name if it may log in, or null.
  public @Nullable Role findRole(String name) {
    Role role = service.sql().findRole(name);
    return role != null && role.is(Role.Attribute.LOGIN) && !role.is(Role.Attribute.EXTERNAL)
        ? role
        : null;
  }

  /// Returns whether anyone can log in as an administrator without a password.
  public boolean isOpen() {
    return requireNonNull(findUser(User.DEFAULT)).isOpen()
        && new SqlPrincipal(service, client, User.DEFAULT, 0).role()
            == Principal.Role.ADMINISTRATOR;
  }

  /// Checks credentials under the limit on failed logins, and records the outcome.
  ///
  /// @param user the result of [#findUser]; a login fails if its credentials have changed since
  /// @param role the id of the SQL role with this name if there is no such user, or else 0
  public Logins.Outcome logIn(String name, @Nullable User user, int role, BooleanSupplier check) {
    roleId = role;
    Logins.Outcome checked =
        CompletableFuture.supplyAsync(
                () -> service.logins.attempt(client.remote().getAddress(), name, check),
                service.passwordWorker)
            .join();
    return service
        .shard
        .call(() -> {
          if (checked != Logins.Outcome.ACCEPTED
              || (role == 0 && User.isRevoked(user, service.users.find(name)))) {
            client.loginRefused(
                user == null && role == 0 ? "(unknown)" : name, checked == Logins.Outcome.LIMITED);
            return checked == Logins.Outcome.LIMITED ? checked : Logins.Outcome.REJECTED;
          }
          enter(name, "postgresql");
          service.audit.record("login", name, Texts.address(client.remote()), "postgresql", "ok");
          return checked;
        })
        .join();
  }

  /// Continues an earlier login. Returns false if its credentials no longer hold.
  public boolean resume(Identity identity, String library) {
    return CompletableFuture.supplyAsync(
            () -> {
              boolean holds = identity.holdsNow();
              if (holds) {
                enter(identity.storedName(), library);
              }
              return holds;
            },
            service.shard)
        .orTimeout(30, TimeUnit.SECONDS)
        .join();
  }

  /// Continues a login that another node of the cluster has checked.
  ///
  /// @throws SqlException if the user has been deleted since
  public void assume(SessionState state, String library) {
    String name = Texts.wire(state.user());
    roleId = state.roleId();
    boolean known =
        CompletableFuture.supplyAsync(
                () -> {
                  if (roleId == 0 && service.users.find(name) == null) {
                    return false;
                  }
                  enter(name, library);
                  return true;
                },
                service.shard)
            .orTimeout(30, TimeUnit.SECONDS)
            .join();
    if (!known) {
      throw new SqlException(
          SqlState.INVALID_AUTHORIZATION_SPECIFICATION, "the session's user no longer exists");
    }
  }

  private void enter(String name, String library) {
    storedName = name;
    client.loggedIn(name, roleId != 0, library);
  }

  /// Throws after a login if the session is beyond `max-clients` and its user has no reserve.
  public void requireWithinLimit() {
    long over =
        service.stats().connectedClients.get() - service.config().number(Setting.MAX_CLIENTS);
    if (over > 0
        && (over > service.config().number(Setting.RESERVED_CLIENTS)
            || !service.sql().isAdministrator(principal()))) {
      service.refused(client.remote(), "max-clients");
      throw new SqlException(SqlState.TOO_MANY_CONNECTIONS, "the server has reached max-clients");
    }
  }

  /// Returns the user after a login.
  public Principal principal() {
    return new SqlPrincipal(service, client, storedName, roleId);
  }

  /// Counts memory toward `max-client-buffer` and `max-total-buffer`, or releases it if the number
  /// is negative.
  ///
  /// @throws SqlException with SQLSTATE 53200 if it does not fit
  public void charge(long bytes) {
    SqlPrincipal.charge(client, bytes);
  }

  /// Counts a small buffer without which the client could not be told of an error. Past a limit, a
  /// client is disconnected.
  public void chargeEssential(long bytes) {
    client.account().add(bytes);
  }

  /// Records a statement that began at this `System.nanoTime`.
  public void record(String sql, long began, boolean failed) {
    client.record(sql, began, failed);
  }

  @Override
  public void close() {
    client.disconnected();
  }
}
