package dev.varve.store.commit;

import dev.varve.base.Background;
import dev.varve.base.ReaderEpochs;
import dev.varve.cache.BlockCache;
import dev.varve.cache.MemoryBudget;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineContext;
import dev.varve.engine.EngineServices;
import dev.varve.format.FilesNumber;
import dev.varve.fs.FileSystem;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.store.state.EngineFiles;
import dev.varve.store.state.KeyspaceState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// Makes the engines of a store's keyspaces, and does for them what they cannot do by themselves.
///
/// @threads safe
final class StoreEngines {
  private final StoreCore store;
  private final BlockCache cache;
  private final ReaderEpochs epochs = new ReaderEpochs(Runtime.getRuntime().availableProcessors());

  /** The files found when the store was opened, by file number, until an engine takes them. */
  private final Map<Integer, List<String>> found = new ConcurrentHashMap<>();

  StoreEngines(StoreCore store, BlockCache cache) {
    this.store = store;
    this.cache = cache;
  }

  /// Records the names in the store's directory, before any engine is created.
  void found(List<String> names) {
    for (String name : names) {
      found.computeIfAbsent(ObsoleteFiles.numberOf(name), _ -> new ArrayList<>()).add(name);
    }
  }

  private FileSystem filesOf(int files) {
    return new EngineFiles(
        store.fileSystem(),
        store.directory(),
        Objects.requireNonNullElse(found.remove(files), List.of()));
  }

  /// Makes an engine.
  ///
  /// @param files the number of its files
  /// @param budget what its memory is accounted to
  /// @param isCopy whether it is another engine's copy, which only reads
  Engine make(
      int files, String name, KeyspaceOptions options, MemoryBudget budget, boolean isCopy) {
    return store
        .environment()
        .engines()
        .make(
            new EngineContext(
                files,
                name,
                options,
                isCopy ? store.fileSystem() : filesOf(files),
                store.directory(),
                store.id(),
                store.moments(),
                epochs,
                budget,
                store.background(),
                cache,
                isCopy ? new CopyServices() : new CoreServices(FilesNumber.keyspace(files)),
                store.environment().random(),
                store.clock()));
  }

  /** What this store does for its engines. */
  private final class CoreServices implements EngineServices {
    private final int keyspace;

    CoreServices(int keyspace) {
      this.keyspace = keyspace;
    }

    @Override
    public boolean isStarted() {
      return !store.isReadOnly()
          && (store.isStarted() || (store.replayGate().isOpen() && isReachedByReplay()));
    }

    /**
     * An engine whose files are ahead of replay must not flush: it would record an older commit.
     */
    private boolean isReachedByReplay() {
      KeyspaceState state = store.keyspaceTable().find(keyspace);
      return state != null
          && Math.max(state.flushedThrough(), state.engine().flushedThrough())
              <= store.moments().visibleThrough();
    }

    @Override
    public void submit(Runnable work) {
      store.background().submit(work);
    }

    @Override
    public void submitAfter(Duration delay, Runnable work) {
      store.background().submitAfter(delay, work);
    }

    @Override
    public Background longWork() {
      return store.longWork();
    }

    @Override
    public boolean betweenCommits(Runnable work) {
      return store.replayGate().betweenCommits(store, work);
    }

    @Override
    public void syncLog(long through) {
      // Recovery makes the whole log durable before it lets engines flush.
      if (store.isStarted()) {
        store.log().syncThrough(through);
      }
    }

    @Override
    public void beginLogSync(long through) {
      if (store.isStarted()) {
        store.log().beginSync(through);
      }
    }

    @Override
    public void flushed() {
      store.writeBuffers().flushed();
      if (store.isStarted()) {
        store.flusher().engineFlushed();
      }
    }

    @Override
    public void flushStore() {
      if (store.isStarted()) {
        store.flusher().flushSoon();
      }
    }

    @Override
    public long diskBytes() {
      return store.files().capacity();
    }

    @Override
    public long freeDiskBytes() {
      return store.files().dataRoom();
    }

    @Override
    public void fail(Throwable cause) {
      Throwable _ = store.failure().fail(cause);
    }
  }

  /** What it does for copies of its engines, which only read. */
  private final class CopyServices implements EngineServices {
    @Override
    public boolean isStarted() {
      return false;
    }

    @Override
    public void submit(Runnable work) {}

    @Override
    public void submitAfter(Duration delay, Runnable work) {}

    @Override
    public Background longWork() {
      return store.longWork();
    }

    @Override
    public boolean betweenCommits(Runnable work) {
      work.run();
      return true;
    }

    @Override
    public void syncLog(long through) {}

    @Override
    public void beginLogSync(long through) {}

    @Override
    public void flushed() {}

    @Override
    public void fail(Throwable cause) {}
  }
}
