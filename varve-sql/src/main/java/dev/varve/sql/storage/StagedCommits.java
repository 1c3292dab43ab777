package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSize;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.storage.commit.CommitAdditions;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.txn.Spill;
import dev.varve.sql.txn.StagedWrites;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Commits transactions that do not fit in memory: their writes are staged, one record decides, and
/// the writes are then [applied][StagedCommit] in steps.
///
/// @threads safe
public final class StagedCommits {
  static final String KEYSPACE = "staging";

  private static final long SPILL_BYTES_MAX = 32 << 20;
  private static final long SPILL_BYTES_MIN = 256 << 10;
  private static final int BATCH_BYTES_MAX = 1 << 20;
  private static final int RETRY_SECONDS = 2;

  /// The commit of each space that has staged writes. It changes under the commit lock.
  volatile Map<Space, StagedCommit> pending = Map.of();

  private final SqlStore store;
  private final long budget;
  private final AtomicInteger lastId = new AtomicInteger();
  private final CountDownLatch closed = new CountDownLatch(1);

  // Guarded by this.
  private @Nullable Thread worker;

  StagedCommits(SqlStore store) {
    this.store = store;
    budget = store.storage.store().options().memory().bytes();
  }

  /// Returns the commit that has staged writes for a space, or null.
  public @Nullable StagedCommit of(Space space) {
    Map<Space, StagedCommit> commits = pending;
    return commits.isEmpty() ? null : commits.get(space);
  }

  static int batchBytes(SqlStore store) {
    return (int) Math.min(BATCH_BYTES_MAX, store.staged.budget / 64);
  }

  /// Reads the unfinished commits of an earlier process or leader, and drops the writes of its
  /// transactions that did not commit.
  void load(CatalogRecords catalog, Keyspace staging) {
    Map<Integer, byte[]> records = catalog.readStaged();
    records.forEach((id, record) -> publish(StagedCommit.decode(store, staging, id, record)));
    pending.forEach((space, commit) -> {
      // A space without writes may have been dropped.
      if (!staging.entries(commit.entries(space), 1).isEmpty()) {
        store.open(space).wasStaged = true;
      }
    });
    List<KeyRange> abandoned = new ArrayList<>();
    try (Cursor cursor = staging.cursor(KeyRange.all())) {
      for (boolean valid = cursor.seekToFirst(); valid; ) {
        int id = ByteBuffer.wrap(cursor.key()).getInt();
        KeyRange entries = new StagedWrites(id, new long[0]).all();
        if (!records.containsKey(id)) {
          abandoned.add(entries);
        }
        lastId.set(id);
        valid = cursor.seek(requireNonNull(entries.to()));
      }
    }
    records.keySet().forEach(id -> lastId.accumulateAndGet(id, Math::max));
    if (!store.isReadOnly()) {
      abandoned.forEach(entries -> drop(staging, entries));
      applyLater();
    }
  }

  /// Returns whether a transaction should move writes and locks of this size out of memory.
  boolean isSpillDue(long bytes, boolean hasSpilled) {
    long limit = hasSpilled ? Math.min(SPILL_BYTES_MAX, budget / 8) : budget / 3;
    boolean crowded =
        bytes > SPILL_BYTES_MIN && (bytes > limit || exceedsShareOfScarceMemory(bytes));
    return isAvailable() && (crowded || store.tuning.reaches(Threshold.STAGED_BYTES, bytes));
  }

  /// Once SQL holds half of the budget, the share is a 64th of it. It falls to nothing at five
  /// eighths, so that many small transactions spill before they exhaust the rest.
  private boolean exceedsShareOfScarceMemory(long bytes) {
    long excess = store.memory().total() - budget / 2;
    return excess > 0 && bytes > budget / 64 - excess / 8;
  }

  /// Returns whether a commit should stage its writes although they fit one batch. That writes them
  /// twice, but other writers then wait only for one step at a time.
  ///
  /// @param since the sequence number after which a commit shows that the store has other writers
  boolean sparesOthers(SqlTransaction transaction, long bytes, long since) {
    return bytes >= store.tuning.get(Threshold.BUSY_STAGED_BYTES)
        && store.storage.store().lastSequence() > since
        && isAvailable()
        && transaction.writeSets().stream().noneMatch(this::isInResidentTable)
        && store.storage.store().diskSpace().availableBytes() > 4 * bytes
        && store.tuning.reaches(Threshold.BUSY_STAGED_BYTES, bytes);
  }

  private boolean isInResidentTable(WriteSet set) {
    return set.space.space.engine().isResident() && set.space != store.catalog();
  }

  boolean isAvailable() {
    return !store.isReadOnly();
  }

  Keyspace keyspace() {
    return store.keyspace(KEYSPACE);
  }

  Spill newSpill() {
    return new Spill(
        lastId.incrementAndGet(),
        store.keyspace(KEYSPACE),
        batchBytes(store),
        this::commitAside,
        this::mayBypassLog);
  }

  /// Feeds get only batches, and a backup of every commit cannot restore a run whose files are
  /// gone.
  boolean mayAdoptRuns() {
    return !store.storage.store().retainsLayerHistory();
  }

  /// Returns whether files that only this store has may take the place of a batch.
  boolean mayBypassLog() {
    return store.storage.isLocal() && mayAdoptRuns();
  }

  private void commitAside(WriteBatch batch) {
    CommitAdditions.without(() -> store.committer.write(batch));
  }

  /// Commits a transaction whose writes are staged or in the batch. The caller then
  /// [finishes][#finish] it.
  CompletableFuture<Void> decide(
      SqlTransaction transaction, Spill spill, WriteBatch batch, List<WriteSet.Node> lastWrites) {
    List<WriteSet> sets =
        transaction.writeSets().stream()
            .filter(WriteSet::hasStagedWrites)
            .sorted(Comparator.comparingInt(set -> set.space.space.id()))
            .toList();
    if (sets.isEmpty()) {
      return new TransactionCommit(transaction, batch, lastWrites, null).run();
    }
    if (!transaction.onlyRemoves()) {
      requireCapacity(sets);
    }
    List<Space> spaces = sets.stream().map(set -> set.space.space).toList();
    StagedCommit commit = new StagedCommit(store, store.keyspace(KEYSPACE), spill.writes, spaces);
    while (true) {
      // A space has the staged writes of one commit at a time.
      CompletableFuture<Void> durable =
          store.committer.<@Nullable CompletableFuture<Void>>computeSerially(() ->
              pendingIn(spaces).isEmpty()
                  ? new TransactionCommit(transaction, batch, lastWrites, commit).run()
                  : null);
      if (durable != null) {
        return durable;
      }
      pendingIn(spaces).ifPresent(earlier -> apply(earlier, transaction.interrupts));
    }
  }

  private Optional<StagedCommit> pendingIn(List<Space> spaces) {
    return spaces.stream().map(pending::get).filter(Objects::nonNull).findAny();
  }

  /// After the decision it would be too late to find that the writes do not fit.
  private void requireCapacity(List<WriteSet> sets) {
    long bytes = sets.stream().mapToLong(WriteSet::stagedBytes).sum();
    if (bytes > store.storage.store().diskSpace().availableBytes()) {
      throw new SqlException(
          SqlState.DISK_FULL,
          "the transaction needs another "
              + ByteSize.ofBytes(bytes).rounded()
              + " of disk space to commit, and was rolled back; free disk space or change fewer"
              + " rows at a time");
    }
    long resident =
        sets.stream()
            .filter(this::isInResidentTable)
            .mapToLong(set -> set.stagedBytes() + 64L * set.changes())
            .sum();
    if (resident > 0) {
      requireMemory(resident);
    }
  }

  private void requireMemory(long bytes) {
    long used = store.keyspace(TableEngine.RBTREE).stats().memoryBytes();
    try (MemoryReservation trial = store.storage.store().memoryReservation()) {
      if (used + bytes > (store.storage.isLocal() ? budget / 4 * 3 : budget / 8)
          || !trial.awaitReserve(bytes)) {
        throw new SqlException(
            SqlState.OUT_OF_MEMORY,
            "the rows of rbtree tables stay in memory, and those of this transaction do not fit;"
                + " use another engine, or raise the heap size and the 'memory' option");
      }
    }
  }

  /// Keeps the staged writes of other commits from overriding those of a batch.
  void supersede(WriteBatch batch, Collection<WriteSet> sets, Set<Space> dropped) {
    if (pending.isEmpty()) {
      return;
    }
    for (WriteSet set : sets) {
      StagedCommit earlier = pending.get(set.space.space);
      if (earlier != null) {
        set.forEachWritten(key -> earlier.supersede(batch, key));
      }
    }
    for (Space space : dropped) {
      StagedCommit earlier = pending.get(space);
      if (earlier != null) {
        earlier.supersede(batch, space);
      }
    }
  }

  /// Makes readers see a commit whose record is stored. The caller holds the commit lock.
  void publish(StagedCommit commit) {
    Map<Space, StagedCommit> more = new HashMap<>(pending);
    commit.spaces.forEach(space -> more.put(space, commit));
    pending = more;
  }

  /// Ends the spill of a transaction that has released its locks. If it has committed, its writes
  /// are applied on the session's thread, or in the background once that is cancelled or fails.
  void finish(Spill spill, Interrupts session) {
    spill.filled.forEach(space -> store.columns.uploads.abandon(space, SegmentUploads.WHOLE_SPACE));
    Optional<StagedCommit> commit =
        pending.values().stream().filter(each -> each.writes == spill.writes).findAny();
    try {
      commit.ifPresentOrElse(
          decided -> apply(decided, session),
          () -> drop(store.keyspace(KEYSPACE), spill.writes.all()));
    } catch (RuntimeException | OutOfMemoryError _) {
      applyLater();
    }
  }

  /// Helps to apply the staged commit of a space, which would rule out adopting runs there.
  public void applyPending(Space space, Interrupts session) {
    StagedCommit commit = of(space);
    if (commit != null) {
      apply(commit, session);
    }
  }

  private void apply(StagedCommit commit, Interrupts session) {
    CommitAdditions.without(() -> {
      while (closed.getCount() > 0 && commit.step()) {
        session.check();
      }
      if (closed.getCount() == 0) {
        throw new SqlException(SqlState.ADMIN_SHUTDOWN, "the database is closing");
      }
      remove(commit);
    });
  }

  private void remove(StagedCommit commit) {
    WriteBatch batch = new WriteBatch().markFreesSpace();
    store.committer.throttled(
        batch,
        () -> {
          Map<Space, StagedCommit> rest = new HashMap<>(pending);
          if (rest.values().removeIf(each -> each == commit)) {
            batch.deleteRange(commit.staging, commit.writes.all());
            store.records().deleteStaged(batch, commit.writes.id());
            store.committer.write(batch);
            pending = rest;
          }
        });
  }

  private void drop(Keyspace staging, KeyRange entries) {
    try {
      commitAside(new WriteBatch().deleteRange(staging, entries).markFreesSpace());
    } catch (VarveException | SqlException e) {
      log().log(System.Logger.Level.DEBUG, "The next open drops these staged writes", e);
    }
  }

  private synchronized void applyLater() {
    if (worker == null && !pending.isEmpty() && closed.getCount() > 0) {
      worker = Thread.ofPlatform().name("varve-sql-staged").daemon().start(this::work);
    }
  }

  private void work() {
    boolean reported = false;
    while (hasWork()) {
      try {
        for (StagedCommit commit : new HashSet<>(pending.values())) {
          apply(commit, new Interrupts());
        }
        store.maintain();
      } catch (RuntimeException | OutOfMemoryError e) {
        if (!reported && closed.getCount() > 0) {
          reported = true;
          log()
              .log(
                  System.Logger.Level.WARNING,
                  "Cannot apply a large transaction yet; queries see it: " + e.getMessage());
        }
        pause();
      }
    }
  }

  private synchronized boolean hasWork() {
    if (pending.isEmpty() || closed.getCount() == 0) {
      worker = null;
    }
    return worker != null;
  }

  private void pause() {
    try {
      var _ = closed.await(RETRY_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      closed.countDown();
    }
  }

  /// Stops applying commits. The next open continues.
  void close() {
    closed.countDown();
    Thread running;
    synchronized (this) {
      running = worker;
    }
    try {
      if (running != null) {
        running.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Logging is slow to start, so a store does not start it until there is a message.
  private static System.Logger log() {
    return System.getLogger(StagedCommits.class.getName());
  }
}
