package dev.varve.kv;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes that commit atomically.
///
/// ```java
/// try (Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
///   byte[] balance = tx.get(accounts, from);
///   tx.put(accounts, from, less(balance)).put(accounts, to, more(tx.get(accounts, to)));
///   tx.commit();
/// }
/// ```
///
/// A transaction reads its own writes, which are invisible to others until it commits.
/// [Store#transact(Isolation, TransactionFunction)] begins, commits and retries.
///
/// Past [TransactionOptions#timeout] it is rolled back with [LimitException]. A write past
/// [TransactionOptions#bytesMax] throws the same exception, but the transaction can continue. After
/// it ends, every method but [#rollback] and [#close] throws [StoreClosedException].
///
/// @threads one at a time
/// @lifetime until it is committed or rolled back; it keeps old revisions alive and must be closed
public interface Transaction extends AutoCloseable {
  /// Returns the options.
  TransactionOptions options();

  /// Returns the keyspace as the transaction sees it. Cursors also see later writes of the
  /// transaction ahead of their position.
  ///
  /// @lifetime as the transaction
  /// @throws UsageException if the keyspace is another store's
  KeyspaceView view(Keyspace keyspace);

  /// The value of a key, or null when there is none.
  byte @Nullable [] get(Keyspace keyspace, byte[] key);

  /// Like [#get], and locks the key until the transaction ends. Other transactions wait to lock it
  /// or to commit a write to it. A write outside a transaction does not wait, and makes this
  /// transaction conflict. If nothing has been read yet, the snapshot advances to the time the lock
  /// is granted.
  ///
  /// @throws LockTimeoutException if another transaction keeps the lock too long; this one can
  ///   continue
  /// @throws DeadlockException if the transaction was rolled back to resolve a deadlock
  /// @throws ConflictException if the key was written since the transaction's snapshot; it was
  ///   rolled back
  /// @throws UsageException if the transaction is read-only
  byte @Nullable [] getForUpdate(Keyspace keyspace, byte[] key);

  /// Like [#getForUpdate], locking the keys in key order. Transactions that take all their locks in
  /// one such call cannot deadlock.
  List<byte @Nullable []> getAllForUpdate(Keyspace keyspace, Collection<byte[]> keys);

  /// Like [#getForUpdate], returning timeouts, deadlocks and conflicts as a result.
  LockResult tryGetForUpdate(Keyspace keyspace, byte[] key);

  /// Sets the value of a key.
  ///
  /// @throws LimitException if the key, the value or the transaction gets too long
  /// @throws UsageException if the transaction is read-only
  Transaction put(Keyspace keyspace, byte[] key, byte[] value);

  /// Deletes a key.
  ///
  /// @throws LimitException if the key or the transaction gets too long
  /// @throws UsageException if the transaction is read-only
  Transaction delete(Keyspace keyspace, byte[] key);

  /// Deletes every key in a range.
  ///
  /// @throws LimitException if a bound exceeds the key size limit, or the transaction gets too long
  /// @throws UsageException if the engine has no order and the range is not [KeyRange#all], or the
  ///   transaction is read-only
  Transaction deleteRange(Keyspace keyspace, KeyRange range);

  /// Creates a savepoint. Savepoints nest.
  Savepoint savepoint();

  /// Undoes the writes since a savepoint and discards later savepoints. Locks and the read set are
  /// kept.
  ///
  /// @throws UsageException if the savepoint is gone, or another transaction's
  void rollbackTo(Savepoint savepoint);

  /// Discards a savepoint and later ones, keeping the writes.
  ///
  /// @throws UsageException if the savepoint is gone, or another transaction's
  void release(Savepoint savepoint);

  /// Commits the writes at [TransactionOptions#durability]. The transaction ends even if this
  /// throws.
  ///
  /// @throws ConflictException if another commit wrote data that the transaction depends on
  /// @throws DeadlockException if it was rolled back to resolve a deadlock
  /// @throws LockTimeoutException if another transaction has a lock on what it writes too long
  /// @throws LimitException if it has run for too long, or the memory budget is exhausted
  /// @throws DiskFullException if the log cannot grow
  /// @throws StoreFailedException if the store has failed; the outcome is unknown until it is
  ///   reopened
  void commit();

  /// Like [#commit], returning conflicts, deadlocks and timeouts as a result. Store errors are
  /// thrown.
  CommitResult tryCommit();

  /// Prepares the transaction for two-phase commit. On return its writes are durable at any
  /// durability level, invisible, and can no longer conflict. [Store#commitPrepared] or
  /// [Store#rollbackPrepared] resolves it, also after a restart. This object ends even if the call
  /// throws.
  ///
  /// Until then, others cannot write the keys it wrote, locked or, at [Isolation#SERIALIZABLE],
  /// read. Transactions wait for their [TransactionOptions#lockTimeout] and other writes for a
  /// second, then throw [LockTimeoutException]. Readers do not wait. Its timeout no longer applies.
  ///
  /// @param id 1 to 255 bytes in UTF-8, never used before
  /// @throws UsageException if the id was used before, or the transaction is read-only
  /// @throws ConflictException if another commit wrote data that the transaction depends on
  /// @throws DeadlockException if it was rolled back to resolve a deadlock
  /// @throws LockTimeoutException if another transaction keeps what it needs for too long
  /// @throws LimitException if it has run for too long, or the memory budget is exhausted
  /// @throws DiskFullException if the log cannot grow
  /// @throws StoreFailedException if the store has failed; the outcome is unknown until it is
  ///   reopened
  void prepare(String id);

  /// Discards the writes and ends the transaction. Does nothing if it has ended.
  void rollback();

  /// Like [#rollback].
  @Override
  void close();
}
