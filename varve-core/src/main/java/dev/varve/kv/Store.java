package dev.varve.kv;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A directory of keyspaces that share one log and one order of commits.
///
/// Every call but [#close] throws [StoreClosedException] once the store is closed. Calls that write
/// throw [StoreFailedException] once it has failed; reads continue until it is closed.
///
/// @threads safe
/// @lifetime until [#close]; a store must be closed, and a leaked one is reported
public interface Store extends AutoCloseable {
  /// Returns the named keyspace, creating it with the default engine if missing.
  ///
  /// @param name any text of 1 to 255 bytes in UTF-8 that does not begin with `varve:`
  /// @throws LimitException for a name that is empty or too long
  Keyspace keyspace(String name);

  /// Returns the named keyspace, creating it with these options if missing.
  ///
  /// @throws LimitException for a name that is empty or too long
  /// @throws UsageException if it exists with another engine
  Keyspace keyspace(String name, KeyspaceOptions options);

  /// The keyspace of this name if there is one.
  Optional<Keyspace> findKeyspace(String name);

  /// Returns all keyspaces, sorted by name.
  List<Keyspace> keyspaces();

  /// Drops a keyspace and releases its memory and files. Its handles, views and cursors then throw
  /// [StoreClosedException].
  ///
  /// @throws UsageException if the name does not exist, or a prepared transaction needs it
  void dropKeyspace(String name);

  /// Returns the keyspace of this name as a typed map, creating it if it is missing. The store
  /// remembers the [names][Codec#name] of its first codecs.
  ///
  /// @throws UsageException if its engine is unordered, or it has other codecs
  default <K, V> TypedMap<K, V> map(String name, Codec<K> keys, Codec<V> values) {
    return map(keyspace(name), keys, values);
  }

  /// As [#map(String, Codec, Codec)], for a keyspace that is already open.
  default <K, V> TypedMap<K, V> map(Keyspace keyspace, Codec<K> keys, Codec<V> values) {
    throw new UnsupportedOperationException("map");
  }

  /// Returns the expiring keyspace of this name, creating it with the default engine if it is
  /// missing. Expiring keyspaces have their own names and are not among [#keyspaces].
  default <K, V> ExpiringKeyspace<K, V> expiringKeyspace(
      String name, Codec<K> keys, Codec<V> values) {
    return expiringKeyspace(name, KeyspaceOptions.of(options().defaultEngine()), keys, values);
  }

  /// As [#expiringKeyspace(String, Codec, Codec)], creating it with `options`.
  ///
  /// @throws UsageException if the engine is unordered
  default <K, V> ExpiringKeyspace<K, V> expiringKeyspace(
      String name, KeyspaceOptions options, Codec<K> keys, Codec<V> values) {
    throw new UnsupportedOperationException("expiringKeyspace");
  }

  /// Returns the names of the expiring keyspaces, sorted.
  default List<String> expiringKeyspaces() {
    throw new UnsupportedOperationException("expiringKeyspaces");
  }

  /// As [#dropKeyspace], for an expiring keyspace.
  default void dropExpiringKeyspace(String name) {
    throw new UnsupportedOperationException("dropExpiringKeyspace");
  }

  /// Returns a keyspace owned by a layer, such as SQL, creating it with `options` if it is missing.
  /// An existing one keeps its engine and options.
  ///
  /// It is left out of [#keyspaces], [StoreStats#keyspaces] and unfiltered change feeds, and
  /// included in exports, backups and snapshots. Its [Keyspace#name] is `varve:layer:LAYER:NAME`.
  ///
  /// @param layer 1 to 32 lower-case letters, digits, dots or hyphens
  /// @throws UsageException if `layer` is invalid or `name` is empty
  /// @throws LimitException if the full name is longer than 255 bytes in UTF-8
  default Keyspace layerKeyspace(String layer, String name, KeyspaceOptions options) {
    throw new UnsupportedOperationException("layerKeyspace");
  }

  /// Returns a layer's keyspace if it exists.
  default Optional<Keyspace> findLayerKeyspace(String layer, String name) {
    throw new UnsupportedOperationException("findLayerKeyspace");
  }

  /// Returns a layer's current keyspaces, by the names that the layer gave them.
  default SortedMap<String, Keyspace> layerKeyspaces(String layer) {
    throw new UnsupportedOperationException("layerKeyspaces");
  }

  /// As [#dropKeyspace], for a layer's keyspace.
  default void dropLayerKeyspace(String layer, String name) {
    throw new UnsupportedOperationException("dropLayerKeyspace");
  }

  /// Returns the names of the layers that own keyspaces, sorted.
  default List<String> layers() {
    throw new UnsupportedOperationException("layers");
  }

  /// Returns the provider of the master key, or nothing if the store is not encrypted.
  default Optional<KeyProvider> keyProvider() {
    return Optional.empty();
  }

  /// Returns the [EncryptionKey#id] of the master key that the next open needs, or nothing if the
  /// store is not encrypted.
  default Optional<String> keyId() {
    return Optional.empty();
  }

  /// Makes the provider's current key the master key, atomically and durably, and returns its id.
  /// Only the data key is encrypted again. Reads and writes continue. Existing checkpoints and
  /// exports still need the old key.
  ///
  /// @throws UsageException if the store is not encrypted, or read-only
  /// @throws EncryptionKeyException if the provider fails
  /// @throws StoreIoException if an I/O error occurs; the next open needs one of the two keys
  default String rotateKey() {
    throw new UnsupportedOperationException("rotateKey");
  }

  /// As [#rotateKey()], with another provider, which the store uses from then on.
  default String rotateKey(KeyProvider keys) {
    throw new UnsupportedOperationException("rotateKey");
  }

  /// Opens an empty reservation on the store's memory budget.
  default MemoryReservation memoryReservation() {
    throw new UnsupportedOperationException("memoryReservation");
  }

  /// Opens an empty reservation for a cache, which the store shrinks like its own when it needs
  /// memory. It does not count toward the half of the budget that limits other reservations.
  ///
  /// @param evict drops entries of at least the given number of bytes, or all, and
  ///   [releases][MemoryReservation#release] their memory. It runs on any thread that needs memory,
  ///   and must not throw. While a thread holds a lock that `evict` takes, it must neither reserve
  ///   memory nor use the store.
  default MemoryReservation cacheReservation(LongConsumer evict) {
    return memoryReservation();
  }

  /// Creates an empty temporary file.
  ///
  /// @throws StoreIoException if the file cannot be created
  default SpillFile createSpillFile() {
    throw new UnsupportedOperationException("createSpillFile");
  }

  /// Commits a batch atomically at the store's durability.
  ///
  /// @throws UsageException if the batch names a keyspace that is not this store's
  /// @throws LimitException if the memory budget is exhausted, or the B+Tree leaves it changes
  ///   exceed both the budget and half of the JVM heap
  /// @throws DiskFullException if the log cannot grow
  void write(WriteBatch batch);

  /// Like [#write(WriteBatch)], at the given durability.
  void write(WriteBatch batch, Durability durability);

  /// Commits a batch without waiting for its sync, which runs in the background. On return the
  /// commit is visible and the batch can be reused. Like [#write(WriteBatch)], it blocks while
  /// writers are throttled, and throws if the batch is rejected.
  ///
  /// @return the sequence number to pass to [#whenDurable(long)]; [#lastSequence] for an empty
  ///   batch
  default long writeAsync(WriteBatch batch) {
    throw new UnsupportedOperationException("writeAsync");
  }

  /// Returns a future that completes when all commits up to `sequence` are synced. It requests that
  /// sync, whatever the store's configured durability.
  ///
  /// It completes exceptionally with [StoreFailedException] if the store fails first. Dependent
  /// actions may run on the store's sync thread, where slow ones delay other futures. Cancelling
  /// the future does not undo the commit.
  ///
  /// @throws UsageException if `sequence` is negative or greater than [#lastSequence]
  default CompletableFuture<Void> whenDurable(long sequence) {
    throw new UnsupportedOperationException("whenDurable");
  }

  /// Returns the sequence number of the newest visible commit, or 0 if there is none.
  default long lastSequence() {
    return stats().visibleThrough();
  }

  /// Returns a snapshot of the current state.
  Snapshot snapshot();

  /// Like [#snapshot], but cheaper, for a caller that takes one for each request. If it is never
  /// closed, that is not reported, and the store keeps its revisions until it closes.
  default Snapshot untrackedSnapshot() {
    return snapshot();
  }

  /// Returns a snapshot at a sequence number. It is available if it is the latest commit, or if a
  /// named snapshot or an open snapshot, cursor or transaction reads exactly that commit.
  ///
  /// @param sequenceNumber from [Snapshot#sequenceNumber], [CommitResult.Committed#sequenceNumber]
  ///   or [Commit#sequence]
  /// @throws SnapshotTooOldException if it cannot be read any more
  /// @throws UsageException if the store has fewer commits
  Snapshot snapshotAt(long sequenceNumber);

  /// Creates a named snapshot that survives restarts, dropped keyspaces and engine switches until
  /// it is dropped. It is durable on return; an earlier crash leaves none.
  ///
  /// This copies every keyspace, except those unchanged since an earlier named snapshot of this
  /// process. Reads and writes continue.
  ///
  /// @param name any text of 1 to 255 bytes in UTF-8
  /// @throws UsageException if the name exists
  /// @throws StoreClosedException if a keyspace was dropped meanwhile; retry
  /// @throws DiskFullException if there is no space for it; nothing is left of it
  /// @throws java.util.concurrent.CancellationException if the listener cancels it
  void createSnapshot(String name, ProgressListener listener);

  /// Like [#createSnapshot(String, ProgressListener)], without progress.
  default void createSnapshot(String name) {
    createSnapshot(name, ProgressListener.NONE);
  }

  /// Drops a named snapshot and releases its files. Its readers get [StoreClosedException].
  ///
  /// @throws UsageException if the name does not exist
  void dropSnapshot(String name);

  /// Returns the named snapshots, sorted by name.
  List<NamedSnapshot> snapshots();

  /// The snapshot of this name, to be read through [Keyspace#at]; keyspaces are found by their
  /// names.
  ///
  /// @throws UsageException if the name does not exist
  Snapshot snapshot(String name);

  /// Begins a transaction.
  default Transaction begin(Isolation isolation) {
    return begin(TransactionOptions.of(isolation));
  }

  /// Like [#begin(Isolation)], with options.
  Transaction begin(TransactionOptions options);

  /// Runs `function` in a transaction, commits, and returns its result. Conflicts, deadlocks and
  /// lock timeouts are retried with backoff.
  ///
  /// ```java
  /// long left = store.transact(Isolation.SERIALIZABLE, tx -> withdraw(tx, account, 10));
  /// ```
  ///
  /// A function that commits or rolls back by itself is not retried. Any other exception rolls back
  /// and propagates.
  ///
  /// @throws ConflictException if the last attempt conflicted
  /// @throws DeadlockException if the last attempt deadlocked
  /// @throws LockTimeoutException if the last attempt timed out on a lock
  /// @throws LimitException if it ran longer than its timeout, or got too large
  default <T> @Nullable T transact(Isolation isolation, TransactionFunction<T> function) {
    return transact(TransactionOptions.of(isolation), function);
  }

  /// Like [#transact(Isolation, TransactionFunction)], with options.
  <T> @Nullable T transact(TransactionOptions options, TransactionFunction<T> function);

  /// The transactions that are prepared and wait for a decision, the oldest first, whichever
  /// process prepared them. See [Transaction#prepare].
  List<PreparedTransaction> preparedTransactions();

  /// Durably commits a prepared transaction and returns its outcome. The call is idempotent, and
  /// returns [Resolution#ROLLED_BACK] after an earlier rollback. The last 10,000 outcomes are
  /// retained; older ones are [Resolution#UNKNOWN].
  ///
  /// @throws LimitException if the memory budget is exhausted; it stays prepared
  /// @throws DiskFullException if the log cannot grow; it stays prepared
  Resolution commitPrepared(String id);

  /// Like [#commitPrepared], but rolls back. Returns [Resolution#COMMITTED] after an earlier
  /// commit.
  Resolution rollbackPrepared(String id);

  /// Opens a feed of all commits after the given sequence number, including future ones.
  ///
  /// @param after the number of the last commit that the caller knows; 0 for none
  /// @throws HistoryGoneException if the log no longer holds them; `history-bytes` and
  ///   `history-age` retain more. Also if the store was restored before that commit; see
  ///   [#confirmFork]
  /// @throws UsageException if the store has fewer commits
  default ChangeFeed changes(long after) {
    return changes(FeedOptions.after(after));
  }

  /// Like [#changes(long)], with options.
  ChangeFeed changes(FeedOptions options);

  /// Like [#changes(long)], for a position that names its history. It also detects a plain copy.
  ///
  /// @throws HistoryGoneException as [#requireCommit], or if the log no longer holds the commits
  default ChangeFeed changes(Bookmark after) {
    return changes(FeedOptions.after(after));
  }

  /// Returns where the store's directory is, by which a plain copy can notice that it is one.
  default DirectoryPlace place() {
    return DirectoryPlace.named("");
  }

  /// Returns the origin of the commits so far.
  default History history() {
    throw new UsageException("this store does not record its history");
  }

  /// Checks that this store has the commit which a consumer has seen.
  ///
  /// @throws HistoryGoneException if the commit belongs to another history
  default void requireCommit(Bookmark seen) {
    long last = stats().visibleThrough();
    if (!history().includes(seen, last)) {
      throw new HistoryGoneException(
          "commit "
              + seen
              + " belongs to another history: this store was restored, is a copy, or has lost that"
              + " commit in a crash. Rebuild from a snapshot and the commits after it",
          last);
    }
  }

  /// Durably declares that no consumer of the change feed has seen commits that this store lost
  /// when it was restored or made as a checkpoint.
  ///
  /// Until then the store cannot know whose commits a consumer has seen. It rejects the consumers
  /// that it has inherited, and a sequence number after the fork, with [HistoryGoneException]. A
  /// [Bookmark] and the number of a [Snapshot] of this open store are always accepted.
  default void confirmFork() {
    throw new UsageException("this store does not record its history");
  }

  /// Returns the registered change-feed consumers, sorted by name.
  List<FeedConsumer> feedConsumers();

  /// Returns whether the log is retained now: for an open feed, a consumer, a backup of every
  /// commit or the [HistoryOptions]. These readers do not get the entries of a [BulkLoad].
  default boolean retainsHistory() {
    return true;
  }

  /// Like [#retainsHistory], for the keyspaces of layers. Of the feeds, only an open one that names
  /// such a keyspace counts.
  default boolean retainsLayerHistory() {
    return retainsHistory();
  }

  /// Checks, without writing, that the [runs][WriteBatch#adopt] of a batch are valid and need at
  /// most half of the memory that a commit allows them. This is for a caller that cannot take a
  /// rejection later, such as one that replicates the batch first.
  ///
  /// @throws LimitException if they need more memory
  /// @throws UsageException if they overlap each other or the batch's other changes
  default void checkRuns(WriteBatch batch) {
    throw new UsageException("this store has no sorted runs");
  }

  /// Unregisters a consumer and releases the log retained for it.
  ///
  /// @throws UsageException if it does not exist or has an open feed
  void forgetConsumer(String name);

  /// Makes every commit so far durable.
  void sync();

  /// Like [#writeAsync], but starts no sync. A caller that commits under a lock of its own can
  /// release it and then call [#syncThrough], without a handoff to another thread.
  default long writeUnsynced(WriteBatch batch) {
    return writeAsync(batch);
  }

  /// Waits until the commits up to a sequence number are durable. Concurrent callers share a sync.
  default void syncThrough(long sequence) {
    whenDurable(sequence).join();
  }

  /// Writes every engine's unflushed data to its files and releases obsolete log segments. Reads
  /// and writes continue.
  void flush();

  /// Like [#flush()], reporting progress.
  void flush(ProgressListener listener);

  /// Compacts `range` to reclaim obsolete data and speed up reads. Compaction also runs
  /// automatically. Reads and writes continue. Has no effect on in-memory engines.
  ///
  /// @throws java.util.concurrent.CancellationException if the listener cancels it; what was done
  ///   remains
  /// @throws CorruptionException if a file is corrupt
  void compact(Keyspace keyspace, KeyRange range, ProgressListener listener);

  /// Like [#compact(Keyspace, KeyRange, ProgressListener)], for all keys and without progress.
  default void compact(Keyspace keyspace) {
    compact(keyspace, KeyRange.all(), ProgressListener.NONE);
  }

  /// Removes the deleted and overwritten data of some keyspaces from the store's files, including
  /// the log, while reads and writes continue. It copies each keyspace, so it needs disk space for
  /// a second copy of the largest. Checkpoints, backups, exports and clones keep their own copies,
  /// and the file system may keep the blocks of deleted files.
  ///
  /// @return what still holds such data
  /// @throws UsageException if the engine of one of the keyspaces is being switched
  /// @throws DiskFullException if a copy does not fit on disk
  /// @throws java.util.concurrent.CancellationException if the listener cancels it
  EraseReport erase(Collection<Keyspace> keyspaces, ProgressListener listener);

  /// Changes a keyspace's engine or options while reads and writes continue. It needs memory and
  /// disk space for a second copy.
  ///
  /// The change is durable on return. A crash leaves either engine with every commit; a failure or
  /// cancellation leaves the old one.
  ///
  /// Open snapshots, snapshot transactions and cursors keep reading the old engine, which closes
  /// after the last of them. Later reads use the new engine, so ordered operations throw
  /// [UsageException] if it is unordered; range deletes already added to a batch or transaction
  /// still apply. A bulk load committed meanwhile restarts the copy, and one still open afterwards
  /// is rejected at commit.
  ///
  /// @throws UsageException if nothing would change, another switch is running, or an option is
  ///   unavailable
  /// @throws LimitException if both engines do not fit in memory
  /// @throws DiskFullException if they do not fit on disk
  /// @throws StoreClosedException if the keyspace was dropped meanwhile
  /// @throws java.util.concurrent.CancellationException if the listener cancels it
  void switchEngine(Keyspace keyspace, KeyspaceOptions options, ProgressListener listener);

  /// Like [#switchEngine(Keyspace, KeyspaceOptions, ProgressListener)], with the engine's defaults
  /// and without progress.
  default void switchEngine(Keyspace keyspace, EngineKind engine) {
    switchEngine(keyspace, KeyspaceOptions.of(engine), ProgressListener.NONE);
  }

  /// Reads every file and validates every checksum. With `deep`, also rebuilds the state from the
  /// files and compares each entry with the live state. Reads and writes continue.
  VerifyReport verify(boolean deep, ProgressListener listener);

  /// Like [#verify(boolean, ProgressListener)], not deep and without progress.
  default VerifyReport verify() {
    return verify(false, ProgressListener.NONE);
  }

  /// Writes a snapshot of all keyspaces and their options in an engine-independent format
  /// (`docs/format/export.md`). Reads and writes continue. The stream is flushed but not closed.
  /// The export of an encrypted store is encrypted with its provider's current key.
  ///
  /// @throws StoreIoException if an I/O error occurs
  /// @throws StoreClosedException if a keyspace was dropped meanwhile; begin again
  /// @throws java.util.concurrent.CancellationException if the listener cancels it
  ExportReport exportTo(OutputStream target, ProgressListener listener);

  /// Like [#exportTo(OutputStream, ProgressListener)], without progress.
  default ExportReport exportTo(OutputStream target) {
    return exportTo(target, ProgressListener.NONE);
  }

  /// Takes in what [#exportTo] wrote. A keyspace that is missing is made with the options that it
  /// had; one that is there keeps its own. Other keyspaces stay as they are. When it returns, every
  /// entry is there, counted and durable.
  ///
  /// If it fails or is cancelled, the target keyspaces are restored; after a crash, the next open
  /// restores them. Overwriting needs disk space for a copy of the old entries. Readers see the
  /// import's progress, and a rollback discards concurrent writes to its targets. If the rollback
  /// itself fails, the store rejects writes until it is reopened.
  ///
  /// The listener hears of the bytes that were read.
  ///
  /// @param source is read to its end, and not closed
  /// @param name what errors call the source
  /// @throws CorruptionException when it is damaged, cut off, or no export; it names the byte
  /// @throws FormatException when it was written by a newer version
  /// @throws UsageException when a keyspace has entries and the mode is [ImportMode#INTO_EMPTY],
  ///   before anything was changed; or when others wrote to a keyspace meanwhile, so that there are
  ///   more entries than were imported: then all stays
  /// @throws StoreIoException when the source refuses
  /// @throws java.util.concurrent.CancellationException when the listener stopped it
  ExportReport importFrom(
      InputStream source, Path name, ImportMode mode, ProgressListener listener);

  /// Creates a consistent copy of the store in an empty or missing directory, which
  /// [dev.varve.Varve#open] opens independently. Reads and writes continue.
  ///
  /// Immutable files are hard-linked where possible, so LSM and in-memory keyspaces cost almost
  /// nothing. The checkpoint is durable on return; a partial one cannot be opened.
  ///
  /// @throws UsageException if the directory is not empty, or this is an in-memory store
  /// @throws DiskFullException if the disk is full; what was written is removed
  /// @throws StoreIoException if an I/O error occurs
  /// @throws java.util.concurrent.CancellationException if the listener cancels it; what was
  ///   written is removed
  CheckpointReport checkpoint(Path directory, ProgressListener listener);

  /// Like [#checkpoint(Path, ProgressListener)], without progress.
  default CheckpointReport checkpoint(Path directory) {
    return checkpoint(directory, ProgressListener.NONE);
  }

  /// Opens an in-memory store that starts with this store's committed data and options. Later
  /// changes of either do not affect the other. Reads and writes continue.
  ///
  /// This store is flushed, and the clone then reads its files in place. Only keyspaces with an
  /// in-memory engine are copied. The space of those files is not reused until the clone closes.
  /// Closing this store closes its clones.
  ///
  /// @throws DiskFullException if the flush finds the disk full
  /// @throws StoreIoException if an I/O error occurs
  default Store openClone() {
    throw new UnsupportedOperationException("this store cannot be cloned");
  }

  /// Adds a consistent backup to a directory, creating it if missing; [dev.varve.Varve#backups]
  /// restores and prunes. Only data missing from earlier backups is copied, and it is read back for
  /// validation. Reads and writes continue. The backup is durable on return; a partial one is never
  /// listed.
  ///
  /// @throws UsageException if the directory has another store's backups, or this is an in-memory
  ///   store
  /// @throws FormatException if the directory has other files
  /// @throws StoreLockedException if another backup or prune is running there
  /// @throws CorruptionException if the read-back fails, or an incremental backup finds the
  ///   previous manifest corrupt
  /// @throws DiskFullException if the disk is full; what was written is removed
  /// @throws java.util.concurrent.CancellationException if the listener cancels it; what was
  ///   written is removed
  BackupReport backup(Path directory, BackupOptions options, ProgressListener listener);

  /// Like [#backup(Path, BackupOptions, ProgressListener)], incremental and without progress.
  default BackupReport backup(Path directory) {
    return backup(directory, BackupOptions.defaults(), ProgressListener.NONE);
  }

  /// Returns the backup that the next one with these options would continue. That is never one of a
  /// copy of this store, or of its original. Errors are those of [#backup(Path, BackupOptions,
  /// ProgressListener)].
  default Optional<BackupInfo> lastBackup(Path directory, BackupOptions options) {
    throw new UsageException("this store cannot read a backup directory");
  }

  /// Copies the commits that a backup directory lacks from the log, so that a restore can reach any
  /// [time][RestorePoint.Time] up to now. It is cheap enough to be called every second. Between
  /// calls the store retains its log, as for [BackupOptions#everyCommit].
  ///
  /// It takes a backup instead if the log does not lead on from the newest one: at the first call,
  /// after a bulk load or a restore, and when the log exceeded `history-held`. It also does so when
  /// the archived log is larger than both its backup and 1 GiB, or larger than the memory budget
  /// after a keyspace has switched to `LSM`. Commits made during that backup are archived with it.
  /// Errors are those of [#backup(Path, BackupOptions, ProgressListener)].
  default BackupReport archiveLog(Path directory, ProgressListener listener) {
    throw new UsageException(
        "this store cannot archive its log; on a server, set archive-interval");
  }

  /// Takes in keyspaces from elsewhere, as [#importFrom(InputStream, Path, ImportMode,
  /// ProgressListener)] does with an export: what fails is taken out again. When it returns, every
  /// entry is there and durable, and each keyspace was read back and has the number of entries and
  /// the checksum of what was read from its source.
  ///
  /// The listener hears of entries.
  ///
  /// @param sources are read in order, each once, on the caller's thread
  /// @param name the source's name in error messages
  /// @throws UsageException as there; or when two sources have the name of one keyspace, or a
  ///   source gives one key twice in a row
  /// @throws LimitException if a source has a key or value out of the limits
  /// @throws StoreIoException if a source cannot be read, or gives more or fewer entries than it
  ///   said
  /// @throws java.util.concurrent.CancellationException if the listener cancels it
  ExportReport importFrom(
      List<? extends ImportSource> sources, Path name, ImportMode mode, ProgressListener listener);

  /// Reads the B+Tree leaves that writing a batch will need. A write does that by itself, so this
  /// is for a caller who is about to take a lock of its own. The leaves may be evicted again.
  default void prefetch(WriteBatch batch) {}

  /// Waits while a nearly full disk is being cleared for so many bytes of new data. Like
  /// [#prefetch], this is for a caller who is about to take a lock. It reserves no space.
  ///
  /// @throws DiskFullException if they do not fit
  default void awaitDiskSpace(long bytes) {}

  /// Waits for the delay that a written batch has [deferred][WriteBatch#deferThrottling], if any.
  /// The batch is already committed, so this does not throw if the store has failed or is closed.
  default void throttle(WriteBatch batch) {}

  /// Returns the current statistics.
  StoreStats stats();

  /// Returns whether less than an eighth of the budget has been free or reclaimable since the store
  /// was opened, or since a write was rejected for lack of memory.
  default boolean isShortOfMemory() {
    return false;
  }

  /// Returns [StoreStats#failed] without collecting the other statistics.
  default boolean hasFailed() {
    return stats().failed();
  }

  /// Measures how much disk space the store uses and may still use.
  default DiskSpace diskSpace() {
    return new DiskSpace(Long.MAX_VALUE, stats().diskBytes(), 0, Long.MAX_VALUE);
  }

  /// Returns what the store has written to its files since it was opened.
  default WriteVolume writeVolume() {
    return new WriteVolume(0, 0, Duration.ZERO);
  }

  /// Returns the write volume that was last saved in the directory. A process saves its own once it
  /// has had the store open for ten minutes, so this can describe an earlier process.
  default Optional<WriteVolume> savedWriteVolume() {
    return Optional.empty();
  }

  /// Returns tuning recommendations with their evidence, or an empty list. They use statistics
  /// collected since the store opened, and so improve with use. Reads of in-memory engines are not
  /// counted.
  List<Advice> advice();

  /// Returns the result of recovery on open.
  RecoveryReport recovery();

  /// Returns the options in effect.
  StoreOptions options();

  /// Returns whether the store was opened read-only.
  default boolean isReadOnly() {
    return false;
  }

  /// Reports each leaked handle to `listener` on a background thread. Without listeners, leaks are
  /// logged as warnings.
  void onLeak(Consumer<String> listener);

  /// Syncs all commits, stops background work and closes all files; files in use by a cursor close
  /// with it. Concurrent calls complete or throw [StoreClosedException]. Each modified B+Tree may
  /// take about a second to shrink its files. A second call does nothing.
  ///
  /// @throws StoreFailedException if the last sync failed; the store is closed anyway
  @Override
  void close();
}
