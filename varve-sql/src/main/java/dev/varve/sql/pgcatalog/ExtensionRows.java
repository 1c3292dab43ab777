package dev.varve.sql.pgcatalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.InstalledExtension;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rows of `pg_extension`, of the lists of available extensions, and of extensions' types.
final class ExtensionRows {
  /// The identifier of `plpgsql`, which tools know as built in because it is below 16384.
  private static final long PLPGSQL = 13_999;

  private ExtensionRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.live("pg_extension", rows -> installed(rows).forEach(kind -> extension(rows, kind)));
    catalog.live("pg_description", rows -> installed(rows).forEach(kind -> comment(rows, kind)));
    catalog.live("pg_depend", rows -> installed(rows).forEach(kind -> dependencies(rows, kind)));
    catalog.live(
        "pg_available_extensions",
        rows ->
            Stream.of(ExtensionKind.values())
                .forEach(
                    kind ->
                        rows.add(
                            "name default_version installed_version comment",
                            kind.sqlName(),
                            kind.version(),
                            isInstalled(rows, kind) ? kind.version() : null,
                            kind.description())));
    catalog.live(
        "pg_available_extension_versions",
        rows ->
            Stream.of(ExtensionKind.values())
                .forEach(
                    kind ->
                        rows.add(
                            "name version installed superuser trusted relocatable comment",
                            kind.sqlName(),
                            kind.version(),
                            isInstalled(rows, kind),
                            true,
                            true,
                            kind != ExtensionKind.PLPGSQL,
                            kind.description())));
  }

  private static @Nullable Entry entry(Rows rows, ExtensionKind kind) {
    return kind.find(rows.schema());
  }

  private static boolean isInstalled(Rows rows, ExtensionKind kind) {
    return kind == ExtensionKind.PLPGSQL || entry(rows, kind) != null;
  }

  private static Stream<ExtensionKind> installed(Rows rows) {
    return Stream.of(ExtensionKind.values()).filter(kind -> isInstalled(rows, kind));
  }

  private static long oid(Rows rows, ExtensionKind kind) {
    return kind == ExtensionKind.PLPGSQL
        ? PLPGSQL
        : Oids.of(requireNonNull(entry(rows, kind)).id());
  }

  private static long catalog(String name) {
    return SystemTable.named(name).oid();
  }

  private static void extension(Rows rows, ExtensionKind kind) {
    Entry entry = entry(rows, kind);
    SystemRow row =
        rows.add(
            "oid extname extowner extnamespace extrelocatable extversion",
            oid(rows, kind),
            kind.sqlName(),
            entry == null ? PgRoles.DEFAULT : PgRoles.owner(entry),
            Oids.of(kind.home(rows.schema()).id()),
            kind != ExtensionKind.PLPGSQL,
            kind.version());
    for (Entry member : InstalledExtension.membersOf(rows.schema(), entry)) {
      // A dump then has the rows that users have added to spatial_ref_sys.
      if (kind == ExtensionKind.POSTGIS && member.kind() == EntryKind.TABLE) {
        row.set("extconfig", List.of(Oids.of(member)))
            .set("extcondition", List.of("WHERE NOT _postgis_is_epsg(srid)"));
      }
    }
  }

  private static void comment(Rows rows, ExtensionKind kind) {
    Entry entry = entry(rows, kind);
    String text = entry == null ? kind.description() : entry.comments().get(Entry.SELF);
    if (text != null) {
      rows.add("objoid classoid description", oid(rows, kind), catalog("pg_extension"), text);
    }
  }

  private static void dependencies(Rows rows, ExtensionKind kind) {
    String columns = "classid objid refclassid refobjid deptype";
    long own = catalog("pg_extension");
    Namespace home = kind.home(rows.schema());
    if (!home.isSystem()) {
      rows.add(columns, own, oid(rows, kind), catalog("pg_namespace"), Oids.of(home.id()), "n");
    }
    for (Entry member : InstalledExtension.membersOf(rows.schema(), entry(rows, kind))) {
      rows.add(
          columns,
          catalog(requireNonNull(Oids.catalogOf(member.kind()))),
          Oids.of(member),
          own,
          oid(rows, kind),
          "e");
    }
    if (kind == ExtensionKind.EARTHDISTANCE && isInstalled(rows, ExtensionKind.CUBE)) {
      rows.add(columns, own, oid(rows, kind), own, oid(rows, ExtensionKind.CUBE), "n");
    }
    for (PgType type : TypeRows.OF_EXTENSIONS) {
      if (ExtensionKind.of(type.type()) == kind) {
        rows.add(columns, catalog("pg_type"), type.oid(), own, oid(rows, kind), "e");
      }
    }
  }
}
