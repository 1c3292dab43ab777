package dev.varve.sql.storage.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Change;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.SortedRun;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.DeputySession;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ShardRecovery;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.shard.WaitingThread;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.verify.TableVerifier;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// A coordinator and data shards in one process, on in-memory stores and without a network.
///
/// The slots start evenly spread over all shards, including shard 0.
public final class TestShards implements AutoCloseable {
  /// Counts the requests to data shards.
  public final AtomicLong messages = new AtomicLong();

  /// Counts the checks of leadership, each of which is a round trip in a cluster.
  public final AtomicLong confirmations = new AtomicLong();

  /// Counts the requests that found no leader.
  public final AtomicLong refusals = new AtomicLong();

  /// Receives the shard and the name of each step of the protocol.
  public volatile BiConsumer<Integer, String> onStep = (_, _) -> {};

  /// Decides, by shard, whether a reply is lost.
  public volatile IntPredicate losesReply = _ -> false;

  /// Decides, by shard, whether a request finds no leader although there is one.
  public volatile IntPredicate losesRoute = _ -> false;

  /// A shard has no disk space for a larger batch in two phases.
  public volatile long batchBytesMax = Long.MAX_VALUE;

  /// Whether batches become visible in the background, as with replication.
  volatile boolean pipelines = true;

  /// Decides, by shard, whether a submitted batch exceeds a memory limit.
  volatile IntPredicate rejectsBatch = _ -> false;

  volatile Consumer<SortedRun> onNewRun = _ -> {};

  /// Whether runs overlap too many keys to be adopted.
  volatile boolean rejectsRuns;

  /// Receives each batch that shard 0 writes.
  volatile Consumer<WriteBatch> onLocalWrite = _ -> {};

  /// Receives the shard of each write, which it can delay.
  volatile IntConsumer beforeWrite = _ -> {};

  /// The entries of the runs that intents have named, by id.
  final List<List<Change>> storedRuns = new CopyOnWriteArrayList<>();

  private final ExecutorService workers = Executors.newCachedThreadPool();
  private final Tuning tuning;
  private volatile TestFollower follower;
  private final List<Store> stores = new ArrayList<>();
  private final Map<Integer, Leader> leaders = new ConcurrentHashMap<>();
  private final AtomicIntegerArray layout = new AtomicIntegerArray(HashSlots.COUNT);
  private final Set<Integer> leaving = ConcurrentHashMap.newKeySet();

  /// Starts shard 0 and `count - 1` data shards.
  public TestShards(int count) {
    this(count, Varve::inMemory);
  }

  /// Like [#TestShards(int)], on other stores.
  public TestShards(int count, Supplier<Store> newStore) {
    this(count, newStore, Tuning.STANDARD);
  }

  /// Likewise with a tuning that all shards share.
  public TestShards(int count, Supplier<Store> newStore, Tuning tuning) {
    this.tuning = tuning;
    for (int shard = 0; shard < count; shard++) {
      stores.add(newStore.get());
      elect(shard);
    }
    for (int slot = 0; slot < HashSlots.COUNT; slot++) {
      layout.set(slot, slot * count / HashSlots.COUNT);
    }
    spread();
  }

  /// Returns the coordinator's database.
  public Database coordinator() {
    return database(0);
  }

  /// Opens a session on the coordinator.
  public Session session() {
    Session session = coordinator().session();
    session.abortOnError(false);
    return session;
  }

  /// Returns a follower of shard 0. No commit may be under way at the first call.
  synchronized TestFollower follower() {
    if (follower == null) {
      follower = new TestFollower(this, copy(stores.getFirst()));
    }
    return follower;
  }

  /// Opens a session that the follower coordinates.
  public Session deputySession() {
    follower().catchUp();
    Session session = ToolSession.open(follower.database);
    new DeputySession(session).enable(true);
    return session;
  }

  CompletableFuture<byte[]> deliver(int to, byte[] request) {
    Leader other = leaders.get(to);
    if (other == null || other.ended || losesRoute.test(to)) {
      return refuse();
    }
    if (to == 0) {
      return CompletableFuture.supplyAsync(
          () -> other.database.coordinator().answer(request), workers);
    }
    messages.incrementAndGet();
    return answer(other, request)
        .thenCompose(reply ->
            other.ended || losesReply.test(to)
                ? CompletableFuture.failedFuture(new IOException("no reply"))
                : CompletableFuture.completedFuture(reply));
  }

  /// Shards with odd numbers are on other nodes, so their senders cannot do their work.
  private CompletableFuture<byte[]> answer(Leader leader, byte[] request) {
    if (leader.shard % 2 == 0) {
      return leader.host.answer(request);
    }
    List<CompletableFuture<byte[]>> reply = new ArrayList<>();
    WaitingThread.Work work = WaitingThread.sending(() -> reply.add(leader.host.answer(request)));
    if (work != null) {
      workers.execute(work.task());
    }
    return reply.getFirst();
  }

  private CompletableFuture<byte[]> refuse() {
    refusals.incrementAndGet();
    return CompletableFuture.completedFuture(new byte[0]);
  }

  /// Verifies the tables of a shard, and returns the number of their rows there.
  public long rows(int shard) {
    if (shard != 0) {
      awaitIntents(shard);
    }
    TableVerifier.Report report = database(shard).verify();
    assertEquals(List.of(), report.problems());
    return report.rows();
  }

  SqlStore store(int shard) {
    return shard == 0 ? coordinator().coordinator().store : leaders.get(shard).host.store;
  }

  /// Returns a shard's database.
  public Database database(int shard) {
    return leaders.get(shard).database;
  }

  /// Returns the shard that the layout gives a slot.
  public int shardOf(int slot) {
    return layout.get(slot);
  }

  /// Moves the slots from `first` to `last`, with their rows.
  public void move(int first, int last, int shard) {
    IntStream.rangeClosed(first, last).forEach(slot -> layout.set(slot, shard));
    BitSet slots = new BitSet();
    slots.set(first, last + 1);
    migrate(slots, shard);
  }

  /// Takes the tables from a shard that has no slots.
  public void dismiss(int shard) {
    leaving.add(shard);
    migrate(new BitSet(), shard);
    leaving.remove(shard);
  }

  /// Moves all rows to the shards that the layout gives their slots.
  private void spread() {
    for (int shard = 0; shard < stores.size(); shard++) {
      BitSet slots = new BitSet();
      for (int slot = 0; slot < HashSlots.COUNT; slot++) {
        slots.set(slot, layout.get(slot) == shard);
      }
      if (!slots.isEmpty()) {
        migrate(slots, shard);
      }
    }
  }

  private void migrate(BitSet slots, int shard) {
    Map<RowMover, RowMigration> begun = new HashMap<>();
    for (int failures = 0; ; ) {
      try {
        if (begun
                .computeIfAbsent(coordinator().mover(), mover -> mover.migrate(slots, shard))
                .step()
            < 0) {
          return;
        }
        failures = 0;
      } catch (SqlException e) {
        if (++failures == 20 || !e.code().matches("40...|53100|55P03|57P01")) {
          throw e;
        }
      }
    }
  }

  /// Ends a leader's term at once, as a crash would. It may be called from [#onStep].
  public void depose(int shard) {
    leaders.get(shard).resign();
  }

  /// Replaces a shard's leader by one that knows only what is stored.
  public void elect(int shard) {
    Leader old = leaders.get(shard);
    if (old != null) {
      old.close();
    }
    leaders.put(shard, new Leader(shard).open());
  }

  /// Returns copies of all shards, which the caller closes. No commit may be under way.
  public List<Store> backUp() {
    IntStream.range(1, stores.size()).forEach(this::awaitIntents);
    return copyAll();
  }

  /// Waits until a data shard has applied its decided commits.
  public void awaitIntents(int shard) {
    Leader leader = leaders.get(shard);
    while (intents(shard) > 0 && !leader.ended && !leaders.get(0).ended) {
      leader.flush();
      LockSupport.parkNanos(1_000_000);
    }
    leader.host.store.committer.awaitCurrent();
  }

  /// Frees the entries of the stored runs, once their intents have been applied.
  void releaseRuns() {
    int named = storedRuns.size();
    IntStream.range(1, stores.size()).forEach(this::awaitIntents);
    synchronized (storedRuns) {
      storedRuns.subList(0, named).replaceAll(_ -> List.of());
    }
  }

  int intents(int shard) {
    return StoredIntent.readAll(leaders.get(shard)).size();
  }

  boolean isIdle(int shard) {
    return leaders.get(shard).host.commits.order.isIdle();
  }

  /// Like [#backUp], with the intents.
  List<Store> copyAll() {
    return stores.stream().map(TestShards::copy).toList();
  }

  private static Store copy(Store source) {
    Store copy = Varve.inMemory();
    Storage target = () -> copy;
    source
        .layerKeyspaces(Storage.LAYER)
        .forEach((name, keyspace) ->
            keyspace
                .entries(KeyRange.all(), Integer.MAX_VALUE)
                .forEach(entry -> target.keyspace(name).put(entry.key(), entry.value())));
    return copy;
  }

  private static void lend(Store source, Consumer<Store> action) {
    try (Store copy = copy(source)) {
      action.accept(copy);
    }
  }

  private SortedRun reopen(Keyspace keyspace, long id) {
    SortedRun run = keyspace.newRun();
    storedRuns.get((int) id).stream()
        .map(Change.Put.class::cast)
        .forEach(put -> run.append(put.key(), put.value()));
    return run;
  }

  private final class Copier implements ShardRecovery.Copier {
    @Override
    public void withCopy(Store source, Consumer<Store> action) {
      lend(source, action);
    }

    @Override
    public SortedRun reopenRun(Store copy, Keyspace keyspace, long id) {
      return reopen(keyspace, id);
    }
  }

  /// Restores one data shard from the result of [#backUp], and returns the losses.
  public List<String> restore(int shard, List<Store> backup) {
    return recover(shard, backup.get(shard), (other, action) -> lend(backup.get(other), action));
  }

  /// Replaces a data shard by an outdated replica, and returns the losses.
  public List<String> force(int shard, Store survivor) {
    return recover(shard, survivor, null);
  }

  private List<String> recover(int shard, Store old, ShardRecovery.Backup backup) {
    leaders.remove(shard).close();
    stores.set(shard, copy(old)).close();
    List<String> losses =
        new ShardRecovery(stores.get(shard), shard, new Copier()).run(stores.get(0), backup);
    elect(shard);
    return losses;
  }

  /// Returns the number of branches that hold locks on a data shard.
  public int writers(int shard) {
    return leaders.get(shard).host.store.writers.get();
  }

  /// Makes the data shards ask about their silent branches.
  public void sweep() {
    leaders.values().stream().filter(each -> each.host != null).forEach(each -> each.host.sweep());
  }

  @Override
  public void close() {
    if (follower != null) {
      follower.close();
    }
    leaders.values().forEach(Leader::close);
    workers.close();
    stores.forEach(Store::close);
  }

  private final class Leader implements Storage, ShardLink {
    private final int shard;
    private final Queue<CompletableFuture<Boolean>> held = new ConcurrentLinkedQueue<>();
    private Database database;
    private ShardHost host;
    private volatile boolean ended;
    private volatile CompletableFuture<Void> submitted = CompletableFuture.completedFuture(null);

    Leader(int shard) {
      this.shard = shard;
    }

    Leader open() {
      if (shard != 0) {
        Database.recoverShard(this);
      }
      database = Database.through(this);
      host = shard == 0 ? null : database.hostShard();
      return this;
    }

    void close() {
      resign();
      if (host != null) {
        host.close();
      }
      database.close();
    }

    @Override
    public Store store() {
      return stores.get(shard);
    }

    @Override
    public Tuning tuning() {
      return tuning;
    }

    @Override
    public ShardLink link() {
      return this;
    }

    @Override
    public boolean isLocal() {
      return false;
    }

    @Override
    public boolean mayPipeline() {
      return pipelines;
    }

    @Override
    public SortedRun newRun(Keyspace keyspace) {
      SortedRun run = keyspace.newRun();
      onNewRun.accept(run);
      return run;
    }

    @Override
    public long idOf(SortedRun run) {
      synchronized (storedRuns) {
        storedRuns.add(new WriteBatch().adopt(run).changes());
        return storedRuns.size() - 1L;
      }
    }

    @Override
    public SortedRun reopenRun(Keyspace keyspace, long id) {
      return reopen(keyspace, id);
    }

    @Override
    public CompletableFuture<Void> submit(WriteBatch batch) {
      CompletableFuture<Void> stored = enqueue(batch, CompletableFuture.completedFuture(true));
      flush();
      return stored;
    }

    /// No timer starts these batches, so reads find them pending as often as possible.
    @Override
    public CompletableFuture<Void> submitLater(WriteBatch batch) {
      CompletableFuture<Boolean> start = new CompletableFuture<>();
      held.add(start);
      return enqueue(batch, start);
    }

    @Override
    public void flush() {
      for (var start = held.poll(); start != null; start = held.poll()) {
        start.complete(true);
      }
    }

    private CompletableFuture<Void> enqueue(WriteBatch batch, CompletableFuture<Boolean> start) {
      requireLeader();
      if (rejectsBatch.test(shard)) {
        throw new LimitException("the tables are full");
      }
      CompletableFuture<Void> next =
          submitted.thenCompose(_ -> start).thenComposeAsync(_ -> write(batch), workers);
      submitted = next;
      return next;
    }

    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      flush();
      submitted.exceptionally(_ -> null).join();
      return write(batch);
    }

    private void checkRuns(WriteBatch batch) {
      if (rejectsRuns && !batch.runs().isEmpty()) {
        throw new LimitException("the runs must be merged with existing keys");
      }
    }

    private synchronized CompletableFuture<Void> write(WriteBatch batch) {
      beforeWrite.accept(shard);
      requireLeader();
      checkRuns(batch);
      if (shard == 0) {
        onLocalWrite.accept(batch);
      }
      if (shard == 0 && follower != null) {
        follower.entries.add(batch.changes());
      }
      return Storage.super.commit(batch, true);
    }

    @Override
    public int shard() {
      return shard;
    }

    @Override
    public CompletableFuture<byte[]> send(int to, byte[] request) {
      return ended ? refuse() : deliver(to, request);
    }

    @Override
    public boolean isCurrent() {
      return !ended;
    }

    @Override
    public void confirmReads() {
      confirmations.incrementAndGet();
      requireLeader();
    }

    private void requireLeader() {
      if (ended) {
        throw new SqlException(SqlState.ADMIN_SHUTDOWN, "this node is no longer the leader");
      }
    }

    @Override
    public void check(WriteBatch batch) {
      checkRuns(batch);
      if (batch.byteSize() > batchBytesMax) {
        throw new DiskFullException("the shard is full", new IOException("low disk space"));
      }
    }

    @Override
    public void commitDecided(WriteBatch batch) {
      commit(batch, true).join();
    }

    @Override
    public synchronized void resign() {
      ended = true;
    }

    @Override
    public Executor workers() {
      return workers;
    }

    @Override
    public int plannedShard(int slot) {
      return layout.get(slot);
    }

    @Override
    public boolean isLeaving(int other) {
      return leaving.contains(other);
    }

    @Override
    public void reached(String step) {
      onStep.accept(shard, step);
    }
  }

  /// Runs an action, during which a shard loses its leader at a step, and then elects another.
  String withCrash(int victim, String step, Runnable action) {
    CompletableFuture<Boolean> crashed = new CompletableFuture<>();
    onStep =
        (shard, reached) -> {
          if (reached.equals(step) && (shard == 0 || shard == victim) && !crashed.isDone()) {
            depose(victim);
            crashed.complete(true);
          }
        };
    String outcome = "ok";
    try {
      action.run();
    } catch (SqlException e) {
      outcome = e.code();
    }
    assertTrue(crashed.isDone() || outcome.matches("ok|40001|57P01"), outcome);
    crashed.join();
    elect(victim);
    return outcome;
  }

  /// Adds a shard without slots.
  void add() {
    stores.add(Varve.inMemory());
    elect(stores.size() - 1);
  }
}
