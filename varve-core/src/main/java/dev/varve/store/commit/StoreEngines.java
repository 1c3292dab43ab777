package dev.varve.store.commit;

import dev.varve.base.Background;
import dev.varve.base.ReaderEpochs;
import dev.varve.cache.BlockCache;
import dev.varve.cache.MemoryBudget;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineContext;
import dev.varve.engine.EngineServices;
import dev.varve.kv.KeyspaceOptions;
import java.time.Duration;

/// Makes the engines of a store's keyspaces, and does for them what they cannot do by themselves.
///
/// @threads safe
final class StoreEngines {
  private final StoreCore store;
  private final BlockCache cache;
  private final ReaderEpochs epochs = new ReaderEpochs(Runtime.getRuntime().availableProcessors());

  StoreEngines(StoreCore store, BlockCache cache) {
    this.store = store;
    this.cache = cache;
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
                store.fileSystem(),
                store.directory(),
                store.id(),
                store.moments(),
                epochs,
                budget,
                store.background(),
                cache,
                isCopy ? new CopyServices() : new CoreServices(),
                store.environment().random(),
                store.clock()));
  }

  /** What this store does for its engines. */
  private final class CoreServices implements EngineServices {
    @Override
    public boolean isStarted() {
      return store.isStarted();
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
      return store.pipeline().betweenCommits(work);
    }

    @Override
    public void syncLog(long through) {
      store.log().syncThrough(through);
    }

    @Override
    public void beginLogSync(long through) {
      store.log().beginSync(through);
    }

    @Override
    public void flushed() {
      store.flusher().engineFlushed();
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
