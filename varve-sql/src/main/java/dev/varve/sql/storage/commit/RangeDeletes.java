package dev.varve.sql.storage.commit;

import dev.varve.kv.Change;
import dev.varve.kv.Cursor;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// Lets a batch of deletes commit on a full disk, by shortening it.
public final class RangeDeletes {
  private RangeDeletes() {}

  /// Commits a batch. If even the reserve cannot take its deletes, tries again with a range for
  /// each run of adjacent keys. The caller holds the commit lock, so no key can appear within a
  /// run.
  static CompletableFuture<Void> commit(CommitTarget storage, WriteBatch batch, boolean alone) {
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
  public static WriteBatch withRanges(WriteBatch batch) {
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
