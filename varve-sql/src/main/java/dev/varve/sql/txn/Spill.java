package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.BulkLoad;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Moves a transaction's writes and locks from memory to the staging keyspace.
///
/// @threads one at a time
public final class Spill {
  private static final int RUN = 4096;

  /// The transaction's entries.
  public final StagedWrites writes;

  /// The new spaces that may have entries ahead of the commit.
  public final List<Space> filled = new ArrayList<>();

  /// The latest state of the keyspace, or a snapshot once the transaction has ended.
  KeyspaceView view;

  private final Keyspace keyspace;
  private final int batchBytes;
  private final Consumer<WriteBatch> commit;
  private final BooleanSupplier mayLoad;
  private WriteBatch batch = new WriteBatch();

  /// Takes the entries of the keys while a large spill bypasses the log.
  private @Nullable BulkLoad load;

  private boolean removes;

  /// Whether a failed attempt may have left entries for writes that are still in memory.
  private boolean incomplete;

  /// The number of staged writes that were not undone.
  private long live;

  /// Creates the spill of a transaction, which hands batches of about `batchBytes` to `commit`.
  ///
  /// @param mayLoad whether entries may go to the keyspace as a bulk load instead
  public Spill(
      int id,
      Keyspace keyspace,
      int batchBytes,
      Consumer<WriteBatch> commit,
      BooleanSupplier mayLoad) {
    writes = new StagedWrites(id, new long[0]);
    view = keyspace;
    this.keyspace = keyspace;
    this.batchBytes = batchBytes;
    this.commit = commit;
    this.mayLoad = mayLoad;
  }

  /// Returns whether a staged write would be part of a commit.
  public boolean hasWrites() {
    return live > 0;
  }

  /// Makes open results read the entries from a snapshot, so that they can be deleted.
  public void readAt(Snapshot snapshot, Collection<WriteSet> sets) {
    view = keyspace.at(snapshot);
    sets.forEach(set -> set.spills++);
  }

  /// Stages the nodes of the sets, which come in the order of their keys. Nothing in memory changes
  /// if this fails.
  ///
  /// @param written the node of each write from the position `first` on
  /// @param onlyRemoves whether the transaction may use the reserve of a full disk
  /// @param large whether the nodes are worth a file of their own
  void stage(
      Collection<WriteSet> sets,
      List<WriteSet.Node> written,
      long first,
      boolean onlyRemoves,
      boolean large) {
    boolean again = incomplete;
    incomplete = true;
    removes = onlyRemoves;
    batch = new WriteBatch();
    if (again) {
      batch.deleteRange(keyspace, KeyRange.of(writes.counts(first), writes.counts(Long.MAX_VALUE)));
    }
    byte[] counts = new byte[written.size()];
    stageEntries(
        large,
        () -> {
          for (WriteSet set : sets) {
            for (WriteSet.Node node = set.first(); node != null; node = node.next) {
              if (node.locks != 0 || node.version != null || again) {
                stage(node, first, counts, again);
              }
            }
          }
        });
    stageCounts(written, first, counts);
    flush();
    incomplete = false;
    live += written.size();
  }

  private void stage(WriteSet.Node node, long first, byte[] counts, boolean again) {
    WriteSet.Version latest = node.version();
    for (WriteSet.Version version = latest;
        version != null && version.position() >= first;
        version = version.older()) {
      counts[(int) (version.position() - first)] = (byte) version.rowDelta();
      if (version.older() != null) {
        put(writes.older(version.older().position()), StagedWrites.encode(0, version.older()));
      }
    }
    if (again
        || (latest != null && latest.position() >= first)
        || (node.locks & ~node.stagedLocks) != 0) {
      putEntry(node.key, StagedWrites.encode(node.locks | node.stagedLocks, latest));
    }
  }

  /// Stages the bulk inserts of a committing transaction. None can be undone, so they share a
  /// position.
  void stage(BulkWrites bulk, long position, boolean onlyRemoves, boolean large) {
    removes = onlyRemoves;
    WriteSet set = bulk.set;
    byte[] first = bulk.edge(false);
    byte[] last = bulk.edge(true);
    StagedPart part = set.staged == null ? new StagedPart(this, first) : set.staged;
    stageEntries(
        large,
        () ->
            bulk.forEachCurrent(
                entry -> {
                  var version =
                      new WriteSet.Version(
                          entry.value.toArray(), entry.statement, 0, position, null);
                  putEntry(entry.key.toArray(), StagedWrites.encode(WriteSet.WRITE, version));
                  part.writes++;
                  part.bytes += entry.key.length() + entry.value.length();
                }));
    flush();
    live++;
    synchronized (set.space) {
      part.add(first, last);
      part.lockedAfter(0);
      set.staged = part;
    }
  }

  /// Writes the bulk inserts of a committing transaction to a space that it has created.
  void fill(BulkWrites bulk) {
    removes = false;
    bulk.forEachCurrent(
        entry -> {
          if (batch.byteSize() + entry.value.length() > batchBytes) {
            flush();
            batch.reserve(batchBytes + 1024L);
          }
          batch.putSlices(bulk.set.space.keyspace, entry.key, entry.value);
        });
    flush();
    live++;
  }

  private void stageEntries(boolean large, Runnable entries) {
    // Only batches can use the reserve of a full disk.
    try (BulkLoad files =
        large && !removes && mayLoad.getAsBoolean() ? keyspace.bulkLoad() : null) {
      load = files;
      entries.run();
      if (files != null) {
        files.commit();
      }
    } finally {
      load = null;
    }
  }

  /// Records how the writes changed the numbers of rows, for a rollback to a savepoint. A record
  /// covers a run of writes.
  private void stageCounts(List<WriteSet.Node> written, long first, byte[] counts) {
    for (int start = 0; start < counts.length; start += RUN) {
      int end = Math.min(counts.length, start + RUN);
      ByteBuffer out = ByteBuffer.allocate(6 * (end - start));
      for (int i = start; i < end; i++) {
        if (counts[i] != 0) {
          out.putInt(written.get(i).set.space.space.id())
              .putShort((short) ((i - start + 1) * counts[i]));
        }
      }
      put(writes.counts(first + start), Arrays.copyOf(out.array(), out.position()));
    }
  }

  /// The other kinds of records stay out of a load, so that the files of rising keys do not overlap
  /// and need no compaction.
  private void putEntry(byte[] key, byte[] value) {
    if (load != null) {
      load.put(writes.entry(key), value);
    } else {
      put(writes.entry(key), value);
    }
  }

  private void put(byte[] key, byte[] value) {
    if (batch.byteSize() + value.length > batchBytes) {
      flush();
    }
    batch.put(keyspace, key, value);
  }

  private void flush() {
    if (!batch.isEmpty()) {
      WriteBatch full = batch;
      batch = new WriteBatch();
      commit.accept(removes ? full.markFreesSpace() : full);
    }
  }

  /// Undoes the staged writes from the position `start` on. `end` follows the last of them.
  void undo(Collection<WriteSet> sets, long start, long end) {
    Map<Integer, WriteSet> byId = new HashMap<>();
    sets.forEach(set -> byId.put(set.space.space.id(), set));
    KeyRange range = KeyRange.of(writes.counts(Math.max(0, start - RUN)), writes.counts(end));
    try (Cursor cursor = view.cursor(range)) {
      for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
        byte[] key = cursor.key();
        long base = ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
        for (ByteBuffer in = ByteBuffer.wrap(cursor.value()); in.hasRemaining(); ) {
          WriteSet set = requireNonNull(byId.get(in.getInt()));
          int change = in.getShort();
          long position = base + Math.abs(change) - 1;
          if (position >= start && position < end && !writes.isUndone(position)) {
            set.rowDelta -= Integer.signum(change);
          }
        }
      }
    }
    writes.undo(start, end);
    live = end;
    long[] undone = writes.undone();
    for (int i = 0; i < undone.length; i += 2) {
      live -= undone[i + 1] - undone[i];
    }
  }
}
