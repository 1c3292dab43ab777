package dev.varve.cluster.storage;

import dev.varve.kv.BlockCompression;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.Change;
import dev.varve.kv.Cursor;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.SortedRun;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.ShardRecovery;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// The sorted runs that a shard's log entries may adopt.
///
/// A run is replicated as [chunks][RunChunk] in a keyspace, and an entry adopts it with a
/// [Change.Load] whose number is the run's id. The leader has the run's files already, and a
/// follower writes its own as the chunks arrive. A replica without files, as after a restart,
/// writes them from the stored chunks.
///
/// @threads safe
public final class ReplicatedRuns {
  /// The keyspace of the chunks. A second site copies keyspaces in the order of their names, and
  /// must reach this one before those that adopt runs: a chunk that it misses is then in their
  /// pages.
  public static final String CHUNKS = "varve:layer:runs:chunks";

  /// Chunks are compressed already.
  static final KeyspaceOptions OPTIONS =
      KeyspaceOptions.of(EngineKind.LSM).withCompression(BlockCompression.NONE);

  private static final System.Logger LOG = System.getLogger(ReplicatedRuns.class.getName());
  private static final int COMPLETE = -1;

  /// A run that this replica writes, and the index of the chunk that it needs next.
  private record Copy(SortedRun run, int next) {}

  private final Store store;
  private final Function<String, Keyspace> keyspaces;

  /// The runs of this node's open transactions, which close them.
  private final Map<Long, SortedRun> lent = new ConcurrentHashMap<>();

  // Guarded by this.
  private final Map<Long, Copy> copies = new HashMap<>();

  ReplicatedRuns(Store store, Function<String, Keyspace> keyspaces) {
    this.store = store;
    this.keyspaces = keyspaces;
  }

  Keyspace chunks() {
    return keyspaces.apply(CHUNKS);
  }

  static Change deletion(long id) {
    return new Change.DeleteRange(CHUNKS, RunChunk.keys(id));
  }

  /// Returns the id of a new run, which no leader of either site has used.
  long lend(SortedRun run) {
    long id = new SecureRandom().nextLong(Long.MAX_VALUE);
    lent.put(id, run);
    return id;
  }

  /// Passes this replica's copy of a stored run to the caller, which closes it.
  synchronized SortedRun lendAgain(Change.Load load) {
    SortedRun run = find(load);
    copies.remove(load.entries());
    lent.put(load.entries(), run);
    return run;
  }

  /// Waits for an entry that is adopting the run.
  synchronized void takeBack(long id) {
    lent.remove(id);
  }

  /// Adds the runs of an entry to its batch, and runs an action while they stay open.
  synchronized void adopting(List<Change.Load> loads, WriteBatch batch, Runnable action) {
    loads.forEach(load -> batch.adopt(find(load)));
    action.run();
  }

  private SortedRun find(Change.Load load) {
    long id = load.entries();
    SortedRun own = lent.get(id);
    if (own != null) {
      return own;
    }
    Copy copy = copies.get(id);
    if (copy != null && copy.next == COMPLETE) {
      return copy.run;
    }
    drop(id);
    SortedRun run = write(keyspaces.apply(load.keyspace()), id);
    copies.put(id, new Copy(run, COMPLETE));
    return run;
  }

  /// Writes a run in a copy of a shard, for a batch that is written to that store itself.
  public static SortedRun rebuild(Store copy, Keyspace keyspace, long id) {
    return new ReplicatedRuns(copy, _ -> copy.layerKeyspace("runs", "chunks", OPTIONS))
        .write(keyspace, id);
  }

  private SortedRun write(Keyspace keyspace, long id) {
    SortedRun run = keyspace.newRun();
    try {
      forEachEntry(id, run::appendSlices);
      run.sync();
    } catch (RuntimeException | Error e) {
      run.close();
      throw e;
    }
    return run;
  }

  /// Reads a run from its chunks.
  void forEachEntry(long id, BiConsumer<ByteSlice, ByteSlice> action) {
    // An open cursor would make the store keep the old values of all that the action writes.
    KeyRange rest = RunChunk.keys(id);
    for (Entry chunk; (chunk = chunks().first(rest)) != null; ) {
      RunChunk.decode(chunk.value()).forEach(action);
      rest = rest.intersect(KeyRange.greaterThan(chunk.key()));
    }
  }

  /// Continues this replica's copy of a run with a chunk that it has stored.
  public synchronized void received(Change.Put put) {
    ByteBuffer key = ByteBuffer.wrap(put.key());
    long id = key.getLong();
    int index = key.getInt();
    Copy copy = copies.get(id);
    if (lent.containsKey(id) || index != (copy == null ? 0 : copy.next)) {
      return;
    }
    RunChunk chunk = RunChunk.decode(put.value());
    try {
      SortedRun run = copy != null ? copy.run : keyspaces.apply(chunk.keyspace()).newRun();
      copies.put(id, new Copy(run, chunk.last() ? COMPLETE : index + 1));
      chunk.forEach(run::appendSlices);
      if (chunk.last()) {
        run.sync();
      }
    } catch (LimitException | DiskFullException e) {
      LOG.log(System.Logger.Level.DEBUG, "The commit will write this run from its chunks", e);
      drop(id);
    }
  }

  /// Closes the copies of the runs whose chunks are in a range.
  synchronized void drop(KeyRange range) {
    List.copyOf(copies.keySet()).stream()
        .filter(id -> range.contains(RunChunk.key(id, 0)))
        .forEach(this::drop);
  }

  private void drop(long id) {
    Copy copy = copies.remove(id);
    if (copy != null) {
      copy.run.close();
    }
  }

  /// Returns the deletions of the runs that no transaction of this node has open and no intent
  /// names. Once the node leads, no later entry can adopt them.
  public List<Change> abandoned() {
    List<Long> closed = new ArrayList<>();
    if (store.findLayerKeyspace("runs", "chunks").isPresent()) {
      try (Cursor cursor = chunks().cursor(KeyRange.all())) {
        for (boolean valid = cursor.seekToFirst(); valid; ) {
          long id = ByteBuffer.wrap(cursor.key()).getLong();
          if (!lent.containsKey(id)) {
            closed.add(id);
          }
          valid = cursor.seek(RunChunk.key(id + 1, 0));
        }
      }
    }
    // The intents are read last, since a transaction stores its intent before it closes its runs.
    if (!closed.isEmpty()) {
      closed.removeAll(ShardRecovery.promisedRuns(store));
    }
    return closed.stream().map(ReplicatedRuns::deletion).toList();
  }
}
