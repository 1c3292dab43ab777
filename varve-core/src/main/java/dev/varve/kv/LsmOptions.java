package dev.varve.kv;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Options of the LSM engine.
///
/// @param filterBits Bloom filter bits per key (`filter-bits`, 0 to 24, default 10 for 1 % false
///   positives; 0 disables filters)
/// @param block the block size, exceeded only by a single large entry (`block`, 1 KiB to 1 MiB,
///   default 4 KiB). A read decompresses a whole block; larger blocks compress better and need a
///   smaller index
/// @param levelZeroFiles the number of level-0 files that triggers compaction (`level-zero-files`,
///   1 to 64, default 4). More files slow reads and reduce write amplification
/// @param memtable the memtable size (`memtable`, at least 64 KiB, capped at a quarter of the
///   memory budget), or null for an eighth of the budget, between 256 KiB and 64 MiB
/// @param compactionRate the key and value bytes that compaction may read per second
///   (`compaction-rate`, default 0 for no limit). Writers stall if compaction falls too far behind
/// @param tombstoneAge the age at which a file with tombstones is compacted regardless of other
///   triggers (`tombstone-age`, at least 1 s, default 0 for never). A tombstone is dropped only
///   when no older data or snapshot needs it
public record LsmOptions(
    int filterBits,
    ByteSize block,
    int levelZeroFiles,
    @Nullable ByteSize memtable,
    ByteSize compactionRate,
    Duration tombstoneAge) {
  static final List<String> NAMES =
      List.of(
          "filter-bits",
          "block",
          "level-zero-files",
          "memtable",
          "compaction-rate",
          "tombstone-age");

  private static final int FILTER_BITS_MAX = 24;
  private static final ByteSize BLOCK_MIN = ByteSize.ofKibibytes(1);
  private static final ByteSize BLOCK_MAX = ByteSize.ofMebibytes(1);
  private static final int LEVEL_ZERO_FILES_MAX = 64;
  private static final ByteSize MEMTABLE_MIN = ByteSize.ofKibibytes(64);
  private static final ByteSize RATE_MIN = ByteSize.ofKibibytes(64);
  private static final Duration AGE_MIN = Duration.ofSeconds(1);
  private static final Duration AGE_MAX = Duration.ofDays(36_500);

  /// The default options.
  public static final LsmOptions DEFAULTS =
      new LsmOptions(10, ByteSize.ofKibibytes(4), 4, null, ByteSize.ofBytes(0), Duration.ZERO);

  /// @throws UsageException if a value is outside its limits
  public LsmOptions {
    if (filterBits < 0 || filterBits > FILTER_BITS_MAX) {
      throw new UsageException(
          "'filter-bits' must be from 0 to " + FILTER_BITS_MAX + ", not " + filterBits);
    }
    if (block.compareTo(BLOCK_MIN) < 0 || block.compareTo(BLOCK_MAX) > 0) {
      throw new UsageException(
          "'block' must be " + BLOCK_MIN + " to " + BLOCK_MAX + ", not " + block);
    }
    if (levelZeroFiles < 1 || levelZeroFiles > LEVEL_ZERO_FILES_MAX) {
      throw new UsageException(
          "'level-zero-files' must be from 1 to "
              + LEVEL_ZERO_FILES_MAX
              + ", not "
              + levelZeroFiles);
    }
    if (memtable != null && memtable.compareTo(MEMTABLE_MIN) < 0) {
      throw new UsageException("'memtable' must be " + MEMTABLE_MIN + " or more, not " + memtable);
    }
    if (compactionRate.bytes() > 0 && compactionRate.compareTo(RATE_MIN) < 0) {
      throw new UsageException(
          "'compaction-rate' must be " + RATE_MIN + " or more, or 0, not " + compactionRate);
    }
    if (!tombstoneAge.isZero()
        && (tombstoneAge.compareTo(AGE_MIN) < 0 || tombstoneAge.compareTo(AGE_MAX) > 0)) {
      throw new UsageException(
          "'tombstone-age' must be 1 s to 100 years, or 0, not " + OptionText.text(tombstoneAge));
    }
  }

  /// Returns a copy with the given [#filterBits].
  public LsmOptions withFilterBits(int value) {
    return new LsmOptions(value, block, levelZeroFiles, memtable, compactionRate, tombstoneAge);
  }

  /// Returns a copy with the given [#block].
  public LsmOptions withBlock(ByteSize value) {
    return new LsmOptions(
        filterBits, value, levelZeroFiles, memtable, compactionRate, tombstoneAge);
  }

  /// Returns a copy with the given [#levelZeroFiles].
  public LsmOptions withLevelZeroFiles(int value) {
    return new LsmOptions(filterBits, block, value, memtable, compactionRate, tombstoneAge);
  }

  /// Returns a copy with the given [#memtable].
  public LsmOptions withMemtable(@Nullable ByteSize value) {
    return new LsmOptions(filterBits, block, levelZeroFiles, value, compactionRate, tombstoneAge);
  }

  /// Returns a copy with the given [#compactionRate].
  public LsmOptions withCompactionRate(ByteSize value) {
    return new LsmOptions(filterBits, block, levelZeroFiles, memtable, value, tombstoneAge);
  }

  /// Returns a copy with the given [#tombstoneAge].
  public LsmOptions withTombstoneAge(Duration value) {
    return new LsmOptions(filterBits, block, levelZeroFiles, memtable, compactionRate, value);
  }

  /** With the option of one of [#NAMES]. */
  LsmOptions with(String name, String value) {
    return switch (name) {
      case "filter-bits" -> withFilterBits(OptionText.integer(name, value));
      case "block" -> withBlock(ByteSize.parse(value));
      case "level-zero-files" -> withLevelZeroFiles(OptionText.integer(name, value));
      case "memtable" -> withMemtable(ByteSize.parse(value));
      case "compaction-rate" -> withCompactionRate(ByteSize.parse(value));
      case "tombstone-age" -> withTombstoneAge(OptionText.duration(name, value));
      default -> throw new IllegalArgumentException(name);
    };
  }

  String toText() {
    ByteSize size = memtable;
    return "filter-bits="
        + filterBits
        + "\nblock="
        + block
        + "\nlevel-zero-files="
        + levelZeroFiles
        + "\n"
        + (size == null ? "" : "memtable=" + size + "\n")
        + (compactionRate.bytes() == 0 ? "" : "compaction-rate=" + compactionRate + "\n")
        + (tombstoneAge.isZero() ? "" : "tombstone-age=" + OptionText.text(tombstoneAge) + "\n");
  }
}
