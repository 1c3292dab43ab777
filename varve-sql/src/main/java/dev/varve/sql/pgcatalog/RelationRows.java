package dev.varve.sql.pgcatalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.ReplicaIdentity;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.catalog.View;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.function.PinsOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rows of `pg_class`, `pg_namespace` and `pg_sequence`.
final class RelationRows {
  private static final int PAGE_BYTES = 8192;

  private RelationRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.fixed("pg_namespace", rows -> Namespace.SYSTEM.forEach(n -> systemSchema(rows, n)));
    catalog.perEntry("pg_namespace", RelationRows::schema);
    catalog.fixed("pg_class", rows -> SystemTable.all().forEach(t -> systemTable(rows, t)));
    catalog.perEntry(
        "pg_class",
        (rows, entry) -> {
          for (PgRelation relation : PgRelation.of(entry)) {
            relation(rows, relation);
            PartitionRows.describe(rows, rows.added.getLast(), relation);
          }
        });
    catalog.perEntry("pg_sequence", RelationRows::sequence);
  }

  private static void systemSchema(Rows rows, Namespace schema) {
    rows.add("oid nspname nspowner", Oids.of(schema.id()), schema.name(), PgRoles.DEFAULT);
  }

  private static void schema(Rows rows, Entry entry) {
    if (entry.kind() == EntryKind.SCHEMA) {
      rows.add(
          "oid nspname nspowner nspacl",
          Oids.of(entry),
          entry.name(),
          PgRoles.owner(entry),
          PgRoles.acl(entry));
    }
  }

  private static void systemTable(Rows rows, SystemTable table) {
    rows.add(
        "oid reltype relname relnamespace relowner relkind relam relnatts",
        table.oid(),
        table.rowType(),
        table.name(),
        Oids.of(table.namespace().id()),
        PgRoles.DEFAULT,
        table.isView() ? "v" : "r",
        table.isView() ? 0 : AccessMethods.HEAP,
        table.columns().size());
  }

  private static void relation(Rows rows, PgRelation relation) {
    Entry entry = relation.entry();
    SystemRow row =
        rows.add(
            "oid relname relnamespace relowner relkind relpersistence",
            relation.oid(),
            relation.name(),
            Oids.of(entry.namespace()),
            PgRoles.owner(RollUp.whole(rows.schema().catalog(), entry)),
            kind(relation),
            rows.schema().isTemporary(entry)
                ? "t"
                : entry.flags().contains(Entry.Flag.UNLOGGED) ? "u" : "p");
    Table table = relation.table();
    Index index = relation.index();
    if (table != null) {
      storage(rows, row, table, index == null ? table.space() : index.space());
    }
    if (index != null) {
      Map<String, String> options = index.declaredOptions(requireNonNull(table));
      options.putAll(entry.hints().of(Entry.part(index)));
      row.set("relam", AccessMethods.oid(index))
          .set("relfilenode", relation.oid())
          .set("relnatts", index.searchedParts() + index.shape().included().size())
          .set("reloptions", options(options));
      return;
    }
    row.set("relnatts", AttributeRows.count(entry.definition()))
        .set("reltype", entry.kind().isType() ? Oids.ofType(entry.id()) : 0)
        .set("relhasrules", entry.query() != null)
        .set("relacl", rows.needs("relacl") ? PgRoles.acl(entry) : null);
    if (table != null) {
      table(rows, row, entry, table);
    } else if (entry.definition() instanceof View view) {
      row.set("reloptions", options(view))
          .set("relhastriggers", !rows.schema().catalog().triggers(view.id()).isEmpty());
    } else if (entry.kind() == EntryKind.SEQUENCE) {
      row.set("relfilenode", relation.oid()).set("reltuples", 1).set("relpages", 1);
    }
  }

  private static void storage(Rows rows, SystemRow row, Table table, Space space) {
    if (rows.needs("reltuples")) {
      row.set("reltuples", rows.context().rowCount(table));
    }
    if (rows.needs("relpages")) {
      row.set("relpages", Math.ceilDiv(rows.context().sizes().bytes(space), PAGE_BYTES));
    }
  }

  private static void table(Rows rows, SystemRow row, Entry entry, Table table) {
    row.set("relam", AccessMethods.HEAP)
        .set("relrowsecurity", entry.flags().contains(Entry.Flag.ROW_SECURITY))
        .set("relforcerowsecurity", entry.flags().contains(Entry.Flag.FORCE_ROW_SECURITY))
        .set("relfilenode", Oids.of(entry))
        .set("relreplident", String.valueOf(ReplicaIdentity.of(entry).kind()))
        .set("relchecks", table.checks().size())
        .set("relhasindex", !table.indexes().isEmpty())
        .set("relispopulated", !entry.flags().contains(Entry.Flag.UNPOPULATED));
    Map<String, String> options = new LinkedHashMap<>();
    Table state = RollUp.stateOf(rows.schema().catalog(), entry);
    TimeSeries series = (state == null ? table : state).series();
    if (series != null) {
      if (state == null) {
        options.put("timeseries", table.columns().get(table.timeColumn()).name());
      } else {
        options.put("continuous", "true");
        options.put("state", rows.schema().qualifiedName(rows.schema().entry(state.id())));
      }
      options.putAll(series.options(table));
      List<PinAccess.Range> pins =
          rows.needs("reloptions")
              ? rows.context().pins().list(state == null ? table : state)
              : List.of();
      if (!pins.isEmpty() && rows.context().rights().allows(entry, Privilege.SELECT)) {
        options.put("pins", PinsOption.text(pins));
      }
    }
    options.putAll(table.engineOption());
    if (table.distribution() instanceof Distribution(int column)) {
      options.put(
          column < 0 ? "replicated" : "distribute_by",
          column < 0 ? "true" : table.columns().get(column).name());
    }
    if (table.space().banded()) {
      options.put("contiguous", "true");
    }
    options.putAll(entry.hints().of(Entry.SELF));
    row.set("reloptions", options(options));
    if (rows.needs("relhastriggers")) {
      // PostgreSQL enforces foreign keys with triggers, so clients look for keys only if this is
      // set.
      row.set(
          "relhastriggers",
          !table.foreignKeys().isEmpty()
              || !rows.schema().referencesTo(table).isEmpty()
              || !rows.context().findSystemRows("pg_trigger", "tgrelid", Oids.of(entry)).isEmpty());
    }
  }

  private static String kind(PgRelation relation) {
    return relation.index() != null
        ? "i"
        : switch (relation.entry().kind()) {
          case VIEW -> "v";
          case MATERIALIZED_VIEW -> "m";
          case SEQUENCE -> "S";
          case COMPOSITE -> "c";
          default -> "r";
        };
  }

  private static @Nullable List<String> options(View view) {
    Map<String, String> options = new LinkedHashMap<>();
    if (view.securityBarrier()) {
      options.put("security_barrier", "true");
    }
    if (view.securityInvoker()) {
      options.put("security_invoker", "true");
    }
    if (view.checkOption() != View.CheckOption.NONE) {
      options.put("check_option", view.checkOption().name().toLowerCase(Locale.ROOT));
    }
    return options(options);
  }

  private static @Nullable List<String> options(Map<String, String> options) {
    return options.isEmpty()
        ? null
        : options.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
  }

  private static void sequence(Rows rows, Entry entry) {
    if (entry.definition() instanceof Sequence s) {
      rows.add(
          "seqrelid seqtypid seqstart seqincrement seqmax seqmin seqcache seqcycle",
          Oids.of(entry),
          PgType.of(s.type()).oid(),
          s.start(),
          s.increment(),
          s.max(),
          s.min(),
          s.cache(),
          s.cycle());
    }
  }
}
