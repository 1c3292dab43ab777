package dev.varve.sql.storage;

import dev.varve.kv.EngineKind;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.LimitException;
import dev.varve.kv.SortedRun;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.storage.column.SegmentEncoder.Encoded;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.commit.CommitAdditions;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// Writes the chunks and large values of a segment to their final place ahead of its header. No
/// reader finds them until a commit adds that header. A record in the catalog marks them until
/// then, so that they are deleted after a rollback or a crash.
///
/// @threads safe
public final class SegmentUploads {
  private static final byte KIND = 'u';
  private static final byte FORMAT = 1;

  /// Stands for all entries of a new space. No segment has this number.
  static final long WHOLE_SPACE = 0;

  /// An upload syncs in the background, so a run pays at a fraction of the usual size.
  private static final int RUN_WEIGHT = 4;

  private final SqlStore store;

  SegmentUploads(SqlStore store) {
    this.store = store;
  }

  private static byte[] key(Space space, long number) {
    return ByteBuffer.allocate(13).put(KIND).putInt(space.id()).putLong(number).array();
  }

  private static int bandOf(Space space, long number) {
    return space.banded() ? (int) (number % Bands.COUNT) : 0;
  }

  /// Stores all but a segment's header, and returns what remains to be committed. After a failure
  /// the caller must [#abandon] it.
  Encoded upload(Space space, Encoded segment, Table table) {
    if (segment.outside().isEmpty()) {
      return segment;
    }
    Keyspace keyspace = store.keyspace(space.engine());
    byte engine = (byte) space.engine().code();
    byte[] record = space.banded() ? new byte[] {FORMAT, engine, 1} : new byte[] {FORMAT, engine};
    WriteBatch batch = new WriteBatch();
    batch.put(store.catalog().keyspace, key(space, segment.number()), record);
    // Retention releases space by how much it has logged, and an LSM run has no blob files.
    if ((table.series() == null || !table.series().hasRetention())
        && keyspace.options().engine() == EngineKind.BTREE
        && store.staged.mayBypassLog()
        && store.tuning.reaches(Threshold.RUN_BYTES, RUN_WEIGHT * segment.outsideBytes())
        && commitAsRun(keyspace, segment, key(space, segment.number()), record)) {
      return segment.asUploaded();
    }
    batch.reserve(Math.min(segment.outsideBytes() + 1024, StagedCommits.batchBytes(store)));
    for (Map.Entry<byte[], byte[]> entry : segment.outside()) {
      if (batch.byteSize() + entry.getValue().length > StagedCommits.batchBytes(store)) {
        commit(batch);
        batch = new WriteBatch().reserve(Math.max(entry.getValue().length + 64, batch.byteSize()));
      }
      batch.put(keyspace, entry.getKey(), entry.getValue());
    }
    commit(batch);
    return segment.asUploaded();
  }

  /// Marks a new space, so that it can be filled ahead of the commit that creates it.
  void mark(Space space) {
    Keyspace catalog = store.catalog().keyspace;
    WriteBatch batch =
        new WriteBatch()
            .put(
                catalog,
                key(space, WHOLE_SPACE),
                new byte[] {FORMAT, (byte) space.engine().code()});
    commit(batch);
  }

  private void commit(WriteBatch batch) {
    CommitAdditions.without(() -> store.committer.write(batch));
  }

  /// Returns false if the store wants the entries in its log after all.
  private boolean commitAsRun(Keyspace keyspace, Encoded segment, byte[] key, byte[] record) {
    try (SortedRun run = keyspace.newRun()) {
      segment.outside().stream()
          .sorted(Map.Entry.comparingByKey(Arrays::compareUnsigned))
          .forEach(entry -> run.append(entry.getKey(), entry.getValue()));
      run.sync();
      commit(new WriteBatch().adopt(run).put(store.catalog().keyspace, key, record));
      return true;
    } catch (LimitException _) {
      return false;
    }
  }

  /// Adds the removal of an upload's record to the batch that stores its header.
  void adopt(WriteBatch batch, Space space, long number) {
    batch.delete(store.catalog().keyspace, key(space, number));
  }

  /// Deletes an upload unless a commit has adopted it. No such commit may still be prepared.
  void abandon(Space space, long number) {
    try {
      if (!store.storage.isLocal() && store.catalog().keyspace.contains(key(space, number))) {
        // A replicated commit that failed may still take effect, but not after a later one.
        commit(new WriteBatch().markFreesSpace().delete(store.catalog().keyspace, key(space, -1)));
      }
      if (store.catalog().keyspace.contains(key(space, number))) {
        Keyspace keyspace = store.keyspace(space.engine());
        WriteBatch batch = new WriteBatch().markFreesSpace();
        batch.deleteRange(
            keyspace,
            number == WHOLE_SPACE
                ? Keys.all(space)
                : new SeriesView(store.columns, space, keyspace, false)
                    .band(bandOf(space, number))
                    .partKeys(number));
        commit(batch.delete(store.catalog().keyspace, key(space, number)));
      }
    } catch (VarveException | SqlException e) {
      log().log(System.Logger.Level.DEBUG, "The next open drops this unfinished segment", e);
    }
  }

  /// Returns the numbers of a space's uploads.
  public static List<Long> pending(KeyspaceView catalog, Space space) {
    KeyRange keys = KeyRange.closed(key(space, 0), key(space, Long.MAX_VALUE));
    return catalog.entries(keys, Integer.MAX_VALUE).stream()
        .map(entry -> ByteBuffer.wrap(entry.key()).getLong(5))
        .toList();
  }

  /// Returns the ids of the spaces that have uploads of segments.
  static List<Integer> columnarSpaces(KeyspaceView catalog) {
    return catalog.entries(KeyRange.prefix(new byte[] {KIND}), Integer.MAX_VALUE).stream()
        .map(entry -> ByteBuffer.wrap(entry.key()))
        .filter(key -> key.getLong(5) != WHOLE_SPACE)
        .map(key -> key.getInt(1))
        .distinct()
        .toList();
  }

  /// Deletes the uploads of an earlier process or leader, and returns their greatest space id.
  int recover(Keyspace catalog) {
    int lastId = 0;
    for (Entry entry : catalog.entries(KeyRange.prefix(new byte[] {KIND}), Integer.MAX_VALUE)) {
      if (entry.value()[0] != FORMAT) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "an unfinished segment has format " + entry.value()[0] + "; upgrade Varve");
      }
      ByteBuffer key = ByteBuffer.wrap(entry.key());
      lastId = key.getInt(1);
      if (!store.isReadOnly()) {
        abandon(
            new Space(lastId, TableEngine.ofCode(entry.value()[1]), true, entry.value().length > 2),
            key.getLong(5));
      }
    }
    return lastId;
  }

  /// Logging is slow to start, so a store does not start it until there is a message.
  private static System.Logger log() {
    return System.getLogger(SegmentUploads.class.getName());
  }
}
