package dev.varve.sql.storage.remote;

import dev.varve.kv.Isolation;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.ShardOrder;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.Participant;
import dev.varve.sql.storage.PreparedTransactions;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.txn.LockOwner;
import dev.varve.sql.txn.LockWaits;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The branches of one transaction on data shards, and their commit.
///
/// @threads the transaction's, except where a field is volatile or concurrent
public final class Branches implements Participant {
  private static final long POLL_MILLIS = 20;

  final ShardCoordinator coordinator;
  final SqlTransaction transaction;
  final byte[] modes;
  final Queue<Notice> notices = new ConcurrentLinkedQueue<>();

  /// Whether all statements read one cut.
  final boolean fixed;

  /// The shards whose snapshots were inconsistent in an attempt of a statement that is repeated.
  final BitSet wantedCut = new BitSet();

  /// The slot map that the commit stores.
  public @Nullable SlotMap changedSlots;

  /// Whether a transaction with a fixed snapshot has taken its cut.
  boolean hasCut;

  /// Whether a snapshot of the transaction lacks a decision that was being stored.
  boolean racesDecision;

  /// The number of steps that may have changed something. A rollback names one of them.
  long position;

  /// The positions of the last savepoint and of the running statement. No rollback goes between.
  long pinned;

  long floor;

  /// Whether a commit of cluster version 2 is between its first intent and its decision.
  volatile boolean deciding;

  /// The open statements, oldest first.
  final List<StatementShards> openStatements = new ArrayList<>(2);

  private final long id;
  private final Map<Integer, RemoteBranch> branches = new TreeMap<>();
  private long generation;
  private int statements;

  private boolean locksSlots;
  private boolean ended;
  private byte[] checkedConstraints = ShardMessage.EMPTY;
  private @Nullable BranchCommit commit;
  private volatile boolean abandoned;

  /// Creates the branches of a transaction, or of one statement that runs after its end.
  Branches(ShardCoordinator coordinator, SqlTransaction transaction) {
    this.coordinator = coordinator;
    this.transaction = transaction;
    id = coordinator.lastId.incrementAndGet();
    fixed = transaction.hasFixedSnapshot() && !transaction.isEnded();
    modes =
        new MessageWriter()
            .text((fixed ? transaction.isolation() : Isolation.READ_COMMITTED).name())
            .flag(transaction.isEnded() || transaction.beganReadOnly())
            .time(transaction.now())
            .toBytes();
  }

  /// Returns the branches of a transaction that has not ended.
  public static Branches of(SqlTransaction transaction) {
    return transaction.participant(Role.SHARDS) instanceof Branches known
        ? known
        : transaction.join(
            Role.SHARDS,
            new Branches(transaction.store().feature(ShardCoordinator.class), transaction));
  }

  @Override
  public long[] mark(Point point) {
    pinned = point == Point.SAVEPOINT ? position : pinned;
    floor = point == Point.STATEMENT ? position : floor;
    return new long[] {position};
  }

  RemoteBranch on(int shard) {
    if (generation == 0) {
      generation = coordinator.generation();
      coordinator.active.put(id, this);
    }
    return branches.computeIfAbsent(shard, _ -> new RemoteBranch(this, shard));
  }

  MessageWriter request(int kind) {
    return new MessageWriter().code(kind).number(generation).number(id);
  }

  Tick name() {
    return new Tick(generation, id);
  }

  byte[] session() {
    return ShardSession.of(transaction.session())
        .encode(transaction.session(), transaction.store());
  }

  byte[] constraints() {
    return transaction.deferred().encodeModes();
  }

  boolean isAbandoned() {
    return abandoned;
  }

  private boolean any(int flags) {
    for (RemoteBranch branch : branches.values()) {
      if (branch.is(flags)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean hasChanges() {
    return changedSlots != null || any(ShardMessage.CHANGED);
  }

  @Override
  public void save(Consumer<byte[]> pieces) {
    if (hasChanges() || locksSlots || any(ShardMessage.DEPENDS | ShardMessage.LOCKS)) {
      throw PreparedTransactions.unsupported(
          "changed, locked or serializably read a distributed table");
    }
  }

  @Override
  public boolean isLarge() {
    return any(ShardMessage.LARGE);
  }

  /// Returns the number of a statement, which must be passed to [#statementClosed].
  int statementOpened(StatementShards statement) {
    openStatements.add(statement);
    return ++statements;
  }

  boolean hasOtherStatements() {
    return openStatements.size() > 1;
  }

  void statementClosed(StatementShards statement) {
    openStatements.remove(statement);
    if (openStatements.isEmpty() && ended) {
      leave();
    }
  }

  public void lockSlots(BitSet slots, boolean exclusive) {
    transaction.requireOpen();
    locksSlots = true;
    if (exclusive) {
      coordinator.slotLocks.exclude(transaction.session(), slots);
    } else {
      coordinator.slotLocks.share(transaction.session(), slots);
    }
  }

  /// Waits for a reply. Locks that it waits for on a shard count in the search for deadlocks.
  <T> T await(CompletableFuture<T> reply, boolean cancellable) {
    Interrupts session = transaction.session();
    LockWaits waits = transaction.store().lockWaits;
    boolean working = session.setWorking(false);
    boolean waited = false;
    try {
      while (true) {
        try {
          return reply.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          if (cancellable) {
            session.check();
            waited = true;
            noteWait(waits, session);
          }
        }
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new SqlException(SqlState.INTERNAL_ERROR, "internal error: " + e.getCause(), e);
    } catch (InterruptedException e) {
      throw ShardOrder.interrupted(e);
    } finally {
      if (waited) {
        waits.waitsElsewhere(session, List.of());
      }
      session.setWorking(working);
      for (Notice notice = notices.poll(); notice != null; notice = notices.poll()) {
        session.notices().add(notice);
      }
    }
  }

  /// The victim of a deadlock keeps its locks until the shards have ended its waits. Otherwise the
  /// survivor would go on, find the same cycle on a shard, and fail too.
  private void noteWait(LockWaits waits, Interrupts session) {
    try {
      waits.waitsElsewhere(session, blockers());
    } catch (SqlException deadlock) {
      waits.waitsElsewhere(session, List.of());
      CompletableFuture.allOf(
              branches.values().stream()
                  .map(RemoteBranch::cancel)
                  .toArray(CompletableFuture<?>[]::new))
          .completeOnTimeout(null, RemoteBranch.PATIENCE_NANOS, TimeUnit.NANOSECONDS)
          .join();
      throw deadlock;
    }
  }

  private List<LockOwner> blockers() {
    return branches.values().stream()
        .flatMap(branch -> branch.blockers.stream())
        .map(coordinator.active::get)
        .filter(other -> other != null && other != this && !other.abandoned)
        .<LockOwner>map(other -> other.transaction.session())
        .toList();
  }

  /// Serves a reader whose snapshot has no number, as at cluster version 2.
  ///
  /// Takes snapshots on data shards while nothing commits on them, and returns a local one of the
  /// same instant. A fixed snapshot covers all shards, but fails only for those of `slots`.
  ///
  /// @param statement the statement whose counterparts get the snapshots, unless they are fixed
  ReadView cut(BitSet slots, @Nullable StatementShards statement) {
    for (long start = System.nanoTime(); ; ) {
      SlotMap map = coordinator.slots;
      BitSet needed = map.shardsOf(slots);
      BitSet shards = fixed ? map.dataShards() : map.shardsOf(slots);
      shards.or(wantedCut);
      shards.and(map.dataShards());
      if (statement != null) {
        statement.removeOpened(shards);
      }
      List<RemoteBranch> members = shards.stream().mapToObj(this::on).toList();
      members.forEach(branch -> await(branch.idle(), true));
      List<RemoteBranch> failed;
      ReadView view;
      try (var _ = coordinator.order.take(ShardOrder.Kind.CUT, shards, transaction.session())) {
        if (coordinator.slots != map) {
          continue;
        }
        failed = takeSnapshots(members, statement);
        view = transaction.store().view();
      }
      RemoteBranch missing =
          failed.stream().filter(each -> !fixed || needed.get(each.shard)).findAny().orElse(null);
      if (missing == null && coordinator.slotsAt(view) == map) {
        failed.forEach(RemoteBranch::abandon);
        wantedCut.clear();
        hasCut = fixed;
        if (statement != null) {
          statement.opened(shards);
        }
        return view;
      }
      view.release();
      if (missing != null) {
        if (missing.isLost() || System.nanoTime() - start > RemoteBranch.PATIENCE_NANOS) {
          throw missing.unavailable();
        }
        pause();
      }
    }
  }

  /// Returns the branches that could not take a snapshot.
  private List<RemoteBranch> takeSnapshots(
      List<RemoteBranch> members, @Nullable StatementShards statement) {
    List<CompletableFuture<Boolean>> replies = new ArrayList<>();
    for (RemoteBranch branch : members) {
      if (statement == null) {
        branch.step(ShardMessage.SNAPSHOT);
      } else {
        statement.addOpen(branch);
      }
      replies.add(branch.send(RemoteBranch.Delivery.ONCE, null).handle((_, e) -> e == null));
    }
    return IntStream.range(0, members.size())
        .filter(i -> !await(replies.get(i), true))
        .mapToObj(members::get)
        .toList();
  }

  /// Waits until a shard rejects former coordinators.
  void fence(int shard) {
    RemoteBranch branch = on(shard);
    for (long start = System.nanoTime(); ; pause()) {
      var _ = await(coordinator.announce(shard), true);
      if (coordinator.sequencer.isFenced(shard)) {
        return;
      }
      if (System.nanoTime() - start > RemoteBranch.PATIENCE_NANOS) {
        throw branch.unavailable();
      }
    }
  }

  private void pause() {
    transaction.session().check();
    if (!coordinator.link.isCurrent()) {
      coordinator.link.confirmReads();
    }
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RemoteBranch.RETRY_MILLIS));
  }

  @Override
  public void rollBack(long[] marked, int statement, boolean releasesLocks) {
    long mark = marked.length == 0 ? 0 : marked[0];
    if (mark < position) {
      for (RemoteBranch branch : branches.values()) {
        branch.step(ShardMessage.UNDO).number(mark).flag(releasesLocks);
        if (releasesLocks) {
          branch.flush();
        }
      }
    }
  }

  /// Completes a statement's work on the shards, including checks that it has made immediate.
  @Override
  public void settle(StatementContext context, boolean staysOpen) {
    byte[] constraints = constraints();
    if (!Arrays.equals(constraints, checkedConstraints)) {
      branches.values().stream()
          .filter(branch -> branch.is(ShardMessage.DEFERRED))
          .forEach(branch -> RemoteWork.of(context).access().check(branch));
    }
    StatementShards shards = RemoteWork.of(context).shards;
    if (shards != null) {
      shards.settle(staysOpen);
    }
    checkedConstraints = constraints;
  }

  /// Sends a step to several branches at once, and waits for all.
  void onEach(
      List<RemoteBranch> chosen, Consumer<RemoteBranch> step, RemoteBranch.Delivery delivery) {
    List<CompletableFuture<byte[]>> replies = new ArrayList<>();
    for (RemoteBranch branch : chosen) {
      step.accept(branch);
      replies.add(branch.send(delivery, null));
    }
    replies.forEach(reply -> await(reply, delivery == RemoteBranch.Delivery.PATIENT));
  }

  List<RemoteBranch> having(int flags) {
    return branches.values().stream().filter(branch -> branch.is(flags)).toList();
  }

  /// Commits on all shards.
  ///
  /// @param local commits on shard 0, with the records of [#addRecords]
  @Override
  public CompletableFuture<Void> commit(Supplier<CompletableFuture<Void>> local) {
    having(ShardMessage.CHANGED | ShardMessage.DEPENDS).forEach(each -> await(each.idle(), true));
    onEach(
        having(ShardMessage.DEFERRED),
        branch -> branch.step(ShardMessage.CHECK),
        RemoteBranch.Delivery.PATIENT);
    commit = new BranchCommit(this, local);
    return commit.run();
  }

  /// Adds the decision and the slot map to the batch of shard 0.
  @Override
  public void addRecords(WriteBatch batch) {
    if (commit != null && commit.decision != null) {
      commit.decision.accept(batch);
    }
    if (changedSlots != null) {
      batch.put(coordinator.records(), SlotMap.KEY, changedSlots.encoded);
    }
  }

  /// Rolls back the branches that have not committed. Open results stay readable.
  @Override
  public void close() {
    ended = true;
    abandoned = true;
    if (locksSlots) {
      locksSlots = false;
      coordinator.slotLocks.release(transaction.session());
    }
    for (RemoteBranch branch : branches.values()) {
      if (branch.is(ShardMessage.LIVE) || !branch.idle().isDone()) {
        branch.step(ShardMessage.END);
        if (branch.holdsLocks()) {
          branch.flush();
        }
      }
    }
    if (openStatements.isEmpty()) {
      leave();
    }
  }

  /// A branch without locks is ended by the next message that any transaction sends to its shard. A
  /// shard that gets none finds out by asking.
  private void leave() {
    for (RemoteBranch branch : branches.values()) {
      if (branch.holdsLocks()) {
        branch.flush();
      } else if (branch.is(ShardMessage.LIVE)) {
        coordinator.finished(branch.shard, id);
      }
    }
    coordinator.active.remove(id);
  }
}
