package dev.varve.kv;

/// Adds many entries to a keyspace in one atomic commit. Readers see none of them before [#commit],
/// and recovery yields all or none.
///
/// Entries may come in any order, and the last value of a key wins. Sorted input is fastest,
/// because each entry is written once. Other keys of the keyspace are unaffected.
///
/// [EngineKind#LSM] writes the entries to sorted files within one memtable of memory and logs only
/// the file names, so a load may exceed memory. So does [EngineKind#BTREE] with a large load, under
/// the conditions of [WriteBatch#adopt]. In-memory engines apply a load as one [WriteBatch],
/// subject to the batch limit and the memory budget.
///
/// @threads one at a time; others may read and write the keyspace concurrently
/// @lifetime until [#close], which discards an uncommitted load. It does not block snapshots or
///   writers
public interface BulkLoad extends AutoCloseable {
  /// Adds an entry.
  ///
  /// @throws LimitException for a key or value out of the limits, which changes nothing; or, on an
  ///   engine in memory, when a write batch would be too large
  /// @throws DiskFullException if the disk is full: the load can only be closed then
  /// @throws StoreIoException if an I/O error occurs: the load can only be closed then
  /// @throws StoreClosedException if the load or the store is closed or the keyspace was dropped
  void put(byte[] key, byte[] value);

  /// Returns how many entries were put so far.
  long entries();

  /// Commits the entries at the store's [Durability] and ends the load. An empty load commits
  /// nothing.
  void commit();

  /// Like [#commit()]. Entries that did not come in order are merged first, which takes time.
  ///
  /// @throws java.util.concurrent.CancellationException if the listener cancels it: nothing was
  ///   committed, and nothing of the load is left
  /// @throws VarveException as [#put] and as writes of a [Keyspace] do; nothing was committed
  ///   unless it is a [StoreFailedException]
  void commit(ProgressListener listener);

  /// Ends the load; what was not committed is deleted. A second call does nothing.
  @Override
  void close();
}
