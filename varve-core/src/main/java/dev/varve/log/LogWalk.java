package dev.varve.log;

import dev.varve.kv.CorruptionException;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// Checks segments of a log that is in use: what was appended is there to be read at once.
public final class LogWalk {
  private LogWalk() {}

  /// Reads every record of a segment of a log that was never truncated, checks it and tells what is
  /// wrong. Answers how many bytes were read. The segment must not be given back meanwhile.
  ///
  /// @throws IOException when the device refuses
  public static long verify(LogEnvironment env, SegmentRange range, Consumer<String> problems)
      throws IOException {
    try (LaneCursor lane = new LaneCursor(env, () -> List.of(range))) {
      requireWhole(lane, range);
      while (lane.advance(0)) {
        // Looking is all.
      }
    } catch (CorruptionException e) {
      problems.accept(String.valueOf(e.getMessage()));
    }
    return range.end();
  }

  /** A segment is shorter than it was made only if its store was closed, behind its seal. */
  private static void requireWhole(LaneCursor lane, SegmentRange range) throws IOException {
    SegmentHeader header = lane.open(range);
    long size = lane.record().fileSize();
    if (size < header.size() && range.end() != size) {
      throw new CorruptionException(
          lane.record().path(),
          range.end(),
          "valid records up to byte " + size + ", where the file was truncated on close",
          "none");
    }
  }
}
