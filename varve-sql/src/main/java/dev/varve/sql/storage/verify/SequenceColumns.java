package dev.varve.sql.storage.verify;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.SequenceAccess.Position;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.SequenceCounter;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Compares sequences with the columns that own them or take their defaults from them.
public final class SequenceColumns {
  /// A column that holds a value which its sequence has yet to pass.
  ///
  /// @param value the furthest such value of all the sequence's columns
  public record Lag(Sequence sequence, Table table, String column, long value) {}

  private final StatementContext context;
  private final Map<Integer, Lag> lags = new LinkedHashMap<>();

  private SequenceColumns(StatementContext context) {
    this.context = context;
  }

  /// Finds the sequences that could repeat a stored value, other than those that cycle. It reads
  /// one end of an index, or else the whole column.
  public static List<Lag> findLags(StatementContext context) {
    SequenceColumns columns = new SequenceColumns(context);
    for (Table table : context.schema().tablesOfAllDatabases()) {
      for (Column column : table.columns()) {
        Sequence sequence = columns.sequenceOf(table, column);
        if (sequence != null && !sequence.cycle()) {
          columns.withTablesBelow(table).forEach(each -> columns.compare(sequence, each, column));
        }
      }
    }
    return List.copyOf(columns.lags.values());
  }

  private @Nullable Sequence sequenceOf(Table table, Column column) {
    Entry source = context.schema().catalog().find(column.sequenceId());
    return source != null && source.definition() instanceof Sequence sequence
        ? sequence
        : Sequence.ownedBy(context.schema(), table, column);
  }

  private List<Table> withTablesBelow(Table table) {
    List<Table> tables = new ArrayList<>(context.schema().catalog().partitions().leaves(table));
    tables.addAll(context.schema().descendants(table));
    return tables;
  }

  private void compare(Sequence sequence, Table table, Column column) {
    OptionalLong furthest = furthest(sequence, table, table.columnIndex(column.name()));
    // The position is read after the snapshot, so it covers the values that concurrent rows took.
    SpaceState state = context.transaction().store().find(sequence.space());
    SequenceCounter counter = state == null ? null : state.sequence;
    if (furthest.isEmpty() || counter == null) {
      return;
    }
    Lag known = lags.get(sequence.id());
    Position passed = known == null ? counter.position() : new Position(known.value, true);
    if (SequenceCounter.isAhead(sequence, passed, furthest.getAsLong())) {
      lags.put(sequence.id(), new Lag(sequence, table, column.name(), furthest.getAsLong()));
    }
  }

  private OptionalLong furthest(Sequence sequence, Table table, int column) {
    boolean up = sequence.increment() > 0;
    int[] columns = {column};
    Index index = indexOn(table, column);
    OptionalLong furthest = OptionalLong.empty();
    try (RowCursor rows =
        index == null
            ? context.reads().scan(table, columns)
            : context
                .reads()
                .scan(table, index, IndexRange.ALL, up != index.descending().getFirst(), columns)) {
      while ((index == null || furthest.isEmpty()) && rows.next()) {
        if (rows.row()[0] instanceof Number number
            && isWithin(sequence, number)
            && (furthest.isEmpty() || up == (number.longValue() > furthest.getAsLong()))) {
          furthest = OptionalLong.of(number.longValue());
        }
      }
    }
    return furthest;
  }

  private static @Nullable Index indexOn(Table table, int column) {
    return table.readableIndexes().stream()
        .filter(index -> index.isOrdered() && index.columns().getFirst() == column)
        .findFirst()
        .orElse(null);
  }

  /// The sequence's last value is left out. Applications use it as a marker, and passing it would
  /// end all inserts.
  private static boolean isWithin(Sequence sequence, Number value) {
    int fromMin = Values.compare(value, sequence.min());
    int fromMax = Values.compare(value, sequence.max());
    return sequence.increment() > 0 ? fromMin >= 0 && fromMax < 0 : fromMin > 0 && fromMax <= 0;
  }
}
