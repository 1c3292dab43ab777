package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.borrow.Borrowing;
import dev.varve.sql.storage.borrow.EntryForm;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The tables that a transaction has created as [borrowing][Borrowing] copies of others.
///
/// @threads the transaction's
public final class BorrowedTables implements Participant {
  /// Each further copy of a copy makes reads slower.
  private static final int DEPTH_MAX = 4;

  /// A table and its new, empty copy.
  public record Pair(Table from, Table to) {}

  private final SqlTransaction transaction;
  private final SqlStore store;
  private final List<Borrowing> started = new ArrayList<>();
  private final List<Borrowing> kept = new ArrayList<>();
  private final Set<Space> copies = new HashSet<>();

  private BorrowedTables(SqlTransaction transaction) {
    this.transaction = transaction;
    store = transaction.store;
  }

  /// Returns those of a transaction.
  public static BorrowedTables of(SqlTransaction transaction) {
    return transaction.participant(Role.COPIES) instanceof BorrowedTables known
        ? known
        : transaction.join(Role.COPIES, new BorrowedTables(transaction));
  }

  /// Lets each copy borrow if it can. Returns a context with the same snapshot, from which to read
  /// the other tables; the caller closes it.
  public StatementContext borrow(StatementContext statement, List<Pair> tables) {
    return store.committer.computeSerially(() -> {
      store.committer.awaitStored();
      // A copy borrows the present state, so the newest snapshot suits the most tables.
      StatementContext snapshot =
          statement.view.schema == store.schema()
              ? transaction.context(0)
              : new StatementContext(transaction, statement.view.retain(), 0);
      try {
        start(tables.stream().filter(pair -> canLend(pair.from, snapshot)).toList());
        return snapshot;
      } catch (RuntimeException | Error e) {
        snapshot.close();
        throw e;
      }
    });
  }

  /// Returns whether a copy has got its rows from [#borrow].
  public boolean contains(Table copy) {
    return copies.contains(copy.space());
  }

  private boolean canLend(Table table, StatementContext snapshot) {
    if (!snapshot.tuning().allows(Shortcut.BORROWED_TABLES)) {

      return false;
    }
    for (Space space : store.withPieces(Set.copyOf(table.spaces()))) {
      SpaceState state = store.find(space);
      if (state == null
          || state.lastCommit > snapshot.view.commit
          || space.engine().isResident()
          || transaction.created(space)
          || transaction.findWrites(space) != null
          || store.staged.of(space) != null
          || store.borrowed.current.depth(space) >= DEPTH_MAX) {
        return false;
      }
    }
    return transaction.state(table.space()).rows > 0
        && table.indexes().stream()
            .allMatch(index -> index.holdsRows() || (index.ready() && form(table, index) != null));
  }

  private @Nullable EntryForm form(Table table, Index index) {
    boolean derived =
        !index.isOrdered() && !index.isInverted() && store.indexKind(index) instanceof DerivedKind;
    return derived ? EntryForm.ROWS : EntryForm.of(table, index);
  }

  private Borrowing borrowIndex(Pair pair, Index from, Index to, WriteBatch adjustments) {
    EntryForm form = requireNonNull(form(pair.from, from));
    if (form.kind() == EntryForm.Kind.ROWS
        && !store
            .latest(from.space())
            .contains(DerivedStorage.key(from.space(), DerivedStorage.ROW_PREFIX))) {
      adjustments.put(
          store.keyspace(to.space().engine()),
          DerivedStorage.key(to.space(), DerivedStorage.ROW_PREFIX),
          Keys.start(pair.from.space()).toByteArray());
    }
    return borrowing(pair, from.space(), to.space(), form);
  }

  private void start(List<Pair> tables) {
    List<Borrowing> added = new ArrayList<>();
    WriteBatch adjustments = new WriteBatch();
    for (Pair pair : tables) {
      added.add(borrowing(pair, pair.from.space(), pair.to.space(), EntryForm.ROWS));
      for (int i = 0; i < pair.from.indexes().size(); i++) {
        Index index = pair.from.indexes().get(i);
        if (!index.holdsRows()) {
          added.add(borrowIndex(pair, index, pair.to.indexes().get(i), adjustments));
        }
      }
      SpaceState from = transaction.state(pair.from.space());
      SpaceState to = transaction.state(pair.to.space());
      to.rows = from.rows;
      to.lastRowId.set(from.lastRowId.get());
      copies.add(to.space);
      if (store.hasPieces(from.space)) {
        SpaceState source = store.open(PieceReference.spaceOf(from.space));
        SpaceState copy = store.open(PieceReference.spaceOf(to.space));
        copy.lastRowId.set(source.lastRowId.get());
        added.add(borrowing(pair, source.space, copy.space, EntryForm.ROWS));
      }
      if (from.space.columnar()) {
        adjustSegments(from, to, adjustments);
      }
    }
    if (!added.isEmpty()) {

      started.addAll(added);
      store.borrowed.start(added);
      kept.addAll(added);
    }
    if (!adjustments.isEmpty()) {
      store.committer.write(adjustments);
    }
  }

  /// Records a column table's size, and leaves out the segments that are still being written.
  private void adjustSegments(SpaceState from, SpaceState to, WriteBatch batch) {
    SeriesView source = new SeriesView(store.columns, from.space, from.latest(), false);
    SeriesView copy = new SeriesView(store.columns, to.space, to.keyspace, false);
    batch.put(to.keyspace, copy.sizeKey, source.sizeValue(source.size(), copy.sizeKey));
    for (long unfinished : SegmentUploads.pending(store.catalog().keyspace, from.space)) {
      batch.deleteRange(to.keyspace, copy.partKeys(unfinished));
    }
  }

  private Borrowing borrowing(Pair pair, Space from, Space to, EntryForm form) {
    return new Borrowing(
        new Borrowing.Side(from, pair.from.space().id()),
        new Borrowing.Side(to, pair.to.space().id()),
        store.nextId(),
        form);
  }

  @Override
  public long[] mark(Point point) {
    return new long[] {kept.size()};
  }

  @Override
  public void rollBack(long[] mark, int statement, boolean releasesLocks) {
    kept.subList(mark.length == 0 ? 0 : (int) mark[0], kept.size()).clear();
  }

  @Override
  public void save(Consumer<byte[]> pieces) {
    if (!kept.isEmpty()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot prepare a transaction that has copied a template");
    }
  }

  @Override
  public void addRecords(WriteBatch batch) {
    kept.forEach(each -> store.borrowed.adopt(batch, each.copy));
  }

  @Override
  public void close() {
    store.borrowed.ended(started.stream().map(each -> each.copy).toList());
  }
}
