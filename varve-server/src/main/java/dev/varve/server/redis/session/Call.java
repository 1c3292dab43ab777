package dev.varve.server.redis.session;

import static java.util.Objects.requireNonNull;

import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.CacheMiss;
import dev.varve.server.writepath.Shard;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One execution of a command.
public final class Call implements Context {
  public final ClientSession session;
  public final RedisService service;
  final CommandTable.Entry entry;
  public final Args args;

  /// Whether the command is part of an `EXEC`.
  public boolean inTransaction;

  /// The script that called the command, if any. It then counts as part of a transaction.
  @Nullable ScriptRun script;

  boolean retry;

  /// The [System#nanoTime] at which the next run begins, or 0 if the clock must be read.
  long began;

  /// In a cluster, the shard's term when the command was admitted.
  long term;

  Route route = Route.ANYWHERE;

  /// Set if the handler asked to block.
  Blocking.@Nullable Request blockOn;

  /// Whether a large reply may be streamed, which it cannot as part of another.
  public boolean mayStream;

  /// Set if a cache miss may end the command: the keys that were fetched for it.
  @Nullable Set<CacheMiss.Key> fetched;

  /// Set if the reply is to be streamed.
  @Nullable ReplyStream stream;

  /// The time spent in the handler, if the command continues on another thread.
  long handlerNanos;

  Call(ClientSession session, CommandTable.Entry entry, Args args) {
    this.session = session;
    this.service = session.service;
    this.entry = entry;
    this.args = args;
  }

  /// Returns the shard in which the command runs.
  Shard shard() {
    return route instanceof Route.Local local ? local.partition().shard() : service.shard;
  }

  Capacity capacity() {
    return route instanceof Route.Local local
        ? requireNonNull(service.partitions).capacity(local.partition())
        : service.capacity;
  }

  /// Returns the shard whose batch the reply must wait for, or null if there is none.
  @Nullable Shard replyShard() {
    boolean sharded = service.partitions != null && service.partitions.isSharded();
    boolean independent =
        route instanceof Route.Anywhere && sharded && !entry.name().equals("config|set");
    return route instanceof Route.Spread || independent ? null : shard();
  }

  @Override
  public Databases databases() {
    return route instanceof Route.Local local ? local.partition().databases() : service.databases;
  }

  @Override
  public int selected() {
    return session.database;
  }

  @Override
  public boolean resp3() {
    return script == null ? session.resp3 : script.resp3;
  }

  @Override
  public boolean mayReadAllKeys() {
    if (service.partitions != null
        && Routing.isData(entry)
        && route instanceof Route.Local local
        && (!local.partition().ownsEverything() || service.partitions.isSharded())) {
      throw Partition.patternsUnsupported();
    }
    User user = service.users.find(session.user);
    return isFromSource() || (user != null && user.readsAllKeys(entry.command(), args));
  }

  @Override
  public void block(List<byte[]> keys, long timeoutMillis, Args again) {
    if (!inTransaction) {
      blockOn = new Blocking.Request(keys, timeoutMillis, again);
    }
  }

  @Override
  public boolean isFromValkey() {
    return isFromSource() && service.following.followsValkey();
  }

  @Override
  public boolean isFromSource() {
    return service.following.runsIn(session);
  }

  @Override
  public boolean inScript() {
    return script != null;
  }

  @Override
  public long streamTrimUnit() {
    return service.config().number(Setting.STREAM_NODE_MAX_ENTRIES);
  }

  @Override
  public boolean isRetry() {
    return retry;
  }

  /// Suspends the session, runs `work` on a worker after the open batch has committed, and then
  /// `finish` on the shard's thread. Returns a placeholder for the handler to return.
  public <T> Reply offload(Executor workers, Supplier<T> work, Function<T, Reply> finish) {
    if (inTransaction) {
      throw MultiExec.notAllowed();
    }
    AtomicLong nanos = new AtomicLong();
    CompletableFuture<T> result =
        service
            .shard
            .call(() -> true)
            .handleAsync(
                (_, _) -> {
                  if (session.account.isClosed()) {
                    throw new CancellationException("the client disconnected");
                  }
                  long began = System.nanoTime();
                  try {
                    return work.get();
                  } finally {
                    nanos.set(System.nanoTime() - began);
                  }
                },
                workers);
    return await(result, nanos::get, finish);
  }

  /// Suspends the session until `result` completes, and then runs `finish` on the shard's thread.
  /// The whole wait counts as the command's time. Returns a placeholder for the handler to return.
  public <T> Reply await(CompletableFuture<T> result, Function<T, Reply> finish) {
    long began = System.nanoTime();
    return await(result, () -> System.nanoTime() - began, finish);
  }

  private <T> Reply await(
      CompletableFuture<T> result, LongSupplier nanos, Function<T, Reply> finish) {
    session.offloaded = true;
    var _ =
        result.whenCompleteAsync(
            (_, _) ->
                service.dispatcher.resume(
                    this, nanos.getAsLong(), () -> finish.apply(result.join())),
            service.shard);
    return Reply.OK;
  }

  public Reply offload(Executor workers, Supplier<Reply> work) {
    return offload(workers, work, reply -> reply);
  }
}
