package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.SortedRun;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.txn.BulkSink;
import java.util.concurrent.locks.LockSupport;

/// Tells a transaction's [BulkSink] where its runs may go.
record SinkHost(SqlTransaction transaction, SqlStore store) implements BulkSink.Host {
  @Override
  public long budget() {
    return store.storage.store().options().memory().bytes();
  }

  @Override
  public Keyspace scratch() {
    return store.staged.keyspace();
  }

  @Override
  public SortedRun newRun(Keyspace keyspace) {
    return store.storage.newRun(keyspace);
  }

  @Override
  public void awaitMove(Keyspace keyspace, long loadBytes) {
    while (loadBytes > budget() / 16
        && keyspace.engineMove().filter(move -> move.obstacle() == null).isPresent()
        && keyspace.estimate(KeyRange.all()).bytes() < 16 * loadBytes) {
      transaction.interrupts.check();
      LockSupport.parkNanos(10_000_000);
    }
  }

  /// A staged commit's deletes would hide the new keys, and a run cannot use the reserve of a full
  /// disk.
  @Override
  public boolean mayAdopt(Space space) {
    return !space.engine().isResident()
        && store.staged.mayAdoptRuns()
        && store.staged.of(space) == null
        && store.borrowed.current.from(space.id()).isEmpty()
        && !transaction.onlyRemoves()
        && !transaction.usesReserve;
  }

  @Override
  public boolean rejects(WriteBatch runs) {
    try {
      // The commit checks the disk space.
      requireNonNull(store.storage.link()).check(runs.markFreesSpace());
      return false;
    } catch (LimitException _) {
      return true;
    }
  }

  @Override
  public boolean mayFill(Space space) {
    return transaction.created(space)
        && !space.engine().isResident()
        && store.storage.role() != ShardRole.DATA_SHARD;
  }

  @Override
  public void markFilled(Space space) {
    store.columns.uploads.mark(space);
  }

  @Override
  public void keepFilled(WriteBatch batch, Space space) {
    store.columns.uploads.adopt(batch, space, SegmentUploads.WHOLE_SPACE);
  }

  @Override
  public boolean holdsPieces(Space space) {
    return PieceReference.isSpace(space);
  }
}
