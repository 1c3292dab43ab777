package dev.varve.sql.storage;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.PieceReference;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// New spaces of a transaction that other transactions fill before it commits. They are stored as
/// having no table, so a rollback or the next opening deletes them.
@NullMarked
public final class PendingSpaces implements Participant {
  private final SqlTransaction transaction;
  private final SqlStore store;
  private final Set<Space> spaces;
  private boolean committed;

  private PendingSpaces(SqlTransaction transaction, Set<Space> spaces) {
    this.transaction = transaction;
    store = transaction.store;
    this.spaces = spaces;
  }

  /// Registers the spaces of a table, once for a transaction.
  public static void start(SqlTransaction transaction, Table table) {
    Set<Space> spaces = new HashSet<>(table.spaces());
    if (PieceReference.isPossibleIn(table.space())) {
      spaces.add(PieceReference.spaceOf(table.space()));
    }
    transaction.join(Role.PENDING_SPACES, new PendingSpaces(transaction, spaces));
    transaction.store.borrowed.startOwnerless(spaces);
  }

  /// The commit itself deletes those that the transaction no longer uses.
  @Override
  public void addRecords(WriteBatch batch) {
    spaces.forEach(space -> store.borrowed.adopt(batch, space));
  }

  @Override
  public void rollBack(long[] mark, int statement, boolean releasesLocks) {}

  @Override
  public CompletableFuture<Void> commit(Supplier<CompletableFuture<Void>> rest) {
    CompletableFuture<Void> durable = rest.get();
    committed = true;
    return durable;
  }

  /// A replicated commit that has failed may still take effect, so the next opening decides.
  @Override
  public void close() {
    if (committed || !transaction.isSubmitted()) {
      store.borrowed.ended(spaces);
    }
  }
}
