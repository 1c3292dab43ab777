package dev.varve.kv;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Options of a keyspace, stored when it is created. Options that do not apply to the chosen engine
/// are rejected; in-memory engines have none.
///
/// @param engine the implementation (`engine`)
/// @param compression how blocks and leaves are compressed (`compression`, `none`, `lz4` or `zstd`,
///   default `lz4`)
/// @param blobThreshold the size from which a value is stored separately, so that it is not
///   rewritten with its neighbours (`blob-threshold`, 256 B to 1 GiB, default 32 KiB for LSM and 4
///   KiB for BTREE)
/// @param lsm the LSM options
/// @param btree the BTREE options
public record KeyspaceOptions(
    EngineKind engine,
    BlockCompression compression,
    ByteSize blobThreshold,
    LsmOptions lsm,
    BtreeOptions btree) {
  private static final List<String> NAMES = names();
  private static final ByteSize BLOB_THRESHOLD_MIN = ByteSize.ofBytes(256);
  private static final ByteSize BLOB_THRESHOLD_MAX = ByteSize.ofBytes(Limits.VALUE_BYTES_MAX);

  private static List<String> names() {
    List<String> names = new ArrayList<>(List.of("engine", "compression", "blob-threshold"));
    names.addAll(LsmOptions.NAMES);
    names.addAll(BtreeOptions.NAMES);
    return List.copyOf(names);
  }

  private static ByteSize blobThresholdDefault(EngineKind engine) {
    return engine == EngineKind.BTREE ? ByteSize.ofKibibytes(4) : ByteSize.ofKibibytes(32);
  }

  /// LSM option sets for common workloads.
  public enum Preset {
    /// For read-heavy use: 12-bit filters (one false positive in 300) and compaction at two level-0
    /// files. Costs a quarter more filter memory and more write amplification.
    READ_OPTIMIZED,
    /// For write-heavy use: 64 MiB memtables, compaction at eight level-0 files and 16 KiB blocks.
    /// Reduces write amplification and file size at the cost of reads and memory.
    WRITE_OPTIMIZED,
    /// For little memory: 1 MiB memtables, 8-bit filters and compaction at two level-0 files. Works
    /// in a 2 MiB budget; see [StoreOptions.Preset#EDGE].
    EDGE
  }

  /// @throws UsageException if a value is outside its limits, or of no effect on the engine
  public KeyspaceOptions {
    if (blobThreshold.compareTo(BLOB_THRESHOLD_MIN) < 0
        || blobThreshold.compareTo(BLOB_THRESHOLD_MAX) > 0) {
      throw new UsageException(
          "'blob-threshold' must be from "
              + BLOB_THRESHOLD_MIN
              + " to "
              + BLOB_THRESHOLD_MAX
              + ", not "
              + blobThreshold);
    }
    if (engine.isResident()
        && (compression != BlockCompression.LZ4
            || !blobThreshold.equals(blobThresholdDefault(engine))
            || !isSame(lsm, LsmOptions.DEFAULTS)
            || !isSame(btree, BtreeOptions.DEFAULTS))) {
      throw new UsageException(
          "options other than 'engine' have no effect on the engine "
              + engine
              + "; leave them out, or use LSM or BTREE");
    }
    if (engine != EngineKind.LSM && !isSame(lsm, LsmOptions.DEFAULTS)) {
      throw foreign(engine, EngineKind.LSM, LsmOptions.NAMES);
    }
    if (engine != EngineKind.BTREE && !isSame(btree, BtreeOptions.DEFAULTS)) {
      throw foreign(engine, EngineKind.BTREE, BtreeOptions.NAMES);
    }
  }

  /** Mostly it is the very object, and then `equals`, slow the first time, is not called. */
  private static boolean isSame(Record options, Record defaults) {
    return options == defaults || options.equals(defaults);
  }

  private static UsageException foreign(EngineKind engine, EngineKind owner, List<String> names) {
    return new UsageException(
        "the options "
            + String.join(", ", names)
            + " belong to the engine "
            + owner
            + " and have no effect on "
            + engine
            + "; leave them out, or use "
            + owner);
  }

  /// Returns the default options of an engine.
  public static KeyspaceOptions of(EngineKind engine) {
    return new KeyspaceOptions(
        engine,
        BlockCompression.LZ4,
        blobThresholdDefault(engine),
        LsmOptions.DEFAULTS,
        BtreeOptions.DEFAULTS);
  }

  /// The options of a preset.
  public static KeyspaceOptions preset(Preset preset) {
    KeyspaceOptions base = of(EngineKind.LSM);
    return switch (preset) {
      case READ_OPTIMIZED -> base.withFilterBits(12).withLevelZeroFiles(2);
      case WRITE_OPTIMIZED ->
          base.withMemtable(ByteSize.ofMebibytes(64))
              .withLevelZeroFiles(8)
              .withBlock(ByteSize.ofKibibytes(16));
      case EDGE ->
          base.withMemtable(ByteSize.ofMebibytes(1)).withFilterBits(8).withLevelZeroFiles(2);
    };
  }

  /// The preset of this name, in any case, with `-` or `_` between words.
  ///
  /// @throws UsageException if there is none
  public static Preset presetOf(String name) {
    return OptionText.enumValue(Preset.class, "preset", name);
  }

  /// The names of all presets.
  public static List<String> presetNames() {
    return Arrays.stream(Preset.values())
        .map(preset -> preset.name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .toList();
  }

  /// Returns a copy with the given [#compression].
  public KeyspaceOptions withCompression(BlockCompression value) {
    return new KeyspaceOptions(engine, value, blobThreshold, lsm, btree);
  }

  /// Returns a copy with the given [#blobThreshold].
  public KeyspaceOptions withBlobThreshold(ByteSize value) {
    return new KeyspaceOptions(engine, compression, value, lsm, btree);
  }

  /// Returns a copy with the given options of the LSM engine.
  public KeyspaceOptions withLsm(LsmOptions value) {
    return new KeyspaceOptions(engine, compression, blobThreshold, value, btree);
  }

  /// Returns a copy with the given options of the BTREE engine.
  public KeyspaceOptions withBtree(BtreeOptions value) {
    return new KeyspaceOptions(engine, compression, blobThreshold, lsm, value);
  }

  /// Returns a copy with the given [LsmOptions#filterBits].
  public KeyspaceOptions withFilterBits(int value) {
    return withLsm(lsm.withFilterBits(value));
  }

  /// Returns a copy with the given [LsmOptions#block].
  public KeyspaceOptions withBlock(ByteSize value) {
    return withLsm(lsm.withBlock(value));
  }

  /// Returns a copy with the given [LsmOptions#levelZeroFiles].
  public KeyspaceOptions withLevelZeroFiles(int value) {
    return withLsm(lsm.withLevelZeroFiles(value));
  }

  /// Returns a copy with the given [LsmOptions#memtable].
  public KeyspaceOptions withMemtable(@Nullable ByteSize value) {
    return withLsm(lsm.withMemtable(value));
  }

  /// Returns a copy with the given [BtreeOptions#order].
  public KeyspaceOptions withOrder(int value) {
    return withBtree(btree.withOrder(value));
  }

  /// Returns a copy with the given [BtreeOptions#warmUp].
  public KeyspaceOptions withWarmUp(BtreeOptions.WarmUp value) {
    return withBtree(btree.withWarmUp(value));
  }

  /// Parses the text form.
  ///
  /// @throws UsageException for an unknown name or value
  public static KeyspaceOptions parse(String text) {
    Map<String, String> values = OptionText.parse(text, NAMES);
    String engine = values.get("engine");
    if (engine == null) {
      throw new UsageException("the option 'engine' is missing");
    }
    KeyspaceOptions options = of(engineKind(engine));
    for (Map.Entry<String, String> option : values.entrySet()) {
      options = options.with(option.getKey(), option.getValue());
    }
    return options;
  }

  private KeyspaceOptions with(String name, String value) {
    if (LsmOptions.NAMES.contains(name)) {
      return withLsm(lsm.with(name, value));
    }
    if (BtreeOptions.NAMES.contains(name)) {
      return withBtree(btree.with(name, value));
    }
    return switch (name) {
      case "compression" ->
          withCompression(OptionText.enumValue(BlockCompression.class, name, value));
      case "blob-threshold" -> withBlobThreshold(ByteSize.parse(value));
      default -> this;
    };
  }

  /// The engine of this name, in any case.
  ///
  /// @throws UsageException if there is none
  public static EngineKind engineKind(String name) {
    return OptionText.enumValue(EngineKind.class, "engine", name);
  }

  /// The text form: one `name=value` a line.
  public String toText() {
    String text = "engine=" + engine.name().toLowerCase(Locale.ROOT) + "\n";
    if (engine.isResident()) {
      return text;
    }
    return text
        + "compression="
        + compression.name().toLowerCase(Locale.ROOT)
        + "\n"
        + (engine == EngineKind.LSM ? lsm.toText() : btree.toText())
        + "blob-threshold="
        + blobThreshold
        + "\n";
  }
}
