package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.type.time.Zone;
import dev.varve.sql.type.time.ZoneAbbreviations;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Locale;
import java.util.TreeSet;

/// The rows that describe the database as a whole.
final class DatabaseRows {
  private static final long DEFAULT_TABLESPACE = 1663;
  private static final int UTF8 = 6;

  private DatabaseRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.live(
        "pg_database",
        rows ->
            DatabaseSettings.all(rows.schema().catalog()).forEach(each -> database(rows, each)));
    catalog.fixed(
        "pg_tablespace",
        rows ->
            rows.add("oid spcname spcowner", DEFAULT_TABLESPACE, "pg_default", PgRoles.DEFAULT));

    catalog.live("pg_timezone_names", DatabaseRows::zones);
    catalog.live("pg_timezone_abbrevs", DatabaseRows::abbreviations);
  }

  private static void abbreviations(Rows rows) {
    for (String name : ZoneAbbreviations.names()) {
      Zone zone = Zone.abbreviated(name, rows.context().zone());
      if (zone != null) {
        rows.add(
            "abbrev utc_offset is_dst",
            name.toUpperCase(Locale.ROOT),
            Duration.ofSeconds(zone.offsetAt(rows.context().now().getEpochSecond())),
            !ZoneAbbreviations.isStandard(name));
      }
    }
  }

  private static void zones(Rows rows) {
    Instant now = rows.context().now();
    for (String name : new TreeSet<>(ZoneId.getAvailableZoneIds())) {
      Zone zone = Zone.find(name);
      if (zone != null) {
        rows.add(
            "name abbrev utc_offset is_dst",
            name,
            rows.needs("abbrev") ? zone.abbreviationAt(now.getEpochSecond()) : null,
            Duration.ofSeconds(zone.offsetAt(now.getEpochSecond())),
            ZoneId.of(name).getRules().isDaylightSavings(now));
      }
    }
  }

  private static void database(Rows rows, Entry entry) {
    rows.add(
        "oid datname datdba encoding datlocprovider datallowconn datconnlimit dattablespace"
            + " datcollate datctype datistemplate datacl",
        Oids.of(entry),
        entry.name(),
        PgRoles.owner(entry),
        UTF8,
        "c",
        true,
        -1,
        DEFAULT_TABLESPACE,
        "C",
        "C",
        entry.flags().contains(Entry.Flag.TEMPLATE),
        PgRoles.acl(entry));
  }
}
