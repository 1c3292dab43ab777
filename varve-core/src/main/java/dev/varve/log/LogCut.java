package dev.varve.log;

import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.fs.FileSystem;
import dev.varve.fs.FilesInUse;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.fs.SyncMode;
import dev.varve.kv.CorruptionException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Cuts the log of a store that is not open yet behind one of its commits, and closes it there in
/// order.
///
/// @threads one at a time
public final class LogCut {
  /* Also records without a number of their own go that were written later: what they tell was not so
   * yet. A lane's segment whose begin is among them was made later, so it goes as a whole. */

  private final FileSystem fs;
  private final Path directory;
  private final StoreId store;
  private final long after;
  private final long through;
  private final RecordVisitor visitor;
  private long found;

  /** Whether a record of the lane was met that goes: all behind it is later still. */
  private boolean atEnd;

  private LogCut(
      FileSystem fs,
      Path directory,
      StoreId store,
      long after,
      long through,
      RecordVisitor visitor) {
    this.fs = fs;
    this.directory = directory;
    this.store = store;
    this.after = after;
    this.through = through;
    this.visitor = visitor;
  }

  /// Removes all that is later than the commit `through`, durably but for the names of files.
  ///
  /// @param visitor is shown every record past `after` that stays, each lane's in order
  /// @throws CorruptionException when one of them is missing or damaged
  /// @throws IOException when the device refuses
  public static void cut(
      FileSystem fs, Path directory, StoreId store, long after, long through, RecordVisitor visitor)
      throws IOException {
    LogCut cut = new LogCut(fs, directory, store, after, through, visitor);
    TreeMap<Integer, TreeSet<Long>> lanes = new TreeMap<>();
    for (String name : fs.list(directory)) {
      if (StoreFileName.parse(name) instanceof StoreFileName.Segment(int lane, long number)) {
        boolean _ = lanes.computeIfAbsent(lane, l -> new TreeSet<>()).add(number);
      }
    }
    for (var lane : lanes.entrySet()) {
      cut.cutLane(lane.getKey(), lane.getValue());
    }
    if (cut.found != through - after) {
      throw new CorruptionException(
          directory,
          0,
          "the " + (through - after) + " commits after " + after + " in the log",
          cut.found + " of them");
    }
  }

  private void cutLane(int lane, SortedSet<Long> numbers) throws IOException {
    SegmentPlace last = new SegmentPlace(lane, 0);
    long end = 0;
    atEnd = false;
    for (long number : numbers) {
      SegmentPlace place = new SegmentPlace(lane, number);
      long kept = 0;
      if (!atEnd) {
        try (SegmentScanner scanner = new SegmentScanner(fs, path(place), place, store)) {
          kept = read(scanner);
        }
      }
      if (kept == 0) {
        FilesInUse.delete(fs, path(place));
      } else {
        last = place;
        end = kept;
      }
    }
    if (end > 0) {
      seal(last, end);
    }
  }

  private Path path(SegmentPlace place) {
    return directory.resolve(StoreFileName.segment(place.lane(), place.number()));
  }

  /** Reads what stays; answers behind which byte that ends, 0 for nothing. */
  private long read(SegmentScanner scanner) throws IOException {
    long kept = 0;
    for (long at = SegmentHeader.SIZE; scanner.readAt(at, scanner.fileSize()); at = scanner.end()) {
      if (scanner.sequence() > through) {
        atEnd = true;
        return kept;
      }
      if (scanner.kind().isNumbered() && scanner.sequence() > after) {
        visitor.visit(
            scanner.kind(),
            scanner.sequence(),
            scanner.array(),
            scanner.payloadOffset(),
            scanner.payloadLength());
        found++;
      }
      if (scanner.kind() != RecordKind.CONTINUED) {
        kept = scanner.end();
      }
    }
    return kept;
  }

  private void seal(SegmentPlace place, long end) throws IOException {
    try (StoreFile file = fs.open(path(place), OpenMode.READ_WRITE)) {
      file.truncate(end);
      long _ = file.append(MemorySegment.ofArray(LogImage.seal(store, place, through)));
      file.sync(SyncMode.FULL);
    }
  }
}
