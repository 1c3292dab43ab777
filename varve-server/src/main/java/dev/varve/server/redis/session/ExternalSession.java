package dev.varve.server.redis.session;

import static java.util.Objects.requireNonNull;

import dev.varve.server.auth.Logins;
import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Texts;
import dev.varve.server.config.Setting;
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
public final class ExternalSession implements AutoCloseable {
  private final Service service;
  private final ClientSession session;
  private final CommandTable.Entry entry;
  private int roleId;

  /// Opens a session, or throws `CommandException` if there are `max-clients` already.
  ///
  /// @param stop asks the connection to close after its current reply; must not block
  /// @param abort closes it at once; must not block
  public ExternalSession(
      Service service,
      InetSocketAddress remote,
      InetSocketAddress local,
      Runnable stop,
      Runnable abort) {
    this.service = service;
    entry = requireNonNull(service.commands.named(SqlCommands.RUN));
    session =
        service.openWithReserve(
            new Transport() {
              @Override
              public void send(Output output) {
                if (output.isLast()) {
                  stop.run();
                }
              }

              @Override
              public void resumeInput() {}

              @Override
              public void abort() {
                abort.run();
              }
            },
            remote,
            local);
    // The connection enforces the timeouts itself, since only it knows when it is idle.
    service.shard.execute(() -> session.offloaded = true);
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
    Role role = service.sql.findRole(name);
    return role != null && role.is(Role.Attribute.LOGIN) && !role.is(Role.Attribute.EXTERNAL)
        ? role
        : null;
  }

  /// Returns whether anyone can log in as an administrator without a password.
  public boolean isOpen() {
    return requireNonNull(findUser(User.DEFAULT)).isOpen()
        && new SqlPrincipal(session, User.DEFAULT).role() == Principal.Role.ADMINISTRATOR;
  }

  /// Checks credentials under the limit on failed logins, and records the outcome.
  ///
  /// @param user the result of [#findUser]; a login fails if its credentials have changed since
  /// @param role the id of the SQL role with this name if there is no such user, or else 0
  public Logins.Outcome logIn(String name, @Nullable User user, int role, BooleanSupplier check) {
    roleId = role;
    Logins.Outcome checked =
        CompletableFuture.supplyAsync(
                () -> service.logins.attempt(session.remote.getAddress(), name, check),
                service.passwordWorker)
            .join();
    return service
        .shard
        .call(() -> {
          if (checked != Logins.Outcome.ACCEPTED
              || (role == 0 && ConnectionCommands.isRevoked(user, service.users.find(name)))) {
            var _ =
                ConnectionCommands.refuse(
                    session,
                    user == null && role == 0 ? "(unknown)" : name,
                    checked == Logins.Outcome.LIMITED);
            return checked == Logins.Outcome.LIMITED ? checked : Logins.Outcome.REJECTED;
          }
          session.user = name;
          session.isSqlRole = role != 0;
          session.loggedIn = true;
          session.lastCommand = entry.name();
          session.libraryName = "postgresql";
          session.audit("login", "postgresql", "ok");
          return checked;
        })
        .join();
  }

  /// Continues an earlier login. Returns false if its credentials no longer hold.
  public boolean resume(Identity identity, String library) {
    return CompletableFuture.supplyAsync(
            () -> {
              session.lastCommand = entry.name();
              session.libraryName = library;
              return identity.applyTo(session);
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
                  session.user = name;
                  session.isSqlRole = roleId != 0;
                  session.loggedIn = true;
                  session.lastCommand = entry.name();
                  session.libraryName = library;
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

  /// Throws after a login if the session is beyond `max-clients` and its user has no reserve.
  public void requireWithinLimit() {
    long over =
        service.stats().connectedClients.get() - service.config().number(Setting.MAX_CLIENTS);
    if (over > 0
        && (over > service.config().number(Setting.RESERVED_CLIENTS)
            || !service.sql.isAdministrator(principal()))) {
      service.refused(session.remote, "max-clients");
      throw new SqlException(SqlState.TOO_MANY_CONNECTIONS, "the server has reached max-clients");
    }
  }

  /// Returns the user after a login.
  public Principal principal() {
    return new SqlPrincipal(session, session.user, roleId);
  }

  /// Counts memory toward `max-client-buffer` and `max-total-buffer`, or releases it if the number
  /// is negative.
  ///
  /// @throws SqlException with SQLSTATE 53200 if it does not fit
  public void charge(long bytes) {
    SqlPrincipal.charge(session, bytes);
  }

  /// Counts a small buffer without which the client could not be told of an error. Past a limit, a
  /// client is disconnected.
  public void chargeEssential(long bytes) {
    session.account.add(bytes);
  }

  /// Records a statement that began at this `System.nanoTime`.
  public void record(String sql, long began, boolean failed) {
    long now = System.nanoTime();
    session.activeAt = now;
    synchronized (entry.stats()) {
      entry.stats().record(now - began, failed);
    }
    service.stats().latency().record(now - began, 1);
    long threshold = service.config().number(Setting.SLOWLOG_LOG_SLOWER_THAN);
    if (threshold >= 0 && now - began >= threshold * 1000) {
      Args args = Args.of("SQL", "RUN", Texts.truncate(sql, 1024));
      service.shard.execute(
          () -> service.slowLog.offer(new Call(session, entry, args), now - began));
    }
  }

  @Override
  public void close() {
    session.disconnected();
  }
}
