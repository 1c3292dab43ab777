package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Acl;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.function.LargeObjects;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// The views of privileges in `information_schema`, and the tables of large objects.
final class PrivilegeRows {
  /// Adds one view's row for an entry, with the columns that name the object.
  private interface Namer {
    SystemRow add(Rows rows, Entry entry, Privilege privilege);
  }

  private PrivilegeRows() {}

  static void addTo(SystemCatalog catalog) {
    add(
        catalog,
        "table",
        EnumSet.of(Securable.TABLE),
        (rows, entry, privilege) ->
            named(rows, "table", entry).set("with_hierarchy", word(privilege == Privilege.SELECT)));
    add(catalog, "udt", EnumSet.of(Securable.TYPE), (rows, entry, _) -> named(rows, "udt", entry));
    add(
        catalog,
        "usage",
        EnumSet.of(Securable.TYPE, Securable.SEQUENCE),
        (rows, entry, _) -> named(rows, "object", entry).set("object_type", entry.kind().name()));
    add(
        catalog,
        "routine",
        EnumSet.of(Securable.FUNCTION),
        (rows, entry, _) ->
            named(rows, "routine", entry)
                .set("specific_catalog", rows.schema().database().name())
                .set("specific_schema", rows.schema().namespace(entry).name())
                .set("specific_name", entry.name() + "_" + Oids.of(entry)));
    catalog.perEntry(
        "information_schema.column_privileges", (rows, entry) -> columns(rows, entry, true));
    catalog.perEntry(
        "information_schema.role_column_grants", (rows, entry) -> columns(rows, entry, false));
    largeObjects(
        catalog,
        "pg_largeobject_metadata",
        (rows, header) -> {
          Grants grants = header.grants();
          rows.add(
              "oid lomowner lomacl",
              header.oid(),
              Role.oid(grants.ownerName()),
              PgRoles.acl(grants));
        });
    largeObjects(catalog, "pg_largeobject", PrivilegeRows::pages);
    catalog.live(
        "pg_description",
        rows ->
            rows.context()
                .session()
                .largeObjects()
                .commented()
                .forEachRemaining(
                    header ->
                        rows.add(
                            "objoid classoid description",
                            header.oid(),
                            SystemTable.named("pg_largeobject").oid(),
                            header.comment())));
  }

  private static void add(SystemCatalog catalog, String noun, Set<Securable> kinds, Namer namer) {
    for (boolean withPublic : List.of(true, false)) {
      catalog.perEntry(
          "information_schema." + (withPublic ? noun + "_privileges" : "role_" + noun + "_grants"),
          (rows, entry) -> {
            Securable kind = Securable.of(entry.kind());
            if (kinds.contains(kind) && isListed(noun, entry.kind())) {
              Set<Privilege> listed =
                  noun.equals("usage") ? Set.of(Privilege.USAGE) : kind.possible();
              grants(
                  rows,
                  entry.grants(),
                  entry.grants().effective(kind),
                  listed,
                  withPublic,
                  privilege -> namer.add(rows, entry, privilege));
            }
          });
    }
  }

  private static boolean isListed(String noun, EntryKind kind) {
    return switch (noun) {
      case "table" -> kind != EntryKind.MATERIALIZED_VIEW;
      case "udt" -> kind == EntryKind.COMPOSITE;
      case "usage" -> kind == EntryKind.DOMAIN || kind == EntryKind.SEQUENCE;
      default -> "pg_proc".equals(Oids.catalogOf(kind));
    };
  }

  private static SystemRow named(Rows rows, String prefix, Entry entry) {
    return rows.add(
        prefix + "_catalog " + prefix + "_schema " + prefix + "_name",
        rows.schema().database().name(),
        rows.schema().namespace(entry).name(),
        entry.name());
  }

  private static void columns(Rows rows, Entry entry, boolean withPublic) {
    if (entry.kind() == EntryKind.TABLE || entry.kind() == EntryKind.VIEW) {
      for (Column column : entry.definition().columns()) {
        Acl list = entry.grants().effective(Securable.TABLE);
        for (Acl.Item item : entry.grants().of(column).items()) {
          list = list.plus(item);
        }
        grants(
            rows,
            entry.grants(),
            list,
            Securable.COLUMN.possible(),
            withPublic,
            _ -> named(rows, "table", entry).set("column_name", column.name()));
      }
    }
  }

  /// Adds a row for each privilege that the reader has granted or holds.
  private static void grants(
      Rows rows,
      Grants grants,
      Acl list,
      Set<Privilege> listed,
      boolean withPublic,
      Function<Privilege, SystemRow> row) {
    for (Acl.Item item : grants.named(list).items()) {
      boolean everyone = item.grantee().equals(Grants.PUBLIC);
      if (!(everyone && withPublic)
          && !RoleRows.isEnabled(rows, item.grantor())
          && !RoleRows.isEnabled(rows, item.grantee())) {
        continue;
      }
      boolean owns = rows.context().rights().actsFor(item.grantee(), grants.ownerName());
      for (Privilege privilege : new TreeSet<>(item.privileges())) {
        // The standard has no MAINTAIN.
        if (listed.contains(privilege) && privilege != Privilege.MAINTAIN) {
          row.apply(privilege)
              .set("grantor", item.grantor())
              .set("grantee", everyone ? "PUBLIC" : item.grantee())
              .set("privilege_type", privilege.name())
              .set("is_grantable", word(owns || item.grantable().contains(privilege)));
        }
      }
    }
  }

  private static String word(boolean value) {
    return value ? "YES" : "NO";
  }

  private static void largeObjects(
      SystemCatalog catalog, String table, BiConsumer<Rows, LargeObjects.Header> source) {
    catalog.live(
        table,
        rows -> {
          RoleRows.requireReadable(rows, table);
          rows.context()
              .session()
              .largeObjects()
              .all()
              .forEachRemaining(
                  header -> {
                    rows.context().charge(128);
                    source.accept(rows, header);
                  });
        });
  }

  private static void pages(Rows rows, LargeObjects.Header header) {
    LargeObjects objects = rows.context().session().largeObjects();
    for (long offset = 0; offset < header.size(); offset += LargeObjects.PAGE_BYTES) {
      int length =
          rows.needs("data") ? (int) Math.min(LargeObjects.PAGE_BYTES, header.size() - offset) : 0;
      rows.context().charge(128L + length);
      rows.add(
          "loid pageno data",
          header.oid(),
          offset / LargeObjects.PAGE_BYTES,
          objects.read(header.oid(), offset, length));
    }
  }
}
