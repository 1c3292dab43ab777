package dev.varve.kv;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Options of a store. Each has a default and a `name=value` text form, in which it is stored.
///
/// @param durability when a write is acknowledged (`durability`, default `group`)
/// @param groupBatchMax under [Durability#GROUP] with a wait: how many commits end the wait early
///   (`group-batch-max`, 1 to 1,000,000, default 1000)
/// @param groupWait under [Durability#GROUP]: how long a sync waits for more commits to join
///   (`group-wait`, at most 1 s, default 0)
/// @param periodicInterval under [Durability#PERIODIC]: how long after a sync the next begins
///   (`periodic-interval`, 1 ms to 1 h, default 50 ms)
/// @param memory the memory budget (`memory`, at least 1 MiB, default half of the maximum heap)
/// @param segment the maximum size of a log segment (`segment`, 4 KiB to 1 GiB, default 16 MiB);
///   the first ones are smaller
/// @param lanes how many parts of the log are written independently (`lanes`, 1 to 16, default 1)
/// @param checkpointAfter the log size that triggers a flush of the whole store, which bounds
///   recovery time (`checkpoint-after`, at least 4 KiB, default 256 MiB, or 12 MiB with a `memory`
///   of up to 32 MiB). The size of the entries of in-memory engines applies if it is larger
/// @param defaultEngine the engine of keyspaces created without options (`default-engine`, default
///   `lsm`)
/// @param createIfMissing whether opening an empty directory makes a store (`create-if-missing`,
///   default true)
/// @param leakDetection whether leak reports name the code that opened the handle
///   (`leak-detection`, default true). After 1,000 cursors this is sampled, until a leak occurs
/// @param snapshotAge the age at which commits expire a snapshot, causing [SnapshotTooOldException]
///   (`snapshot-age`, at most 365 days, default 0 for no limit)
/// @param snapshotBytes how many bytes may be committed while a snapshot is open, which bounds what
///   is kept for it (`snapshot-bytes`, default 0 for no limit)
/// @param history log retention for change feeds (`history-bytes`, `history-age`, `history-held`)
/// @param disk the largest size of the store's directory (`disk`, at least 8 MiB, default 0 for the
///   space of the volume). The log and the engines' files are sized to fit either
/// @param engineMoves whether a keyspace [moves][Keyspace#moveWhenOutgrown] to the LSM tree by
///   itself, as that of SQL's default tables does (`engine-moves`, default true)
public record StoreOptions(
    Durability durability,
    int groupBatchMax,
    Duration groupWait,
    Duration periodicInterval,
    ByteSize memory,
    ByteSize segment,
    int lanes,
    ByteSize checkpointAfter,
    EngineKind defaultEngine,
    boolean createIfMissing,
    boolean leakDetection,
    Duration snapshotAge,
    ByteSize snapshotBytes,
    HistoryOptions history,
    ByteSize disk,
    boolean engineMoves) {

  private static final List<String> NAMES =
      List.of(
          "durability",
          "group-batch-max",
          "group-wait",
          "periodic-interval",
          "memory",
          "segment",
          "lanes",
          "checkpoint-after",
          "default-engine",
          "create-if-missing",
          "leak-detection",
          "snapshot-age",
          "snapshot-bytes",
          "history-bytes",
          "history-age",
          "history-held",
          "disk",
          "engine-moves");

  /// The system property that lowers the default [#memory].
  private static final String MEMORY_PROPERTY = "varve.memory";

  /// Copies keep these instances, which distinguishes a default from an equal value that was set.
  private static final ByteSize DEFAULT_CHECKPOINT_AFTER = ByteSize.ofMebibytes(256);

  /// A small memory budget means a slow machine, on which a long log would delay the next start.
  /// The segments of a log this short keep one size, and so can be reused.
  private static final ByteSize SMALL_CHECKPOINT_AFTER = ByteSize.ofMebibytes(12);

  private static final ByteSize SMALL_MEMORY = ByteSize.ofMebibytes(32);

  private static final Duration SNAPSHOT_AGE_MAX = Duration.ofDays(365);
  private static final ByteSize MEMORY_MIN = ByteSize.ofMebibytes(1);
  private static final ByteSize DISK_MIN = ByteSize.ofMebibytes(8);
  private static final ByteSize SEGMENT_MIN = ByteSize.ofKibibytes(4);
  private static final ByteSize SEGMENT_MAX = ByteSize.ofGibibytes(1);

  /// Option sets for common machines.
  public enum Preset {
    /// A board with little memory and a memory card: 2 MiB, small segments, a sync every 50 ms. Use
    /// it with [KeyspaceOptions.Preset#EDGE].
    EDGE,
    /// A robot: 64 MiB, a sync every 50 ms, two lanes.
    ROBOTICS,
    /// An embodied agent: 32 MiB, a sync every 10 ms.
    EMBODIED,
    /// The defaults.
    BALANCED,
    /// A server: three quarters of the JVM's memory, two lanes.
    SERVER
  }

  public StoreOptions {
    require(groupBatchMax >= 1 && groupBatchMax <= 1_000_000, "group-batch-max", groupBatchMax);
    require(
        !groupWait.isNegative() && groupWait.compareTo(Duration.ofSeconds(1)) <= 0,
        "group-wait",
        OptionText.text(groupWait));
    require(
        periodicInterval.compareTo(Duration.ofMillis(1)) >= 0
            && periodicInterval.compareTo(Duration.ofHours(1)) <= 0,
        "periodic-interval",
        OptionText.text(periodicInterval));
    require(memory.compareTo(MEMORY_MIN) >= 0, "memory", memory);
    require(
        segment.compareTo(SEGMENT_MIN) >= 0 && segment.compareTo(SEGMENT_MAX) <= 0,
        "segment",
        segment);
    require(lanes >= 1 && lanes <= 16, "lanes", lanes);
    require(
        !snapshotAge.isNegative() && snapshotAge.compareTo(SNAPSHOT_AGE_MAX) <= 0,
        "snapshot-age",
        OptionText.text(snapshotAge));
    require(checkpointAfter.compareTo(SEGMENT_MIN) >= 0, "checkpoint-after", checkpointAfter);
    require(disk.bytes() == 0 || disk.compareTo(DISK_MIN) >= 0, "disk", disk);
    if (isDefault(checkpointAfter)) {
      checkpointAfter =
          memory.compareTo(SMALL_MEMORY) <= 0 ? SMALL_CHECKPOINT_AFTER : DEFAULT_CHECKPOINT_AFTER;
    }
  }

  private static void require(boolean holds, String name, Object value) {
    if (!holds) {
      String range =
          switch (name) {
            case "group-batch-max" -> "1 to 1,000,000";
            case "group-wait" -> "0 to 1s";
            case "periodic-interval" -> "1ms to 1h";
            case "memory" -> MEMORY_MIN + " or more";
            case "segment" -> SEGMENT_MIN + " to " + SEGMENT_MAX;
            case "lanes" -> "1 to 16";
            case "disk" -> DISK_MIN + " or more, or 0 for no bound";
            case "snapshot-age" -> "0 to 365 days";
            default -> SEGMENT_MIN + " or more";
          };
      throw new UsageException("the option '" + name + "' must be " + range + ", not " + value);
    }
  }

  /// Returns the default options.
  public static StoreOptions defaults() {
    return new StoreOptions(
        Durability.GROUP,
        1000,
        Duration.ZERO,
        Duration.ofMillis(50),
        defaultMemory(System.getProperty(MEMORY_PROPERTY)),
        ByteSize.ofMebibytes(16),
        1,
        DEFAULT_CHECKPOINT_AFTER,
        EngineKind.LSM,
        true,
        true,
        Duration.ZERO,
        ByteSize.ofBytes(0),
        HistoryOptions.defaults(),
        ByteSize.ofBytes(0),
        true);
  }

  /// Returns the size up to which a value may exceed the [#memory] until it is flushed. It is the
  /// system property `varve.largeValue`, or 0.
  public static ByteSize largeValue() {
    return ByteSize.parse(System.getProperty("varve.largeValue", "0"));
  }

  static ByteSize defaultMemory(@Nullable String text) {
    ByteSize half = shareOfJvm(1, 2);
    if (text == null) {
      return half;
    }
    try {
      ByteSize wanted = ByteSize.parse(text);
      require(wanted.compareTo(MEMORY_MIN) >= 0, "memory", wanted);
      return wanted.compareTo(half) < 0 ? wanted : half;
    } catch (UsageException e) {
      throw new UsageException("-D" + MEMORY_PROPERTY + "=" + text + ": " + e.getMessage());
    }
  }

  /** The JVM takes its own limit from the container's, so this follows the container as well. */
  private static ByteSize shareOfJvm(long numerator, long denominator) {
    long bytes = Runtime.getRuntime().maxMemory() / denominator * numerator;
    return ByteSize.ofBytes(Math.max(bytes >> 20 << 20, MEMORY_MIN.bytes()));
  }

  /// The options of a preset.
  public static StoreOptions preset(Preset preset) {
    StoreOptions base = defaults();
    return switch (preset) {
      case EDGE ->
          base.withDurability(Durability.PERIODIC)
              .withMemory(ByteSize.ofMebibytes(2))
              .withSegment(ByteSize.ofMebibytes(2))
              .withCheckpointAfter(ByteSize.ofMebibytes(2));
      case ROBOTICS ->
          base.withDurability(Durability.PERIODIC)
              .withMemory(ByteSize.ofMebibytes(64))
              .withSegment(ByteSize.ofMebibytes(8))
              .withCheckpointAfter(ByteSize.ofMebibytes(32))
              .withLanes(2);
      case EMBODIED ->
          base.withDurability(Durability.PERIODIC)
              .withPeriodicInterval(Duration.ofMillis(10))
              .withMemory(ByteSize.ofMebibytes(32))
              .withSegment(ByteSize.ofMebibytes(4))
              .withCheckpointAfter(ByteSize.ofMebibytes(16));
      case BALANCED -> base;
      case SERVER -> base.withMemory(shareOfJvm(3, 4)).withLanes(2);
    };
  }

  /// The preset of this name, in any case.
  ///
  /// @throws UsageException if there is none
  public static Preset presetOf(String name) {
    return OptionText.enumValue(Preset.class, "preset", name);
  }

  /// The level of this name, in any case.
  ///
  /// @throws UsageException if there is none
  public static Durability durabilityOf(String name) {
    return OptionText.enumValue(Durability.class, "durability", name);
  }

  /// Parses the text form; missing options take their defaults.
  ///
  /// @throws UsageException for an unknown name or a value out of range
  public static StoreOptions parse(String text) {
    StoreOptions options = defaults();
    for (Map.Entry<String, String> option : OptionText.parse(text, NAMES).entrySet()) {
      options = options.with(option.getKey(), option.getValue());
    }
    return options;
  }

  /// A copy with one option set from its text form.
  ///
  /// @throws UsageException for an unknown name or a value out of range
  public StoreOptions with(String name, String value) {
    return switch (name) {
      case "durability" -> withDurability(durabilityOf(value));
      case "group-batch-max" -> withGroupBatchMax(OptionText.integer(name, value));
      case "group-wait" -> withGroupWait(OptionText.duration(name, value));
      case "periodic-interval" -> withPeriodicInterval(OptionText.duration(name, value));
      case "memory" -> withMemory(ByteSize.parse(value));
      case "segment" -> withSegment(ByteSize.parse(value));
      case "lanes" -> withLanes(OptionText.integer(name, value));
      case "checkpoint-after" -> withCheckpointAfter(ByteSize.parse(value));
      case "default-engine" -> withDefaultEngine(KeyspaceOptions.engineKind(value));
      case "create-if-missing" -> withCreateIfMissing(OptionText.bool(name, value));
      case "leak-detection" -> withLeakDetection(OptionText.bool(name, value));
      case "snapshot-age" -> withSnapshotAge(OptionText.duration(name, value));
      case "snapshot-bytes" -> withSnapshotBytes(ByteSize.parse(value));
      case "history-bytes" -> withHistory(history.withBytes(ByteSize.parse(value)));
      case "history-age" -> withHistory(history.withAge(OptionText.duration(name, value)));
      case "history-held" -> withHistory(history.withHeldMax(ByteSize.parse(value)));
      case "disk" -> withDisk(ByteSize.parse(value));
      case "engine-moves" -> withEngineMoves(OptionText.bool(name, value));
      default -> throw OptionText.unknown("option", name, NAMES);
    };
  }

  /// The text form: one `name=value` a line. It names every option, but `disk` and `engine-moves`
  /// only if they are set.
  public String toText() {
    // Values in place of functions: each of those is a class that every opening would make.
    List<Object> values =
        List.of(
            durability.name().toLowerCase(Locale.ROOT),
            groupBatchMax,
            OptionText.text(groupWait),
            OptionText.text(periodicInterval),
            memory,
            segment,
            lanes,
            checkpointAfter,
            defaultEngine.name().toLowerCase(Locale.ROOT),
            createIfMissing,
            leakDetection,
            OptionText.text(snapshotAge),
            snapshotBytes,
            history.bytes(),
            OptionText.text(history.age()),
            history.heldMax());
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < values.size(); i++) {
      text.append(NAMES.get(i)).append('=').append(values.get(i)).append('\n');
    }
    return text
        + (disk.bytes() == 0 ? "" : "disk=" + disk + "\n")
        + (engineMoves ? "" : "engine-moves=false\n");
  }

  /// The names of all options, in the order of the text form.
  public static List<String> names() {
    return NAMES;
  }

  /// The names of all presets.
  public static List<String> presetNames() {
    return Arrays.stream(Preset.values()).map(p -> p.name().toLowerCase(Locale.ROOT)).toList();
  }

  /// Returns a copy with the given [#durability].
  public StoreOptions withDurability(Durability durability) {
    Copy copy = new Copy();
    copy.durability = durability;
    return copy.options();
  }

  /// Returns a copy with the given [#groupBatchMax].
  public StoreOptions withGroupBatchMax(int groupBatchMax) {
    Copy copy = new Copy();
    copy.groupBatchMax = groupBatchMax;
    return copy.options();
  }

  /// Returns a copy with the given [#groupWait].
  public StoreOptions withGroupWait(Duration groupWait) {
    Copy copy = new Copy();
    copy.groupWait = groupWait;
    return copy.options();
  }

  /// Returns a copy with the given [#periodicInterval].
  public StoreOptions withPeriodicInterval(Duration periodicInterval) {
    Copy copy = new Copy();
    copy.periodicInterval = periodicInterval;
    return copy.options();
  }

  /// Returns a copy with the default [#memory] if the budget exceeds 90 % of the maximum heap,
  /// since stored options may come from a larger machine.
  public StoreOptions fittingHeap() {
    long bytesMax = Runtime.getRuntime().maxMemory() / 10 * 9;
    return memory.bytes() > bytesMax ? withMemory(defaults().memory) : this;
  }

  /// Returns a copy with the given [#memory].
  public StoreOptions withMemory(ByteSize memory) {
    Copy copy = new Copy();
    copy.memory = memory;
    return copy.options();
  }

  /// Returns a copy with the given [#segment].
  public StoreOptions withSegment(ByteSize segment) {
    Copy copy = new Copy();
    copy.segment = segment;
    return copy.options();
  }

  /// Returns a copy with the given [#lanes].
  public StoreOptions withLanes(int lanes) {
    Copy copy = new Copy();
    copy.lanes = lanes;
    return copy.options();
  }

  /// Returns whether [#checkpointAfter] was left unset. It then follows [#memory].
  public boolean usesDefaultCheckpoint() {
    return isDefault(checkpointAfter);
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isDefault(ByteSize checkpointAfter) {
    return checkpointAfter == DEFAULT_CHECKPOINT_AFTER || checkpointAfter == SMALL_CHECKPOINT_AFTER;
  }

  /// Returns a copy with the given [#checkpointAfter].
  public StoreOptions withCheckpointAfter(ByteSize checkpointAfter) {
    Copy copy = new Copy();
    copy.checkpointAfter = checkpointAfter;
    return copy.options();
  }

  /// Returns a copy with the given [#defaultEngine].
  public StoreOptions withDefaultEngine(EngineKind defaultEngine) {
    Copy copy = new Copy();
    copy.defaultEngine = defaultEngine;
    return copy.options();
  }

  /// Returns a copy with the given [#createIfMissing].
  public StoreOptions withCreateIfMissing(boolean createIfMissing) {
    Copy copy = new Copy();
    copy.createIfMissing = createIfMissing;
    return copy.options();
  }

  /// Returns a copy with the given [#leakDetection].
  public StoreOptions withLeakDetection(boolean leakDetection) {
    Copy copy = new Copy();
    copy.leakDetection = leakDetection;
    return copy.options();
  }

  /// Returns a copy with the given [#snapshotAge].
  public StoreOptions withSnapshotAge(Duration snapshotAge) {
    Copy copy = new Copy();
    copy.snapshotAge = snapshotAge;
    return copy.options();
  }

  /// Returns a copy with the given [#snapshotBytes].
  public StoreOptions withSnapshotBytes(ByteSize snapshotBytes) {
    Copy copy = new Copy();
    copy.snapshotBytes = snapshotBytes;
    return copy.options();
  }

  /// Returns a copy with the given [#history].
  public StoreOptions withHistory(HistoryOptions history) {
    Copy copy = new Copy();
    copy.history = history;
    return copy.options();
  }

  /// Returns a copy with the given [#disk].
  public StoreOptions withDisk(ByteSize disk) {
    Copy copy = new Copy();
    copy.disk = disk;
    return copy.options();
  }

  /// Returns a copy with the given [#engineMoves].
  public StoreOptions withEngineMoves(boolean engineMoves) {
    Copy copy = new Copy();
    copy.engineMoves = engineMoves;
    return copy.options();
  }

  private final class Copy {
    Durability durability = durability();
    int groupBatchMax = groupBatchMax();
    Duration groupWait = groupWait();
    Duration periodicInterval = periodicInterval();
    ByteSize memory = memory();
    ByteSize segment = segment();
    int lanes = lanes();
    ByteSize checkpointAfter = checkpointAfter();
    EngineKind defaultEngine = defaultEngine();
    boolean createIfMissing = createIfMissing();
    boolean leakDetection = leakDetection();
    Duration snapshotAge = snapshotAge();
    ByteSize snapshotBytes = snapshotBytes();
    HistoryOptions history = history();
    ByteSize disk = disk();
    boolean engineMoves = engineMoves();

    StoreOptions options() {
      return new StoreOptions(
          durability,
          groupBatchMax,
          groupWait,
          periodicInterval,
          memory,
          segment,
          lanes,
          checkpointAfter,
          defaultEngine,
          createIfMissing,
          leakDetection,
          snapshotAge,
          snapshotBytes,
          history,
          disk,
          engineMoves);
    }
  }
}
