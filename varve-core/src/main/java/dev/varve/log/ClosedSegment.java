package dev.varve.log;

/// A segment that nothing more is appended to.
///
/// @param number its number in its lane
/// @param bytes the length of its file
/// @param end behind its last record that counts
/// @param lastSequence no record in it has a greater number
/// @param leftMillis about when the next one took its place, milliseconds since 1970
record ClosedSegment(long number, long bytes, long end, long lastSequence, long leftMillis) {
  /// What a segment holds by now.
  static ClosedSegment of(Segment one, long nowMillis) {
    return new ClosedSegment(
        one.place().number(), one.size(), one.end(), one.lastSequence(), nowMillis);
  }

  SegmentRange range(int lane) {
    return new SegmentRange(lane, number, end, lastSequence);
  }
}
