package dev.varve.sql.storage.verify;

import dev.varve.kv.CorruptionException;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.storage.DerivedKind;
import dev.varve.sql.storage.IndexKeys;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.write.Orphans;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares every index and foreign key with its table's rows, on one snapshot and in constant
/// memory.
///
/// Sequential scans compare sums of 64-bit hashes. Entries are looked up only if the sums differ.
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
    context.streamValuesIf(() -> true);

    for (Table table : context.schema().tablesOfAllDatabases()) {

      try {
        verifier.check(table);
      } catch (SqlException | CorruptionException | IndexOutOfBoundsException e) {
        context.checkCancelled();
        verifier.problems.put(
            "table " + Names.quote(table.name()) + " cannot be checked: " + e.getMessage(), 0L);
      }
    }
    if (verifier.problems.isEmpty()) {
      SequenceColumns.findLags(context).forEach(verifier::reportLag);
    }
    List<String> found =
        verifier.problems.entrySet().stream()
            .map(p -> p.getKey() + (p.getValue() == 0 ? "" : ": " + p.getValue()))
            .toList();
    return new Report(
        context.schema().tablesOfAllDatabases().size(),
        verifier.indexesChecked,
        verifier.rows,
        found,
        verifier.notices);
  }

  /// Explicit values and `setval` can leave a sequence behind, so this is no corruption.
  private void reportLag(SequenceColumns.Lag lag) {
    String sequence = context.schema().qualifiedName(context.schema().entry(lag.sequence().id()));
    notices.add(
        "sequence %s is behind the value %d in column %s of table %s, so it can repeat values; SELECT setval('%s', %d) skips them"
            .formatted(
                Names.quote(lag.sequence().name()),
                lag.value(),
                Names.quote(lag.column()),
                Names.quote(lag.table().name()),
                sequence.replace("'", "''"),
                lag.value()));
  }

  /// Returns nothing for an index that needs a missing plugin, or is outdated.
  private Stream<IndexKeys> checkable(Table table, Index index) {
    if (index.isOutdated()) {
      notices.add(
          "not checked: index "
              + Names.quote(index.name())
              + " has yet to be rebuilt for this release");
      return Stream.empty();
    }
    try {
      if (!index.isOrdered()
          && !index.isInverted()
          && context.indexKind(index) instanceof DerivedKind derived) {
        derived.requireAvailable(index);
      }
      return Stream.of(
          new IndexKeys(
              table,
              index,
              context.transaction().store().compiler(context.schema().homeOf(table))));
    } catch (SqlException e) {
      String subject = index.isOrdered() ? "index " + Names.quote(index.name()) + ": " : "";
      notices.add("not checked: " + subject + e.getMessage());
      return Stream.empty();
    }
  }

  private void check(Table table) {
    if (table.space().columnar()) {
      report(
          table,
          table.series() == null ? Table.COLUMNAR : "timeseries",
          "errors in row order, zone maps or size",
          SeriesVerifier.faults(context, table));
    }
    if (context.transaction().store().hasPieces(table.space())) {
      checkPieces(table);
    }
    List<IndexKeys> indexes =
        table.finishedIndexes().stream().flatMap(index -> checkable(table, index)).toList();
    indexesChecked += indexes.size();
    long[] expected = new long[indexes.size()];
    List<Orphans> references =
        table.foreignKeys().stream()
            .filter(key ->
                key.validity() == Validity.VALID
                    && !context
                        .schema()
                        .table(key.parentId())
                        .index(key.parentIndexId())
                        .isOutdated())
            .map(key -> new Orphans(context, table, key, 0))
            .toList();
    try (RowCursor cursor = context.reads().scan(table, table.allColumns())) {
      for (; cursor.next(); rows++) {
        Object[] row = cursor.row();
        for (int i = 0; i < expected.length; i++) {
          expected[i] += hashEntries(table, indexes.get(i), cursor.key(), row);
          if (indexes.get(i).index.deferral().deferrable() && isRepeated(indexes.get(i), row)) {
            report(table, indexes.get(i).index.name(), "rows with a duplicate key", 1);
          }
        }
        for (Orphans orphans : references) {
          if (orphans.test(row)) {
            report(table, orphans.key.name(), "rows without a parent", 1);
          }
        }
      }
    }
    for (int i = 0; i < expected.length; i++) {
      Index index = indexes.get(i).index;
      if (context.derivedKind(index.kind()) != null) {
        context
            .derived(table, index)
            .verify()
            .forEach((problem, count) -> report(table, index.name(), problem, count));
      } else if (expected[i] != hashStored(index)) {
        countDifferences(table, indexes.get(i));
      }
    }
  }

  /// Compares the keys and lengths of the pieces with the references of the rows.
  private void checkPieces(Table table) {
    int[] columns =
        Arrays.stream(table.allColumns())
            .filter(i -> PieceReference.mayBeIn(table, i) && !table.columns().get(i).isVirtual())
            .toArray();

    Space space = PieceReference.spaceOf(table.space());
    long difference = 0;
    try (RowCursor cursor = context.reads().scan(table, columns).withReferences()) {
      while (cursor.next()) {
        List<@Nullable Object> values = new ArrayList<>(Arrays.asList(cursor.row()));
        if (!table.space().columnar()) {
          // A dropped column may have kept its pieces.
          for (PieceReference any : RowCodec.references(cursor.stored())) {
            if (!values.contains(any) && context.read(space, any.key(space, 0)) != null) {
              values.add(any);
            }
          }
        }
        for (Object value : values) {
          for (int i = 0;
              value instanceof PieceReference reference && i < reference.pieces();
              i++) {
            difference += Keys.hash(reference.length(i), reference.key(space, i));
          }
        }
      }
    }
    try (Entries pieces = context.entries(space, Keys.all(space), false)) {
      while (pieces.next()) {
        context.checkCancelled();
        difference -= Keys.hash(pieces.value().length(), pieces.key());
      }
    }
    if (difference != 0) {
      problems.put(
          "table " + Names.quote(table.name()) + " has missing or stray pieces of large values",
          0L);
    }
  }

  /// The entries of a deferrable key can hold duplicates, but a commit must not leave any.
  private boolean isRepeated(IndexKeys keys, Object[] row) {
    byte[] key = keys.uniqueKey(context, row);
    if (key == null) {
      return false;
    }
    try (Entries entries = context.entries(keys.index.space(), KeyRange.prefix(key), false)) {
      boolean first = entries.next();
      return first && entries.next();
    }
  }

  private long hashEntries(Table table, IndexKeys keys, byte[] rowKey, Object[] row) {
    if (keys.index.primary()) {
      return 1L - match(table, keys, rowKey, row);
    }
    long sum = 0;
    for (byte[] key : keys.entries(context, row, rowKey)) {
      sum += Keys.hash(Keys.hash(1, key), rowKey);
    }
    return sum;
  }

  private long hashStored(Index index) {
    long sum = 0;
    try (Entries entries = context.entries(index.space(), Keys.all(index.space()), false)) {
      while (!index.primary() && entries.next()) {
        sum += Keys.hash(Keys.hash(1, entries.key()), entries.value().toArray());
      }
    }
    return sum;
  }

  private void countDifferences(Table table, IndexKeys keys) {
    Index index = keys.index;
    long stray = 0;
    try (Entries entries = context.view().entries(index.space(), Keys.all(index.space()), false)) {
      while (entries.next()) {
        stray++;
      }
    }
    try (RowCursor cursor = context.reads().scan(table, table.allColumns())) {
      while (cursor.next()) {
        stray -= match(table, keys, cursor.key(), cursor.row());
      }
    }
    report(table, index.name(), "entries that match no row", stray);
  }

  /// Returns how many of a row's entries are in the index.
  private int match(Table table, IndexKeys keys, byte[] rowKey, Object[] row) {
    Index index = keys.index;
    if (index.primary()) {
      return Arrays.equals(rowKey, Keys.of(table, index, row, index.columns())) ? 1 : 0;
    }
    int found = 0;
    for (byte[] key : keys.entries(context, row, rowKey)) {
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
