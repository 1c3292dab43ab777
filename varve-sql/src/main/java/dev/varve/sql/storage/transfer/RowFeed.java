package dev.varve.sql.storage.transfer;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.ChangedRows;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.row.Entries;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads some tables in *rounds*, without locks. The first has the rows of a snapshot. Each later
/// one has what has changed since: a table's old rows, and then its new ones, so that a unique
/// value can pass from one row to another.
///
/// @threads the transaction's
final class RowFeed implements AutoCloseable {
  /// Rows of one table that a copy must add, or else remove.
  record Part(int table, boolean adds, Entries rows) {}

  private final SqlTransaction transaction;
  private final Function<Space, KeyRange> keys;
  private final Map<Integer, ChangedRows> followed = new HashMap<>();
  private final Deque<Supplier<Part>> unread = new ArrayDeque<>();
  private @Nullable Part current;

  /// @param keys gives the range that is read of a table
  RowFeed(SqlTransaction transaction, Function<Space, KeyRange> keys) {
    this.transaction = transaction;
    this.keys = keys;
  }

  /// Returns whether the last round has been read to its end.
  boolean isBetweenRounds() {
    return current == null && unread.isEmpty();
  }

  /// Starts a round, which has all commits so far. It may have tables that the last one lacked.
  void startRound(List<Table> tables) {
    assert isBetweenRounds() : "left rows of a round unread";
    Runnable check = transaction.session()::check;
    List<Table> added = tables.stream().filter(table -> !followed.containsKey(table.id())).toList();
    // One hold of the commit lock waits for the commits in flight only once.
    transaction
        .store()
        .committer
        .serially(() -> {
          followed.forEach((id, changes) -> {
            if (changes.advance() > 0) {
              unread.add(() -> new Part(id, false, changes.differences(false, check)));
              unread.add(() -> new Part(id, true, changes.differences(true, check)));
            }
          });
        });
    for (Table table : added) {
      ChangedRows changes =
          new ChangedRows(
              transaction.store(), table.space(), keys.apply(table.space()), tables.size());
      followed.put(table.id(), changes);
      unread.add(() -> new Part(table.id(), true, changes.all()));
    }
  }

  /// Moves to the round's next row, and returns the part that is positioned at it, or null.
  @Nullable Part next() {
    while (current == null || !current.rows.next()) {
      closePart();
      if (unread.isEmpty()) {
        return null;
      }
      current = unread.remove().get();
    }
    return current;
  }

  private void closePart() {
    if (current != null) {
      current.rows.close();
      current = null;
    }
  }

  @Override
  public void close() {
    closePart();
    followed.values().forEach(ChangedRows::close);
    followed.clear();
  }
}
