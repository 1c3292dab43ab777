package dev.varve.sql.storage.remote;

import dev.varve.kv.Isolation;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.ShardOrder;
import dev.varve.sql.shard.WaitingThread;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.Participant;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.commit.CommitAdditions;
import dev.varve.sql.txn.LockOwner;
import dev.varve.sql.txn.LockWaits;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.WorkMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The branches of one transaction on data shards.
///
/// @threads the transaction's, except where a field is volatile or concurrent
public abstract sealed class Branches implements Participant
    permits LeaderBranches, DeputyBranches {
  private static final long POLL_MILLIS = 20;

  /// How long a rollback waits for the shards to release their rows. Its messages go on after that.
  private static final long RELEASE_MILLIS = 1000;

  final Coordinator coordinator;
  final SqlTransaction transaction;
  final byte[] modes;
  final Queue<Notice> notices = new ConcurrentLinkedQueue<>();

  /// Whether all statements read one snapshot.
  final boolean fixed;

  /// The number of steps that may have changed something. A rollback names one of them.
  long position;

  /// The position of the last savepoint.
  private long pinned;

  /// The positions at which the latest statement and those that enclose it started, outermost
  /// first. A statement from before this object started at 0.
  private final List<Long> starts = new ArrayList<>(2);

  /// The open statements, oldest first.
  final List<StatementShards> openStatements = new ArrayList<>(2);

  final long id;
  private final Map<Integer, RemoteBranch> branches = new ConcurrentSkipListMap<>();
  private long generation;
  private int statements;

  private boolean ended;
  private byte[] checkedConstraints = ShardMessage.EMPTY;
  private volatile boolean abandoned;

  // Guarded by this: the shard whose work the session's thread is doing, whether that can be
  // cancelled, and why it has been.
  private @Nullable ShardLink helped;
  private boolean interruptible;
  private @Nullable RuntimeException interruption;

  Branches(Coordinator coordinator, SqlTransaction transaction, long id) {
    this.coordinator = coordinator;
    this.transaction = transaction;
    this.id = id;
    fixed = transaction.hasFixedSnapshot() && !transaction.isEnded();
    modes =
        new MessageWriter()
            .text((fixed ? transaction.isolation() : Isolation.READ_COMMITTED).name())
            .flag(transaction.isEnded() || transaction.beganReadOnly())
            .time(transaction.now())
            .toBytes();
  }

  @Override
  public long[] mark(Point point) {
    if (point == Point.SAVEPOINT) {
      pinned = position;
    } else {
      int enclosing = transaction.runningStatements();
      while (starts.size() > enclosing) {
        starts.removeLast();
      }
      starts.addAll(Collections.nCopies(enclosing - starts.size(), 0L));
      starts.add(position);
    }
    return new long[] {position};
  }

  /// Writes the positions between which no rollback will go: the last savepoint or the start of the
  /// enclosing statement, and the start of the latest statement.
  MessageWriter writeSettledRange(MessageWriter out) {
    int last = starts.size() - 1;
    return out.number(last < 1 ? pinned : Math.max(pinned, starts.get(last - 1)))
        .number(last < 0 ? 0 : starts.get(last));
  }

  RemoteBranch on(int shard) {
    if (branches.isEmpty()) {
      generation = coordinator.generation();
      coordinator.active.put(id, this);
    }
    return branches.computeIfAbsent(shard, _ -> new RemoteBranch(this, shard));
  }

  MessageWriter request(int kind) {
    return new MessageWriter().code(kind).number(generation).number(id);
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

  boolean any(int flags) {
    for (RemoteBranch branch : branches.values()) {
      if (branch.is(flags)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean hasChanges() {
    return any(ShardMessage.CHANGED);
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

  /// Does a shard's work on the session's thread.
  void help(WaitingThread.Work work, boolean cancellable) {
    Interrupts session = transaction.session();
    boolean working = session.setWorking(false);
    synchronized (this) {
      helped = work.shard();
      interruptible = cancellable;
    }
    WorkMeter.runUnchecked(() -> CommitAdditions.without(work.task()));
    RuntimeException reason;
    synchronized (this) {
      helped = null;
      interruptible = false;
      reason = interruption;
      interruption = null;
    }
    transaction.store().lockWaits.waitsElsewhere(session, List.of());
    session.setWorking(working);
    if (reason != null) {
      throw reason;
    }
  }

  /// Makes the checks of [#await] for a session that [helps][#help], and returns whether one
  /// failed.
  ///
  /// @param reason ends the work in any case, unless it is null
  synchronized boolean interruptsHelp(@Nullable SqlException reason) {
    if (interruptible && interruption == null) {
      interruption = reason;
      LockWaits waits = transaction.store().lockWaits;
      try {
        transaction.session().check();
        waits.waitsElsewhere(transaction.session(), blockers());
      } catch (RuntimeException e) {
        waits.waitsElsewhere(transaction.session(), List.of());
        interruption = e;
      }
    }
    return interruption != null;
  }

  /// Watches work on the session's thread that is no longer polled. It may be waiting for an intent
  /// that only the next coordinator can decide, which this node cannot become while its sessions
  /// run. The shard then opens its database again, which ends all waits.
  synchronized void watchHelp() {
    ShardLink shard = helped;
    if (shard != null) {
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run)
          .execute(() -> endHelp(shard));
    }
  }

  private synchronized void endHelp(ShardLink shard) {
    if (helped != null && !coordinator.calls.isCurrent()) {
      shard.resign();
    } else {
      watchHelp();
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
      if (releasesLocks) {
        awaitReleases();
      }
    }
  }

  /// Without this wait, the client's next `NOWAIT` or `SKIP LOCKED` could find a row still locked.
  private void awaitReleases() {
    List<CompletableFuture<?>> releases = new ArrayList<>(0);
    for (RemoteBranch branch : branches.values()) {
      if (branch.mayHoldRows()) {
        releases.add(branch.idle());
      }
    }
    if (!releases.isEmpty()) {
      boolean working = transaction.session().setWorking(false);
      CompletableFuture.allOf(releases.toArray(CompletableFuture<?>[]::new))
          .completeOnTimeout(null, RELEASE_MILLIS, TimeUnit.MILLISECONDS)
          .join();
      transaction.session().setWorking(working);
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
      replies.add(
          delivery == RemoteBranch.Delivery.COMMIT
              ? branch.sendAndHelp(delivery, null)
              : branch.send(delivery, null));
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
    return commitChecked(local);
  }

  /// Commits once the shards have run their deferred checks.
  abstract CompletableFuture<Void> commitChecked(Supplier<CompletableFuture<Void>> local);

  /// Rolls back the branches that have not committed. Open results stay readable.
  @Override
  public void close() {
    ended = true;
    abandoned = true;

    for (RemoteBranch branch : branches.values()) {
      if (branch.is(ShardMessage.LIVE) || !branch.idle().isDone()) {
        branch.step(ShardMessage.END);
        if (branch.holdsLocks()) {
          branch.flush();
        }
      }
    }
    awaitReleases();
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
