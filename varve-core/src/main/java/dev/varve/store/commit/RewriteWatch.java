package dev.varve.store.commit;

import org.jspecify.annotations.NullMarked;

/// Notices a B+Tree whose writers wait for flushes that mostly rewrite unchanged entries. That
/// happens long before the tree outgrows the cache, once scattered writes change more leaves than
/// may be dirty.
///
/// @threads one at a time
@NullMarked
final class RewriteWatch {
  /// An LSM tree's compactions write an entry about ten times.
  private static final int AMPLIFICATION_MAX = 16;

  /// One slow flush does not move a tree.
  private static final int PERIODS = 2;

  /// A tree's counters since the store opened.
  ///
  /// @param writtenBytes of the keys and values that callers wrote
  /// @param stalls the number of times that a writer waited for a flush
  record Counts(long writtenBytes, long flushedLeaves, long stalls) {}

  private Counts last = new Counts(0, 0, 0);
  private int periods;

  /// Ends a period, and returns whether it and the one before were both spent rewriting.
  ///
  /// @param leafBytes the mean size of a leaf's entries
  boolean isRewriting(Counts now, long leafBytes) {
    long written = now.writtenBytes - last.writtenBytes;
    long flushed = (now.flushedLeaves - last.flushedLeaves) * leafBytes;
    periods = now.stalls > last.stalls && flushed > AMPLIFICATION_MAX * written ? periods + 1 : 0;
    last = now;
    return periods >= PERIODS;
  }
}
