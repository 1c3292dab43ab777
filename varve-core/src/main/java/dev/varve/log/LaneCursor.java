package dev.varve.log;

import dev.varve.format.Envelope;
import dev.varve.format.FileKind;
import dev.varve.kv.CorruptionException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the records of one lane in order, those too that are appended meanwhile.
///
/// @threads one at a time
/// @lifetime until [#close]; the segments that it has not read yet must not be given back meanwhile
final class LaneCursor implements AutoCloseable {
  private final LogEnvironment env;
  private final Supplier<List<SegmentRange>> ranges;

  /** The segment that is read, as far as it was known to be filled, or null before the first. */
  private @Nullable SegmentRange current;

  private @Nullable SegmentScanner scanner;
  private long position;

  LaneCursor(LogEnvironment env, Supplier<List<SegmentRange>> ranges) {
    this.env = env;
    this.ranges = ranges;
  }

  /// The record that the cursor stands on.
  SegmentScanner record() {
    if (scanner == null) {
      throw new IllegalStateException("the cursor stands on no record");
    }
    return scanner;
  }

  /// Moves to the next record with a number of its own past `after`. False while there is none.
  ///
  /// @throws CorruptionException when one is damaged
  /// @throws IOException when the device refuses
  boolean advance(long after) throws IOException {
    while (true) {
      SegmentRange range = current;
      if (range == null || position >= range.end()) {
        if (!goOn(after)) {
          return false;
        }
        continue;
      }
      SegmentScanner segment = record();
      if (!segment.readAt(position, range.end())) {
        throw new CorruptionException(segment.path(), position, "a valid record", "none");
      }
      position = segment.end();
      if (segment.kind().isNumbered() && segment.sequence() > after) {
        return true;
      }
    }
  }

  /** Finds more of this segment, or the next one. */
  private boolean goOn(long after) throws IOException {
    SegmentRange before = current;
    for (SegmentRange range : ranges.get()) {
      if (before != null && range.number() == before.number() && range.end() > position) {
        current = range;
        record().written(range.end());
        return true;
      }
      if ((before == null || range.number() > before.number()) && range.lastSequence() > after) {
        close();
        SegmentHeader _ = open(range);
        return true;
      }
    }
    return false;
  }

  /// Opens a segment, to be read from its begin.
  ///
  /// @throws CorruptionException when it is missing or its header damaged
  /// @throws IOException when the device refuses
  SegmentHeader open(SegmentRange range) throws IOException {
    Path path = env.path(range.place());
    SegmentScanner opened;
    try {
      opened = new SegmentScanner(env.fileSystem(), path, range.place(), env.store());
    } catch (NoSuchFileException missing) {
      throw new CorruptionException(path, 0, "a segment that is needed", "no file", missing);
    }
    scanner = opened;
    byte[] bytes = opened.headerBytes();
    Envelope envelope = Envelope.read(path, bytes);
    SegmentHeader header =
        SegmentHeader.decode(
            path,
            bytes,
            envelope.require(
                path, FileKind.LOG_SEGMENT, env.store(), range.lane(), range.number()));
    opened.written(range.end());
    position = SegmentHeader.SIZE;
    current = range;
    return header;
  }

  @Override
  public void close() throws IOException {
    if (scanner != null) {
      scanner.close();
      scanner = null;
    }
  }
}
