package dev.varve.sql.pgcatalog;

import dev.varve.kv.CacheStats;
import dev.varve.kv.Keyspace;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.DefaultTables;
import dev.varve.sql.storage.LiveState;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.txn.Activities;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.txn.AdvisoryLocks;
import dev.varve.sql.txn.CopyProgress;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.txn.ModeLock;
import dev.varve.sql.txn.RowCounts;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.network.Inet;
import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The views of sessions, locks and settings.
final class SessionRows {
  private SessionRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.live("pg_stat_activity", rows -> all(rows).all().forEach(each -> activity(rows, each)));
    catalog.live("pg_stat_ssl", rows -> all(rows).all().forEach(each -> encryption(rows, each)));
    catalog.live(
        "pg_stat_database",
        rows ->
            DatabaseSettings.all(rows.schema().catalog()).forEach(each -> database(rows, each)));
    catalog.live(
        "pg_stat_progress_copy", rows -> all(rows).all().forEach(each -> copy(rows, each)));
    catalog.live("pg_stat_progress_engine_move", SessionRows::engineMove);
    catalog.live("pg_locks", SessionRows::locks);
    catalog.live("pg_prepared_statements", SessionRows::prepared);
    catalog.live("pg_cursors", SessionRows::cursors);
    catalog.live("pg_settings", rows -> SettingTable.all().forEach(each -> setting(rows, each)));
  }

  static Activities all(Rows rows) {
    return rows.context().session().activities();
  }

  static boolean maySee(Rows rows, Activity session) {
    return RoleRows.isEnabled(rows, session.user())
        || rows.context().rights().isInBuiltIn(rows.context().caller().user(), "pg_read_all_stats");
  }

  static @Nullable String databaseName(Rows rows, Activity session) {
    Entry database = rows.context().rights().catalog().find(session.database());
    return database != null
        ? database.name()
        : session.database() == DatabaseSettings.ID ? Parser.DATABASE : null;
  }

  private static void engineMove(Rows rows) {
    DefaultTables.keyspace(rows.context().transaction().store().storage.store())
        .flatMap(Keyspace::engineMove)
        .ifPresent(move ->
            rows.add(
                "engine phase entries_done entries_total waiting_for",
                move.target().name().toLowerCase(Locale.ROOT),
                move.obstacle() == null ? "copying" : "waiting",
                move.entriesDone(),
                move.entriesTotal(),
                move.obstacle()));
  }

  private static void copy(Rows rows, Activity session) {
    CopyProgress progress = session.copy();
    if (progress == null) {
      return;
    }
    SystemRow row =
        rows.add(
            "pid datid datname",
            session.pid(),
            Oids.of(session.database()),
            databaseName(rows, session));
    if (maySee(rows, session)) {
      row.set("relid", progress.relation == 0 ? 0 : Oids.of(progress.relation))
          .set("command", progress.in ? "COPY FROM" : "COPY TO")
          .set("type", "PIPE")
          .set("bytes_processed", progress.bytes)
          .set("bytes_total", 0)
          .set("tuples_processed", progress.rows)
          .set("tuples_excluded", progress.excluded)
          .set("tuples_skipped", progress.skipped);
    }
  }

  private static void activity(Rows rows, Activity session) {
    SystemRow row =
        rows.add(
            "datid datname pid usesysid usename application_name query",
            Oids.of(session.database()),
            databaseName(rows, session),
            session.pid(),
            Role.oid(session.user()),
            session.user(),
            session.application(),
            "<insufficient privilege>");
    if (!maySee(rows, session)) {
      return;
    }
    InetSocketAddress client = session.client();
    long transaction = session.transactionId();
    row.set("client_addr", client == null || client.isUnresolved() ? null : Inet.of(client))
        .set("client_port", client == null || client.isUnresolved() ? -1 : client.getPort())
        .set("backend_start", session.opened())
        .set("xact_start", session.transactionStart())
        .set("query_start", session.queryStart())
        .set("state_change", session.stateChange())
        .set("state", session.state())
        .set("backend_xid", transaction == 0 ? null : transaction & 0xFFFF_FFFFL)
        .set("query", session.query())
        .set("backend_type", "client backend");
    if (!session.isActive()) {
      row.set("wait_event_type", "Client").set("wait_event", "ClientRead");
    } else if (session.waitsForMemory) {
      row.set("wait_event_type", "IPC").set("wait_event", "Memory");
    } else if (!all(rows).blockers(session.pid()).isEmpty()) {
      row.set("wait_event_type", "Lock")
          .set("wait_event", awaited(new LiveState(rows.context()).locks(), session));
    }
  }

  /// A wait that is for neither a table nor an advisory lock is for another transaction's row.
  private static String awaited(List<LiveState.Lock> locks, Activity session) {
    return locks.stream()
        .filter(lock -> !lock.claim().granted() && lock.claim().session() == session)
        .map(SessionRows::type)
        .findFirst()
        .orElse("transactionid");
  }

  private static String type(LiveState.Lock lock) {
    return lock.target() instanceof Table ? "relation" : "advisory";
  }

  private static void encryption(Rows rows, Activity session) {
    SystemRow row = rows.add("pid", session.pid());
    String cipher = session.cipher();
    if (maySee(rows, session) && session.client() != null) {
      row.set("ssl", cipher != null)
          .set("version", cipher == null ? null : "TLSv1.3")
          .set("cipher", cipher);
      X509Certificate certificate = session.certificate();
      if (certificate != null) {
        row.set("client_dn", certificate.getSubjectX500Principal().getName())
            .set("client_serial", new BigDecimal(certificate.getSerialNumber()))
            .set("issuer_dn", certificate.getIssuerX500Principal().getName());
      }
    }
  }

  private static void database(Rows rows, Entry database) {
    Activities.Totals totals = all(rows).totals(database.id());
    rows.add(
        "datid datname numbackends xact_commit xact_rollback conflicts deadlocks sessions"
            + " temp_files temp_bytes stats_reset",
        Oids.of(database),
        database.name(),
        all(rows).all().stream().filter(each -> each.database() == database.id()).count(),
        totals.commits(),
        totals.rollbacks(),
        0,
        totals.deadlocks(),
        totals.sessions(),
        totals.tempFiles(),
        totals.tempBytes(),
        all(rows).countedSince(database.id()));
    SystemRow row = rows.added.getLast();
    for (RowCounts.Kind kind : RowCounts.Kind.values()) {
      row.set(
          "tup_" + kind.name().toLowerCase(Locale.ROOT),
          all(rows).changes(database.id()).get(kind));
    }
    if (rows.needs("blks_hit") || rows.needs("blks_read")) {
      // All databases share one cache.
      CacheStats cache =
          database.id() == DatabaseSettings.ID ? rows.context().store().stats().cache() : null;
      row.set("blks_hit", cache == null ? 0 : cache.hits())
          .set("blks_read", cache == null ? 0 : cache.misses());
    }
  }

  private static void locks(Rows rows) {
    List<LiveState.Lock> locks = new LiveState(rows.context()).locks();
    for (LiveState.Lock lock : locks) {
      SystemRow row =
          lock(rows, type(lock), lock.claim())
              .set("database", Oids.of(lock.claim().session().database()));
      if (lock.target() instanceof AdvisoryLocks.Request key) {
        row.set("classid", key.key() >>> 32)
            .set("objid", key.key() & 0xFFFF_FFFFL)
            .set("objsubid", key.pair() ? 2 : 1);
      } else {
        row.set("relation", Oids.of(((Table) lock.target()).id()));
      }
    }
    for (Activity session : all(rows).all()) {
      if (!all(rows).blockers(session.pid()).isEmpty()
          && awaited(locks, session).equals("transactionid")) {
        lock(rows, "transactionid", new ModeLock.Claim(session, LockMode.SHARE, false));
      }
    }
  }

  private static SystemRow lock(Rows rows, String type, ModeLock.Claim claim) {
    StringBuilder mode = new StringBuilder();
    for (String word : claim.mode().name().split("_", -1)) {
      mode.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return rows.add(
        "locktype virtualtransaction pid mode granted fastpath waitstart",
        type,
        claim.session().pid() + "/0",
        claim.session().pid(),
        mode + "Lock",
        claim.granted(),
        false,
        claim.granted() ? null : claim.session().waitingSince());
  }

  private static void prepared(Rows rows) {
    for (Activity.Prepared each : rows.context().session().activity().prepared()) {
      rows.add(
          "name statement prepare_time parameter_types result_types from_sql",
          each.name(),
          each.sql(),
          each.time(),
          oids(each.parameters()),
          each.results() == null ? null : oids(each.results()),
          each.fromSql());
    }
  }

  private static List<Integer> oids(List<SqlType> types) {
    return types.stream().map(type -> PgType.of(type).oid()).toList();
  }

  private static void cursors(Rows rows) {
    for (Activity.Cursor each : rows.context().session().activity().cursors()) {
      rows.add(
          "name statement is_holdable is_binary is_scrollable creation_time",
          each.name(),
          each.sql(),
          each.holds(),
          each.binary(),
          each.scrolls(),
          each.time());
    }
  }

  private static <T> void setting(Rows rows, Setting<T> setting) {
    Settings settings = rows.context().settings();
    T value = settings.get(setting);
    T reset = settings.resetValue(setting);
    rows.add(
        "name short_desc setting unit context vartype source boot_val reset_val pending_restart",
        setting.name(),
        "",
        setting.unit() == null ? settings.show(setting) : setting.plain(value),
        setting.unit(),
        setting.is(Setting.Trait.READ_ONLY)
            ? "internal"
            : setting.is(Setting.Trait.PRIVILEGED) ? "superuser" : "user",
        switch (value) {
          case Boolean _ -> "bool";
          case Integer _, Long _ -> "integer";
          case Double _ -> "real";
          case Enum<?> _ -> "enum";
          default -> "string";
        },
        !value.equals(reset)
            ? "session"
            : settings.isOfSystem(setting)
                ? "configuration file"
                : value.equals(setting.initial()) ? "default" : "client",
        setting.plain(setting.initial()),
        setting.plain(reset),
        false);
  }
}
