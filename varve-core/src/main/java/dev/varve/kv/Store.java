package dev.varve.kv;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A directory of keyspaces that share one log and one order of commits.
///
/// Every call but [#close] throws [StoreClosedException] once the store is closed. Calls that write
/// throw [StoreFailedException] once it has failed; reads go on until it is closed.
///
/// @threads safe
/// @lifetime until [#close]; a store must be closed, and one that is only forgotten is reported
public interface Store extends AutoCloseable {
  /// The keyspace of this name, made with the default engine when there is none.
  ///
  /// @param name any text of 1 to 255 bytes in UTF-8 that does not begin with `varve:`
  /// @throws LimitException for a name that is empty or too long
  Keyspace keyspace(String name);

  /// The keyspace of this name, made with these options when there is none.
  ///
  /// @throws LimitException for a name that is empty or too long
  /// @throws UsageException when it exists with another engine
  Keyspace keyspace(String name, KeyspaceOptions options);

  /// The keyspace of this name if there is one.
  Optional<Keyspace> findKeyspace(String name);

  /// All keyspaces, by name.
  List<Keyspace> keyspaces();

  /// Ends a keyspace and gives back its memory and files. Its handles, views and cursors throw
  /// [StoreClosedException] from then on.
  ///
  /// @throws UsageException when there is none of this name, or a prepared transaction needs it
  void dropKeyspace(String name);

  /// Returns the keyspace of this name as a typed map, creating it if it is missing. The store does
  /// not record codecs: pass the same ones each time.
  ///
  /// @throws UsageException if its engine is unordered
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

  /// Opens an empty reservation on the store's memory budget.
  default MemoryReservation memoryReservation() {
    throw new UnsupportedOperationException("memoryReservation");
  }

  /// Creates an empty temporary file.
  ///
  /// @throws StoreIoException if the file cannot be created
  default SpillFile createSpillFile() {
    throw new UnsupportedOperationException("createSpillFile");
  }

  /// Writes all mutations of a batch in one commit, durable as the options say.
  ///
  /// @throws UsageException when the batch names a keyspace that is not this store's
  /// @throws LimitException when the store's memory is used up, or the leaves of B+Trees that it
  ///   changes take more than that and more than half of the JVM's
  /// @throws DiskFullException when the log cannot grow
  void write(WriteBatch batch);

  /// As [#write(WriteBatch)], acknowledged as `durability` says.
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

  /// The moment now, to be read as long as it is open.
  Snapshot snapshot();

  /// The moment at which the store had this many commits, as long as it can be read: while a
  /// snapshot, a cursor or a transaction of just this moment is open, when a named snapshot is of
  /// it, or when nothing was committed since.
  ///
  /// @param sequenceNumber as [Snapshot#sequenceNumber], [CommitResult.Committed#sequenceNumber] or
  ///   [Commit#sequence] say it
  /// @throws SnapshotTooOldException when it cannot be read any more
  /// @throws UsageException when the store has fewer commits
  Snapshot snapshotAt(long sequenceNumber);

  /// Has the moment now stay readable, by this name, until it is dropped: also for later processes,
  /// and when a keyspace is dropped, made anew, or gets another engine. When it returns, the
  /// snapshot survives a power cut; a crash before leaves none.
  ///
  /// It is a copy of all keyspaces, in files of its own, and takes as long as that; a keyspace that
  /// has not changed since an earlier one that this process has made shares its files. Readers and
  /// writers go on.
  ///
  /// @param name any text of 1 to 255 bytes in UTF-8
  /// @throws UsageException when there is one of this name
  /// @throws StoreClosedException when a keyspace was dropped meanwhile; make it again
  /// @throws DiskFullException when there is no space for it; nothing is left of it
  /// @throws java.util.concurrent.CancellationException when the listener stopped it
  void createSnapshot(String name, ProgressListener listener);

  /// As [#createSnapshot(String, ProgressListener)], without progress.
  default void createSnapshot(String name) {
    createSnapshot(name, ProgressListener.NONE);
  }

  /// Drops a named snapshot and gives back its files. Who reads it gets [StoreClosedException].
  ///
  /// @throws UsageException when there is none of this name
  void dropSnapshot(String name);

  /// The snapshots that have names, by name.
  List<NamedSnapshot> snapshots();

  /// The snapshot of this name, to be read through [Keyspace#at]; keyspaces are found by their
  /// names.
  ///
  /// @throws UsageException when there is none of this name
  Snapshot snapshot(String name);

  /// Begins a transaction.
  default Transaction begin(Isolation isolation) {
    return begin(TransactionOptions.of(isolation));
  }

  /// As [#begin(Isolation)], with more to be said.
  Transaction begin(TransactionOptions options);

  /// Runs `function` in a transaction and commits it; again, after a pause that grows, when it was
  /// refused or had to go for others. Answers what the function answered.
  ///
  /// ```java
  /// long left = store.transact(Isolation.SERIALIZABLE, tx -> withdraw(tx, account, 10));
  /// ```
  ///
  /// A function that committed the transaction or rolled it back itself is not run again. What else
  /// it throws rolls back and comes through.
  ///
  /// @throws ConflictException when it was refused as often as it may be tried
  /// @throws DeadlockException when it had to go as often as it may be tried
  /// @throws LockTimeoutException when it waited for locks in vain as often as it may be tried
  /// @throws LimitException when it ran longer than its timeout, or got too large
  default <T> @Nullable T transact(Isolation isolation, TransactionFunction<T> function) {
    return transact(TransactionOptions.of(isolation), function);
  }

  /// As [#transact(Isolation, TransactionFunction)], with more to be said.
  <T> @Nullable T transact(TransactionOptions options, TransactionFunction<T> function);

  /// The transactions that are prepared and wait for a decision, the oldest first, whichever
  /// process prepared them. See [Transaction#prepare].
  List<PreparedTransaction> preparedTransactions();

  /// Commits a prepared transaction; answers what became of it. When this returns, that survives a
  /// power cut. A second call changes nothing and answers the same: also [Resolution#ROLLED_BACK],
  /// when it was rolled back before. Of the last 10,000 that were resolved the outcome is known;
  /// then it is [Resolution#UNKNOWN].
  ///
  /// @throws LimitException when the store's memory is used up; it is prepared still
  /// @throws DiskFullException when the log cannot grow; it is prepared still
  Resolution commitPrepared(String id);

  /// As [#commitPrepared], leaving nothing of it; answers [Resolution#COMMITTED] when it was
  /// committed before.
  Resolution rollbackPrepared(String id);

  /// The commits behind this one, and those that are yet to come: each once, whole and in order.
  ///
  /// @param after the number of the last commit that the caller knows; 0 for none
  /// @throws HistoryGoneException when the log does not reach back so far; `history-bytes` and
  ///   `history-age` have it reach further
  /// @throws UsageException when the store has fewer commits
  default ChangeFeed changes(long after) {
    return changes(FeedOptions.after(after));
  }

  /// As [#changes(long)], with more to be said.
  ChangeFeed changes(FeedOptions options);

  /// Whom the store remembers of those who follow it, by name.
  List<FeedConsumer> feedConsumers();

  /// Forgets a consumer: nothing is kept for him any more.
  ///
  /// @throws UsageException when there is none of this name, or he has a feed open
  void forgetConsumer(String name);

  /// Makes every commit so far durable.
  void sync();

  /// Has every engine write what it has in memory only, and gives the log's segments that hold
  /// nothing else back. Readers and writers go on.
  void flush();

  /// As [#flush()], telling how far it is.
  void flush(ProgressListener listener);

  /// Rewrites the files of a keyspace so that of the keys in `range` nothing is left that nobody
  /// can see, and reads find what they look for in the fewest steps: after much was deleted or
  /// overwritten, or before a time of many reads. It happens by itself too, bit by bit. Readers and
  /// writers go on. Engines in memory have nothing to compact.
  ///
  /// @throws java.util.concurrent.CancellationException when the listener stopped it; what was done
  ///   remains
  /// @throws CorruptionException when a file is damaged
  void compact(Keyspace keyspace, KeyRange range, ProgressListener listener);

  /// As [#compact(Keyspace, KeyRange, ProgressListener)], of all keys and without progress.
  default void compact(Keyspace keyspace) {
    compact(keyspace, KeyRange.all(), ProgressListener.NONE);
  }

  /// Gives a keyspace another engine, or other options of the one that it has. Readers and writers
  /// go on; both engines are there until it is done, so it takes as much memory and space on the
  /// device as a second copy.
  ///
  /// When it returns, the change is durable. A crash before leaves the old engine, one after it the
  /// new one, each with every commit. When it fails, or is stopped, the keyspace keeps its engine.
  ///
  /// Snapshots, transactions with a moment of their own and cursors that are open go on reading the
  /// old engine, in its order, and it is closed when the last of them is. Who begins to read later
  /// has the new one: calls that need an order throw [UsageException] where that keeps none. A
  /// range that was put into a batch or a transaction before is deleted all the same.
  ///
  /// A bulk load that is committed meanwhile has the copy begin anew; one that is open when the
  /// switch is done is refused at its commit.
  ///
  /// @throws UsageException when the keyspace has this engine with these options, when somebody
  ///   else is switching it, or when an option is not possible here; nothing was changed
  /// @throws LimitException when the memory has no room for it beside the old one
  /// @throws DiskFullException when the device has not
  /// @throws StoreClosedException when the keyspace was dropped meanwhile
  /// @throws java.util.concurrent.CancellationException when the listener stopped it
  void switchEngine(Keyspace keyspace, KeyspaceOptions options, ProgressListener listener);

  /// As [#switchEngine(Keyspace, KeyspaceOptions, ProgressListener)], with the engine's defaults
  /// and without progress.
  default void switchEngine(Keyspace keyspace, EngineKind engine) {
    switchEngine(keyspace, KeyspaceOptions.of(engine), ProgressListener.NONE);
  }

  /// Reads every file and checks every checksum. With `deep`, also builds the state anew from the
  /// files and compares it, entry by entry, with what readers see. Readers and writers go on.
  VerifyReport verify(boolean deep, ProgressListener listener);

  /// As [#verify(boolean, ProgressListener)], not deep and without progress.
  default VerifyReport verify() {
    return verify(false, ProgressListener.NONE);
  }

  /// Writes all keyspaces, their options and all entries as of one moment to a stream that any
  /// store can import, whatever its engines; `docs/format/export.md` has the bytes. Readers and
  /// writers go on. The stream is flushed, and not closed.
  ///
  /// @throws StoreIoException when the stream refuses
  /// @throws StoreClosedException when a keyspace was dropped meanwhile; begin again
  /// @throws java.util.concurrent.CancellationException when the listener stopped it
  ExportReport exportTo(OutputStream target, ProgressListener listener);

  /// As [#exportTo(OutputStream, ProgressListener)], without progress.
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

  /// Makes another store of this one in a directory that is empty or missing: every keyspace with
  /// its engine, its options and its entries, all as of one commit. [dev.varve.Varve#open] opens it
  /// like any other, also while this one is open. Readers and writers go on.
  ///
  /// Where both are on one file system that can link, files that never change are not copied but
  /// shared; an engine in memory and an LSM tree then cost next to nothing. When the call returns,
  /// the checkpoint is whole and durable; before, nothing opens there.
  ///
  /// @throws UsageException when the directory is not empty, or this store is one in memory
  /// @throws DiskFullException when the device is full; what was written is removed
  /// @throws StoreIoException when the device refuses
  /// @throws java.util.concurrent.CancellationException when the listener stopped it; what was
  ///   written is removed
  CheckpointReport checkpoint(Path directory, ProgressListener listener);

  /// As [#checkpoint(Path, ProgressListener)], without progress.
  default CheckpointReport checkpoint(Path directory) {
    return checkpoint(directory, ProgressListener.NONE);
  }

  /// Adds a backup of the store, as of one commit, to a directory of backups, which is made when it
  /// is missing; [dev.varve.Varve#backups] restores and removes them. Only what earlier ones do not
  /// have is copied, and read again when it is written, to see that the device has it. Readers and
  /// writers go on.
  ///
  /// When the call returns, the backup is whole and durable; before, there is none.
  ///
  /// @throws UsageException when the directory has another store's backups, or this store is one in
  ///   memory
  /// @throws FormatException when the directory has other files
  /// @throws StoreLockedException when somebody makes or removes backups there now
  /// @throws CorruptionException when the manifest of the backup before is damaged, which a full
  ///   backup does not mind; or the device has not what was written
  /// @throws DiskFullException when the device is full; what was written is removed
  /// @throws java.util.concurrent.CancellationException when the listener stopped it; what was
  ///   written is removed
  BackupReport backup(Path directory, BackupOptions options, ProgressListener listener);

  /// As [#backup(Path, BackupOptions, ProgressListener)], incremental and without progress.
  default BackupReport backup(Path directory) {
    return backup(directory, BackupOptions.defaults(), ProgressListener.NONE);
  }

  /// Takes in keyspaces from elsewhere, as [#importFrom(InputStream, Path, ImportMode,
  /// ProgressListener)] does with an export: what fails is taken out again. When it returns, every
  /// entry is there and durable, and each keyspace was read back and has the number of entries and
  /// the checksum of what was read from its source.
  ///
  /// The listener hears of entries.
  ///
  /// @param sources are read one behind the other, each once, on the caller's thread
  /// @param name what errors call them together
  /// @throws UsageException as there; or when two sources have the name of one keyspace, or a
  ///   source gives one key twice in a row
  /// @throws LimitException when a source has a key or value out of the limits
  /// @throws StoreIoException when a source cannot be read, or gives more or fewer entries than it
  ///   said
  /// @throws java.util.concurrent.CancellationException when the listener stopped it
  ExportReport importFrom(
      List<? extends ImportSource> sources, Path name, ImportMode mode, ProgressListener listener);

  /// Figures of this moment.
  StoreStats stats();

  /// What would serve the store better, as far as its figures say: other engines, more memory,
  /// another durability, in plain words and with the numbers behind it; empty where nothing would.
  ///
  /// Reads, writes, waits and hits of caches are counted since the store was opened, so it knows
  /// more the longer the store has been in use. Of engines in memory reads are not counted.
  List<Advice> advice();

  /// What opening the store found and did.
  RecoveryReport recovery();

  /// What the store works with.
  StoreOptions options();

  /// Returns whether the store was opened read-only.
  default boolean isReadOnly() {
    return false;
  }

  /// Tells `listener`, on a thread of the store, of each leak that is found. Without listeners a
  /// leak is logged as a warning.
  void onLeak(Consumer<String> listener);

  /// Makes every commit durable, ends all background work and gives back all files; those that a
  /// cursor reads are given back when it is closed. Calls of other threads that are under way end
  /// in order or with [StoreClosedException]. Each B+Tree that was written may take about a second
  /// to shorten its files. A second call does nothing.
  ///
  /// @throws StoreFailedException when the last sync failed; the store is closed all the same
  @Override
  void close();
}
