package dev.varve.sql.storage;

import dev.varve.kv.Change;
import dev.varve.kv.Cursor;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.txn.WriteSet;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Lets transactions that remove data commit on a full disk.
final class Removals {
  private Removals() {}

  /// Returns whether a transaction may use the store's reserve. It may if it deletes rows and
  /// inserts none, or if it changes only the schema and adds no table.
  static boolean mayUseReserve(SqlTransaction transaction, List<Catalog.Change> changes) {
    List<WriteSet.Node> written = transaction.written();
    int tables = 0;
    for (Catalog.Change change : changes) {
      tables += stored(change.after()) - stored(change.before());
    }
    if (tables > 0 || transaction.hasBulkRows()) {
      return false;
    }
    boolean deletes = false;
    boolean puts = false;
    for (WriteSet.Node node : written) {
      // An earlier insert of the same key shows in the set's total.
      WriteSet.Version version = node.version();
      int rows = version == null ? 0 : version.rowDelta();
      if (rows > 0 || node.set.rowDelta > 0) {
        return false;
      }
      deletes |= rows < 0;
      puts |= version != null && version.value() != null;
    }
    // Dropping a column deletes its large values, but no row.
    return deletes || (!puts && !written.isEmpty()) || !transaction.hasWrites();
  }

  private static int stored(@Nullable Entry entry) {
    return entry != null && entry.definition() instanceof Table ? 1 : 0;
  }

  /// Commits a batch. If even the reserve cannot take its deletes, tries again with a range for
  /// each run of adjacent keys. The caller holds the commit lock, so no key can appear within a
  /// run.
  static CompletableFuture<Void> commit(Storage storage, WriteBatch batch, boolean alone) {
    try {
      return storage.commit(batch, alone);
    } catch (DiskFullException full) {
      WriteBatch shorter = batch.freesSpace() && batch.runs().isEmpty() ? withRanges(batch) : batch;
      if (shorter.byteSize() >= batch.byteSize()) {
        throw full;
      }
      return storage.commit(shorter, alone);
    }
  }

  /// Returns a batch with the same effect on the current state.
  static WriteBatch withRanges(WriteBatch batch) {
    Map<String, Keyspace> keyspaces = new HashMap<>();
    batch.keyspaces().forEach(keyspace -> keyspaces.put(keyspace.name(), keyspace));
    List<Change> changes = batch.changes();
    NavigableSet<byte[]> puts = new TreeSet<>(Arrays::compareUnsigned);
    WriteBatch shorter = new WriteBatch().markFreesSpace();
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      Keyspace keyspace = Objects.requireNonNull(keyspaces.get(change.keyspace()));
      if (change instanceof Change.Put put) {
        shorter.put(keyspace, put.key(), put.value());
        puts.add(put.key());
      } else if (change instanceof Change.DeleteRange range) {
        shorter.deleteRange(keyspace, range.range());
      } else if (change instanceof Change.Delete first) {
        // A range must end before a key that the batch has put.
        KeyRange following = KeyRange.greaterThan(first.key());
        byte[] put = puts.higher(first.key());
        int last =
            endOfRun(
                keyspace,
                put == null ? following : following.intersect(KeyRange.of(first.key(), put)),
                changes,
                i);
        if (last > i && changes.get(last) instanceof Change.Delete end) {
          shorter.deleteRange(keyspace, KeyRange.closed(first.key(), end.key()));
        } else {
          shorter.delete(keyspace, first.key());
        }
        i = last;
      }
    }
    return shorter;
  }

  /// Returns the index of the last delete such that no other key lies between it and the first.
  private static int endOfRun(
      Keyspace keyspace, KeyRange following, List<Change> changes, int first) {
    int last = first;
    try (Cursor stored = keyspace.cursor(following)) {
      for (stored.seekToFirst();
          stored.isValid()
              && last + 1 < changes.size()
              && changes.get(last + 1) instanceof Change.Delete next
              && next.keyspace().equals(keyspace.name())
              && Arrays.equals(stored.key(), next.key());
          stored.next()) {
        last++;
      }
    }
    return last;
  }
}
