package dev.varve.server.compat;

import static dev.varve.server.tuning.Threshold.CHECKPOINT_PAGES;
import static dev.varve.server.tuning.Threshold.CLEANUP_STEP;
import static dev.varve.server.tuning.Threshold.COLD_REWRITES;
import static dev.varve.server.tuning.Threshold.IDLE_VALUE_MILLIS;
import static dev.varve.server.tuning.Threshold.INLINE_MEMBERS;
import static dev.varve.server.tuning.Threshold.INLINE_MEMBER_BYTES;
import static dev.varve.server.tuning.Threshold.INLINE_STRING_BYTES;
import static dev.varve.server.tuning.Threshold.KEPT_KEY_BYTES;
import static dev.varve.server.tuning.Threshold.KEY_SCAN_STEP;
import static dev.varve.server.tuning.Threshold.LIVE_ROOT_BYTES;
import static dev.varve.server.tuning.Threshold.LOG_BYTES_PER_PAGE;
import static dev.varve.server.tuning.Threshold.LOG_TAIL_BYTES;
import static dev.varve.server.tuning.Threshold.MERGED_LEAF_BYTES;
import static dev.varve.server.tuning.Threshold.PAGE_BYTES;
import static dev.varve.server.tuning.Threshold.PARALLEL_READ_LOAD;
import static dev.varve.server.tuning.Threshold.READ_CACHE_BYTES;
import static dev.varve.server.tuning.Threshold.REPLY_PAGE_BYTES;
import static dev.varve.server.tuning.Threshold.RESIDENT_PAGE_BYTES;
import static dev.varve.server.tuning.Threshold.SLOW_READ_SCORE;
import static dev.varve.server.tuning.Threshold.WHOLE_REPLY_BYTES;

import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// A way to run the server that must not change the replies to a script.
enum Configuration {
  /// Pages of a few items, which split and merge often, and the smallest cache.
  TINY_PAGES,
  /// Values log the changes of their pages from the start.
  CHANGE_LOGS,
  /// Logs are as short as they can be, and no dirty page stays in memory.
  EVICTED_PAGES,
  /// Values are written back, and deleted data is removed in the smallest steps, between commands.
  MAINTENANCE,
  /// Every threshold is at its minimum.
  MINIMUM,
  /// Every reply that can be streamed is, in the smallest pages.
  STREAMED,
  /// Event loops answer reads from snapshots, which replay the change logs.
  PARALLEL_READS,
  /// Every read of the store counts as slow, so its command runs again after a fetch.
  SLOW_DISK,
  NO_SHORTCUTS,
  /// The tables are flushed to sstables of small blocks after each write.
  SSTABLES,
  /// The tables are in `BTREE` keyspaces instead of `LSM` ones.
  BTREE,
  /// The server and its store restart after each write, each time with another tuning.
  RESTART;

  private static final Map<Threshold, Integer> SMALL_PAGES =
      Map.of(PAGE_BYTES, 96, MERGED_LEAF_BYTES, 48);

  /// Returns the thresholds that differ from the standard ones.
  Map<Threshold, Integer> forced() {
    return switch (this) {
      case TINY_PAGES -> with(SMALL_PAGES, READ_CACHE_BYTES, INLINE_MEMBER_BYTES);
      case CHANGE_LOGS ->
          with(
              Map.of(PAGE_BYTES, 32, LOG_TAIL_BYTES, 40, CHECKPOINT_PAGES, 2),
              COLD_REWRITES,
              LIVE_ROOT_BYTES);
      case EVICTED_PAGES -> with(CHANGE_LOGS.forced(), RESIDENT_PAGE_BYTES, LOG_BYTES_PER_PAGE);
      case MAINTENANCE -> with(CHANGE_LOGS.forced(), IDLE_VALUE_MILLIS, CLEANUP_STEP);
      case MINIMUM -> with(Map.of(), Threshold.values());
      case STREAMED ->
          with(
              CHANGE_LOGS.forced(),
              WHOLE_REPLY_BYTES,
              REPLY_PAGE_BYTES,
              KEPT_KEY_BYTES,
              KEY_SCAN_STEP);
      case PARALLEL_READS -> with(CHANGE_LOGS.forced(), PARALLEL_READ_LOAD);
      case SLOW_DISK ->
          with(CHANGE_LOGS.forced(), SLOW_READ_SCORE, INLINE_MEMBERS, INLINE_STRING_BYTES);
      case NO_SHORTCUTS -> with(SMALL_PAGES, COLD_REWRITES, INLINE_MEMBERS);
      case SSTABLES, BTREE, RESTART ->
          with(CHANGE_LOGS.forced(), INLINE_MEMBERS, INLINE_STRING_BYTES);
    };
  }

  private static Map<Threshold, Integer> with(Map<Threshold, Integer> base, Threshold... lowest) {
    Map<Threshold, Integer> forced = new EnumMap<>(Threshold.class);
    forced.putAll(base);
    for (Threshold threshold : lowest) {
      forced.put(threshold, threshold.minimum);
    }
    return forced;
  }

  private Set<Shortcut> disabled() {
    return switch (this) {
      case NO_SHORTCUTS -> EnumSet.complementOf(EnumSet.of(Shortcut.REUSED_DESCRIPTION));
      case SLOW_DISK, SSTABLES, BTREE -> Set.of(Shortcut.READ_CACHE);
      default -> Set.of();
    };
  }

  /// Returns whether any of these thresholds differs from the standard one at some time.
  boolean changes(Threshold... thresholds) {
    return this == RESTART || Stream.of(thresholds).anyMatch(forced()::containsKey);
  }

  boolean needsFiles() {
    return this == SSTABLES || this == BTREE || this == RESTART;
  }

  Tuning newTuning() {
    return new Tuning(forced(), disabled());
  }

  /// Returns the paths that a replay must reach.
  Set<Enum<?>> paths() {
    Set<Enum<?>> paths = new HashSet<>(forced().keySet());
    paths.addAll(disabled());
    if (this == MINIMUM) {
      // Other minimums come first: no page is small enough to merge, no map is inline, and no
      // edit is logged.
      paths.removeAll(
          Set.of(
              MERGED_LEAF_BYTES,
              INLINE_MEMBER_BYTES,
              LOG_TAIL_BYTES,
              CHECKPOINT_PAGES,
              LOG_BYTES_PER_PAGE,
              RESIDENT_PAGE_BYTES));
    }
    return paths;
  }
}
