package dev.varve.log;

import dev.varve.base.Bytes;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.fs.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// Finds the last commit before a time, from the timestamps in a restored log.
///
/// A timestamp is a mark whose payload is the time in microseconds. Every commit with a greater
/// sequence number than the mark's was appended at that time or later, in whichever lane.
///
/// @threads one at a time
public final class LogTimes {
  /// A lane writes a timestamp before a commit unless its last one is younger than this.
  static final long RESOLUTION_MICROS = 100;

  private final long after;
  private final Instant time;
  private final RecordVisitor visitor;
  private long last = Long.MAX_VALUE;
  private long highest;
  private boolean anyEarlier;

  private LogTimes(long after, Instant time, RecordVisitor visitor) {
    this.after = after;
    this.highest = after;
    this.time = time;
    this.visitor = visitor;
  }

  /// The last commit up to a time.
  ///
  /// @param dated false if the next commits have no timestamps, so that they may be earlier too
  public record Found(long sequence, boolean dated) {}

  /// Returns the last commit in the log that is known to precede `time`.
  ///
  /// @param after a commit that is known to precede the time
  /// @param visitor receives every commit after that one, in no particular order
  /// @throws IOException if an I/O error occurs
  public static Found lastCommit(
      FileSystem fs, Path directory, StoreId store, long after, Instant time, RecordVisitor visitor)
      throws IOException {
    LogTimes search = new LogTimes(after, time, visitor);
    for (String name : fs.list(directory)) {
      if (StoreFileName.parse(name) instanceof StoreFileName.Segment(int lane, long number)) {
        try (SegmentScanner scanner =
            new SegmentScanner(
                fs, directory.resolve(name), new SegmentPlace(lane, number), store)) {
          search.read(scanner);
        }
      }
    }
    long last = Math.min(search.last, search.highest);
    return search.anyEarlier ? new Found(last, true) : new Found(after, last == after);
  }

  private void read(SegmentScanner scanner) throws IOException {
    for (long at = SegmentHeader.SIZE; scanner.readAt(at, scanner.fileSize()); at = scanner.end()) {
      Instant stamp = of(scanner);
      long sequence = scanner.sequence();
      if (stamp != null && sequence >= after) {
        if (stamp.isAfter(time)) {
          last = Math.min(last, sequence);
        } else {
          anyEarlier = true;
        }
      } else if (scanner.kind().isNumbered() && sequence > after) {
        highest = Math.max(highest, sequence);
        visitor.visit(
            scanner.kind(),
            sequence,
            scanner.array(),
            scanner.payloadOffset(),
            scanner.payloadLength());
      }
    }
  }

  /// Returns the time in the scanner's record, or null if that is no timestamp.
  static @Nullable Instant of(SegmentScanner scanner) {
    return scanner.kind() == RecordKind.MARK && scanner.payloadLength() == Long.BYTES
        ? Instant.EPOCH.plus(
            Bytes.getLong(scanner.array(), scanner.payloadOffset()), ChronoUnit.MICROS)
        : null;
  }
}
