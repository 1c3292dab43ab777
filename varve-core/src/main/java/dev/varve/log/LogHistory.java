package dev.varve.log;

import dev.varve.kv.HistoryGoneException;
import dev.varve.kv.HistoryOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Which segments stay though the engines' files have what they hold: for those who follow the log,
/// and for those who may want to.
///
/// @threads safe
public final class LogHistory {
  /// Where somebody is who follows the log. What lies behind is kept for him, unless it gets too
  /// much.
  ///
  /// @threads safe
  public final class Hold implements AutoCloseable {
    private volatile long position;
    private volatile boolean readsLayers = true;

    private Hold(long position) {
      this.position = position;
    }

    /// The number of the last record that is not needed any more.
    public long position() {
      return position;
    }

    /// Gives up the records up to this number.
    public void moveTo(long sequence) {
      position = sequence;
    }

    /// Declares that the reader skips the keyspaces of layers.
    public Hold withoutLayers() {
      readsLayers = false;
      return this;
    }

    /// Has commits get timestamps from the next one on, until this hold is closed.
    public Hold withTimestamps() {
      synchronized (LogHistory.this) {
        timed.add(this);
        timedPeriod = ++periods;
      }
      return this;
    }

    /// Whether records behind the position are gone all the same.
    public boolean isCut() {
      return position < keptAfter;
    }

    @Override
    public void close() {
      synchronized (LogHistory.this) {
        holds.remove(this);
        if (timed.remove(this) && timed.isEmpty()) {
          timedPeriod = 0;
        }
      }
    }
  }

  /// Which segments stay.
  ///
  /// @param firstNeeded for each lane the lowest one that a recovery needs
  /// @param firstKept for each lane the lowest one that stays
  public record Kept(List<Long> firstNeeded, List<Long> firstKept) {
    /// The segments of a log that was not written yet.
    public static final Kept ALL = new Kept(List.of(), List.of());

    public Kept {
      firstNeeded = List.copyOf(firstNeeded);
      firstKept = List.copyOf(firstKept);
    }
  }

  private final HistoryOptions options;
  private final Set<Hold> holds = new HashSet<>();
  private final Set<Hold> timed = new HashSet<>();
  private int periods;
  private volatile int timedPeriod;
  private volatile long keptAfter;
  private volatile long heldBytesMax;

  LogHistory(HistoryOptions options, long keptAfter) {
    this.options = options;
    this.keptAfter = keptAfter;
    this.heldBytesMax = options.heldMax().bytes();
  }

  /// Lets lagging consumers retain at most `bytes`, if the options allow more.
  void limit(long bytes) {
    heldBytesMax = Math.min(bytes, options.heldMax().bytes());
  }

  /// Returns whether flushed records are kept for a present or a future reader.
  ///
  /// @param ofLayers whether only the readers of the keyspaces of layers count
  public synchronized boolean isRetained(boolean ofLayers) {
    return holds.stream().anyMatch(hold -> !ofLayers || hold.readsLayers)
        || options.bytes().bytes() > 0
        || !options.age().isZero();
  }

  /// Returns 0 while commits get no timestamps, else a number that changes with each request for
  /// them.
  int timedPeriod() {
    return timedPeriod;
  }

  /// Every record behind this number is in the log.
  public long keptAfter() {
    return keptAfter;
  }

  /// Has the records behind `after` stay until the hold is moved or closed.
  ///
  /// @throws HistoryGoneException when some are gone
  public synchronized Hold hold(long after) {
    if (after < keptAfter) {
      throw new HistoryGoneException(
          "the log retains only the commits after "
              + keptAfter
              + ", not all after "
              + after
              + ". Rebuild from a snapshot and the commits after it; the options 'history-bytes'"
              + " and 'history-age' retain more",
          keptAfter);
    }
    return resume(after);
  }

  /// As [#hold], for somebody who was there before: what is gone, [Hold#isCut] tells.
  public synchronized Hold resume(long after) {
    Hold hold = new Hold(after);
    holds.add(hold);
    return hold;
  }

  /// Decides which of these segments stay.
  ///
  /// @param closed for each lane the segments behind which it has gone on, oldest first
  /// @param firstNeeded for each lane the lowest one that a recovery needs
  synchronized Kept keep(List<List<ClosedSegment>> closed, List<Long> firstNeeded, long nowMillis) {
    List<ClosedSegment> spare = new ArrayList<>();
    for (int lane = 0; lane < closed.size(); lane++) {
      for (ClosedSegment segment : closed.get(lane)) {
        if (segment.number() < firstNeeded.get(lane)) {
          spare.add(segment);
        }
      }
    }
    spare.sort(Comparator.comparingLong(ClosedSegment::lastSequence).reversed());
    long held = holds.stream().mapToLong(Hold::position).min().orElse(Long.MAX_VALUE);
    long after =
        Math.min(keptForAll(spare, nowMillis), Math.max(held, lastBeyond(spare, heldBytesMax)));
    List<Long> firstKept = new ArrayList<>();
    long gone = keptAfter;
    for (int lane = 0; lane < closed.size(); lane++) {
      long first = firstNeeded.get(lane);
      for (ClosedSegment segment : closed.get(lane).reversed()) {
        if (segment.number() >= first) {
          continue;
        }
        if (segment.lastSequence() <= after) {
          gone = Math.max(gone, segment.lastSequence());
          break;
        }
        first = segment.number();
      }
      firstKept.add(first);
    }
    keptAfter = gone;
    return new Kept(firstNeeded, firstKept);
  }

  /** Behind which record everything stays for whoever asks later. */
  private long keptForAll(List<ClosedSegment> spare, long nowMillis) {
    long bytes = options.bytes().bytes();
    long age = options.age().toMillis();
    if (bytes == 0 && age == 0) {
      return Long.MAX_VALUE;
    }
    long after = bytes == 0 ? 0 : lastBeyond(spare, bytes);
    for (ClosedSegment segment : spare) {
      if (age > 0 && segment.leftMillis() < nowMillis - age) {
        after = Math.max(after, segment.lastSequence());
      }
    }
    return after;
  }

  /** The last record of the newest segment that is too much, or 0. */
  private static long lastBeyond(List<ClosedSegment> newestFirst, long bytesMax) {
    long bytes = 0;
    for (ClosedSegment segment : newestFirst) {
      bytes += segment.end();
      if (bytes > bytesMax) {
        return segment.lastSequence();
      }
    }
    return 0;
  }
}
