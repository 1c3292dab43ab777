package dev.varve.sql.storage.shard;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Store;
import dev.varve.sql.shard.Agenda;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.StoredRuns;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.ShardSession;
import dev.varve.sql.storage.remote.SharedCalls;
import dev.varve.sql.txn.LockOwner;
import dev.varve.sql.type.SqlException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs the coordinator's requests on the leader of a data shard.
///
/// @threads safe
public final class ShardHost {
  /// A request that takes longer is answered with what it waits for, and is then polled.
  private static final Duration REPLY_TIME = Duration.ofMillis(100);

  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A deputy's branch ends when its node has been silent for this many sweeps.
  private static final int SILENT_SWEEPS_MAX = 5;

  private static final int SESSIONS_MAX = 256;
  private static final CompletableFuture<byte[]> LOST =
      CompletableFuture.completedFuture(new byte[] {ShardMessage.LOST});

  private static final CompletableFuture<byte[]> NOTHING =
      CompletableFuture.completedFuture(ShardMessage.EMPTY);

  final SqlStore store;
  final ShardLink link;
  final ShardCommits commits;
  final SharedCalls<byte[]> permits;
  final Claims claims;
  final Function<Throwable, SqlException> errors;
  private final ReplyTimer timer = new ReplyTimer(REPLY_TIME);
  private final Map<Long, Branch> branches = new ConcurrentHashMap<>();
  private final Map<String, ShardSession.Copy> sessions = new ConcurrentHashMap<>();

  /// Counts the tasks of branches, which can outlast their last reply.
  private final AtomicInteger tasks = new AtomicInteger();

  // Guarded by this.
  private long generation;
  private boolean closed;

  /// Serves a database whose storage has been [recovered][#recover].
  ///
  /// @param errors gives any failure a SQLSTATE
  public ShardHost(SqlStore store, Function<Throwable, SqlException> errors) {
    this.store = store;
    this.errors = errors;
    link = requireNonNull(store.storage.link());
    commits = new ShardCommits(store, link, this::askForAgenda);
    permits = new SharedCalls<>(new Outcomes(link)::askForPermit, ShardMessage.EMPTY);
    claims = new Claims(commits.order, store.lockWaits);
    generation = ShardCoordinator.storedGeneration(store.storage.store());
  }

  /// Resolves the intents that an earlier leader has left. It must precede opening the database,
  /// and waits for the coordinator.
  public static void recover(Storage storage) {
    new Outcomes(requireNonNull(storage.link())).recover(storage);
  }

  /// Returns the ids of the [StoredRuns] that the intents in a shard's store name.
  public static Set<Long> promisedRuns(Store store) {
    return StoredIntent.readAll(() -> store).stream()
        .flatMap(intent -> intent.runs().stream())
        .map(StoredIntent.Run::id)
        .collect(Collectors.toSet());
  }

  /// Answers a request of the coordinator without blocking.
  public CompletableFuture<byte[]> answer(byte[] request) {
    MessageReader in = new MessageReader(request);
    int kind = in.code();
    if (kind == ShardMessage.AGENDA) {
      return follow(Agenda.decode(in.bytes()));
    }
    long sender = in.number();
    long id = in.number();
    int sequence = in.integer();
    Branch branch;
    CompletableFuture<byte[]> reply;
    synchronized (this) {
      if (sender == ShardMessage.DEPUTY ? closed : !admits(sender)) {
        return LOST;
      }
      branch = kind != ShardMessage.POLL ? begin(kind, sender, id, in) : branches.get(id);
      if (branch == null) {
        return LOST;
      }
      reply =
          kind != ShardMessage.POLL ? branch.run(sequence, in) : branch.poll(sequence, in.flag());
    }
    if (reply == null) {
      return LOST;
    }
    return timer
        .limit(reply.copy())
        .thenApply(result -> result.length == 0 ? working(branch) : delivered(branch, result));
  }

  /// Follows an agenda on a worker, and returns how far the shard has applied decisions.
  private synchronized CompletableFuture<byte[]> follow(Agenda agenda) {
    if (!admits(agenda.at().generation())) {
      return NOTHING;
    }
    MessageWriter reply = new MessageWriter();
    return runAfter(
            NOTHING,
            () -> {
              commits.order.follow(agenda);
              if (commits.order.mustFence()) {
                commits.confirmReads();
              }
              commits.order.appliedThrough().writeTo(reply);
            })
        .thenApply(_ -> reply.toBytes());
  }

  private void askForAgenda() {
    new Outcomes(link)
        .askForAgenda(agenda -> {
          var _ = follow(agenda);
        });
  }

  /// Rejects former coordinators. A new one ends the branches of its predecessors, and the claims
  /// that they have permitted.
  synchronized boolean admits(long sender) {
    if (sender > generation) {
      generation = sender;
      for (Branch branch : branches.values()) {
        if (!branch.isOfDeputy() || !claims.of(branch.session).isEmpty()) {
          abort(branch);
        }
      }
    }
    return !closed && sender == generation;
  }

  /// Drops the branches that a message lists as finished. Then returns its own, which is created if
  /// the message has its modes.
  private synchronized @Nullable Branch begin(int kind, long sender, long id, MessageReader in) {
    for (var finished = new MessageReader(in.bytes()); finished.hasMore(); ) {
      Branch other = branches.get(finished.number());
      if (other != null) {
        abort(other);
      }
    }
    if (kind == ShardMessage.ADOPT) {
      Branch adopted = branches.remove(in.number());
      if (adopted != null) {
        adopted.rename(sender, id);
        branches.put(id, adopted);
      }
      return branches.get(id);
    }
    byte[] modes = in.optionalBytes();
    return modes == null
        ? branches.get(id)
        : branches.computeIfAbsent(id, _ -> new Branch(this, sender, id, modes));
  }

  private byte[] working(Branch waiter) {
    MessageWriter out = new MessageWriter().code(ShardMessage.WORKING);
    Set<LockOwner> blockers = store.lockWaits.allBlockers(waiter.session);
    if (!blockers.isEmpty()) {
      branches.values().stream()
          .filter(branch -> blockers.contains(branch.session))
          .forEach(branch -> out.number(branch.id));
    }
    return out.toBytes();
  }

  private byte[] delivered(Branch branch, byte[] reply) {
    MessageReader in = new MessageReader(reply);
    if (in.code() == ShardMessage.LOST || (in.integer() & ShardMessage.LIVE) == 0) {
      branches.remove(branch.id, branch);
    }
    return reply;
  }

  ShardSession.Copy session(byte[] encoded) {
    if (sessions.size() > SESSIONS_MAX) {
      sessions.clear();
    }
    return sessions.computeIfAbsent(
        new String(encoded, StandardCharsets.ISO_8859_1), _ -> ShardSession.Copy.decode(encoded));
  }

  private synchronized void abort(Branch branch) {
    branches.remove(branch.id, branch);
    branch.abort();
  }

  /// Runs a task on a worker after an earlier one.
  CompletableFuture<?> runAfter(CompletableFuture<?> earlier, Runnable task) {
    return runAfter(earlier, task, link.workers());
  }

  CompletableFuture<?> runAfter(CompletableFuture<?> earlier, Runnable task, Executor executor) {
    tasks.incrementAndGet();
    return earlier.thenRunAsync(task, executor).handle((_, _) -> tasks.decrementAndGet());
  }

  /// Asks the coordinator about the branches that have been silent, and ends those that it does not
  /// know. Also releases the views of closed snapshots. Call it every few seconds.
  public void sweep() {
    var _ =
        runAfter(
            NOTHING,
            () -> {
              if (!commits.order.isIdle()) {
                askForAgenda();
              }
            });
    abortOrphans();
    long now = System.nanoTime();
    List<Branch> silent =
        branches.values().stream()
            .filter(branch -> !branch.isOfDeputy() && now - branch.lastHeard > IDLE_NANOS)
            .toList();
    if (silent.isEmpty()) {
      return;
    }
    MessageWriter question = new MessageWriter().code(ShardMessage.ALIVE);
    silent.forEach(branch -> question.number(branch.generation).number(branch.id));
    var _ =
        link.send(ShardAccess.LOCAL, question.toBytes())
            .thenAccept(alive ->
                IntStream.range(0, alive.length)
                    .filter(i -> alive[i] == 0)
                    .forEach(i -> abort(silent.get(i))));
  }

  private synchronized void abortOrphans() {
    for (Branch branch : branches.values()) {
      if (branch.isOfDeputy() && ++branch.silentSweeps > SILENT_SWEEPS_MAX) {
        abort(branch);
      }
    }
  }

  /// Rolls back all branches, and waits until none uses the store. Intents stay for the next
  /// leader.
  public void close() {
    link.resign();
    synchronized (this) {
      closed = true;
      List.copyOf(branches.values()).forEach(this::abort);
    }
    while (tasks.get() > 0) {
      LockSupport.parkNanos(1_000_000);
    }
    // The next term must not recover an intent whose batch is still on its way.
    store.committer.awaitStored();
    commits.order.close();
  }
}
