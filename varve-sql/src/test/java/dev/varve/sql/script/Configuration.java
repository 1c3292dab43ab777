package dev.varve.sql.script;

import static dev.varve.sql.tuning.Threshold.APPENDED_ROWS;
import static dev.varve.sql.tuning.Threshold.BACKLOG_BYTES;
import static dev.varve.sql.tuning.Threshold.BATCH_ROWS;
import static dev.varve.sql.tuning.Threshold.BULK_WRITES;
import static dev.varve.sql.tuning.Threshold.DICTIONARY_MEMO_ROWS;
import static dev.varve.sql.tuning.Threshold.DIVIDED_MEMORY_ROWS;
import static dev.varve.sql.tuning.Threshold.DIVIDED_RANGE_ROWS;
import static dev.varve.sql.tuning.Threshold.GATHERED_ROWS;
import static dev.varve.sql.tuning.Threshold.INDEX_SORT_BYTES;
import static dev.varve.sql.tuning.Threshold.LARGE_SEGMENT_ROWS;
import static dev.varve.sql.tuning.Threshold.MERGED_BYTES_PER_CHANGE;
import static dev.varve.sql.tuning.Threshold.RUN_BYTES;
import static dev.varve.sql.tuning.Threshold.SEGMENT_ROWS;
import static dev.varve.sql.tuning.Threshold.SENT_LIST_ROWS;
import static dev.varve.sql.tuning.Threshold.SEPARATE_BYTES;
import static dev.varve.sql.tuning.Threshold.SHARED_GROUPS;
import static dev.varve.sql.tuning.Threshold.SPILL_BYTES;
import static dev.varve.sql.tuning.Threshold.STAGED_BYTES;
import static dev.varve.sql.tuning.Threshold.STAGED_FILE_BYTES;
import static dev.varve.sql.tuning.Threshold.STAGED_STEP_KEYS;

import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// A way to run the SQL scripts that must not change their results.
@NullMarked
enum Configuration {
  /// Each fast path starts at its minimum. A new threshold belongs to this one.
  MINIMUM(fastPaths()),
  /// Every text, document and vector is stored outside its row, on an LSM tree.
  SEPARATE(Map.of(SEPARATE_BYTES, 1)),

  /// Default tables change their engine before each change, also within transactions and their
  /// loads.
  ENGINES(Map.of(BULK_WRITES, 1, RUN_BYTES, 1, STAGED_BYTES, 2000)),

  SMALL_BATCHES(with(fastPaths(), Map.of(BATCH_ROWS, 2))),
  /// An operator has memory for one or two rows.
  SPILLS(
      Map.of(
          SPILL_BYTES,
          64,
          BATCH_ROWS,
          1,
          BACKLOG_BYTES,
          1,
          INDEX_SORT_BYTES,
          200,
          Threshold.VECTORIZED_ROWS,
          2,
          Threshold.SORTED_JOIN_PERCENT,
          0)),
  STAGING(Map.of(STAGED_BYTES, 1, STAGED_FILE_BYTES, 500, STAGED_STEP_KEYS, 2, BULK_WRITES, 1)),
  PARALLEL(
      with(fastPaths(), Map.of(DIVIDED_RANGE_ROWS, 0, DIVIDED_MEMORY_ROWS, 2, SHARED_GROUPS, 4))),
  /// Tables are column tables, each insert writes a segment, and changes merge in the background.
  COLUMNS(
      with(
          fastPaths(),
          Map.of(
              APPENDED_ROWS,
              1,
              GATHERED_ROWS,
              1,
              DICTIONARY_MEMO_ROWS,
              1,
              LARGE_SEGMENT_ROWS,
              1,
              MERGED_BYTES_PER_CHANGE,
              0))),
  /// Tables are column tables with tiny segments between single rows, and threads read them.
  SEGMENTS(Map.of(APPENDED_ROWS, 4, GATHERED_ROWS, 3, SEGMENT_ROWS, 2, SHARED_GROUPS, 1)),
  NO_INDEX_SCANS(Map.of()),
  /// The other shortcuts are off. Some of them apply only with index scans.
  NO_SHORTCUTS(Map.of()),
  /// The database is closed and opened before each statement, unless a session would lose state.
  REOPEN(Map.of()),
  /// Changes commit in two phases; see [PreparingInterpreter].
  PREPARED(Map.of()),
  /// Statements share a transaction, and are first undone; see [SavepointInterpreter].
  SAVEPOINTS(Map.of()),
  /// The database is often replaced with its copy; see [CopyingInterpreter].
  COPIES(Map.of()),
  /// Tables are spread over shards; see [DistributedInterpreter].
  DISTRIBUTED(Map.of(SENT_LIST_ROWS, 3, DIVIDED_MEMORY_ROWS, 2, BULK_WRITES, 4, RUN_BYTES, 1)),
  /// All slots are on one shard, and move to the next after each change.
  MOVES(Map.of()),
  /// Likewise with reference tables where possible, and a shard that leaves and joins again.
  REFERENCES(Map.of()),
  /// All slots are on a data shard, and a follower coordinates the statements that it can.
  DEPUTY(Map.of()),
  /// All slots are on a data shard, which is restored from before each change of a definition.
  RECOVERY(Map.of());

  /// A definition up to its last parenthesis, or up to the `AS` of its query.
  private static final Pattern TABLE =
      Pattern.compile(
          "(?i)^((?:[a-z]: )?CREATE (?:TEMP\\w* |UNLOGGED )?TABLE (?:IF NOT EXISTS )?[^ (]+)"
              + "(?:( ?\\([\\w, ]*\\))?(?= AS )|(?!.*(?:\\) WITH |;))( ?\\(.*\\))$)");

  @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable copy.
  final Map<Threshold, Integer> forced;

  Configuration(Map<Threshold, Integer> forced) {
    this.forced = Map.copyOf(forced);
  }

  /// Returns the minimum of each threshold that needs no particular configuration to be reached.
  private static Map<Threshold, Integer> fastPaths() {
    EnumSet<Threshold> others =
        EnumSet.of(
            BATCH_ROWS,
            SEPARATE_BYTES,
            SPILL_BYTES,
            BACKLOG_BYTES,
            INDEX_SORT_BYTES,
            SENT_LIST_ROWS,
            STAGED_BYTES,
            STAGED_FILE_BYTES,
            STAGED_STEP_KEYS,
            DIVIDED_RANGE_ROWS,
            DIVIDED_MEMORY_ROWS,
            SHARED_GROUPS,
            APPENDED_ROWS,
            GATHERED_ROWS,
            SEGMENT_ROWS,
            LARGE_SEGMENT_ROWS,
            MERGED_BYTES_PER_CHANGE,
            DICTIONARY_MEMO_ROWS);
    Map<Threshold, Integer> values = new EnumMap<>(Threshold.class);
    EnumSet.complementOf(others).forEach(each -> values.put(each, each.minimum));
    return values;
  }

  private static Map<Threshold, Integer> with(
      Map<Threshold, Integer> values, Map<Threshold, Integer> more) {
    values.putAll(more);
    return values;
  }

  Set<Shortcut> disabled() {
    return switch (this) {
      case NO_INDEX_SCANS ->
          EnumSet.of(Shortcut.INDEX_SCAN, Shortcut.REVERSED_SEMI_JOIN, Shortcut.PATCHED_ROWS);
      // The others need shards, batches, several sessions, a template, a spill, many groups or
      // the search module, so their own tests turn them off.
      case NO_SHORTCUTS ->
          EnumSet.complementOf(
              EnumSet.of(
                  Shortcut.INDEX_SCAN,
                  Shortcut.KEYED_INTENTS,
                  Shortcut.PENDING_BATCHES,
                  Shortcut.SHARED_PERMITS,
                  Shortcut.TAKEN_SEGMENTS,
                  Shortcut.LOCAL_BRANCHES,
                  Shortcut.SHARED_STATEMENT,
                  Shortcut.LOAD_THREAD,
                  Shortcut.SHARED_PROGRAMS,
                  Shortcut.PATCHED_ROWS,
                  Shortcut.UNIFORM_BATCHES,
                  Shortcut.BORROWED_TABLES,
                  Shortcut.LARGE_GROUP_ARRAYS,
                  Shortcut.RANKED_SCAN,
                  Shortcut.REVERSED_SEMI_JOIN,
                  Shortcut.MERGED_STREAKS));
      default -> Set.of();
    };
  }

  /// Returns a tuning without marks.
  Tuning newTuning() {
    return new Tuning(forced, disabled());
  }

  /// Returns whether the output of `EXPLAIN` cannot be compared.
  boolean changesPlans() {
    return hasShards() || !disabled().isEmpty();
  }

  private boolean hasShards() {
    return EnumSet.range(DISTRIBUTED, RECOVERY).contains(this);
  }

  /// Returns whether a script's exclusion of a configuration applies to this one.
  boolean isCoveredBy(Configuration excluded) {
    return this == excluded || (excluded == DISTRIBUTED && hasShards());
  }

  /// Returns the interpreter of a section.
  VarveInterpreter interpreter(Tuning tuning, List<Script.Step> section) {
    return switch (this) {
      case DISTRIBUTED, MOVES, REFERENCES, DEPUTY, RECOVERY ->
          new DistributedInterpreter(this, tuning);
      case PREPARED -> new PreparingInterpreter(this, tuning, section);
      case SAVEPOINTS -> new SavepointInterpreter(this, tuning, section);
      case COPIES -> new CopyingInterpreter(this, tuning, section);
      default -> new ReplayInterpreter(this, tuning, section);
    };
  }

  boolean usesThreads() {
    return this == PARALLEL || this == SEGMENTS;
  }

  /// Returns the statement to run in place of a script's.
  String rewrite(String sql) {
    return this == COLUMNS || this == SEGMENTS
        ? TABLE.matcher(sql).replaceFirst("$1$2$3 WITH (engine = columnar)")
        : sql;
  }
}
