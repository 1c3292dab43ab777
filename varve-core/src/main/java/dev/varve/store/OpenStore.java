package dev.varve.store;

import dev.varve.expiry.ExpirySweeper;
import dev.varve.expiry.ExpiryTables;
import dev.varve.kv.Advice;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupReport;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.CheckpointReport;
import dev.varve.kv.Codec;
import dev.varve.kv.DirectoryPlace;
import dev.varve.kv.DiskSpace;
import dev.varve.kv.Durability;
import dev.varve.kv.EraseReport;
import dev.varve.kv.ExpiringKeyspace;
import dev.varve.kv.ExportReport;
import dev.varve.kv.FeedConsumer;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.History;
import dev.varve.kv.ImportMode;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.NamedSnapshot;
import dev.varve.kv.PreparedTransaction;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RecoveryReport;
import dev.varve.kv.Resolution;
import dev.varve.kv.Snapshot;
import dev.varve.kv.SnapshotTooOldException;
import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.StoreStats;
import dev.varve.kv.Transaction;
import dev.varve.kv.TransactionFunction;
import dev.varve.kv.TransactionOptions;
import dev.varve.kv.TypedMap;
import dev.varve.kv.UsageException;
import dev.varve.kv.VerifyReport;
import dev.varve.kv.WriteBatch;
import dev.varve.kv.WriteVolume;
import dev.varve.store.advice.Advisor;
import dev.varve.store.advice.Observation;
import dev.varve.store.commit.AsyncSyncs;
import dev.varve.store.commit.BeforeLane;
import dev.varve.store.commit.CommitPipeline;
import dev.varve.store.commit.EngineSwitch;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.LayerName;
import dev.varve.store.state.LeakDetector;
import dev.varve.store.state.OwnKeyspaces;
import dev.varve.store.state.ThrottledListener;
import dev.varve.store.transfer.ImportJournal;
import dev.varve.store.transfer.LogArchiving;
import dev.varve.store.transfer.StoreBackup;
import dev.varve.store.transfer.StoreCheckpoint;
import dev.varve.store.transfer.StoreImport;
import dev.varve.typed.KeyspaceMap;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An open store, as its user sees it.
///
/// @threads safe
public final class OpenStore implements ImportJournal.Host {
  final Clones clones = new Clones();
  private final StoreCore core;

  /// Comes before all other locks.
  private final ReentrantLock erasing = new ReentrantLock();

  private final ForkCheck forkCheck;
  private final RecoveryReport recovery;
  private final NamedSnapshots namedSnapshots;
  private final AsyncSyncs syncs;
  private final LayerResources resources;
  private final MasterKey masterKey;
  private final ExpiryTables expiry;
  private volatile @Nullable DirectoryPlace place;
  private final MapCodecs codecs;
  private final ExpirySweeper sweeper;
  private final long openedNanos;
  private final LeakDetector.Handle handle;

  /** What users hold of a keyspace. The core must not know these: they keep this store alive. */
  private final Map<Integer, StoreKeyspace> handles = new ConcurrentHashMap<>();

  OpenStore(StoreCore core, RecoveryReport recovery) {
    this.core = core;
    this.forkCheck = new ForkCheck(core);
    this.recovery = recovery;
    this.namedSnapshots = new NamedSnapshots(core);
    namedSnapshots.load();
    this.syncs = new AsyncSyncs(core);
    this.resources = new LayerResources(core);
    this.masterKey = new MasterKey(core);
    this.codecs = new MapCodecs(this, core);
    this.expiry = new ExpiryTables(this, core.clock(), this::awaitDurable);
    this.sweeper = new ExpirySweeper(expiry);
    this.openedNanos = core.clock().nanos();
    ImportJournal.recover(this);
    Closer closer = new Closer(core, syncs, resources, sweeper, clones);
    this.handle = core.leaks().track(this, "the store in " + core.directory(), closer);
  }

  /** Closes the parts. It must not refer to the store, whose leak it may have to clean up. */
  private record Closer(
      StoreCore core,
      AsyncSyncs syncs,
      LayerResources resources,
      ExpirySweeper sweeper,
      Clones clones)
      implements Runnable {
    @Override
    public void run() {
      try {
        clones.closeAll();
        sweeper.close();
        resources.close();
        core.close();
      } finally {
        syncs.close();
        clones.releaseSource();
      }
    }
  }

  @Override
  public StoreCore core() {
    return core;
  }

  NamedSnapshots namedSnapshots() {
    return namedSnapshots;
  }

  /// What users hold of a keyspace.
  StoreKeyspace handle(KeyspaceState state) {
    return handles.computeIfAbsent(state.id(), id -> new StoreKeyspace(this, state));
  }

  @Override
  public Keyspace keyspace(String name) {
    return handle(core.catalog().open(name, null));
  }

  @Override
  public Keyspace keyspace(String name, KeyspaceOptions options) {
    return handle(core.catalog().open(name, options));
  }

  /// As [#keyspace(String, KeyspaceOptions)], of the store's own, too.
  @Override
  public Keyspace anyKeyspace(String name, KeyspaceOptions options) {
    return OwnKeyspaces.isOwn(name)
        ? handle(core.catalog().openAny(name, options))
        : keyspace(name, options);
  }

  @Override
  public Optional<Keyspace> findKeyspace(String name) {
    core.pipeline().requireOpen();
    @Nullable KeyspaceState found =
        OwnKeyspaces.isOwn(name) ? null : core.keyspaceTable().find(name);
    return Optional.ofNullable(found).map(this::handle);
  }

  @Override
  public List<Keyspace> keyspaces() {
    core.pipeline().requireOpen();
    return core.keyspaceTable().allByName().stream().<Keyspace>map(this::handle).toList();
  }

  @Override
  public void dropKeyspace(String name) {
    OwnKeyspaces.requireUsers(name);
    dropAnyKeyspace(name);
  }

  /// As [#dropKeyspace], of the store's own, too.
  @Override
  public void dropAnyKeyspace(String name) {
    handles.remove(core.catalog().drop(name));
    forgetCodecs(name);
  }

  @Override
  public void forgetCodecs(String name) {
    codecs.forget(name);
  }

  /// Returns the keyspaces of users and layers, sorted by name.
  List<KeyspaceState> dataKeyspaces() {
    return core.keyspaceTable().all().stream()
        .filter(each -> LayerName.holdsData(each.name()))
        .sorted(Comparator.comparing(KeyspaceState::name))
        .toList();
  }

  @Override
  public Keyspace layerKeyspace(String layer, String name, KeyspaceOptions options) {
    String stored = new LayerName(layer, name).stored();
    OwnKeyspaces.checkText(stored);
    if (layer.equals(ExpiryTables.LAYER) && !isReadOnly()) {
      sweeper.start();
    }
    return anyKeyspace(stored, options);
  }

  @Override
  public Optional<Keyspace> findLayerKeyspace(String layer, String name) {
    core.pipeline().requireOpen();
    return Optional.ofNullable(core.keyspaceTable().find(new LayerName(layer, name).stored()))
        .map(this::handle);
  }

  @Override
  public SortedMap<String, Keyspace> layerKeyspaces(String layer) {
    core.pipeline().requireOpen();
    SortedMap<String, Keyspace> found = new TreeMap<>();
    for (KeyspaceState each : core.keyspaceTable().all()) {
      LayerName owned = LayerName.parse(each.name());
      if (owned != null && owned.layer().equals(layer)) {
        found.put(owned.name(), handle(each));
      }
    }
    return found;
  }

  @Override
  public void dropLayerKeyspace(String layer, String name) {
    dropAnyKeyspace(new LayerName(layer, name).stored());
  }

  @Override
  public List<String> layers() {
    core.pipeline().requireOpen();
    return core.keyspaceTable().all().stream()
        .flatMap(each -> Stream.ofNullable(LayerName.parse(each.name())))
        .map(LayerName::layer)
        .distinct()
        .sorted()
        .toList();
  }

  @Override
  public <K, V> TypedMap<K, V> map(Keyspace keyspace, Codec<K> keys, Codec<V> values) {
    own(keyspace).requireOrder("a typed map");
    codecs.require(keyspace, keys, values);
    return new KeyspaceMap<>(this, keyspace, keys, values);
  }

  private StoreKeyspace own(Keyspace keyspace) {
    if (keyspace instanceof StoreKeyspace own && own.store() == core) {
      return own;
    }
    throw new UsageException("the keyspace belongs to another store");
  }

  @Override
  public <K, V> ExpiringKeyspace<K, V> expiringKeyspace(
      String name, KeyspaceOptions options, Codec<K> keys, Codec<V> values) {
    ExpiringKeyspace<K, V> opened = expiry.open(name, options, keys, values);
    codecs.require(findLayerKeyspace(ExpiryTables.LAYER, name).orElseThrow(), keys, values);
    return opened;
  }

  @Override
  public List<String> expiringKeyspaces() {
    return List.copyOf(layerKeyspaces(ExpiryTables.LAYER).keySet());
  }

  @Override
  public void dropExpiringKeyspace(String name) {
    expiry.drop(name);
  }

  /// Starts deleting expired entries. Called when recovery is complete.
  void resumeExpiry() {
    if (!isReadOnly() && !expiringKeyspaces().isEmpty()) {
      sweeper.start();
    }
  }

  private void awaitDurable() {
    core.pipeline().awaitDurable(core.moments().visibleThrough(), core.options().durability());
  }

  @Override
  public boolean isReadOnly() {
    return core.isReadOnly();
  }

  @Override
  public Optional<KeyProvider> keyProvider() {
    return Optional.ofNullable(masterKey.provider());
  }

  @Override
  public Optional<String> keyId() {
    return masterKey.id();
  }

  @Override
  public String rotateKey() {
    return masterKey.rotate(null);
  }

  @Override
  public String rotateKey(KeyProvider keys) {
    return masterKey.rotate(Objects.requireNonNull(keys, "keys"));
  }

  @Override
  public MemoryReservation memoryReservation() {
    return resources.reservation();
  }

  @Override
  public MemoryReservation cacheReservation(LongConsumer evict) {
    return resources.cacheReservation(Objects.requireNonNull(evict, "evict"));
  }

  @Override
  public SpillFile createSpillFile() {
    return resources.createSpillFile();
  }

  @Override
  public void write(WriteBatch batch) {
    write(batch, core.options().durability());
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    core.pipeline().awaitDurable(BatchCommit.commit(core, batch, durability), durability);
  }

  @Override
  public long writeAsync(WriteBatch batch) {
    long sequence = writeUnsynced(batch);
    if (!batch.isEmpty() && CommitPipeline.isSynced(core.options().durability())) {
      syncs.request(sequence);
    }
    return sequence;
  }

  @Override
  public void syncThrough(long sequence) {
    if (sequence > core.log().durableThrough()) {
      requireExisting(sequence);
      core.log().syncThrough(sequence);
    }
  }

  @Override
  public long writeUnsynced(WriteBatch batch) {
    Durability durability = core.options().durability();
    // A lone or large commit is cheapest through write(2), a stream of small ones through the log's
    // mapping.
    boolean direct =
        batch.byteSize() >= 512 || core.log().durableThrough() == core.log().lastSequence();
    long sequence = BatchCommit.commit(core, batch, direct ? durability : Durability.NONE);
    if (sequence == 0) {
      return lastSequence();
    }
    if (!CommitPipeline.isSynced(durability)) {
      core.pipeline().awaitDurable(sequence, durability);
    }
    return sequence;
  }

  @Override
  public CompletableFuture<Void> whenDurable(long sequence) {
    requireExisting(sequence);
    return syncs.whenSynced(sequence);
  }

  private void requireExisting(long sequence) {
    long last = lastSequence();
    if (sequence < 0 || sequence > last) {
      throw new UsageException("commit " + sequence + " does not exist; the last is " + last);
    }
  }

  @Override
  public long lastSequence() {
    core.pipeline().requireOpen();
    return core.moments().visibleThrough();
  }

  @Override
  public Snapshot snapshot() {
    core.pipeline().requireOpen();
    return StoreSnapshot.open(this, true);
  }

  @Override
  public Snapshot untrackedSnapshot() {
    core.pipeline().requireOpen();
    return StoreSnapshot.open(this, false);
  }

  @Override
  public Snapshot snapshotAt(long sequenceNumber) {
    core.pipeline().requireOpen();
    if (sequenceNumber < 0 || sequenceNumber > core.moments().visibleThrough()) {
      throw new UsageException(
          "the store has "
              + core.moments().visibleThrough()
              + " commits, so there is no snapshot at commit "
              + sequenceNumber);
    }
    @Nullable String name = namedSnapshots.at(sequenceNumber);
    if (name != null) {
      return snapshot(name);
    }
    @Nullable StoreSnapshot snapshot = StoreSnapshot.openAt(this, sequenceNumber);
    if (snapshot == null) {
      throw new SnapshotTooOldException(
          "the state at commit "
              + sequenceNumber
              + " is no longer available: keep a snapshot of it open, or persist one with"
              + " Store.createSnapshot");
    }
    return snapshot;
  }

  @Override
  public void createSnapshot(String name, ProgressListener listener) {
    namedSnapshots.create(this, name, new ThrottledListener(listener, core.clock()));
  }

  @Override
  public void dropSnapshot(String name) {
    namedSnapshots.drop(this, name);
  }

  @Override
  public List<NamedSnapshot> snapshots() {
    core.pipeline().requireOpen();
    return namedSnapshots.list();
  }

  @Override
  public Snapshot snapshot(String name) {
    core.pipeline().requireOpen();
    @Nullable SnapshotRecord record = namedSnapshots.find(name);
    if (record == null) {
      throw NamedSnapshots.missing(name);
    }
    return new StoredSnapshot(this, name, record);
  }

  @Override
  public Transaction begin(TransactionOptions options) {
    return StoreTransaction.begin(this, options, core.nextTransaction());
  }

  @Override
  public <T> @Nullable T transact(TransactionOptions options, TransactionFunction<T> function) {
    return new Transactor(this, options).run(function);
  }

  @Override
  public List<PreparedTransaction> preparedTransactions() {
    core.pipeline().requireOpen();
    return core.prepared().list();
  }

  @Override
  public Resolution commitPrepared(String id) {
    return core.prepared().resolve(id, true);
  }

  @Override
  public Resolution rollbackPrepared(String id) {
    return core.prepared().resolve(id, false);
  }

  @Override
  public DirectoryPlace place() {
    DirectoryPlace known = place;
    if (known == null) {
      try {
        known = core.fileSystem().placeOf(core.directory());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      place = known;
    }
    return known;
  }

  @Override
  public History history() {
    core.pipeline().requireOpen();
    return core.history().current();
  }

  @Override
  public ChangeFeed changes(FeedOptions options) {
    core.pipeline().requireOpen();
    if (options.seen() != null) {
      requireCommit(options.seen());
    }
    forkCheck.require(options);
    return options.after() == FeedOptions.NOW
        ? StoreFeed.fromNow(core, last -> changes(options, last))
        : changes(options, options.after());
  }

  private ChangeFeed changes(FeedOptions options, long after) {
    if (after > core.moments().visibleThrough()) {
      throw new UsageException(
          "the store has "
              + core.moments().visibleThrough()
              + " commits, so a feed cannot start after commit "
              + after
              + "; check that the number comes from this store");
    }
    StoreFeed.Filter filter = new StoreFeed.Filter(options.keyspaces(), KeyRange.all());
    String consumer = options.consumer();
    if (consumer == null) {
      return StoreFeed.open(this, filter, null, after);
    }
    core.pipeline().requireWritable();
    forkCheck.admit(consumer, after);
    boolean known = core.consumers().knows(consumer);
    long position = core.consumers().take(consumer, after);
    ChangeFeed feed = StoreFeed.open(this, filter, consumer, position);
    if (!known) {
      core.catalogFile().noteConsumers();
    }
    return feed;
  }

  @Override
  public void confirmFork() {
    core.pipeline().requireWritable();
    forkCheck.confirm();
  }

  ForkCheck forkCheck() {
    return forkCheck;
  }

  @Override
  public List<FeedConsumer> feedConsumers() {
    core.pipeline().requireOpen();
    return core.consumers().all();
  }

  @Override
  public boolean retainsHistory() {
    core.pipeline().requireOpen();
    return core.log().history().isRetained(false);
  }

  @Override
  public boolean retainsLayerHistory() {
    core.pipeline().requireOpen();
    return core.log().history().isRetained(true);
  }

  @Override
  public void checkRuns(WriteBatch batch) {
    BatchCommit.checkRuns(core, batch);
  }

  @Override
  public void forgetConsumer(String name) {
    core.pipeline().requireUsable();
    core.consumers().forget(name);
    core.catalogFile().noteConsumers();
  }

  @Override
  public void sync() {
    core.pipeline().sync();
  }

  @Override
  public void flush() {
    flush(ProgressListener.NONE);
  }

  @Override
  public void flush(ProgressListener listener) {
    core.disk().relieve();
    core.flusher().flush(new ThrottledListener(listener, core.clock()));
  }

  @Override
  public void compact(Keyspace keyspace, KeyRange range, ProgressListener listener) {
    StoreKeyspace own = own(keyspace);
    own.requireReadable();
    own.compact(range, new ThrottledListener(listener, core.clock()));
  }

  @Override
  public void switchEngine(Keyspace keyspace, KeyspaceOptions options, ProgressListener listener) {
    StoreKeyspace own = own(keyspace);
    core.pipeline().requireUsable();
    new EngineSwitch(core, own.keyspace(), options, new ThrottledListener(listener, core.clock()))
        .run();
  }

  @Override
  public EraseReport erase(Collection<Keyspace> keyspaces, ProgressListener listener) {
    core.pipeline().requireUsable();
    List<KeyspaceState> own = keyspaces.stream().map(each -> own(each).keyspace()).toList();
    erasing.lock();
    try {
      return new Erasure(this, core, new ThrottledListener(listener, core.clock())).run(own);
    } finally {
      erasing.unlock();
    }
  }

  @Override
  public VerifyReport verify(boolean deep, ProgressListener listener) {
    core.pipeline().requireOpen();
    return new Verifier(core, new ThrottledListener(listener, core.clock())).run(deep);
  }

  @Override
  public ExportReport exportTo(OutputStream target, ProgressListener listener) {
    return new StoreExport(this, new ThrottledListener(listener, core.clock())).run(target);
  }

  @Override
  public ExportReport importFrom(
      InputStream source, Path name, ImportMode mode, ProgressListener listener) {
    core.pipeline().requireUsable();
    return expiry.paused(
        () -> new StoreImport(this, name, mode).run(source, masterKey.provider(), listener, core));
  }

  @Override
  public CheckpointReport checkpoint(Path directory, ProgressListener listener) {
    core.pipeline().requireOpen();
    return new StoreCheckpoint(core, directory, new ThrottledListener(listener, core.clock()))
        .run();
  }

  @Override
  public Store openClone() {
    return clones.open(this, masterKey.provider());
  }

  @Override
  public BackupReport backup(Path directory, BackupOptions options, ProgressListener listener) {
    core.pipeline().requireOpen();
    return new StoreBackup(core, directory, options, new ThrottledListener(listener, core.clock()))
        .run();
  }

  @Override
  public Optional<BackupInfo> lastBackup(Path directory, BackupOptions options) {
    core.pipeline().requireOpen();
    return new StoreBackup(core, directory, options, ProgressListener.NONE).last();
  }

  @Override
  public BackupReport archiveLog(Path directory, ProgressListener listener) {
    core.pipeline().requireOpen();
    return new LogArchiving(core, directory)
        .run(LogArchiving.ROLLOVER_BYTES, new ThrottledListener(listener, core.clock()));
  }

  @Override
  public ExportReport importFrom(
      List<? extends ImportSource> sources, Path name, ImportMode mode, ProgressListener listener) {
    core.pipeline().requireUsable();
    return expiry.paused(() -> new StoreImport(this, name, mode).run(sources, listener, core));
  }

  @Override
  public StoreStats stats() {
    core.pipeline().requireOpen();
    return core.stats();
  }

  @Override
  public void prefetch(WriteBatch batch) {
    if (BatchCommit.mayRead(core, batch)) {
      BeforeLane.fetch(core, MutationWriter.of(batch));
    }
  }

  @Override
  public void throttle(WriteBatch batch) {
    if (batch.defersThrottling()) {
      BatchCommit.throttle(core, batch);
    }
  }

  @Override
  public void awaitDiskSpace(long bytes) {
    core.pipeline().requireWritable();
    core.pipeline().requireUsable();
    core.disk().await(Math.clamp(bytes, 0, Long.MAX_VALUE / 4), false);
  }

  @Override
  public boolean isShortOfMemory() {
    return core.pipeline().isShortOfMemory();
  }

  @Override
  public boolean hasFailed() {
    core.pipeline().requireOpen();
    return core.failure().isFailed();
  }

  @Override
  public DiskSpace diskSpace() {
    core.pipeline().requireOpen();
    return core.disk().space();
  }

  @Override
  public WriteVolume writeVolume() {
    core.pipeline().requireOpen();
    return core.writes().current();
  }

  @Override
  public Optional<WriteVolume> savedWriteVolume() {
    core.pipeline().requireOpen();
    return core.writes().saved();
  }

  @Override
  public List<Advice> advice() {
    core.pipeline().requireOpen();
    return Advisor.advise(Observation.of(core, recovery, openedNanos), this);
  }

  @Override
  public RecoveryReport recovery() {
    return recovery;
  }

  @Override
  public StoreOptions options() {
    return core.options();
  }

  @Override
  public void onLeak(Consumer<String> listener) {
    core.leaks().listen(listener);
  }

  @Override
  public void close() {
    handle.close();
  }
}
