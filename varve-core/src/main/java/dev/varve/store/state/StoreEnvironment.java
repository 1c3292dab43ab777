package dev.varve.store.state;

import dev.varve.base.Background;
import dev.varve.base.BackgroundThreads;
import dev.varve.base.Clock;
import dev.varve.base.RandomSource;
import dev.varve.base.SharedThreads;
import dev.varve.engine.EngineRegistry;
import dev.varve.fs.FileSystem;
import dev.varve.kv.History;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.StoreOptions;
import dev.varve.store.state.ResourcePool.Work;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What a store needs of the world.
///
/// @param fileSystem where its files are
/// @param clock the time
/// @param random for identities and hash keys
/// @param background makes what runs its background work, given where that reports failures
/// @param engines makes its engines
/// @param ephemeral whether the store is gone with the process, so that nothing need be written for
///   a reopen
/// @param pools returns the memory, cache and shared threads for a store with these options
/// @param readOnly whether the store must not change its files
/// @param keys supplies the master key; null for a store that is not encrypted
public record StoreEnvironment(
    FileSystem fileSystem,
    Clock clock,
    RandomSource random,
    Function<Consumer<Throwable>, Background> background,
    EngineRegistry engines,
    boolean ephemeral,
    Function<StoreOptions, ResourcePool> pools,
    boolean readOnly,
    @Nullable KeyProvider keys) {
  /**
   * Of each kind of background work: a segment is made while others are synced, a store is flushed
   * while an engine writes what is full, two compactions run.
   */
  private static final int BACKGROUND_THREADS = 2;

  @SuppressWarnings("UnnecessaryLambda") // It is compared by identity.
  private static final Function<Consumer<Throwable>, Background> OWN_THREADS =
      onFailure -> new BackgroundThreads("varve-background", BACKGROUND_THREADS, onFailure);

  /// Stores in memory never wait for a disk, so a few threads serve them all.
  private static final Map<Work, SharedThreads> MEMORY_THREADS =
      Map.of(
          Work.FLUSH, new SharedThreads("varve-memory-flush", BACKGROUND_THREADS),
          Work.LOG, new SharedThreads("varve-memory-log", BACKGROUND_THREADS),
          Work.COMPACTION, new SharedThreads("varve-memory-compaction", BACKGROUND_THREADS));

  /// Creates an environment whose stores share nothing.
  public StoreEnvironment(
      FileSystem fileSystem,
      Clock clock,
      RandomSource random,
      Function<Consumer<Throwable>, Background> background,
      EngineRegistry engines,
      boolean ephemeral) {
    this(
        fileSystem,
        clock,
        random,
        background,
        engines,
        ephemeral,
        options -> new ResourcePool(options.memory().bytes()),
        false,
        null);
  }

  /// The real world, but for its files.
  public static StoreEnvironment system(
      FileSystem fileSystem, EngineRegistry engines, boolean ephemeral) {
    return new StoreEnvironment(
        fileSystem,
        Clock.SYSTEM,
        RandomSource.secure(),
        OWN_THREADS,
        engines,
        ephemeral,
        ResourcePool::of,
        false,
        null);
  }

  /// Returns what makes the threads for one kind of work, unless the store's pool has some.
  public Function<Consumer<Throwable>, Background> background(Work work) {
    return ephemeral && background == OWN_THREADS
        ? Objects.requireNonNull(MEMORY_THREADS.get(work))::share
        : background;
  }

  /// Returns a copy whose stores use `pool`.
  public StoreEnvironment withPool(ResourcePool pool) {
    return new StoreEnvironment(
        fileSystem, clock, random, background, engines, ephemeral, _ -> pool, readOnly, keys);
  }

  /// Returns a copy with another key provider.
  public StoreEnvironment withKeys(@Nullable KeyProvider other) {
    return new StoreEnvironment(
        fileSystem, clock, random, background, engines, ephemeral, pools, readOnly, other);
  }

  /// Returns a copy with another file system.
  public StoreEnvironment withFileSystem(FileSystem other) {
    return new StoreEnvironment(
        other, clock, random, background, engines, ephemeral, pools, readOnly, keys);
  }

  /// Returns a copy for a writable store on a file system in memory.
  public StoreEnvironment inMemory(FileSystem memory) {
    return new StoreEnvironment(
        memory, clock, random, background, engines, true, pools, false, keys);
  }

  /// Returns a copy that opens the store in `directory` read-only.
  public StoreEnvironment readOnlyIn(Path directory) {
    return new StoreEnvironment(
        new ReadOnlyFiles(fileSystem, directory),
        clock,
        random,
        background,
        engines,
        ephemeral,
        pools,
        true,
        keys);
  }

  /// Draws an epoch that starts now.
  public History.Epoch newEpoch(long after) {
    return new History.Epoch(
        random.nextLong() | 1, after, Instant.ofEpochMilli(clock.wallMillis()));
  }
}
