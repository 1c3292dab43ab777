package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.Snapshot;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.txn.StagedWrites;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A transaction that has committed while its writes are still in the staging keyspace.
///
/// Readers lay the staged writes over the stored ones. Each step moves some of them to their place
/// in one batch, and a later writer of a key deletes its staged entry. Every state of the store
/// therefore shows the whole transaction, and moving an entry again changes nothing.
///
/// @threads safe
public final class StagedCommit {
  private static final int FORMAT = 1;

  /// Moved entries are deleted together, because each deletion has the files at its end rewritten.
  private static final int BATCHES_PER_DELETION = 32;

  final StagedWrites writes;
  final Keyspace staging;
  final List<Space> spaces;
  private final SqlStore store;

  // Guarded by this.
  private int finishedSpaces;
  private byte @Nullable [] lastKey;
  private long undeletedBytes;
  private int stepKeys;
  private int stepKeysMax;

  StagedCommit(SqlStore store, Keyspace staging, StagedWrites writes, List<Space> spaces) {
    this.store = store;
    stepKeysMax = store.tuning.get(Threshold.STAGED_STEP_KEYS);
    stepKeys = Math.min(1024, stepKeysMax);
    this.staging = staging;
    this.writes = writes;
    this.spaces = spaces;
  }

  /// Returns the record that commits the transaction.
  byte[] encode() {
    long[] undone = writes.undone();
    ByteBuffer out = ByteBuffer.allocate(5 + 6 * spaces.size() + Long.BYTES * undone.length);
    out.put((byte) FORMAT).putInt(spaces.size());
    for (Space space : spaces) {
      out.putInt(space.id())
          .put((byte) space.engine().code())
          .put((byte) (space.columnar() ? 1 : 0));
    }
    out.asLongBuffer().put(undone);
    return out.array();
  }

  static StagedCommit decode(SqlStore store, Keyspace staging, int id, byte[] record) {
    ByteBuffer in = ByteBuffer.wrap(record);
    if (in.get() != FORMAT) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a staged transaction has format " + record[0] + "; upgrade Varve");
    }
    List<Space> spaces = new ArrayList<>();
    for (int count = in.getInt(); count > 0; count--) {
      spaces.add(new Space(in.getInt(), TableEngine.ofCode(in.get()), in.get() != 0));
    }
    long[] undone = new long[in.remaining() / Long.BYTES];
    in.asLongBuffer().get(undone);
    return new StagedCommit(store, staging, new StagedWrites(id, undone), spaces);
  }

  /// Scans the writes that are still staged. It holds a snapshot, because the last step deletes the
  /// older versions to which undone writes lead.
  WriteScan scan(KeyRange range, boolean reverse) {
    Snapshot snapshot = store.storage.store().snapshot();
    WriteScan scan = writes.scan(staging.at(snapshot), range, reverse, Integer.MAX_VALUE);
    return new WriteScan() {
      @Override
      public byte @Nullable [] next() {
        return scan.next();
      }

      @Override
      public WriteSet.@Nullable Version version() {
        return scan.version();
      }

      @Override
      public void close() {
        scan.close();
        snapshot.close();
      }
    };
  }

  /// Adds the removal of a space's staged writes to a batch that drops it.
  void supersede(WriteBatch batch, Space dropped) {
    supersede(batch, dropped, Keys.all(dropped));
  }

  /// Adds the removal of the staged writes in a range to a batch that deletes it.
  public void supersede(WriteBatch batch, Space space, KeyRange keys) {
    if (spaces.contains(space)) {
      batch.deleteRange(staging, writes.entries(keys));
    }
  }

  KeyRange entries(Space space) {
    return writes.entries(Keys.all(space));
  }

  /// Adds the removal of a key's staged write to a batch that replaces it.
  void supersede(WriteBatch batch, byte[] key) {
    batch.delete(staging, writes.entry(key));
  }

  /// Moves the next writes to their place, and returns false if none was left.
  synchronized boolean step() {
    if (finishedSpaces == spaces.size()) {
      return false;
    }
    SpaceState state = store.find(spaces.get(finishedSpaces));
    try {
      lastKey = state == null ? null : move(state);
      assert lastKey == null || store.tuning.marks.hit(Threshold.STAGED_STEP_KEYS);
      stepKeys = Math.min(stepKeysMax, 2 * stepKeys);
    } catch (LimitException e) {
      // Scattered keys can change more leaves than memory holds.
      if (stepKeys == 1) {
        throw e;
      }
      stepKeys /= 2;
      stepKeysMax = stepKeys;
      return true;
    }
    if (lastKey == null) {
      finishedSpaces++;
      stepKeysMax = store.tuning.get(Threshold.STAGED_STEP_KEYS);
    }
    return true;
  }

  /// Returns the last key that was moved, or null if the space has no more.
  private byte @Nullable [] move(SpaceState state) {
    state.findCeiling();
    long seen = store.committer.visible();
    Step read = new Step(state);
    Step step =
        store.committer.computeSerially(() -> {
          // Another transaction may have replaced some of these writes.
          Step current = state.lastCommit > seen ? new Step(state) : read;
          current.commit();
          return current;
        });
    store.committer.throttle(step.batch);
    return step.last;
  }

  /// The writes of one batch.
  private final class Step {
    private final SpaceState state;
    private final WriteBatch batch = new WriteBatch();
    private boolean grows;
    private long undeleted = undeletedBytes;
    private @Nullable WriteSet series;
    private byte @Nullable [] last;

    Step(SpaceState state) {
      this.state = state;
      KeyRange all = Keys.all(state.space);
      KeyRange rest = lastKey == null ? all : all.intersect(KeyRange.greaterThan(lastKey));
      long batchBytes = StagedCommits.batchBytes(store);
      long bytes = batchBytes;
      try (WriteScan scan = writes.scan(staging, rest, false, Integer.MAX_VALUE)) {
        // Each step may rewrite a whole segment.
        int keysMax = state.space.columnar() && stepKeys > 1 ? 4 * stepKeys : stepKeys;
        for (int keys = 0; keys < keysMax && bytes > 0; keys++) {
          byte[] key = scan.next();
          if (key == null) {
            break;
          }
          WriteSet.Version version = scan.version();
          bytes -=
              key.length
                  + (version == null || version.value() == null ? 0 : version.value().length);
          if (bytes < 0 && keys > 0) {
            break;
          }
          if (version != null) {
            add(key, version.value());
          }
          last = key;
        }
      }
      undeleted += last == null ? 0 : batchBytes - bytes;
      long kept =
          Math.min(
              BATCHES_PER_DELETION * batchBytes,
              store.storage.store().diskSpace().availableBytes() / 16);
      if (undeleted > 0 && (last == null || undeleted >= kept)) {
        batch.deleteRange(
            staging, writes.entries(last == null ? all : all.intersect(KeyRange.atMost(last))));
        undeleted = 0;
      }
    }

    private void add(byte[] key, byte @Nullable [] value) {
      grows |= value != null;
      if (state.space.columnar()) {
        if (series == null) {
          series = store.begin(Isolation.READ_COMMITTED, false, new Interrupts()).unshared(state);
        }
        series.put(key, value);
      } else if (value == null) {
        batch.delete(state.keyspace, key);
      } else {
        batch.put(state.keyspace, key, value);
      }
    }

    /// The caller holds the commit lock.
    void commit() {
      if (last != null) {
        if (series != null) {
          Table table = requireNonNull(tableOf(store.schema(), state.space));
          var _ = SeriesCommit.write(store, table, series, batch, Map.of());
        }
        state.raiseCeiling(last);
      }
      if (!batch.isEmpty()) {
        store.committer.deferThrottling(batch);
        store.committer.write(grows ? batch : batch.markFreesSpace());
      }
      undeletedBytes = undeleted;
    }
  }

  /// Returns the table whose rows are in a space, or null.
  static @Nullable Table tableOf(Schema schema, Space space) {
    return schema.catalog().entries().stream()
        .flatMap(entry -> entry.definition() instanceof Table table ? Stream.of(table) : null)
        .filter(table -> table.space().equals(space))
        .findFirst()
        .orElse(null);
  }
}
