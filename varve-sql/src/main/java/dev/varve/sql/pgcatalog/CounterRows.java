package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.CounterSequence;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.SystemTable;
import java.util.function.BiConsumer;

/// The rows that describe a [CounterSequence].
final class CounterRows {
  private CounterRows() {}

  static void addTo(SystemCatalog catalog) {
    add(
        catalog,
        "pg_class",
        (rows, counter) ->
            rows.add(
                "oid relname relnamespace relowner relkind relpersistence",
                counter.oid(),
                counter.name(rows.schema()),
                Oids.of(counter.entry().namespace()),
                PgRoles.owner(counter.entry()),
                "S",
                rows.schema().isTemporary(counter.entry())
                    ? "t"
                    : counter.entry().flags().contains(Entry.Flag.UNLOGGED) ? "u" : "p"));
    add(
        catalog,
        "pg_sequence",
        (rows, counter) ->
            rows.add(
                "seqrelid seqtypid seqstart seqincrement seqmax seqmin seqcache seqcycle",
                counter.oid(),
                PgType.of(counter.column().type()).oid(),
                1,
                1,
                Sequence.maxOf(counter.column().type()),
                1,
                1,
                false));
    add(
        catalog,
        "pg_depend",
        (rows, counter) -> {
          long relations = SystemTable.named("pg_class").oid();
          rows.add(
              "classid objid objsubid refclassid refobjid refobjsubid deptype",
              relations,
              counter.oid(),
              0,
              relations,
              Oids.of(counter.entry()),
              counter.column().slot() + 1,
              "i");
        });
  }

  private static void add(
      SystemCatalog catalog, String table, BiConsumer<Rows, CounterSequence> source) {
    catalog.perEntry(
        table,
        (rows, entry) -> {
          CounterSequence counter = CounterSequence.of(entry);
          if (counter != null) {
            source.accept(rows, counter);
          }
        });
  }
}
