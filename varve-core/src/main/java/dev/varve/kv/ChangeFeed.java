package dev.varve.kv;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Delivers a store's commits from a given position, each once, complete and in order: first past
/// commits, then new ones. Use it to maintain indexes, caches and replicas.
///
/// ```java
/// try (ChangeFeed feed = store.changes(after)) {
///   for (Commit commit = feed.next(timeout); commit != null; commit = feed.next(timeout)) { … }
/// }
/// ```
///
/// Only durable commits are delivered, and waiting for a commit triggers its sync. The feed reads
/// the log, so a slow consumer costs disk space, up to `history-held`, and no memory.
///
/// @threads one at a time; [#close] any
/// @lifetime until [#close]; a feed retains the log after its position and must be closed
public interface ChangeFeed extends AutoCloseable {
  /// Returns the next commit, or null if none is available.
  ///
  /// @throws HistoryGoneException if the consumer fell behind the retained log
  /// @throws CorruptionException if the log is corrupt there
  /// @throws StoreClosedException if the feed or the store is closed
  default @Nullable Commit poll() {
    return next(Duration.ZERO);
  }

  /// Returns the next commit, or null on timeout. An interrupt ends the wait and stays set.
  ///
  /// @throws HistoryGoneException if the consumer fell behind the retained log
  /// @throws CorruptionException if the log is corrupt there
  /// @throws StoreFailedException if there is none and the store has failed, so that none will come
  /// @throws StoreClosedException if the feed or the store is closed, now or meanwhile
  @Nullable Commit next(Duration timeout);

  /// Returns the last commit delivered or filtered out. A feed opened after it resumes here.
  long position();

  /// Records that the consumer has processed all commits up to this one; its next feed starts after
  /// it. The position becomes durable at the next flush or close, so commits may be delivered again
  /// after a crash.
  ///
  /// @param sequence at most [#position]
  /// @throws UsageException if the feed was opened without a consumer's name
  void acknowledge(long sequence);

  /// Ends the feed. A second call does nothing.
  @Override
  void close();
}
