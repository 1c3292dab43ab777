package dev.varve.server.redis.transaction;

import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.command.Args;
import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.redis.partition.Operation;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.sql.monitor.PeriodicTask;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Runs this node's transactions across shards, each on a virtual thread. It keeps no durable
/// state: the shards finish a transaction whose coordinator has died.
///
/// @threads safe
public final class Coordinator implements AutoCloseable {
  private static final int PUBLISH_ATTEMPTS = 100;
  private static final Executor PUBLISH_RETRY =
      CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);
  private static final int RUNNING_MAX = 128;
  private static final int WAITING_MAX = 1024;
  private static final long HEARTBEAT_MILLIS = 400;
  private static final long POLL_MILLIS = 50;

  /// How long attempts are repeated while leaders change or slots move.
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(8);

  private static final Executor THREADS =
      work -> Thread.ofVirtual().name("varve-transaction").start(work);

  /// Counts since the node started.
  ///
  /// @param aborted transactions that failed without effect, including those that timed out
  /// @param uncertain transactions whose decision this node did not learn
  /// @param retries attempts that were repeated
  /// @param rejected transactions that found the queue full
  public record Statistics(
      long committed,
      long aborted,
      long timedOut,
      long uncertain,
      long retries,
      long rejected,
      long meanMicros,
      int running,
      int waiting) {}

  /// Makes ids unique even if two processes seed their random numbers alike.
  private static final class Ids {
    static final AtomicLong NEXT = new AtomicLong(new SecureRandom().nextLong());
  }

  final Sharding sharding;
  private final Partition scratch;
  private final Scheduler scheduler =
      new Scheduler(RUNNING_MAX, WAITING_MAX, System::nanoTime, THREADS);

  /// The open attempts, and when they began.
  private final Map<Attempt, Long> active = new ConcurrentHashMap<>();

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("varve-heartbeat").factory());
  private final LongAdder committed = new LongAdder();
  private final LongAdder aborted = new LongAdder();
  private final LongAdder timedOut = new LongAdder();
  private final LongAdder uncertain = new LongAdder();
  private final LongAdder retries = new LongAdder();
  private final LongAdder rejected = new LongAdder();
  private final LongAdder nanos = new LongAdder();

  /// Creates a coordinator that evaluates commands on copied keys in `scratch`.
  public Coordinator(Sharding sharding, Partition scratch) {
    this.sharding = sharding;
    this.scratch = scratch;
  }

  /// Starts sending heartbeats, and returns that task.
  public Future<?> start() {
    return timer.scheduleWithFixedDelay(
        new PeriodicTask(this::heartbeat), 0, HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void heartbeat() {
    active.forEach((transaction, began) -> {
      if (System.nanoTime() - began > TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_MILLIS)) {
        transaction.heartbeat();
      }
    });
  }

  /// Runs blocking work when its turn comes.
  public <T> CompletableFuture<T> submit(Priority priority, Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    if (!scheduler.offer(
        priority,
        () -> {
          var _ = result.completeAsync(work, Runnable::run);
        })) {
      rejected.increment();
      result.completeExceptionally(new NotCommittedException("the queue of transactions is full"));
    }
    return result;
  }

  /// Runs a script atomically and returns one reply per line. A blocking command is polled until it
  /// has a result, its time is up, or the client has `left`.
  ///
  /// @param waits runs when the command first has to wait
  public CompletableFuture<List<Reply>> run(
      Script script, Priority priority, BooleanSupplier left, Runnable waits) {
    return poll(script, priority, left, waits, System.nanoTime());
  }

  /// Runs a script whose waits are not reported.
  public CompletableFuture<List<Reply>> run(
      Script script, Priority priority, BooleanSupplier left) {
    return run(script, priority, left, () -> {});
  }

  private CompletableFuture<List<Reply>> poll(
      Script script, Priority priority, BooleanSupplier left, Runnable waits, long since) {
    return submit(priority, () -> counted(script, since))
        .thenCompose(results -> {
          long limit = script.blocking() ? results.getFirst().blockMillis() : -1;
          if (limit < 0
              || (limit > 0 && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since) >= limit)) {
            return CompletableFuture.completedFuture(
                results.stream().map(Operation.Result::reply).toList());
          }
          waits.run();
          Script.Line line = script.lines().getFirst();
          Args retry = new Args(results.getFirst().retry().toArray(byte[][]::new));
          Script next =
              new Script(
                  List.of(new Script.Line(line.command(), line.database(), retry)),
                  Map.of(),
                  script.requestId(),
                  script.resp3(),
                  true);
          return CompletableFuture.supplyAsync(
                  () -> left.getAsBoolean() || timer.isShutdown(),
                  CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS, THREADS))
              .thenCompose(gone ->
                  gone
                      ? CompletableFuture.completedFuture(List.of(Reply.NULL_ARRAY))
                      : poll(next, priority, left, () -> {}, since));
        });
  }

  private List<Operation.Result> counted(Script script, long since) {
    List<byte[]> keys = script.keys();
    if (keys.isEmpty()) {
      return List.of();
    }
    long began = script.blocking() ? System.nanoTime() : since;
    try {
      List<Operation.Result> results =
          attempt(
              () -> newAttempt(keys, List.of(), script.resp3()),
              transaction -> new Execution(script, transaction, scratch).run());
      committed.increment();
      nanos.add(System.nanoTime() - began);
      return results;
    } catch (RuntimeException e) {
      (String.valueOf(e.getMessage()).startsWith("UNCERTAIN") ? uncertain : aborted).increment();
      timedOut.add(e instanceof NotCommittedException ? 1 : 0);
      throw e;
    }
  }

  Attempt newAttempt(List<byte[]> keys, List<Integer> shards, boolean resp3) {
    UUID id = new UUID(ThreadLocalRandom.current().nextLong(), Ids.NEXT.incrementAndGet());
    return new Attempt(id, sharding, Request::await, keys, shards, resp3);
  }

  /// Runs `body`, with a new transaction each time, until it no longer asks for another attempt.
  <T> T attempt(Supplier<Attempt> factory, Function<Attempt, T> body) {
    long began = System.nanoTime();
    for (int pauseMillis = 2; ; pauseMillis = Math.min(2 * pauseMillis, 64)) {
      Attempt transaction = factory.get();
      active.put(transaction, System.nanoTime());
      try {
        return body.apply(transaction);
      } catch (NotCommittedException e) {
        if (System.nanoTime() - began > PATIENCE_NANOS || timer.isShutdown()) {
          throw e;
        }
        retries.increment();
      } finally {
        active.remove(transaction);
        transaction.abortUnlessEnded();
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
    }
  }

  /// Returns the stamps of keys. Blocks.
  public Map<DatabaseKey, Long> stamps(int database, List<byte[]> keys) {
    return attempt(
        () -> newAttempt(keys, List.of(), false),
        transaction -> {
          Map<DatabaseKey, Supplier<Operation.Result>> asked = new HashMap<>();
          keys.forEach(key ->
              asked.put(
                  new DatabaseKey(database, key),
                  transaction.add(
                      transaction.shardOf(key),
                      Operation.of(Operation.Kind.STAMP, database, key))));
          transaction.release();
          Map<DatabaseKey, Long> stamps = new HashMap<>();
          asked.forEach((key, stamp) -> stamps.put(key, ((Reply.Int) stamp.get().reply()).value()));
          return stamps;
        });
  }

  /// Publishes a message through the leader of shard 0, and waits for one during a handover.
  public CompletableFuture<Reply> publish(Args args) {
    Packet request = Request.PUBLISH.to(0);
    return publish(request.list(args.from(0), request::bytes), PUBLISH_ATTEMPTS);
  }

  private CompletableFuture<Reply> publish(Packet request, int attempts) {
    return Request.send(sharding, request)
        .thenApply(Packet.Reader::reply)
        .exceptionallyCompose(error ->
            error.getCause() instanceof NotCommittedException && attempts > 1
                ? CompletableFuture.supplyAsync(() -> attempts - 1, PUBLISH_RETRY)
                    .thenCompose(left -> publish(request, left))
                : CompletableFuture.completedFuture(notPublished(error)));
  }

  private static Reply notPublished(Throwable error) {
    return Reply.error(
        switch (error.getCause()) {
          case CommandException refusal -> String.valueOf(refusal.getMessage());
          case NotCommittedException _ ->
              "TRYAGAIN the message was not sent: shard 0 has no leader";
          case null, default -> "UNCERTAIN the message may not have been sent: a leader was lost";
        });
  }

  /// Lists the unfinished transactions of all shards that respond. Blocks.
  public Reply inDoubt() {
    return Reply.array(
        sharding.shards().stream()
            .map(shard ->
                Request.send(sharding, Request.IN_DOUBT.to(shard))
                    .handle((in, error) ->
                        error == null
                            ? ((Reply.Array) in.reply()).items()
                            : List.of(
                                Reply.array(
                                    Reply.NULL,
                                    Reply.of(shard),
                                    Reply.bulk("unreachable"),
                                    Reply.NULL,
                                    Reply.NULL))))
            .toList()
            .stream()
            .flatMap(each -> each.join().stream())
            .toList());
  }

  public Statistics statistics() {
    return new Statistics(
        committed.sum(),
        aborted.sum(),
        timedOut.sum(),
        uncertain.sum(),
        retries.sum(),
        rejected.sum(),
        nanos.sum() / 1000 / Math.max(1, committed.sum()),
        scheduler.running(),
        scheduler.waiting());
  }

  @Override
  public void close() {
    timer.close();
  }
}
