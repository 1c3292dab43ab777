package dev.varve.engine.lsm.compaction;

import dev.varve.engine.lsm.compaction.CompactionDecision.Merge;
import dev.varve.engine.lsm.compaction.CompactionDecision.Nothing;
import dev.varve.engine.lsm.compaction.CompactionDecision.Reason;
import dev.varve.engine.lsm.compaction.CompactionPolicy.Surroundings;
import dev.varve.engine.lsm.version.SstableMeta;
import dev.varve.engine.lsm.version.Version;
import java.util.List;
import java.util.Set;

/// Picks adjacent small sstables of one level to be joined. Frequent flushes of ascending keys and
/// small bulk loads create files that overlap nothing, so no other compaction would rewrite them.
///
/// @threads stateless
final class SmallFiles {
  /** More than the three files into which a join within the limits can be cut. */
  private static final int FILES_MIN = 4;

  private static final int FILES_MAX = 256;

  /** Rewriting a file of this fraction of the target size costs about as much as syncing it. */
  private static final int TINY_SHARE = 256;

  private SmallFiles() {}

  /// Returns a compaction within one level, or [Nothing].
  static CompactionDecision pick(Version version, CompactionOptions options, Surroundings around) {
    for (int level = 1; level < Version.LEVELS; level++) {
      List<SstableMeta> files = version.level(level);
      for (int first = 0; first + FILES_MIN <= files.size(); first++) {
        List<SstableMeta> group = group(files, first, options.targetFileBytes());
        if (group.size() >= FILES_MIN
            && group.stream().noneMatch(around::owns)
            && !around.targets(level, group)
            && bytesBeneath(version, level, group) <= options.grandparentBytesMax()) {
          return new Merge(Reason.SMALL_FILES, level, group, level, List.of());
        }
      }
    }
    return new Nothing();
  }

  /**
   * Returns the longest group that fits one file and is at least twice its largest member, so that
   * a byte is rewritten only a logarithmic number of times.
   */
  private static List<SstableMeta> group(List<SstableMeta> files, int first, long targetBytes) {
    long total = 0;
    long largest = 0;
    int end = first;
    for (int i = first; i < Math.min(files.size(), first + FILES_MAX); i++) {
      total += files.get(i).fileBytes();
      largest = Math.max(largest, files.get(i).fileBytes());
      if (total > targetBytes) {
        break;
      }
      if (largest <= Math.max(total / 2, targetBytes / TINY_SHARE)) {
        end = i + 1;
      }
    }
    return files.subList(first, end);
  }

  private static long bytesBeneath(Version version, int level, List<SstableMeta> group) {
    KeySpan span = KeySpan.of(group);
    return level + 1 == Version.LEVELS
        ? 0
        : version.overlapping(level + 1, span.from(), span.to()).stream()
            .mapToLong(SstableMeta::fileBytes)
            .sum();
  }

  /// Returns `first` and the following `files` that fit one file with it and are not `done`.
  static List<SstableMeta> withFollowing(
      SstableMeta first, List<SstableMeta> files, CompactionOptions options, Set<Long> done) {
    int begin = files.indexOf(first);
    int end = begin + 1;
    for (long total = first.fileBytes(); end < files.size(); end++) {
      total += files.get(end).fileBytes();
      if (total > options.targetFileBytes() || done.contains(files.get(end).number())) {
        break;
      }
    }
    return files.subList(begin, end);
  }
}
