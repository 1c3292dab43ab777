package dev.varve.server.compat;

import static dev.varve.server.tuning.Threshold.BACKWARD_WINDOW_ITEMS;
import static dev.varve.server.tuning.Threshold.CLEANUP_STEP;
import static dev.varve.server.tuning.Threshold.INLINE_MEMBERS;
import static dev.varve.server.tuning.Threshold.INLINE_MEMBER_BYTES;
import static dev.varve.server.tuning.Threshold.INLINE_STRING_BYTES;
import static dev.varve.server.tuning.Threshold.JOURNAL_BLOCK_ITEMS;
import static dev.varve.server.tuning.Threshold.JOURNAL_DENSE_ITEMS;
import static dev.varve.server.tuning.Threshold.JOURNAL_IDLE_MILLIS;
import static dev.varve.server.tuning.Threshold.JOURNAL_RUN_ITEMS;
import static dev.varve.server.tuning.Threshold.JOURNAL_TAIL_BYTES;
import static dev.varve.server.tuning.Threshold.KEPT_KEY_BYTES;
import static dev.varve.server.tuning.Threshold.KEY_SCAN_STEP;
import static dev.varve.server.tuning.Threshold.MERGED_LEAF_BYTES;
import static dev.varve.server.tuning.Threshold.PAGE_BYTES;
import static dev.varve.server.tuning.Threshold.PARALLEL_READ_LOAD;
import static dev.varve.server.tuning.Threshold.READ_CACHE_BYTES;
import static dev.varve.server.tuning.Threshold.REPLY_PAGE_BYTES;
import static dev.varve.server.tuning.Threshold.SLOW_READ_SCORE;
import static dev.varve.server.tuning.Threshold.UNJOURNALED_CHANGES;
import static dev.varve.server.tuning.Threshold.UNJOURNALED_ITEMS;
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
  /// Sorted sets keep their changes in a journal from their second page on.
  JOURNALS,
  /// Journals are applied and deleted data is removed in the smallest steps, between commands.
  MAINTENANCE,
  /// Every threshold is at its minimum.
  MINIMUM,
  /// Every reply that can be streamed is, in the smallest pages.
  STREAMED,
  /// Event loops answer reads from snapshots, which replay the journals.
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
      case JOURNALS ->
          with(
              Map.of(PAGE_BYTES, 32, JOURNAL_TAIL_BYTES, 40),
              UNJOURNALED_ITEMS,
              UNJOURNALED_CHANGES,
              JOURNAL_BLOCK_ITEMS,
              JOURNAL_DENSE_ITEMS,
              BACKWARD_WINDOW_ITEMS);
      case MAINTENANCE ->
          with(JOURNALS.forced(), JOURNAL_IDLE_MILLIS, JOURNAL_RUN_ITEMS, CLEANUP_STEP);
      case MINIMUM -> with(Map.of(), Threshold.values());
      case STREAMED ->
          with(
              JOURNALS.forced(),
              WHOLE_REPLY_BYTES,
              REPLY_PAGE_BYTES,
              KEPT_KEY_BYTES,
              KEY_SCAN_STEP);
      case PARALLEL_READS -> with(JOURNALS.forced(), PARALLEL_READ_LOAD);
      case SLOW_DISK ->
          with(JOURNALS.forced(), SLOW_READ_SCORE, INLINE_MEMBERS, INLINE_STRING_BYTES);
      case NO_SHORTCUTS -> with(SMALL_PAGES, UNJOURNALED_ITEMS, INLINE_MEMBERS);
      case SSTABLES, BTREE, RESTART -> with(JOURNALS.forced(), INLINE_MEMBERS, INLINE_STRING_BYTES);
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
      case NO_SHORTCUTS -> EnumSet.allOf(Shortcut.class);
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
      // change stays in a journal.
      paths.removeAll(
          Set.of(
              MERGED_LEAF_BYTES,
              INLINE_MEMBER_BYTES,
              JOURNAL_BLOCK_ITEMS,
              JOURNAL_DENSE_ITEMS,
              JOURNAL_RUN_ITEMS));
    }
    return paths;
  }
}
