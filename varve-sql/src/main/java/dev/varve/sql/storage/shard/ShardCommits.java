package dev.varve.sql.storage.shard;

import dev.varve.kv.Keyspace;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.shard.ApplyOrder;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.CounterChange;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.commit.CommitGate;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.storage.row.PendingBatch;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Connects a data shard's commits and snapshots to its [ApplyOrder].
///
/// @threads workers, since any method may wait for replication
final class ShardCommits implements ApplyOrder.Views<ReadView> {
  final ApplyOrder<ReadView> order;
  private final SqlStore store;
  private final ShardLink link;
  private final Outcomes outcomes;
  private final Runnable askForAgenda;

  ShardCommits(SqlStore store, ShardLink link, Runnable askForAgenda) {
    this.store = store;
    this.link = link;
    this.askForAgenda = askForAgenda;
    outcomes = new Outcomes(link);
    order = new ApplyOrder<>(ShardCoordinator.storedHorizon(store.storage.store()), this);
  }

  /// This must not wait for the commit lock, whose next holder may wait for the order.
  @Override
  public ReadView take() {
    ReadView view = store.tryView();
    while (view == null) {
      LockSupport.parkNanos(100_000);
      view = store.tryView();
    }
    return view;
  }

  @Override
  public ReadView share(ReadView view) {
    return view.share();
  }

  @Override
  public void release(ReadView view) {
    view.release();
  }

  /// Waits until the commits that were decided before a tick are applied.
  void reach(Tick tick) {
    var _ = outcomes.await(order.reach(tick), () -> {});
  }

  /// Returns the snapshot of a deputy's statement.
  ReadView capture() {
    CompletableFuture<ReadView> view = order.capture();
    try {
      return outcomes.await(view, () -> {});
    } catch (RuntimeException e) {
      var _ = view.thenAccept(ReadView::release);
      throw e;
    }
  }

  /// Precedes a validation. Its turn holds back later permits, so no deputy commits until it ends.
  void revoke(Tick through) {
    var _ = outcomes.await(order.revoke(through), () -> {});
  }

  /// Throws unless what has been read here may be revealed.
  void confirmReads() {
    if (!order.mustStoreHorizon()) {
      link.confirmReads();
      return;
    }
    Tick horizon = order.horizon();
    try {
      store.committer.writeRecords(() -> putHorizon(new WriteBatch()).markFreesSpace());
    } catch (VarveException e) {
      // The next term has revealed nothing, so it may be able to read without this write.
      link.resign();
      throw new SqlException(SqlState.IO_ERROR, "cannot confirm a read: " + e.getMessage(), e);
    }
    order.stored(horizon);
  }

  /// The caller holds the commit lock, so the stored horizon never falls.
  private WriteBatch putHorizon(WriteBatch batch) {
    return ShardCoordinator.putHorizon(batch, records(), order.horizon());
  }

  private Keyspace records() {
    return store.keyspace(SlotMap.KEYSPACE);
  }

  private static SqlException aborted() {
    return new SqlException(SqlState.SERIALIZATION_FAILURE, "the transaction was rolled back");
  }

  /// A commit in one phase.
  final class Alone implements CommitGate {
    private final Tick id;
    private final Predicate<Tick> admission;
    private boolean admitted;

    Alone(Tick id, Predicate<Tick> admission) {
      this.id = id;
      this.admission = admission;
    }

    @Override
    public Intent intent() {
      return Intent.NONE;
    }

    @Override
    public void finished(WriteBatch batch) {
      admitted = admission.test(id);
      if (!admitted) {
        throw aborted();
      }
      putHorizon(batch);
    }

    /// A rejected batch is tried again as a staged commit. No snapshot may wait for it until then,
    /// since the holder of the commit lock may wait for that snapshot.
    @Override
    public void failed(Throwable cause) {
      ended();
    }

    @Override
    public void ended() {
      if (admitted) {
        admitted = false;
        order.replicated(id);
      }
    }
  }

  /// A commit in two phases.
  abstract class Vote implements CommitGate {
    final Tick id;
    private final Runnable reply;

    /// Whether the intent is stored and the transaction's own batch is to delete it.
    boolean promised;

    CompletableFuture<Void> stored = CompletableFuture.completedFuture(null);

    Vote(Tick id, Runnable reply) {
      this.id = id;
      this.reply = reply;
    }

    /// Stores an intent and replies. Returns when its batch must be applied, or throws.
    final void vote(List<CounterChange> counters, WriteBatch batch) {
      List<StoredIntent.Run> runs =
          batch.runs().stream()
              .map(run -> new StoredIntent.Run(run.keyspace(), link.idOf(run), run.entries()))
              .toList();
      StoredIntent intent = new StoredIntent(id, counters, runs, batch);
      WriteBatch record = new WriteBatch().put(records(), intent.key(), intent.encode());
      link.check(batch.delete(records(), intent.key()));
      store.committer.writeRecords(() -> batch.freesSpace() ? record.markFreesSpace() : record);
      promised = true;
      CompletableFuture<Boolean> outcome = order.prepare(id);
      link.reached("sql-intent");
      reply.run();
      boolean committed = outcomes.await(outcome, askForAgenda);
      link.reached("sql-resolving");
      if (!committed) {
        store.committer.writeRecords(() -> intent.deletion(store.storage));
        promised = false;
        throw aborted();
      }
      batch.markFreesSpace();
    }

    /// Nothing else may commit in this term. The next one finds the intent.
    @Override
    public void failed(Throwable cause) {
      if (promised) {
        promised = false;
        link.resign();
        throw new SqlException(
            SqlState.IO_ERROR, "cannot resolve a transaction: " + cause.getMessage(), cause);
      }
    }

    @Override
    public void ended() {
      if (promised) {
        order.applied(id, stored);
      }
    }
  }

  /// A vote that keeps only its key locks, so that many can be open at once.
  final class Keyed extends Vote {
    private final SqlTransaction transaction;

    Keyed(Tick id, SqlTransaction transaction, Runnable reply) {
      super(id, reply);
      this.transaction = transaction;
    }

    @Override
    public Intent intent() {
      return Intent.KEYS;
    }

    @Override
    public void written(WriteBatch batch) {
      if (transaction.validatesReads()) {
        transaction.validate();
      }
      if (transaction.mayUseReserve()) {
        batch.markFreesSpace();
      }
      vote(CounterChange.of(transaction), batch);
    }

    @Override
    public @Nullable PendingBatch promised(WriteBatch batch) {
      return store.tuning.allows(Shortcut.PENDING_BATCHES)
          ? PendingBatch.of(records(), StoredIntent.key(id), batch)
          : null;
    }

    @Override
    public void storedLater(CompletableFuture<Void> later) {
      stored = later;
    }

    @Override
    public void finished(WriteBatch batch) {
      putHorizon(batch);
    }
  }

  /// A vote that keeps the commit lock, because its batch depends on more than its locked keys.
  final class Locking extends Vote {
    Locking(Tick id, Runnable reply) {
      super(id, reply);
    }

    @Override
    public Intent intent() {
      return Intent.BATCH;
    }

    @Override
    public void finished(WriteBatch batch) {
      vote(List.of(), batch);
      putHorizon(batch);
    }
  }
}
