package dev.varve.sql.storage;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.commit.Contributor;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The state that a feature keeps in one transaction. The transaction takes all participants
/// through the same steps, in the order of their roles. One that is also a [Contributor] takes part
/// in the commit under its lock.
///
/// @threads the transaction's
public interface Participant {
  /// The mark of a participant that needs none, or that joined later.
  @SuppressWarnings("MutablePublicArray") // It is empty.
  long[] NO_MARK = {};

  /// A participant's place in the order of each step.
  enum Role {
    /// Other shards finish before anything is checked, and decide the commit around all others.
    SHARDS,
    CHECKS,
    TRIGGERS,
    PREPARED,
    APPENDS,
    /// Spaces that other transactions have filled.
    PENDING_SPACES,
    CHANGES,
    COPIES,
    MOVES,
    /// Rows that are copied while others write them.
    TRANSFERS,
    /// Closed last, because the others may still use them.
    RESOURCES
  }

  /// Why a mark is taken.
  enum Point {
    STATEMENT,
    SAVEPOINT
  }

  /// Returns what [#rollBack] needs to return to the present state.
  default long[] mark(Point point) {
    return NO_MARK;
  }

  /// Undoes what happened after a mark.
  ///
  /// @param statement the transaction's last statement at that time
  /// @param releasesLocks false if the statement is about to run again, and keeps its locks
  void rollBack(long[] mark, int statement, boolean releasesLocks);

  /// Completes the work of a statement whose writers have finished.
  ///
  /// @param staysOpen whether the statement's result is read afterwards
  default void settle(StatementContext context, boolean staysOpen) {}

  /// Returns whether it has something to commit besides the transaction's write sets.
  default boolean hasChanges() {
    return false;
  }

  /// Returns whether a bulk operation should commit now.
  default boolean isLarge() {
    return false;
  }

  /// Runs what may still reject the commit. It may run statements.
  default void prepare() {}

  /// Returns whether [#seal] has work to do.
  default boolean needsSeal() {
    return false;
  }

  /// Does the slow part of [#commit] early. See [Sealing#seal].
  default void seal() {}

  /// Passes on what a prepared transaction must keep besides its write sets, or throws if that is
  /// impossible. [Feature#restore] receives the pieces.
  default void save(Consumer<byte[]> pieces) {}

  /// Commits its own changes together with `rest`, and returns when they are durable.
  ///
  /// @param rest commits the later participants and the write sets
  default CompletableFuture<Void> commit(Supplier<CompletableFuture<Void>> rest) {
    return rest.get();
  }

  /// Adds its records to the batch that `rest` commits.
  default void addRecords(WriteBatch batch) {}

  /// Releases everything at the transaction's end, and discards what has not been committed.
  default void close() {}
}
