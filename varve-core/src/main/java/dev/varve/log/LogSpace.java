package dev.varve.log;

import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.log.RecoveredLog.RecoveredLane;
import java.io.IOException;
import java.util.List;

/// Fits the log to the store's disk space.
///
/// @threads safe
public final class LogSpace {
  private final LogEnvironment env;
  private final List<Lane> lanes;
  private final List<SegmentMaker> makers;
  private final LogHistory history;
  private volatile boolean scarce;

  LogSpace(LogEnvironment env, List<Lane> lanes, List<SegmentMaker> makers, LogHistory history) {
    this.env = env;
    this.lanes = lanes;
    this.makers = makers;
    this.history = history;
  }

  /// Sets limits that apply in addition to the options.
  ///
  /// @param segmentBytes new segments are at most this long, unless one record needs more
  /// @param heldBytes lagging consumers retain at most this much
  /// @param isScarce whether the disk is so full that the unused ends of old segments are needed
  public void limit(long segmentBytes, long heldBytes, boolean isScarce) {
    for (SegmentMaker maker : makers) {
      maker.limit(segmentBytes);
    }
    history.limit(heldBytes);
    scarce = isScarce;
  }

  /// Returns the free space that ordinary commits leave on a copy-on-write volume, or 0.
  public long marginBytes() {
    try {
      return makers.getFirst().margin().bytes(false);
    } catch (IOException _) {
      // The next append asks again and reports the error.
      return 0;
    }
  }

  /// Deletes the segments that are kept for reuse.
  ///
  /// @throws IOException if an I/O error occurs
  public void releaseIdle() throws IOException {
    for (SegmentMaker maker : makers) {
      maker.releaseIdle();
    }
  }

  /// Deletes the files that recovery did not count. The lanes' new begin records must be durable.
  void removeLeftovers(List<RecoveredLane> recovered) {
    for (int i = 0; i < recovered.size(); i++) {
      for (long number : recovered.get(i).leftovers()) {
        try {
          env.fileSystem().delete(env.path(new SegmentPlace(i, number)));
        } catch (IOException _) {
          // It does no harm: the next recovery finds it left over again.
        }
      }
    }
  }

  /// If space is scarce, releases the unused ends of the recovered segments. On a disk without a
  /// free byte, they are the space in which a store logs its first deletes.
  ///
  /// The begin record of a segment states where the one before ends. Once that record is durable,
  /// recovery accepts the earlier file at either length.
  ///
  /// @param sync makes the recovered segments durable
  /// @param begun whether each lane's last recovered segment has a durable successor
  void cutTails(Runnable sync, boolean begun) throws IOException {
    if (!scarce) {
      return;
    }
    sync.run();
    for (int lane = 0; lane < lanes.size(); lane++) {
      List<ClosedSegment> segments = lanes.get(lane).closed();
      for (int i = 0; i < segments.size() - (begun ? 0 : 1); i++) {
        cut(lane, segments.get(i));
      }
    }
  }

  private void cut(int lane, ClosedSegment segment) throws IOException {
    // The record that announces the next segment stays.
    long length = segment.end() + RecordHeader.SIZE;
    if (segment.bytes() - length >= SegmentMaker.PAGE_BYTES) {
      SegmentPlace place = new SegmentPlace(lane, segment.number());
      try (StoreFile file = env.fileSystem().open(env.path(place), OpenMode.READ_WRITE)) {
        file.truncate(length);
      }
    }
  }
}
