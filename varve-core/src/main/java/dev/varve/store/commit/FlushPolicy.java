package dev.varve.store.commit;

/// Decides when engines write what they have in memory only.
///
/// @threads stateless
final class FlushPolicy {
  private FlushPolicy() {}

  /** So many short segments take longer to open than the little that they hold is worth. */
  private static final int SHORT_SEGMENTS_MAX = 16;

  /// Whether a store should be flushed soon that was opened with so many segments more than its log
  /// needs: each process that writes adds one.
  ///
  /// @param logBytes what they hold
  /// @param segmentBytes how much one can hold
  static boolean isCrowded(int segments, long logBytes, long segmentBytes) {
    return segments - logBytes / segmentBytes > SHORT_SEGMENTS_MAX;
  }

  /// How much log there may be before a flush is due. A flush writes every entry of an engine in
  /// memory, so it waits until as much log was written as there are entries: then a byte that the
  /// user writes is written three times at most.
  ///
  /// @param checkpointAfter the least, as the options say, in bytes
  /// @param payloadBytes the keys and values of all entries in memory
  static long logBytesMax(long checkpointAfter, long payloadBytes) {
    return Math.max(checkpointAfter, payloadBytes);
  }
}
