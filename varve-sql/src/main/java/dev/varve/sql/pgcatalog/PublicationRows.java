package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.Publication;
import dev.varve.sql.catalog.PublicationMember;
import dev.varve.sql.catalog.Publications;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.storage.changes.ChangeLog;
import dev.varve.sql.storage.changes.Slot;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.network.Inet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The rows about publications and replication slots.
final class PublicationRows {
  private PublicationRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.perEntry("pg_publication", PublicationRows::publication);
    catalog.perEntry("pg_publication_rel", PublicationRows::table);
    catalog.perEntry("pg_publication_namespace", PublicationRows::schema);
    catalog.perEntry("pg_publication_tables", PublicationRows::tables);
    catalog.live(
        "pg_replication_slots", rows -> log(rows).slots.all().forEach(slot -> slot(rows, slot)));
    catalog.live(
        "pg_stat_replication", rows -> log(rows).slots.all().forEach(slot -> sender(rows, slot)));
  }

  /// Returns the system table that lists a member.
  static String catalogOf(Entry entry, PublicationMember member) {
    return member.target() == entry.namespace() ? "pg_publication_namespace" : "pg_publication_rel";
  }

  private static ChangeLog log(Rows rows) {
    return ChangeLog.of(rows.context().transaction().store());
  }

  private static void publication(Rows rows, Entry entry) {
    if (entry.definition() instanceof Publication publication) {
      SystemRow row =
          rows.add(
              "oid pubname pubowner puballtables pubviaroot pubgencols",
              Oids.of(entry),
              entry.name(),
              PgRoles.owner(entry),
              publication.allTables(),
              publication.viaRoot(),
              publication.generated() ? "s" : "n");
      publication
          .actions()
          .forEach(action -> row.set("pub" + action.name().toLowerCase(Locale.ROOT), true));
    }
  }

  private static void table(Rows rows, Entry entry) {
    if (entry.definition() instanceof PublicationMember member
        && member.target() != entry.namespace()) {
      rows.add(
          "oid prpubid prrelid prqual prattrs",
          Oids.of(entry),
          Oids.of(member.publication()),
          Oids.of(member.target()),
          member.filterTree(),
          member.slots().isEmpty() ? null : member.slots().stream().map(slot -> slot + 1).toList());
    }
  }

  private static void schema(Rows rows, Entry entry) {
    if (entry.definition() instanceof PublicationMember member
        && member.target() == entry.namespace()) {
      rows.add(
          "oid pnpubid pnnspid",
          Oids.of(entry),
          Oids.of(member.publication()),
          Oids.of(member.target()));
    }
  }

  private static void tables(Rows rows, Entry entry) {
    if (entry.definition() instanceof Publication publication) {
      for (Publications.Inclusion each :
          Publications.of(rows.schema().catalog()).tables(List.of(publication))) {
        StoredQuery filter = each.member() == null ? null : each.member().filter();
        rows.add(
            "pubname schemaname tablename attnames rowfilter",
            entry.name(),
            rows.schema().schemaName(each.table()),
            each.table().name(),
            each.columns().stream().map(Column::name).toList(),
            filter == null ? null : rows.context().deparser(false).policy(filter));
      }
    }
  }

  private static void slot(Rows rows, Slot slot) {
    Activity user = slot.user();
    Entry database = rows.context().rights().catalog().find(slot.database);
    SystemRow row =
        rows.add(
                "slot_name plugin slot_type datoid database temporary active active_pid",
                slot.name,
                slot.plugin,
                "logical",
                Oids.of(slot.database),
                database == null ? Parser.DATABASE : database.name(),
                slot.isTemporary(),
                user != null,
                user == null ? null : user.pid())
            .set("wal_status", slot.isLost() ? "lost" : "reserved")
            .set("invalidation_reason", slot.isLost() ? "wal_removed" : null)
            .set("confirmed_flush_lsn", Lsn.textOrNull(slot.confirmed()))
            .set("inactive_since", user == null ? slot.released() : null)
            .set("two_phase", false)
            .set("conflicting", false)
            .set("failover", slot.failover)
            .set("synced", false);
    if (slot.retains()) {
      long limit = log(rows).slots.limit(slot);
      row.set("restart_lsn", Lsn.text(slot.confirmed()))
          .set("safe_wal_size", limit < 0 ? null : slot.confirmed() + limit - log(rows).position());
    }
  }

  private static void sender(Rows rows, Slot slot) {
    Activity user = slot.user();
    Slot.Progress progress = slot.progress;
    if (user == null || progress == null) {
      return;
    }
    SystemRow row =
        rows.add(
            "pid usesysid usename application_name",
            user.pid(),
            Role.oid(user.user()),
            user.user(),
            user.application());
    if (SessionRows.maySee(rows, user)) {
      Optional.ofNullable(user.client())
          .filter(client -> !client.isUnresolved())
          .ifPresent(
              client ->
                  row.set("client_addr", Inet.of(client)).set("client_port", client.getPort()));
      row.set("backend_start", user.opened())
          .set("state", progress.caughtUp ? "streaming" : "catchup")
          .set("sent_lsn", Lsn.textOrNull(progress.sent))
          .set("write_lsn", Lsn.textOrNull(progress.written))
          .set("flush_lsn", Lsn.textOrNull(progress.flushed))
          .set("replay_lsn", Lsn.textOrNull(progress.applied))
          .set("sync_priority", 0)
          .set("sync_state", "async")
          .set("reply_time", progress.replied);
    }
  }
}
