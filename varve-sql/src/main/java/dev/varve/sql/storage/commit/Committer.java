package dev.varve.sql.storage.commit;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.row.PendingBatch;
import dev.varve.sql.txn.UnsyncedCommits;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Numbers a store's commits and hands them to its [CommitTarget], one at a time. The lock that
/// orders them is the *commit lock*. A commit is encoded before it, and synced after it.
///
/// @threads safe; the lock is reentrant
public final class Committer {
  private final Object lock = new Object();
  private final CommitTarget target;
  private final UnsyncedCommits unsynced;
  private final Consumer<WriteBatch> beforeStoring;
  private final SubmittedCommits submitted;
  private volatile boolean excludesSnapshots;

  // Guarded by the lock.
  private CompletableFuture<Void> lastDurable = CompletableFuture.completedFuture(null);

  /// Creates the order of a store without commits.
  ///
  /// @param beforeStoring sees each batch that may change tables, and may write others ahead of it
  public Committer(
      CommitTarget target, UnsyncedCommits unsynced, Consumer<WriteBatch> beforeStoring) {
    this.target = target;
    this.unsynced = unsynced;
    this.beforeStoring = beforeStoring;
    submitted = new SubmittedCommits(target);
  }

  /// Makes a commit visible, and returns when it will be durable.
  public CompletableFuture<Void> commit(Commit commit) {
    WriteBatch batch = commit.batch();
    target.store().prefetch(batch);
    deferThrottling(batch);
    CompletableFuture<Void> durable;
    boolean sharesRound;
    synchronized (lock) {
      sharesRound = target.mayPipeline() && commit.followsFromKeys();
      if (!sharesRound) {
        submitted.drain();
      }
      durable = decide(commit, sharesRound);
    }
    if (sharesRound) {
      SubmittedCommits.await(durable);
    } else if (!isSerial()) {
      throttle(batch);
    }
    return durable;
  }

  private CompletableFuture<Void> decide(Commit commit, boolean sharesRound) {
    List<Contributor> parts = commit.contributors();
    WriteBatch batch = commit.batch();
    long number = submitted.upcoming();
    try {
      for (int i = 0; i < parts.size(); i++) {
        parts.get(i).validate();
      }
      for (int i = 0; i < parts.size(); i++) {
        parts.get(i).contribute(batch, number);
      }
      for (int i = 0; i < parts.size(); i++) {
        parts.get(i).complete(batch, number);
      }
      beforeStoring.accept(batch);
      for (int i = 0; i < parts.size(); i++) {
        parts.get(i).storing(number);
      }
    } catch (RuntimeException | Error e) {
      parts.forEach(Contributor::ended);
      reportFailure(commit, e);
      throw e;
    }
    try {
      return store(commit, number, sharesRound);
    } catch (RuntimeException | Error e) {
      reportFailure(commit, e);
      throw e;
    }
  }

  /// An intent may depend on the commit lock, so its gate learns of a failure before the release.
  private static void reportFailure(Commit commit, Throwable cause) {
    CommitGate gate = commit.gate();
    if (gate != null) {
      gate.failed(cause);
    }
  }

  private CompletableFuture<Void> store(Commit commit, long number, boolean sharesRound) {
    List<Contributor> parts = commit.contributors();
    CommitGate gate = commit.gate();
    CompletableFuture<Void> flight = null;
    try {
      if (gate != null) {
        gate.finished(commit.batch());
      }
      if (commit.excludesSnapshots()) {
        excludesSnapshots = true;
      }
      flight = sharesRound ? submitted.submit(number, commit) : null;
      CompletableFuture<Void> durable = flight;
      if (durable == null) {
        durable =
            RangeDeletes.commit(target, commit.batch(), commit.isAlone() && lastDurable.isDone());
        unsynced.applied(number, durable);
      }
      lastDurable = durable;
      for (int i = 0; i < parts.size(); i++) {
        parts.get(i).applied();
      }
      return durable;
    } catch (StoreFailedException e) {
      // The batch may be visible although its sync failed.
      unsynced.applied(number, CompletableFuture.failedFuture(e));
      throw e;
    } finally {
      for (int i = 0; i < parts.size(); i++) {
        parts.get(i).ended();
      }
      if (flight == null) {
        submitted.ended(number);
      }
      if (excludesSnapshots) {
        excludesSnapshots = false;
      }
    }
  }

  /// Runs work between two commits. Every writer waits for it, so it must be short.
  public void serially(Runnable work) {
    synchronized (lock) {
      work.run();
    }
  }

  /// Like [#serially], for work with a result.
  public <T extends @Nullable Object> T computeSerially(Supplier<T> work) {
    synchronized (lock) {
      return work.get();
    }
  }

  /// Like [#serially], for work that may [write][#write] a batch. If writers outpace the disk, the
  /// caller waits afterwards instead of holding up all other writers and a server's readers.
  public void throttled(WriteBatch batch, Runnable work) {
    deferThrottling(batch);
    serially(work);
    throttle(batch);
  }

  /// Waits for the delay that a written batch has deferred. Call it without the commit lock.
  public void throttle(WriteBatch batch) {
    target.store().throttle(batch);
  }

  /// The first half of [#throttled], for a batch that is built under the lock. The caller must then
  /// call [#throttle].
  public void deferThrottling(WriteBatch batch) {
    if (target.isLocal()) {
      batch.deferThrottling();
    }
  }

  /// Like [#serially], for a change of the tables that is no transaction but counts as a commit.
  public void numbered(LongConsumer change) {
    synchronized (lock) {
      long number = submitted.upcoming();
      try {
        change.accept(number);
      } finally {
        submitted.ended(number);
      }
    }
  }

  /// Returns whether the calling thread holds the commit lock.
  public boolean isSerial() {
    return Thread.holdsLock(lock);
  }

  /// Applies a batch that belongs to no transaction, without waiting for its sync.
  public void write(WriteBatch batch) {
    if (!isSerial()) {
      throttled(batch, () -> write(batch));
      return;
    }
    beforeStoring.accept(batch);
    // Copying the future starts a sync in the background.
    lastDurable = target.commit(batch, false).copy();
  }

  /// Applies a batch outside the tables that is built under the commit lock. It shares its round of
  /// replication with other commits, and is durable on return.
  public void writeRecords(Supplier<WriteBatch> batch) {
    SubmittedCommits.await(
        computeSerially(() ->
            target.mayPipeline() ? target.submit(batch.get()) : target.commit(batch.get(), false)));
  }

  /// Returns a future that completes when all applied commits are durable.
  public CompletableFuture<Void> lastDurable() {
    synchronized (lock) {
      return lastDurable;
    }
  }

  /// Waits until the commits up to a number are durable. Returns it, or a lower one if that commit
  /// has not taken effect.
  public long awaitDurable(long number) {
    // That commit holds the lock until it is applied, or is durable once it is visible.
    long applied = number <= visible() ? number : Math.min(number, computeSerially(this::visible));
    unsynced.await(applied);
    return applied;
  }

  /// Waits until the batches of all commits are stored or have failed.
  public void awaitStored() {
    synchronized (lock) {
      submitted.drain();
    }
  }

  /// Waits for the commit that holds the lock.
  public void awaitCurrent() {
    serially(() -> {});
  }

  /// Returns whether a commit in flight may write a key in some ranges. It needs the commit lock.
  public boolean mayWrite(Collection<KeyRange> ranges) {
    return submitted.mayWrite(ranges);
  }

  /// Returns the number up to which every commit is visible or has failed.
  public long visible() {
    return submitted.visible();
  }

  /// Returns whether a snapshot that is taken now may disagree with the state in memory.
  public boolean excludesSnapshots() {
    return excludesSnapshots;
  }

  /// Returns the visible batches that may not be stored yet, oldest first.
  public List<PendingBatch> pending() {
    return submitted.pending();
  }

  /// Returns the latest state of a keyspace, for immediate use.
  public KeyspaceView latest(Keyspace keyspace) {
    return submitted.latest(keyspace);
  }
}
