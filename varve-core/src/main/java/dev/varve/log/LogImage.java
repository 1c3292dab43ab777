package dev.varve.log;

import dev.varve.format.FileImage;
import dev.varve.format.FileImage.Change;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// The log as a copy of its store is to have it: up to one commit, and then closed in order.
///
/// @threads stateless
public final class LogImage {
  private LogImage() {}

  /// The segments from the lowest that is needed on, each lane with a seal at its end.
  ///
  /// @param ranges what [Log#ranges] answered while nobody appended
  /// @param firstNeeded for each lane the lowest segment that is needed
  /// @param through the last commit in them
  public static List<FileImage> of(
      StoreId store, List<SegmentRange> ranges, List<Long> firstNeeded, long through) {
    List<FileImage> files = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      SegmentRange range = ranges.get(i);
      if (range.number() < firstNeeded.get(range.lane())) {
        continue;
      }
      FileImage file =
          FileImage.changing(
              StoreFileName.segment(range.lane(), range.number()), Change.GROWS, range.end());
      boolean last = i + 1 == ranges.size() || ranges.get(i + 1).lane() != range.lane();
      files.add(last ? file.withTail(seal(store, range.place(), through)) : file);
    }
    return files;
  }

  /// The segments before the lowest that is needed with a record from `from` on.
  ///
  /// @param ranges as for [#of]
  public static List<FileImage> before(
      List<SegmentRange> ranges, List<Long> firstNeeded, long from) {
    return since(
        ranges.stream().filter(range -> range.number() < firstNeeded.get(range.lane())).toList(),
        from);
  }

  /// Returns the segments with a record from `from` on, without seals.
  public static List<FileImage> since(List<SegmentRange> ranges, long from) {
    List<FileImage> files = new ArrayList<>();
    for (SegmentRange range : ranges) {
      if (range.lastSequence() >= from) {
        String name = StoreFileName.segment(range.lane(), range.number());
        files.add(FileImage.changing(name, Change.GROWS, range.end()));
      }
    }
    return files;
  }

  /** What a log writes last when it is closed in order. */
  static byte[] seal(StoreId store, SegmentPlace place, long through) {
    byte[] record = new byte[RecordHeader.SIZE];
    RecordHeader.write(record, 0, RecordKind.SEAL, place, through, through);
    int _ = RecordHeader.seal(record, 0, store.salt(), new CRC32C());
    return record;
  }
}
