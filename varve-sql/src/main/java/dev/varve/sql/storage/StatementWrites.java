package dev.varve.sql.storage;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.txn.LockMode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The state of a statement that changes or locks rows: its writers, and how they treat conflicts
/// and report rows. A plain query has none.
///
/// @threads the context's
@NullMarked
public final class StatementWrites {

  /// What follows at `READ COMMITTED` when a row that was just locked is newer than the snapshot.
  public enum OnChange {
    /// The statement becomes [stale][StatementContext#isStale].
    RESTART,
    /// `RowChanged` is thrown, unless the row may have moved.
    REPORT,
    /// Nothing, because the caller has the latest values.
    ACCEPT
  }

  public OnChange onChange = OnChange.RESTART;

  /// Whether the latest version of a changed row is being tested.
  public boolean rechecking;

  /// The last column whose sequence a caller was allowed to use, which spares later rows the check.
  @Nullable Column numbered;

  @Nullable Caller numberedBy;

  /// Tests by table id and name whether the statement assigns a column. Errors may show its value.
  BiPredicate<Integer, String> assigns = (_, _) -> false;

  private final StatementContext context;
  private final List<StatementWriter> writers = new ArrayList<>(1);

  /// The numbers of the statements that this one's routines ran, counted from its own.
  private @Nullable BitSet nestedStatements;

  private boolean hasSeveralChanges;
  private @Nullable BiConsumer<Table, @Nullable Object[]> rowListener;
  private byte @Nullable [] lastKey;
  private byte @Nullable [] lastRow;

  StatementWrites(StatementContext context) {
    this.context = context;
  }

  /// Returns the statement's writer for a table, or null.
  public @Nullable StatementWriter findWriter(Table table) {
    for (int i = 0; i < writers.size(); i++) {
      if (writers.get(i).table() == table) {
        return writers.get(i);
      }
    }
    return null;
  }

  /// Locks a table for changes, and adds the statement's writer for it.
  public <W extends StatementWriter> W addWriter(Table table, Function<TableRows, W> factory) {
    SqlTransaction transaction = context.transaction;
    if (context.isNested()) {
      transaction.nesting().requireUnscanned(table);
    }
    W writer = factory.apply(transaction.rows(table, context.schema(), LockMode.ROW_EXCLUSIVE));
    writers.add(writer);
    return writer;
  }

  boolean hasWriters() {
    return !writers.isEmpty();
  }

  boolean changes(Table table) {
    return writers.stream().anyMatch(writer -> writer.table().id() == table.id());
  }

  boolean hasDeferred() {
    return writers.stream().anyMatch(StatementWriter::hasDeferred);
  }

  boolean hasTriggers() {
    return writers.stream().anyMatch(StatementWriter::hasTriggers);
  }

  /// Runs the referential actions, and then the checks that wait for the statement's end.
  void settle() {
    for (boolean more = true; more; ) {
      more = false;
      for (int i = 0; i < writers.size(); i++) {
        more |= writers.get(i).runDeferred();
      }
    }
    for (int i = 0; i < writers.size(); i++) {
      writers.get(i).checkDeferred();
    }
  }

  /// Keeps a row that was read by its key for [#lastRead].
  void noteRead(byte[] key, byte[] stored) {
    lastKey = key;
    lastRow = stored;
  }

  /// Returns the stored row that was just read with this key, or else null. It saves a writer that
  /// has found the row unchanged from reading it again.
  public byte @Nullable [] lastRead(byte[] key) {
    return key == lastKey && onChange == OnChange.REPORT && context.tuning().allows(Shortcut.STEPS)
        ? lastRow
        : null;
  }

  /// Returns whether a routine of this statement ran the one with a number.
  public boolean ran(int number) {
    return nestedStatements != null
        && number > context.statement
        && nestedStatements.get(number - context.statement);
  }

  /// Notes that its routines ran the statements from one number up to another.
  void noteNested(int from, int to) {
    nestedStatements = nestedStatements != null ? nestedStatements : new BitSet();
    nestedStatements.set(from - context.statement, to - context.statement);
  }

  /// Returns whether [#onRow] has a listener.
  public boolean reportsRows() {
    return rowListener != null;
  }

  /// Passes a row to the listener of [#onRow].
  public void report(Table table, @Nullable Object[] row) {
    if (rowListener != null) {
      context.pieces().loadAll(row);
      rowListener.accept(table, row);
    }
  }

  /// Reports each row that the statement inserts or updates directly.
  public void onRow(BiConsumer<Table, @Nullable Object[]> listener) {
    rowListener = listener;
  }

  /// Sets the test, by table id and name, for the columns that the statement assigns.
  public void assigns(BiPredicate<Integer, String> test) {
    assigns = test;
  }

  /// Announces changes in `WITH`, so that foreign keys are checked only at the statement's end.
  public void expectSeveralChanges() {
    hasSeveralChanges = true;
  }

  /// Returns whether [#expectSeveralChanges] was called.
  public boolean hasSeveralChanges() {
    return hasSeveralChanges;
  }

  /// Makes changes that are not reported to [#onRow].
  public void unreported(Runnable changes) {
    BiConsumer<Table, @Nullable Object[]> listener = rowListener;
    rowListener = null;
    changes.run();
    rowListener = listener;
  }
}
