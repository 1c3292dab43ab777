package dev.varve.sql.storage;

import dev.varve.kv.CorruptionException;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Compares every index and foreign key with its table's rows, on one snapshot and in constant
/// memory.
public final class TableVerifier {
  /// What was checked, and one sentence for each kind of problem found.
  public record Report(
      int tables, int indexes, long rows, List<String> problems, List<String> notices) {}

  private final StatementContext context;
  private final Map<String, Long> problems = new LinkedHashMap<>();
  private final List<String> notices = new ArrayList<>();
  private long rows;
  private int indexesChecked;

  private TableVerifier(StatementContext context) {
    this.context = context;
  }

  /// Checks all tables.
  public static Report verify(StatementContext context) {
    TableVerifier verifier = new TableVerifier(context);

    for (Table table : context.schema().tables()) {

      try {
        verifier.check(table);
      } catch (SqlException | CorruptionException | IndexOutOfBoundsException e) {
        context.checkCancelled();
        verifier.problems.put(
            "table " + Names.quote(table.name()) + " cannot be checked: " + e.getMessage(), 0L);
      }
    }
    List<String> found =
        verifier.problems.entrySet().stream()
            .map(p -> p.getKey() + (p.getValue() == 0 ? "" : ": " + p.getValue()))
            .toList();
    return new Report(
        context.schema().tables().size(),
        verifier.indexesChecked,
        verifier.rows,
        found,
        verifier.notices);
  }

  private boolean isCheckable(Index index) {
    try {
      if (!index.isOrdered()) {
        context.indexKind(index);
      }
      return true;
    } catch (SqlException e) {
      notices.add("not checked: " + e.getMessage());
      return false;
    }
  }

  private void check(Table table) {
    List<Index> indexes = table.readableIndexes().stream().filter(this::isCheckable).toList();
    indexesChecked += indexes.size();
    long[] matched = new long[indexes.size()];
    try (RowCursor cursor = context.scan(table, table.allColumns())) {
      for (; cursor.next(); rows++) {
        Object[] row = cursor.row();
        for (int i = 0; i < matched.length; i++) {
          matched[i] += match(table, indexes.get(i), cursor.key(), row);
        }
        for (ForeignKey key : table.foreignKeys()) {
          if (ForeignKeys.isOrphan(context, key, row)) {
            report(table, key.name(), "rows without a parent", 1);
          }
        }
      }
    }
    for (int i = 0; i < matched.length; i++) {
      Space space = indexes.get(i).space();
      report(
          table,
          indexes.get(i).name(),
          "entries that match no row",
          context.view.of(space).count(Keys.all(space)) - matched[i]);
    }
  }

  /// Returns how many of a row's entries are in the index.
  private int match(Table table, Index index, byte[] rowKey, Object[] row) {
    if (index.primary()) {
      return Arrays.equals(rowKey, Keys.of(table, index, row, index.columns())) ? 1 : 0;
    }
    int found = 0;
    for (byte[] key : context.transaction.store.entries(table, index, row, rowKey)) {
      if (Arrays.equals(context.read(index.space(), key), rowKey)) {
        found++;
      } else {
        report(table, index.name(), "missing entries", 1);
      }
    }
    return found;
  }

  private void report(Table table, String name, String problem, long count) {
    if (count != 0) {
      problems.merge(
          Names.quote(name) + " on table " + Names.quote(table.name()) + " has " + problem,
          count,
          Long::sum);
    }
  }
}
