package dev.varve.server.redis.data;

/// A range of indexes that excludes its end.
record Span(long from, long to) {
  Span {
    to = Math.max(from, to);
  }

  /// Resolves inclusive indexes of a collection; negative ones count from the end.
  static Span of(long start, long stop, long size) {
    return new Span(
        Math.clamp(start < 0 ? start + size : start, 0, size),
        Math.min(stop < 0 ? stop + size : stop, size - 1) + 1);
  }

  /// Resolves inclusive indexes of a string, where an end before the string means its first byte.
  static Span ofString(long start, long stop, long size) {
    return of(start, Math.max(stop, -size), size);
  }

  long size() {
    return to - from;
  }

  /// Skips `offset` indexes from one end and keeps up to `count`, or all if that is negative.
  Span limit(long offset, long count, boolean reverse) {
    long skipped = offset < 0 ? size() : Math.min(offset, size());
    long kept = count < 0 ? size() - skipped : Math.min(count, size() - skipped);
    long start = reverse ? to - skipped - kept : from + skipped;
    return new Span(start, start + kept);
  }
}
