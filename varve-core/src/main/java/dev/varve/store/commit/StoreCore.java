package dev.varve.store.commit;

import dev.varve.base.Background;
import dev.varve.base.Clock;
import dev.varve.base.FailureLatch;
import dev.varve.cache.BlockCache;
import dev.varve.cache.MemoryBudget;
import dev.varve.engine.Engine;
import dev.varve.format.StoreId;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.FileSystem;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.LogStats;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.StoreStats;
import dev.varve.log.Log;
import dev.varve.log.LogEnvironment;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.CopiedFiles;
import dev.varve.store.state.FeedConsumers;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.KeyspaceTable;
import dev.varve.store.state.LeakDetector;
import dev.varve.store.state.MeteredFiles;
import dev.varve.store.state.Moments;
import dev.varve.store.state.MutationApplier;
import dev.varve.store.state.OwnKeyspaces;
import dev.varve.store.state.ResourcePool;
import dev.varve.store.state.SnapshotLimits;
import dev.varve.store.state.StoreEnvironment;
import dev.varve.store.state.StoreHistory;
import dev.varve.store.state.Strays;
import dev.varve.store.state.WriteBuffers;
import dev.varve.store.state.WriteHistory;
import dev.varve.txn.LockTable;
import dev.varve.txn.RecentCommits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The parts of an open store, wired.
///
/// @threads safe
public final class StoreCore {
  /** What was committed while transactions are open may take a 16th of the memory. */
  private static final int RECENT_COMMITS_SHIFT = 4;

  private final StoreEnvironment environment;
  private final Path directory;
  private final StoreOptions options;
  private final StoreId id;
  private final MeteredFiles files;
  private final DiskBudget disk;
  private final WriteHistory writes;
  private final FailureLatch failure = new FailureLatch();
  private final ResourcePool pool;
  private final ResourcePool.Lease lease;
  private final ReplayGate replayGate = new ReplayGate();
  private final MemoryBudget budget;
  private final BlockCache cache;
  private final StoreEngines engines;
  private final KeyspaceTable keyspaces = new KeyspaceTable();
  private final Moments moments = new Moments(0);
  private final KeyspaceCatalog catalog = new KeyspaceCatalog(this, keyspaces);
  private final MutationApplier applier = new MutationApplier(keyspaces, catalog::apply);
  private final SpareEngines spares = new SpareEngines(this);
  private final EngineMoves moves = new EngineMoves(this);
  private final LockTable locks;
  private final RecentCommits recent;
  private final SnapshotLimits snapshotLimits;
  private final AtomicLong transactions = new AtomicLong();
  private final PreparedTransactions prepared;
  private final LeakDetector leaks;
  private final Background background;

  /** For the log's segments and syncs, so that no writer waits for a flush. */
  private final Background logWork;

  /** For compactions, so that nothing waits for them. */
  private final Background longWork;

  private final DirectoryLock directoryLock;

  // Set once, when recovery has found them.
  private @Nullable Log log;
  private @Nullable CommitPipeline pipeline;
  private @Nullable Flusher flusher;
  private @Nullable CatalogFile catalogFile;
  private @Nullable FeedConsumers consumers;
  private @Nullable StoreHistory history;

  private final CopiedFiles copiedFiles = new CopiedFiles();

  private volatile Strays strays = Strays.NONE;
  private volatile boolean started;
  private boolean closed;

  public StoreCore(
      StoreEnvironment environment,
      Path directory,
      StoreOptions options,
      StoreId id,
      DirectoryLock directoryLock) {
    this.environment = environment;
    this.directory = directory;
    this.options = options;
    this.id = id;
    this.files = new MeteredFiles(environment.fileSystem(), directory, options.disk().bytes());
    this.writes = new WriteHistory(files, directory, environment.clock());
    this.disk = new DiskBudget(this, files);
    this.directoryLock = directoryLock;
    this.pool = environment.pools().apply(options);
    this.lease = pool.lease();
    this.budget = lease.budget();
    this.cache = lease.cache();
    this.engines = new StoreEngines(this, cache);
    this.locks = new LockTable(environment.clock());
    this.snapshotLimits = new SnapshotLimits(options, environment.clock());
    this.recent = new RecentCommits(budget, budget.bytesMax() >> RECENT_COMMITS_SHIFT);
    this.prepared = new PreparedTransactions(this);
    this.leaks = new LeakDetector(options.leakDetection());
    this.background = makeBackground(ResourcePool.Work.FLUSH);
    this.logWork = makeBackground(ResourcePool.Work.LOG);
    this.longWork = makeBackground(ResourcePool.Work.COMPACTION);
  }

  private Background makeBackground(ResourcePool.Work work) {
    return pool.background(
        work,
        cause -> {
          Throwable _ = failure.fail(cause);
        },
        environment.background(work));
  }

  /// Begins to take commits, with what recovery found.
  public void start(
      Log newLog, Catalog catalog, StoreHistory found, long logBytes, int logSegments) {
    moments.publish(newLog.lastSequence());
    FeedConsumers known = new FeedConsumers(newLog.history(), catalog.consumers());
    CatalogFile file = new CatalogFile(this, newLog, catalog, known);
    Flusher newFlusher = new Flusher(this, newLog, failure, file, logBytes, logSegments);
    consumers = known;
    history = found;
    catalogFile = file;
    log = newLog;
    flusher = newFlusher;
    pipeline =
        new CommitPipeline(
            directory,
            newLog,
            moments,
            failure,
            budget,
            lease.buffers(),
            disk,
            moves,
            newFlusher,
            file,
            applier,
            recent,
            prepared.holds(),
            snapshotLimits,
            clock(),
            isReadOnly());
    started = true;
    long _ = disk.grant();
    prepared.load();
    keyspaces.all().forEach(keyspace -> keyspace.engine().started());
    if (!isReadOnly()) {
      lease.buffers().add(keyspaces);
    }
  }

  private static <T> T started(@Nullable T part) {
    if (part == null) {
      throw new IllegalStateException("the store has not started");
    }
    return part;
  }

  /// Notes what was found beside the store's files when it was opened.
  public void foundStrays(Strays found) {
    strays = found;
  }

  /// What was found beside the store's files when it was opened.
  public Strays strays() {
    return strays;
  }

  /// Throws [StoreClosedException] if the keyspace was dropped or the store is closed.
  public void requireReadable(KeyspaceState keyspace) {
    if (keyspace.isDropped()) {
      throw new StoreClosedException("the keyspace '" + keyspace.name() + "' was dropped");
    }
    pipeline().requireOpen();
  }

  public Log log() {
    return started(log);
  }

  public CommitPipeline pipeline() {
    return started(pipeline);
  }

  public Flusher flusher() {
    return started(flusher);
  }

  public CatalogFile catalogFile() {
    return started(catalogFile);
  }

  public StoreHistory history() {
    return started(history);
  }

  public CopiedFiles copiedFiles() {
    return copiedFiles;
  }

  /// Whom the store remembers of those who follow it.
  public FeedConsumers consumers() {
    return started(consumers);
  }

  public Path directory() {
    return directory;
  }

  public FileSystem fileSystem() {
    return files;
  }

  MeteredFiles files() {
    return files;
  }

  /// Returns the accounts of the store's disk space.
  public DiskBudget disk() {
    return disk;
  }

  public Clock clock() {
    return environment.clock();
  }

  public boolean isReadOnly() {
    return environment.readOnly();
  }

  public boolean isEphemeral() {
    return environment.ephemeral();
  }

  public StoreEnvironment environment() {
    return environment;
  }

  public StoreOptions options() {
    return options;
  }

  public StoreId id() {
    return id;
  }

  public FailureLatch failure() {
    return failure;
  }

  public Moments moments() {
    return moments;
  }

  /// The locks that transactions have.
  public LockTable locks() {
    return locks;
  }

  /// What was committed while transactions are open.
  public RecentCommits recentCommits() {
    return recent;
  }

  /// Transactions that are prepared.
  public PreparedTransactions prepared() {
    return prepared;
  }

  /// What gives up snapshots that are too old.
  public SnapshotLimits snapshotLimits() {
    return snapshotLimits;
  }

  /// A number that no transaction has had.
  public long nextTransaction() {
    return transactions.incrementAndGet();
  }

  public LeakDetector leaks() {
    return leaks;
  }

  public Background background() {
    return background;
  }

  public MutationApplier applier() {
    return applier;
  }

  /// What all parts of the store take memory from.
  public MemoryBudget budget() {
    return budget;
  }

  /// For compactions, so that nothing waits for them.
  public Background longWork() {
    return longWork;
  }

  /// Whether recovery is done.
  boolean isStarted() {
    return started;
  }

  /// Returns the lock between log replay and the engines' background work.
  public ReplayGate replayGate() {
    return replayGate;
  }

  /// Returns the unflushed writes of all stores that share this store's budget.
  public WriteBuffers writeBuffers() {
    return lease.buffers();
  }

  /// Passes the names in the store's directory to the engines that are yet to be created.
  public void foundFiles(List<String> names) {
    files.found(names);
    engines.found(names);
  }

  /// Throws if background work failed during recovery.
  public void requireNoFailure() throws IOException {
    if (failure.isFailed()) {
      throw new IOException("a flush during recovery failed: " + failure.cause(), failure.cause());
    }
  }

  /// Makes and ends keyspaces.
  public KeyspaceCatalog catalog() {
    return catalog;
  }

  public KeyspaceTable keyspaceTable() {
    return keyspaces;
  }

  /// Engines that are no keyspace's yet, or no more.
  public SpareEngines spareEngines() {
    return spares;
  }

  /// Returns the automatic switches of engines.
  public EngineMoves moves() {
    return moves;
  }

  public LogEnvironment logEnvironment() {
    return new LogEnvironment(fileSystem(), directory, id, clock(), logWork, failure);
  }

  /// The keys and values of all entries that are in memory wholly, in bytes.
  long payloadBytes() {
    long sum = 0;
    for (KeyspaceState keyspace : keyspaces.all()) {
      if (keyspace.options().engine().isResident()) {
        var stats = keyspace.engine().stats();
        sum += stats.keyBytes() + stats.valueBytes();
      }
    }
    return sum;
  }

  /// Makes an engine that accounts to `of`, for a keyspace of this store or a copy of one.
  ///
  /// @param files the number of its files
  public Engine makeEngine(
      int files, String name, KeyspaceOptions keyspaceOptions, MemoryBudget of) {
    return engines.make(files, name, keyspaceOptions, of, of != budget);
  }

  // Figures.

  public StoreStats stats() {
    LogStats logStats = log().stats();
    List<KeyspaceStats> each = new ArrayList<>();
    long disk = logStats.segmentBytes();
    for (KeyspaceState keyspace : keyspaces.all()) {
      KeyspaceStats one = keyspace.stats();
      disk += one.fileBytes();
      if (!OwnKeyspaces.isOwn(one.name())) {
        each.add(one);
      }
    }
    return new StoreStats(
        moments.visibleThrough(),
        log().durableThrough(),
        flusher().flushedThrough(),
        pipeline().commits(),
        budget.used(),
        budget.bytesMax(),
        moments.count(),
        leaks.count(),
        failure.isFailed(),
        disk,
        flusher().lastFailure(),
        pipeline().acceptedBytes(),
        cache.stats(),
        logStats,
        prepared.stats(),
        each);
  }

  /// Returns the meter of the store's write volume.
  public WriteHistory writes() {
    return writes;
  }

  // The end.

  /// Closes everything, in order, going on past failures. A second call does nothing.
  ///
  /// @throws StoreFailedException when the store has failed
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    moves.close();
    disk.close();
    if (!isReadOnly()) {
      LastFlush.run(this);
    }
    pipeline().close();
    if (!isEphemeral() && !isReadOnly()) {
      keyspaces.all().forEach(keyspace -> keyspace.engine().trim());
    }
    keyspaces.all().forEach(keyspace -> keyspace.engine().stop());
    spares.stop();
    background.close();
    longWork.close();
    logWork.close();
    @Nullable Exception first = null;
    List<Closing> steps =
        List.of(flusher()::giveBackLast, log()::close, this::writeCatalog, directoryLock::close);
    for (Closing step : steps) {
      try {
        step.run();
      } catch (IOException | RuntimeException e) {
        // Whatever one step meets, the lock is given back.
        if (first == null) {
          first = e;
        } else if (first != e) {
          first.addSuppressed(e);
        }
      }
    }
    for (KeyspaceState keyspace : keyspaces.all()) {
      keyspace.engine().close();
    }
    spares.close();
    leavePool();
    if (first != null && !(first instanceof StoreFailedException)) {
      Throwable _ = failure.fail(first);
    }
    if (failure.isFailed()) {
      throw pipeline().failed();
    }
  }

  private void leavePool() {
    lease.buffers().remove(keyspaces);
    pool.release(lease);
  }

  private void writeCatalog() throws IOException {
    if (!failure.isFailed() && !isReadOnly()) {
      flusher().writeLast();
      writes.save();
    }
  }

  /** A step of closing. */
  private interface Closing {
    void run() throws IOException;
  }

  /// Gives back what opening had taken, after it failed.
  public void abandon(Throwable why) {
    keyspaces.all().forEach(keyspace -> keyspace.engine().stop());
    background.close();
    longWork.close();
    logWork.close();
    for (KeyspaceState keyspace : keyspaces.all()) {
      keyspace.engine().close();
    }
    leavePool();
    try {
      directoryLock.close();
    } catch (IOException e) {
      why.addSuppressed(e);
    }
  }
}
