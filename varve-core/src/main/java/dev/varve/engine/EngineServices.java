package dev.varve.engine;

import dev.varve.base.Background;
import java.time.Duration;

/// Store services for engines that flush by themselves.
///
/// @threads safe
public interface EngineServices {
  /// Returns whether the engine may write files: once the store takes commits, and during the
  /// replay of a log that does not fit in memory. A copy made for verification never writes.
  boolean isStarted();

  /// Runs `work` once, soon, in the background. Ignored once the store closes.
  void submit(Runnable work);

  /// Runs `work` once, when `delay` has passed. Dropped when the store closes.
  void submitAfter(Duration delay, Runnable work);

  /// Returns the executor for long tasks, which runs until [Engine#stop].
  Background longWork();

  /// Runs `work` while no commit is under way: each is visible, or has not begun. Returns false,
  /// and does not run it, where this thread is applying one itself.
  boolean betweenCommits(Runnable work);

  /// Makes every commit up to `through`, which was applied, durable in the log: files must not hold
  /// what the log could lose.
  ///
  /// @throws dev.varve.kv.StoreFailedException if the store has failed
  void syncLog(long through);

  /// Begins in the background what [#syncLog] will wait for.
  void beginLogSync(long through);

  /// Reports that the engine flushed, so log segments may be obsolete.
  void flushed();

  /// Starts a flush of the whole store in the background. Not to be called during a commit.
  default void flushStore() {}

  /// Returns how large the store's directory could become.
  default long diskBytes() {
    return Long.MAX_VALUE;
  }

  /// Returns by how much the store's files can still grow, including the reserve.
  default long freeDiskBytes() {
    return Long.MAX_VALUE;
  }

  /// Returns whether less than a quarter of the capacity, and less than 2 GiB, is free.
  default boolean isDiskShort() {
    return freeDiskBytes() < Math.min(diskBytes() / 4, 2L << 30);
  }

  /// Fails the store because the state on disk is unknown.
  void fail(Throwable cause);
}
