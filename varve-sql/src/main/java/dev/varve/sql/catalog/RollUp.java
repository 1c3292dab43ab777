package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Marks a time series as the *state* of a roll-up: the partial aggregates from which a
/// materialized view computes its rows. The view's own table stays empty.
///
/// @param view the id of the materialized view
/// @param source the id of the time series that it summarizes, directly or through other roll-ups
/// @param finer the id of the state of the roll-up that its query reads, or 0 if it reads the
///   source
public record RollUp(int view, int source, int finer) {

  /// Returns the id of the table whose expired rows the roll-up keeps counting.
  public int input() {
    return finer != 0 ? finer : source;
  }

  /// Returns the mark of a state table, or null for any other table.
  public static @Nullable RollUp of(Table table) {
    return table.series() == null ? null : table.series().rollUp();
  }

  static @Nullable RollUp of(Entry entry) {
    return entry.definition() instanceof Table table ? of(table) : null;
  }

  /// Returns the view of a state table, and any other entry as it is.
  public static Entry whole(Catalog catalog, Entry entry) {
    RollUp mark = of(entry);
    return mark != null ? requireNonNullElse(catalog.find(mark.view), entry) : entry;
  }

  /// Returns the state table of a roll-up, or null for any other entry.
  public static @Nullable Table stateOf(Catalog catalog, Entry view) {
    for (Table table : view.source() == null ? List.<Table>of() : catalog.timeSeries()) {
      RollUp mark = of(table);
      if (mark != null && mark.view == view.id()) {
        return table;
      }
    }
    return null;
  }

  /// Throws if a statement may not change a table, because it is the state of a roll-up.
  public static void requireOrdinary(Table table) {
    if (of(table) != null) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE,
          Names.quote(table.name()) + " belongs to a roll-up; alter or drop its materialized view");
    }
  }
}
