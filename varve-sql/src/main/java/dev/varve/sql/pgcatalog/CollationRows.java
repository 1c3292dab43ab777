package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.type.Collation;

/// The rows of `pg_collation`.
final class CollationRows {
  private CollationRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.fixed(
        "pg_collation",
        rows ->
            Collation.builtIn()
                .forEach(
                    each ->
                        add(
                            rows,
                            each,
                            UserCollation.provider(each),
                            Namespace.PG_CATALOG.id(),
                            PgRoles.DEFAULT)));
    catalog.perEntry(
        "pg_collation",
        (rows, entry) -> {
          if (entry.definition() instanceof UserCollation user) {
            add(rows, user.collation(), user.provider(), entry.namespace(), PgRoles.owner(entry));
          }
        });
  }

  private static void add(Rows rows, Collation collation, String provider, int schema, long owner) {
    boolean isDefault = collation.equals(Collation.DEFAULT);
    boolean libc = provider.equals("libc");
    String locale = isDefault ? null : collation.locale();
    rows.add(
        "oid collname collnamespace collowner collprovider collisdeterministic collcollate"
            + " collctype colllocale colliculocale",
        UserCollation.oid(collation),
        collation.name(),
        Oids.of(schema),
        owner,
        isDefault ? "d" : libc ? "c" : provider.substring(0, 1),
        collation.deterministic(),
        libc ? locale : null,
        libc ? locale : null,
        libc ? null : locale,
        provider.equals("icu") ? locale : null);
  }
}
