package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Checks the options of tables and ordered indexes.
final class TableOptions {
  private static final List<String> OPTIONS =
      List.of(
          "engine",
          "auto_increment",
          "timeseries",
          "ttl",
          "max_size",
          "size_group",
          "pins",
          "confirm",
          "deduplicate",
          "distribute_by",
          "replicated",
          "slot_index",
          "contiguous");

  /// PostgreSQL's storage parameters, which cannot change a result.
  private static final Pattern HINTS =
      Pattern.compile(
          "(toast\\.)?(fillfactor|deduplicate_items|parallel_workers|toast_tuple_target"
              + "|user_catalog_table|log_autovacuum_min_duration|(auto)?vacuum_[a-z_]+)");

  /// TimescaleDB's options. Those of chunks and compression cannot change a result, and a time
  /// series is always compressed.
  static final String TIMESCALE =
      "(timescaledb|tsdb)\\.(hypertable|partition_column|chunk_interval|create_default_indexes"
          + "|compress|(enable_)?columnstore|(compress_)?(segmentby|orderby|chunk_time_interval))";

  private TableOptions() {}

  /// Returns the options that have an effect.
  static Map<String, String> withoutHints(Map<String, String> options) {
    Map<String, String> rest = new LinkedHashMap<>(options);
    rest.keySet().removeIf(HINTS.asMatchPredicate());
    rest.remove("oids", "false");
    return rest;
  }

  /// Rejects unknown options, and returns the engine that the options name.
  static TableEngine engine(DdlContext ddl, Map<String, String> options, TableEngine absent) {
    for (String option : withoutHints(options).keySet()) {
      if (!OPTIONS.contains(option) && !option.matches(TIMESCALE)) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "table option "
                + Names.quote(option)
                + " is not supported"
                + Names.suggest(option, OPTIONS));
      }
    }
    return switch (options.getOrDefault("engine", absent.name()).toLowerCase(Locale.ROOT)) {
      case "default", Table.COLUMNAR -> TableEngine.DEFAULT;
      case "btree" -> TableEngine.BTREE;
      case "lsm" -> TableEngine.LSM;
      case "rbtree" -> TableEngine.RBTREE;
      default ->
          throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE,
              "a table needs an ordered engine (btree, lsm, rbtree or columnar), not "
                  + Values.describe(options.get("engine")));
    };
  }

  /// Returns whether the options name the column store, or `absent` if they name no engine.
  static boolean isColumnar(Map<String, String> options, boolean absent) {
    String engine = options.get("engine");
    return engine == null ? absent : engine.equalsIgnoreCase(Table.COLUMNAR);
  }

  /// Allocates the space for the rows of a new table.
  static Space newSpace(DdlContext ddl, Map<String, String> options) {
    return ddl.editor()
        .newSpace(
            engine(ddl, options, TableEngine.DEFAULT),
            SeriesOptions.isSeries(options) || isColumnar(options, false),
            Distributing.isContiguous(
                ddl, options, !SeriesOptions.isSeries(options) && isColumnar(options, false)));
  }

  static void applyAutoIncrement(TableDraft draft, Map<String, String> options) {
    String next = options.get("auto_increment");
    if (next != null) {
      new IdentityColumns(draft).startAt((Long) Casts.convert(next, SqlType.BIGINT));
    }
  }
}
