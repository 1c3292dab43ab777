package dev.varve.sync.subscription;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.write.TableWriter;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds a row by the values of some columns, through the index that covers most of them.
final class RowFinder {
  /// A stored row, with the columns of the table that was searched.
  record Found(byte[] key, @Nullable Object[] row) {}

  private final StatementContext context;
  private final Table table;
  private final List<Integer> known;
  private final @Nullable Object[] wanted;

  /// @param known the positions at which `wanted` has a value, which may be null
  RowFinder(StatementContext context, Table table, List<Integer> known, @Nullable Object[] wanted) {
    this.context = context;
    this.table = table;
    this.known = known;
    this.wanted = wanted;
  }

  /// Returns the first match, or null.
  @Nullable Found find() {
    if (table.isPartitioned()) {
      return inPartitions();
    }
    Index best = null;
    long highest = 0;
    for (Index index : table.accessPaths()) {
      long score = highest == Long.MAX_VALUE ? 0 : score(index);
      if (score > highest) {
        best = index;
        highest = score;
      }
    }
    int[] columns = table.allColumns();
    try (RowCursor rows =
        best == null
            ? context.reads().scan(table, columns)
            : context
                .reads()
                .scan(
                    table,
                    best,
                    IndexRange.equalTo(Keys.pick(wanted, best.columns().subList(0, covered(best)))),
                    false,
                    columns)) {
      rows.withReferences();
      while (rows.next()) {
        @Nullable Object[] row = rows.row();
        context.pieces().stream(table, row);
        if (!TableRows.differ(wanted, row, known)) {
          return new Found(rows.key(), row);
        }
      }
    }
    return null;
  }

  private int covered(Index index) {
    int count = 0;
    while (count < index.columns().size() && known.contains(index.columns().get(count))) {
      count++;
    }
    return count;
  }

  /// A whole unique key is best. Among the others, the index with the fewest matches is.
  private long score(Index index) {
    int covered = index.isOrdered() && index.shape().predicate() == null ? covered(index) : 0;
    if (covered == 0) {
      return 0;
    }
    List<Integer> leading = index.columns().subList(0, covered);
    if (index.unique() && covered == index.columns().size() && !Keys.hasNull(wanted, leading)) {
      return Long.MAX_VALUE;
    }
    return Long.MAX_VALUE
        - 1
        - context.reads().estimate(table, index, IndexRange.equalTo(Keys.pick(wanted, leading)));
  }

  /// Searches all partitions, unless the values decide the partition key.
  private @Nullable Found inPartitions() {
    Partitions partitions = context.schema().catalog().partitions();
    boolean decided =
        known.size() == wanted.length
            || requireNonNull(table.partitionKey()).parts().stream()
                .allMatch(part -> part.sql() == null && known.contains(part.position(table)));
    if (decided) {
      Table partition =
          partitions
              .map(table)
              .find(
                  requireNonNull(TableWriter.of(context, table).rows.rules.partitionKeys)
                      .of(context, table, wanted));
      return partition == null ? null : in(partition);
    }
    return partitions.leaves(table).stream()
        .map(this::in)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private @Nullable Found in(Table partition) {
    List<Integer> all = IntStream.of(table.allColumns()).boxed().toList();
    var _ = TableWriter.of(context, partition); // Locks it.
    Found found =
        new RowFinder(
                context,
                partition,
                partition.positionsOf(table).apply(known),
                Keys.pick(wanted, table.positionsOf(partition).apply(all)))
            .find();
    return found == null
        ? null
        : new Found(found.key, Keys.pick(found.row, partition.positionsOf(table).apply(all)));
  }
}
