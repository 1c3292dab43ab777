package dev.varve.kv;

/// Receives progress reports and can cancel the operation, which waits for each call. A listener
/// may read and write, but must not close the store or start another long operation on it, such as
/// a flush.
///
/// @threads called on the working thread, at most about ten times a second
@FunctionalInterface
public interface ProgressListener {
  /// A listener that ignores progress.
  ProgressListener NONE = progress -> true;

  /// Receives a report. Returning false cancels the operation, which cleans up and throws
  /// [java.util.concurrent.CancellationException].
  boolean onProgress(Progress progress);
}
