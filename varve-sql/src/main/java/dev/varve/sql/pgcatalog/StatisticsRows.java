package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.RowSecurity;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.statistics.ColumnStatistics;
import dev.varve.sql.storage.statistics.TableStatistics;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of `pg_stats`, for the columns that the reader may select. Reading them gathers the
/// statistics that are missing or outdated.
final class StatisticsRows {
  private StatisticsRows() {}

  static void addTo(SystemCatalog catalog) {
    catalog.perEntry("pg_stats", StatisticsRows::add);
  }

  private static void add(Rows rows, Entry entry) {
    Rights rights = rows.context().rights();
    String user = rows.context().caller().user();
    if (!(entry.definition() instanceof Table table)
        || RollUp.of(table) != null
        || !rows.accepts("tablename", table.name())
        || new RowSecurity(rights).restricts(entry)) {
      return;
    }
    List<Column> readable =
        table.columns().stream()
            .filter(
                c ->
                    rights.allows(entry, Privilege.SELECT)
                        || rights.allows(user, entry, c, Privilege.SELECT))
            .toList();
    TableStatistics all =
        readable.isEmpty() ? null : TableStatistics.current(rows.context(), table);
    for (Column column : readable) {
      ColumnStatistics found = all == null ? null : all.of(column);
      if (found != null) {
        rows.add(
            "schemaname tablename attname inherited null_frac avg_width n_distinct"
                + " most_common_vals most_common_freqs histogram_bounds correlation",
            rows.schema().namespace(entry).name(),
            table.name(),
            column.name(),
            false,
            real(found.nullShare()),
            found.width(),
            real(found.distinct()),
            texts(rows, found.common(), column.type()),
            found.common().isEmpty()
                ? null
                : found.frequencies().stream().map(StatisticsRows::real).toList(),
            texts(rows, found.histogram(), column.type()),
            real(found.correlation()));
      }
    }
  }

  private static double real(double value) {
    return (float) value;
  }

  private static @Nullable List<String> texts(Rows rows, List<Object> values, SqlType type) {
    return values.isEmpty()
        ? null
        : values.stream().map(value -> Values.output(value, type, rows.context())).toList();
  }
}
