package dev.varve.sql.function.state;

import static dev.varve.sql.function.ScalarFunction.Trait.SIDE_EFFECT;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.kv.LogStats;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.SessionAccess;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.txn.RowCounts;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.math.BigDecimal;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The functions that monitoring tools call.
final class MonitorFunctions {
  private MonitorFunctions() {}

  static void addTo(Builtins table) {
    for (RowCounts.Kind kind : RowCounts.Kind.values()) {
      table.add(
          "pg_stat_get_tuples_" + kind.name().toLowerCase(Locale.ROOT) + "(bigint) bigint",
          a -> changed(a, kind),
          STABLE);
    }

    table.add("pg_stat_get_numscans(bigint) bigint", a -> scans(a, ScanCounts::scans), STABLE);
    table.add(
        "pg_stat_get_tuples_returned(bigint) bigint", a -> scans(a, ScanCounts::rows), STABLE);
    table.add("pg_stat_get_lastscan(bigint) timestamptz", a -> scans(a, ScanCounts::last), STABLE);
    table.add("pg_stat_reset() void", MonitorFunctions::resetDatabase, VOLATILE, SIDE_EFFECT);
    table.add(
        "pg_reload_conf() boolean",
        a -> {
          requireAdministrator(a, "reload the configuration");
          a.context().session().reload();
          return true;
        },
        VOLATILE,
        SIDE_EFFECT);
    table.add(
        "pg_walfile_name(pg_lsn) text", a -> fileName(((Lsn) a.get(0)).position() >>> 24), STABLE);
    table.add(
        "pg_ls_waldir() text",
        TableFunction.rows(
            "name text, size bigint, modification timestamptz", MonitorFunctions::segments),
        VOLATILE);
    table.add("pg_lsn(pg_lsn) pg_lsn", a -> a.get(0));
    // Only a standby has these.
    table.add("pg_last_wal_receive_lsn pg_last_wal_replay_lsn() pg_lsn", _ -> null, VOLATILE);
    table.add("pg_last_xact_replay_timestamp() timestamptz", _ -> null, VOLATILE);
    table.add(
        "pg_wal_lsn_diff -(pg_lsn, pg_lsn) numeric", a -> number(a, 0).subtract(number(a, 1)));
    for (String bytes : List.of("bigint", "numeric")) {
      table.add("+(pg_lsn, " + bytes + ") pg_lsn", a -> Lsn.of(number(a, 0).add(number(a, 1))));
      table.add(
          "-(pg_lsn, " + bytes + ") pg_lsn", a -> Lsn.of(number(a, 0).subtract(number(a, 1))));
    }
    table.add(
        "pg_stat_statements_reset(bigint?, bigint?, bigint?) timestamptz",
        MonitorFunctions::reset,
        VOLATILE,
        SIDE_EFFECT);
  }

  private static long changed(Arguments a, RowCounts.Kind kind) {
    PgRelation relation = PgRelation.find(a.context().schema(), a.integer(0));
    Table table = relation == null || relation.index() != null ? null : relation.table();
    return table == null ? 0 : a.context().session().changedRows(table, kind);
  }

  private static BigDecimal number(Arguments a, int argument) {
    return a.get(argument) instanceof Lsn position
        ? position.number()
        : new BigDecimal(a.get(argument).toString());
  }

  /// The arguments are a user, a database and a query id. Zero stands for all.
  private static Object reset(Arguments a) {
    requireAdministrator(a, "reset pg_stat_statements");
    a.context()
        .session()
        .activities()
        .statements()
        .reset(
            key ->
                selects(a, 0, Role.oid(key.user()))
                    && selects(a, 1, Oids.of(key.database()))
                    && selects(a, 2, key.shape()));
    return a.context().now();
  }

  private static boolean selects(Arguments a, int argument, long value) {
    return a.count() <= argument || a.integer(argument) == 0 || a.integer(argument) == value;
  }

  private static void requireAdministrator(Arguments a, String action) {
    if (!a.context().caller().isAdministrator()) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied: only an administrator may " + action);
    }
  }

  /// The shards scan a distributed table, so its counts are unknown here.
  private static @Nullable Object scans(Arguments a, Function<ScanCounts, @Nullable Object> count) {
    PgRelation relation = PgRelation.find(a.context().schema(), a.integer(0));
    return relation != null
            && relation.entry().definition() instanceof Table table
            && Distribution.of(table) == null
        ? count.apply(a.context().session().scans(table, relation.index()))
        : null;
  }

  private static Object resetDatabase(Arguments a) {
    requireAdministrator(a, "reset the statistics");
    SessionAccess session = a.context().session();
    session.activities().reset(session.activity().database());
    for (Entry entry : a.context().schema().entries()) {
      if (entry.definition() instanceof Table table) {
        session.resetCounts(table);
      }
    }
    return "";
  }

  /// Returns PostgreSQL's name for a segment of its first timeline.
  private static String fileName(long segment) {
    return "%08X%08X%08X".formatted(1, segment >>> 8, segment & 0xFF);
  }

  /// Monitors count these rows and add up their sizes, and skip names of another form.
  private static Iterator<@Nullable Object[]> segments(Arguments a) {
    LogStats log = a.context().session().log();
    return IntStream.range(0, log.segments())
        .<@Nullable Object[]>mapToObj(
            i ->
                new @Nullable Object[] {
                  fileName(i), (log.segmentBytes() + i) / log.segments(), null
                })
        .iterator();
  }
}
