package dev.varve.sql.setting;

import static dev.varve.sql.setting.Formats.COST;
import static dev.varve.sql.setting.Formats.FLAG;
import static dev.varve.sql.setting.Formats.ISOLATION;
import static dev.varve.sql.setting.Formats.KILOBYTES;
import static dev.varve.sql.setting.Formats.MILLISECONDS;
import static dev.varve.sql.setting.Formats.TEXT;
import static dev.varve.sql.setting.Formats.always;
import static dev.varve.sql.setting.Formats.integer;
import static dev.varve.sql.setting.Formats.oneOf;
import static dev.varve.sql.setting.Setting.Trait.LIST;
import static dev.varve.sql.setting.Setting.Trait.NAME_LIST;
import static dev.varve.sql.setting.Setting.Trait.READ_ONLY;
import static dev.varve.sql.setting.Setting.Trait.REPORTED;
import static dev.varve.sql.setting.Setting.Trait.SERVER;
import static dev.varve.sql.setting.Setting.Trait.TRANSACTION_MODE;

import dev.varve.kv.Isolation;
import dev.varve.sql.setting.Setting.Format;
import dev.varve.sql.setting.Setting.Trait;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.time.DateStyle;
import dev.varve.sql.type.time.IntervalStyle;
import dev.varve.sql.type.time.Zone;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Every setting, under PostgreSQL's name. A new one is a constant here; a statement reads it with
/// `context.settings().get(CONSTANT)`, which is an array access.
public final class SettingTable {
  /// The most prepared transactions of a store.
  public static final int PREPARED_TRANSACTIONS_MAX = 1000;

  private static final Map<String, Setting<?>> BY_NAME =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /// The longest time for one statement, in milliseconds; 0 means no limit.
  public static final Setting<Long> STATEMENT_TIMEOUT = add("statement_timeout", 0L, MILLISECONDS);

  /// The longest wait for one lock.
  public static final long DEFAULT_LOCK_MILLIS = 10_000;

  public static final Setting<Long> LOCK_TIMEOUT =
      add("lock_timeout", DEFAULT_LOCK_MILLIS, MILLISECONDS);

  /// How long a server lets an open transaction wait for its client.
  public static final Setting<Long> IDLE_IN_TRANSACTION_TIMEOUT =
      add("idle_in_transaction_session_timeout", 0L, MILLISECONDS, SERVER);

  /// The number of candidates that a vector search keeps; 0 leaves it to the index.
  public static final Setting<Integer> EF_SEARCH = add("ef_search", 0, integer(0, 10_000));

  /// The most that a statement with a join off the distribution columns fetches of one input.
  public static final Setting<Long> MAX_CROSS_SHARD_JOIN_SIZE =
      add("max_cross_shard_join_size", 1L << 20, KILOBYTES);

  /// The most threads that help the statement's own with one scan.
  public static final Setting<Integer> MAX_PARALLEL_WORKERS_PER_GATHER =
      add(
          "max_parallel_workers_per_gather",
          Math.min(1024, Runtime.getRuntime().availableProcessors() - 1),
          integer(0, 1024));

  /// The size in KiB from which a scan of a row table is divided among threads.
  public static final Setting<Long> MIN_PARALLEL_TABLE_SCAN_SIZE =
      add("min_parallel_table_scan_size", 2048L, KILOBYTES);

  /// The major version of PostgreSQL that clients are told. The dialect is that of 18, but
  /// `pg_dump` refuses a server that is newer than itself.
  public static final Setting<Integer> SERVER_VERSION =
      add(
          "server_version",
          15,
          Format.of(
              text -> integer(15, 18).parse().apply(text.replaceFirst("\\.0$", ""), 0),
              major -> major + ".0"),
          Trait.LOGIN,
          REPORTED);

  static final Setting<Integer> SERVER_VERSION_NUM =
      add("server_version_num", 150_000, integer(0, Integer.MAX_VALUE), READ_ONLY);

  /// pgvector's name for [#EF_SEARCH]. It takes precedence once it has been set.
  public static final Setting<Integer> HNSW_EF_SEARCH =
      add(
          "hnsw.ef_search",
          0,
          Format.of(
              text -> integer(1, 1000).parse().apply(text, 0),
              value -> value == 0 ? "40" : value.toString()));

  /// Whether a statement is planned with the values of its parameters.
  public static final Setting<String> PLAN_CACHE_MODE =
      add("plan_cache_mode", "auto", oneOf("auto", "force_generic_plan", "force_custom_plan"));

  /// How much of its graph an `ivfflat` index searches.
  public static final Setting<Integer> IVFFLAT_PROBES =
      add("ivfflat.probes", 1, integer(1, 32_768));

  /// The configuration of the full-text functions that are not given one.
  public static final Setting<String> TEXT_SEARCH_CONFIG =
      add("default_text_search_config", "pg_catalog.english", Formats.LANGUAGE);

  /// The least similarity for the operator `%`.
  public static final Setting<Double> SIMILARITY_THRESHOLD =
      add("pg_trgm.similarity_threshold", 0.3, Formats.real(0, 1));

  /// The least similarity for `<%` and `%>`.
  public static final Setting<Double> WORD_SIMILARITY_THRESHOLD =
      add("pg_trgm.word_similarity_threshold", 0.6, Formats.real(0, 1));

  /// The least similarity for `<<%` and `%>>`.
  public static final Setting<Double> STRICT_WORD_SIMILARITY_THRESHOLD =
      add("pg_trgm.strict_word_similarity_threshold", 0.5, Formats.real(0, 1));

  /// If it is off, a statement fails instead of letting policies restrict its rows.
  public static final Setting<Boolean> ROW_SECURITY = add("row_security", true, FLAG);

  /// The text forms of `bytea`.
  public enum ByteaOutput {
    HEX,
    ESCAPE
  }

  /// Whether text that is read as `xml` may be a fragment.
  public static final Setting<String> XML_OPTION =
      add("xmloption", "content", oneOf("content", "document"));

  /// Whether the server's clients receive points as PostgreSQL's `point`, and not as `point3d`.
  public static final Setting<Boolean> PLANAR_POINTS = add("planar_points", false, FLAG);

  /// Whether the session rejects what only Varve accepts, apart from its named features.
  public static final Setting<Boolean> STRICT = add("varve.strict", false, FLAG);

  /// Whether the zone of a database or role takes the place of the one that a driver offers.
  public static final Setting<Boolean> ENFORCE_TIME_ZONE =
      add("varve.enforce_timezone", false, FLAG);

  /// The form in which `bytea` is written.
  public static final Setting<ByteaOutput> BYTEA_OUTPUT =
      add("bytea_output", ByteaOutput.HEX, oneOf(ByteaOutput.class));

  /// The zone in which a `timestamptz` is read and shown.
  public static final Setting<Zone> TIME_ZONE = add("TimeZone", Zone.UTC, Formats.ZONE, REPORTED);

  /// The output format of dates, and the order of their fields.
  public static final Setting<DateStyle> DATE_STYLE =
      add("DateStyle", DateStyle.DEFAULT, Formats.DATE_STYLE, REPORTED, LIST);

  /// The output format of intervals.
  public static final Setting<IntervalStyle> INTERVAL_STYLE =
      add("IntervalStyle", IntervalStyle.POSTGRES, oneOf(IntervalStyle.class), REPORTED);

  /// Unless it is positive, floats are shown rounded.
  public static final Setting<Integer> EXTRA_FLOAT_DIGITS =
      add("extra_float_digits", 1, integer(-15, 3));

  /// The least severe notices that the client receives.
  public static final Setting<Notice.Level> CLIENT_MIN_MESSAGES =
      add("client_min_messages", Notice.Level.NOTICE, oneOf(Notice.Level.class));

  /// The isolation level of new transactions.
  public static final Setting<Isolation> DEFAULT_ISOLATION =
      add("default_transaction_isolation", Isolation.READ_COMMITTED, ISOLATION);

  /// Whether new transactions reject writes.
  public static final Setting<Boolean> DEFAULT_READ_ONLY =
      add("default_transaction_read_only", false, FLAG, REPORTED);

  /// The default of [#TRANSACTION_DEFERRABLE].
  public static final Setting<Boolean> DEFAULT_DEFERRABLE =
      add("default_transaction_deferrable", false, FLAG);

  /// The isolation level of the open transaction, or else of the next.
  public static final Setting<Isolation> TRANSACTION_ISOLATION =
      add("transaction_isolation", Isolation.READ_COMMITTED, ISOLATION, TRANSACTION_MODE);

  /// Whether the open transaction, or else the next, rejects writes.
  public static final Setting<Boolean> TRANSACTION_READ_ONLY =
      add("transaction_read_only", false, FLAG, TRANSACTION_MODE);

  /// Asks that a read-only transaction never fail to serialize, which none does in any case.
  public static final Setting<Boolean> TRANSACTION_DEFERRABLE =
      add("transaction_deferrable", false, FLAG, TRANSACTION_MODE);

  /// The schemas in which names are looked up; the first that exists receives new objects.
  public static final Setting<String> SEARCH_PATH =
      add("search_path", "\"$user\", public", TEXT, NAME_LIST, REPORTED);

  /// A label for the session.
  public static final Setting<String> APPLICATION_NAME =
      add("application_name", "", TEXT, REPORTED);

  /// How long a server lets a transaction last.
  public static final Setting<Long> TRANSACTION_TIMEOUT =
      add("transaction_timeout", 0L, MILLISECONDS, SERVER);

  /// How long a server lets a session outside a transaction wait for its client.
  public static final Setting<Long> IDLE_SESSION_TIMEOUT =
      add("idle_session_timeout", 0L, MILLISECONDS, SERVER);

  /// The values of [#FOLLOWER_READS].
  public enum FollowerReads {
    OFF,
    LINEARIZABLE,
    STALE
  }

  /// Whether a cluster's node that does not lead answers queries from its own copy.
  public static final Setting<FollowerReads> FOLLOWER_READS =
      add("follower_reads", FollowerReads.OFF, oneOf(FollowerReads.class), SERVER);

  /// Whether such a node coordinates the transactions that stay on one distribution value.
  public static final Setting<Boolean> FOLLOWER_COORDINATION =
      add("follower_coordination", true, FLAG, SERVER);

  /// Whether the node to which the client is connected does not lead.
  public static final Setting<Boolean> IN_HOT_STANDBY =
      add("in_hot_standby", false, FLAG, READ_ONLY, REPORTED);

  /// The most connections of a server; without one there is no limit.
  public static final Setting<Integer> MAX_CONNECTIONS =
      add("max_connections", Integer.MAX_VALUE, integer(0, Integer.MAX_VALUE), READ_ONLY);

  /// The port of the session's connection, or 0.
  public static final Setting<Integer> PORT = add("port", 0, integer(0, 65_535), READ_ONLY);

  /// Whether the session's connection is encrypted.
  public static final Setting<Boolean> SSL = add("ssl", false, FLAG, READ_ONLY);

  /// The cost of new password verifiers.
  public static final Setting<Integer> SCRAM_ITERATIONS =
      add("scram_iterations", 16_384, integer(1, Integer.MAX_VALUE), READ_ONLY, REPORTED);

  /// The role that `SET ROLE` has chosen.
  public static final Setting<String> ROLE = add("role", "none", TEXT, Trait.IDENTITY);

  /// The user that `SET SESSION AUTHORIZATION` has chosen, or empty.
  public static final Setting<String> SESSION_AUTHORIZATION =
      add("session_authorization", "", TEXT, Trait.IDENTITY, REPORTED);

  /// Whether the current role needs no privileges.
  public static final Setting<Boolean> IS_SUPERUSER =
      add("is_superuser", false, FLAG, READ_ONLY, REPORTED);

  /// The encoding of the text that a PostgreSQL client sends and receives.
  public static final Setting<ClientEncoding> CLIENT_ENCODING =
      add("client_encoding", ClientEncoding.UTF8, ClientEncoding.FORMAT, REPORTED, SERVER);

  /// If off, a backslash starts an escape in every string, as in dumps of PostgreSQL 8 and 9.0.
  public static final Setting<Boolean> STANDARD_STRINGS =
      add("standard_conforming_strings", true, FLAG, REPORTED, SERVER);

  /// The values of [#REPLICATION_ROLE].
  public enum ReplicationRole {
    ORIGIN,
    REPLICA,
    LOCAL
  }

  /// Decides which triggers fire. `replica` also turns foreign keys off.
  public static final Setting<ReplicationRole> REPLICATION_ROLE =
      add(
          "session_replication_role",
          ReplicationRole.ORIGIN,
          oneOf(ReplicationRole.class),
          Trait.PRIVILEGED);

  /// The most replication slots of a store.
  public static final Setting<Integer> MAX_REPLICATION_SLOTS =
      add("max_replication_slots", 64, integer(0, 1000), READ_ONLY);

  /// The most KiB of changes that a replication slot retains, or -1. A bare number counts MiB.
  public static final Setting<Long> MAX_SLOT_WAL_KEEP_SIZE =
      add(
          "max_slot_wal_keep_size",
          4L << 20,
          Format.of(
              text ->
                  text.equals("-1")
                      ? -1L
                      : KILOBYTES.parse().apply(text.matches("\\d+") ? text + "MB" : text, 0L),
              value -> value < 0 ? "-1" : KILOBYTES.show().apply(value)),
          Trait.PRIVILEGED);

  /// How long a replication connection waits for a sign of life from its client.
  public static final Setting<Long> WAL_SENDER_TIMEOUT =
      add("wal_sender_timeout", 60_000L, MILLISECONDS, SERVER);

  /// Whether a new routine's body is checked.
  public static final Setting<Boolean> CHECK_FUNCTION_BODIES =
      add("check_function_bodies", true, FLAG);

  /// Whether `ASSERT` checks its condition.
  public static final Setting<Boolean> CHECK_ASSERTS = add("plpgsql.check_asserts", true, FLAG);

  /// The duration from which a statement is logged with its plan, or -1.
  public static final Setting<Long> LOG_MIN_DURATION =
      add(
          "log_min_duration_statement",
          -1L,
          Formats.MILLISECONDS_OR_OFF,
          Trait.PRIVILEGED,
          Trait.ENFORCED);

  /// The values of [#LOG_STATEMENT].
  public enum Logged {
    NONE,
    DDL,
    MOD,
    ALL
  }

  /// The statements that are logged before they run.
  public static final Setting<Logged> LOG_STATEMENT =
      add("log_statement", Logged.NONE, oneOf(Logged.class), Trait.PRIVILEGED, Trait.ENFORCED);

  /// Whether a wait for a lock is logged once it exceeds [#DEADLOCK_TIMEOUT].
  public static final Setting<Boolean> LOG_LOCK_WAITS =
      add("log_lock_waits", true, FLAG, Trait.PRIVILEGED, Trait.ENFORCED);

  /// The length of a long wait. A deadlock is detected at once.
  public static final Setting<Long> DEADLOCK_TIMEOUT = add("deadlock_timeout", 1000L, MILLISECONDS);

  /// The size in KiB from which a temporary file is logged, or -1.
  public static final Setting<Long> LOG_TEMP_FILES =
      add("log_temp_files", -1L, Formats.KILOBYTES_OR_OFF, Trait.PRIVILEGED, Trait.ENFORCED);

  /// The most KiB of a session's temporary files, or -1.
  public static final Setting<Long> TEMP_FILE_LIMIT =
      add("temp_file_limit", -1L, Formats.KILOBYTES_OR_OFF, Trait.PRIVILEGED, Trait.ENFORCED);

  /// How long a statement runs without a reply before a server watches for the loss of its client.
  public static final Setting<Long> CONNECTION_CHECK_INTERVAL =
      add("client_connection_check_interval", 0L, MILLISECONDS);

  /// How long a server waits for its client to take a part of a reply.
  public static final Setting<Long> TCP_USER_TIMEOUT = add("tcp_user_timeout", 0L, MILLISECONDS);

  /// The silence in seconds after which a server probes its client; 0 selects the server's value.
  public static final Setting<Integer> KEEPALIVES_IDLE =
      add("tcp_keepalives_idle", 0, Formats.SECONDS);

  /// The seconds between those probes.
  public static final Setting<Integer> KEEPALIVES_INTERVAL =
      add("tcp_keepalives_interval", 0, Formats.SECONDS);

  /// The number of unanswered probes that ends a connection.
  public static final Setting<Integer> KEEPALIVES_COUNT =
      add("tcp_keepalives_count", 0, integer(0, Integer.MAX_VALUE));

  /// The further connections that a server has for administrators.
  public static final Setting<Integer> RESERVED_CONNECTIONS =
      add("superuser_reserved_connections", 0, integer(0, Integer.MAX_VALUE), READ_ONLY);

  /// Whether a server archives its log.
  public static final Setting<Boolean> ARCHIVE_MODE = add("archive_mode", false, FLAG, READ_ONLY);

  static {
    fixed("default_tablespace", "", "|pg_default");
    fixed("default_table_access_method", "heap", "heap");
    fixed("default_with_oids", "off", "off|f|false");

    for (String category : new String[] {"messages", "monetary", "numeric", "time"}) {
      fixed("lc_" + category, "C", "c(\\.utf-?8)?|posix");
    }

    add("server_encoding", "UTF8", TEXT, READ_ONLY, REPORTED);
    add("integer_datetimes", true, FLAG, READ_ONLY, REPORTED);
    add("max_identifier_length", Parser.MAX_NAME_LENGTH, integer(0, 1000), READ_ONLY);
    add("max_index_keys", 32, integer(0, 1000), READ_ONLY);

    fixed("password_encryption", "scram-sha-256", "scram-sha-256");
    fixed("array_nulls", "on", "on|true");
    fixed("backslash_quote", "safe_encoding", "safe_encoding|on|true");
    fixed("temp_tablespaces", "", "|pg_default");
    fixed("timezone_abbreviations", "Default", "default");
    for (String name :
        new String[] {"lo_compat_privileges", "quote_all_identifiers", "transform_null_equals"}) {
      fixed(name, "off", "off|false");
    }
    add(
        "max_prepared_transactions",
        PREPARED_TRANSACTIONS_MAX,
        integer(0, PREPARED_TRANSACTIONS_MAX),
        READ_ONLY);

    add("track_activity_query_size", 1L, KILOBYTES, READ_ONLY);
    add("wal_level", "logical", TEXT, READ_ONLY);
    add("max_wal_senders", MAX_REPLICATION_SLOTS.initial(), integer(0, 1000), READ_ONLY);
    // Replication clients give their own files these permissions.
    add("data_directory_mode", "0700", TEXT, READ_ONLY);
    // No vacuum runs. Job queues read its schedule to pace their own maintenance.
    add("autovacuum", false, FLAG, READ_ONLY);
    add("autovacuum_naptime", "1min", TEXT, READ_ONLY);
    add("autovacuum_vacuum_scale_factor", "0.2", TEXT, READ_ONLY);
    add("autovacuum_vacuum_threshold", 50, integer(0, Integer.MAX_VALUE), READ_ONLY);
    add("lc_collate", "C", TEXT, READ_ONLY);
    add("lc_ctype", "C", TEXT, READ_ONLY);
    add("cluster_name", "", TEXT, READ_ONLY);
    add("shared_preload_libraries", "", TEXT, READ_ONLY);
    // Hints: these are checked and remembered, and nothing reads them.
    hints(
        true,
        FLAG,
        """
        enable_bitmapscan enable_gathermerge enable_hashagg enable_hashjoin enable_incremental_sort
        enable_indexonlyscan enable_indexscan enable_material enable_memoize enable_mergejoin
        enable_nestloop enable_parallel_append enable_parallel_hash enable_presorted_aggregate
        enable_seqscan enable_sort enable_tidscan geqo jit parallel_leader_participation
        escape_string_warning synchronize_seqscans\
        """);
    // A vector search always continues until it has enough rows.
    hints("off", oneOf("off", "relaxed_order", "strict_order"), "hnsw.iterative_scan");
    hints("off", oneOf("off", "relaxed_order"), "ivfflat.iterative_scan");
    hints(20_000, integer(1, Integer.MAX_VALUE), "hnsw.max_scan_tuples");
    hints(1.0, Formats.real(1, 1000), "hnsw.scan_mem_multiplier");
    hints(32_768, integer(1, 32_768), "ivfflat.max_probes");

    hints("off", oneOf("off", "on", "regress"), "force_parallel_mode debug_parallel_query");
    hints(
        true,
        FLAG,
        "enable_async_append enable_distinct_reordering enable_group_by_reordering"
            + " enable_partition_pruning enable_self_join_elimination track_activities"
            + " track_counts");
    hints(false, FLAG, "enable_partitionwise_aggregate enable_partitionwise_join track_io_timing");
    hints(0L, MILLISECONDS, "vacuum_cost_delay");

    hints(16, integer(0, 1000), "effective_io_concurrency maintenance_io_concurrency");
    hints(0.1, COST, "cursor_tuple_fraction");
    hints("partition", oneOf("partition", "on", "off"), "constraint_exclusion");
    hints("pglz", oneOf("pglz", "lz4"), "default_toast_compression");
    hints(
        "on",
        oneOf("on", "off", "local", "remote_write", "remote_apply", "true", "false"),
        "synchronous_commit");
    hints(4096L, KILOBYTES, "work_mem maintenance_work_mem temp_buffers effective_cache_size");
    hints(0L, KILOBYTES, "min_parallel_index_scan_size");
    hints(
        1.0,
        COST,
        """
        seq_page_cost random_page_cost cpu_tuple_cost cpu_index_tuple_cost cpu_operator_cost
        parallel_setup_cost parallel_tuple_cost jit_above_cost jit_inline_above_cost
        jit_optimize_above_cost hash_mem_multiplier\
        """);
    hints(0, integer(0, 1024), "max_parallel_workers max_parallel_maintenance_workers");
    hints(8, integer(1, Integer.MAX_VALUE), "from_collapse_limit join_collapse_limit");
    hints(12, integer(2, Integer.MAX_VALUE), "geqo_threshold");
    hints(100, integer(1, 10_000), "default_statistics_target");
  }

  private SettingTable() {}

  private static <T> Setting<T> add(String name, T initial, Format<T> format, Trait... traits) {
    Setting<T> setting = new Setting<>(BY_NAME.size(), name, initial, format, Set.of(traits));
    if (BY_NAME.put(name, setting) != null) {
      throw new IllegalStateException("two settings are named " + name);
    }
    return setting;
  }

  /// Adds a setting that has only one value.
  private static void fixed(String name, String value, String spellings, Trait... traits) {
    add(name, value, always(value, spellings), traits);
  }

  private static <T> void hints(T initial, Format<T> format, String names) {
    for (String name : names.split("\\s+", -1)) {
      add(name, initial, format);
    }
  }

  /// Returns the setting with this name, in any case, or null.
  public static @Nullable Setting<?> find(String name) {
    return BY_NAME.get(name);
  }

  /// Returns all settings in the order of their names.
  public static Collection<Setting<?>> all() {
    return Collections.unmodifiableCollection(BY_NAME.values());
  }
}
