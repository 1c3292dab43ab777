package dev.varve.server.redis.session;

import static java.util.Objects.requireNonNull;

import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Texts;
import dev.varve.server.config.Setting;
import dev.varve.server.flow.Buffers;
import dev.varve.server.login.ListedClient;
import dev.varve.sql.function.RedisAccess;
import dev.varve.sql.storage.StatementContext;
import java.net.InetSocketAddress;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Presents a session as the entry of a SQL client. Its statements count as `SQL RUN`.
final class ListedSession implements ListedClient {
  private final RedisService service;
  private final ClientSession session;
  private final CommandTable.Entry entry;

  ListedSession(ClientSession session) {
    this.session = session;
    service = session.service;
    entry = requireNonNull(service.commands.named(SqlCommands.RUN));
  }

  /// Opens a session that gets no requests, and passes its end on to the client's connection.
  static ListedSession ofOtherProtocol(
      RedisService service,
      InetSocketAddress remote,
      InetSocketAddress local,
      Runnable stop,
      Runnable abort) {
    Transport connection =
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
        };
    ClientSession session = service.openWithReserve(connection, remote, local);
    // The connection enforces the timeouts itself, since only it knows when it is idle.
    service.shard.execute(() -> session.offloaded = true);
    return new ListedSession(session);
  }

  @Override
  public InetSocketAddress remote() {
    return session.remote;
  }

  @Override
  public InetSocketAddress local() {
    return session.local;
  }

  @Override
  public Buffers.Account account() {
    return session.account;
  }

  @Override
  public void loggedIn(String user, boolean isSqlRole, String library) {
    session.user = user;
    session.isSqlRole = isSqlRole;
    session.loggedIn = true;
    session.lastCommand = entry.name();
    session.libraryName = library;
  }

  @Override
  public void loginRefused(String user, boolean limited) {
    var _ = ConnectionCommands.refuse(session, user, limited);
  }

  @Override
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
  public boolean allows(User user, Args command) {
    return user.check(requireNonNull(service.commands.find(command)).command(), command) == null;
  }

  @Override
  public Iterator<@Nullable Object[]> readKeys(
      StatementContext statement,
      @Nullable User user,
      RedisAccess.Source source,
      long database,
      byte[] key,
      @Nullable String option) {
    return service.redisTables.read(
        statement, command -> user != null && allows(user, command), source, database, key, option);
  }

  @Override
  public void kill() {
    service.shard.execute(() -> session.kill(null));
  }

  @Override
  public void disconnected() {
    session.disconnected();
  }
}
