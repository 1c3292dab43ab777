package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.txn.WriteSet;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes one statement's updates and deletions of a parent to the descendants that hold the rows.
/// Its rows have the parent's columns.
final class DescendantWriter {
  /// The writer of the row that was selected or inserted last.
  TableWriter current;

  private final StatementContext context;
  private final TableWriter parent;
  private final List<Integer> assigned;

  /// The position in the current descendant of each of the parent's columns.
  private int[] positions = {};

  DescendantWriter(StatementContext context, TableWriter parent, List<Integer> assigned) {
    this.context = context;
    this.parent = parent;
    this.assigned = assigned;
    current = parent;
  }

  /// Finds the writer of a row, and returns whether it is a descendant's.
  boolean select(byte[] key) {
    int space = Keys.spaceId(key);
    if (space == parent.table.space().id()) {
      current = parent;
    } else if (space != current.table.space().id()) {
      Table table = context.schema().catalog().partitions().inSpace(space);
      current = TableWriter.of(context, table);
      positions =
          parent.table.columns().stream().mapToInt(c -> table.columnIndex(c.name())).toArray();
      Triggers triggers = current.triggers();
      if (triggers != null) {
        triggers.beginBelow(table.positionsOf(parent.table).apply(assigned));
      }
    }
    return current != parent;
  }

  boolean update(byte[] key, @Nullable Object[] row, @Nullable Consumer<@Nullable Object[]> guard) {
    current.requireIdentity(Event.UPDATE);
    WriteSet.Node node = current.claim(key, WriteSet.WRITE);
    if (node == null) {
      return false;
    }
    Object[] old = requireNonNull(current.read(node));
    @Nullable Object[] own = old.clone();
    for (int i = 0; i < row.length; i++) {
      boolean takesDefault =
          row[i] == Column.DEFAULT && parent.table.columns().get(i).generatedSql() == null;
      if (row[i] != TableWriter.KEPT) {
        own[positions[i]] = takesDefault ? parent.defaultOf(i) : row[i];
      }
    }
    current.skipped =
        !current.change(
            node, old, own, guard == null ? null : stored -> guard.accept(shared(stored)), null);
    if (current.skipped) {
      return false;
    }
    System.arraycopy(shared(own), 0, row, 0, row.length);
    collect(Event.UPDATE, old, row);
    context.writes().report(parent.table, row);
    return true;
  }

  boolean delete(byte[] key) {
    current.requireIdentity(Event.DELETE);
    WriteSet.Node node = current.claim(key, WriteSet.WRITE | WriteSet.REMOVE);
    if (node == null) {
      return false;
    }
    Object[] old = requireNonNull(current.read(node));
    current.skipped = !current.remove(node, old);
    if (!current.skipped) {
      collect(Event.DELETE, old, null);
    }
    return !current.skipped;
  }

  private @Nullable Object[] shared(@Nullable Object[] own) {
    @Nullable Object[] row = new Object[positions.length];
    Arrays.setAll(row, i -> own[positions[i]]);
    return row;
  }

  private void collect(Event event, Object[] old, @Nullable Object @Nullable [] row) {
    Triggers triggers = parent.triggers();
    if (triggers != null && triggers.keepsRows(event)) {
      triggers.queue(event, List.of(), shared(old), row);
    }
  }
}
