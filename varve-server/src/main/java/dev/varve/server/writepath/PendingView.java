package dev.varve.server.writepath;

import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.Limits;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The [View] of a [Shard], with savepoints for undoing a command.
///
/// @threads the shard's thread only
public final class PendingView implements View {
  public static final String LAYER = "redis";

  /// Heap bytes of a pending write besides its key and value.
  private static final int WRITE_OVERHEAD = 112;

  /// Every read checks each pending range deletion, so they count as large to keep them few.
  private static final int RANGE_DELETION_BYTES = 4096;

  /// Heap bytes of a deferred action besides the data that it holds.
  private static final int ACTION_OVERHEAD = 96;

  private static final long WRITE_BUFFER_BYTES_MIN = 24 << 20;

  /// A step of the undo log.
  private sealed interface Undo {}

  /// Reverses a write, or the overlay's last range deletion if `write` is null.
  private record UndoWrite(
      PendingTable table,
      Overlay overlay,
      Overlay.@Nullable Write write,
      byte @Nullable [] previous,
      long bytesBefore)
      implements Undo {}

  private record UndoAction(Runnable action) implements Undo {}

  private record Deferred(Runnable action, long bytes) {}

  private final Store store;
  private final ReadCache cache;
  final StoreReads reads;
  private final Tuning tuning;
  private @Nullable Set<CacheMiss.Key> fetched;
  private final long bytesMax;
  private final Map<Integer, PendingTable> tables = new HashMap<>();
  private final List<Keyspace> sized = new ArrayList<>();
  private final List<PendingTable> written = new ArrayList<>();

  /// Each batch has a new list, because the collector's write barrier is cheap for young objects.
  private List<Undo> undoLog = new ArrayList<>();

  private final List<Deferred> deferred = new ArrayList<>();
  private long deferredBytes;
  private final Undo dropDeferred =
      new UndoAction(() -> deferredBytes -= deferred.removeLast().bytes);

  /// The bytes of all pending values that were ever overwritten.
  private long overwrittenBytes;

  private long bytes;
  private long epoch;
  private long discards;
  private long batches;
  private boolean usedPlainKeyspace;

  /// The puts and deletes of the open batch, including undone ones.
  private int puts;

  private int deletes;

  /// How many of the puts belong to commands that remove data.
  private int removalPuts;

  PendingView(Store store, long cacheBytes, long bytesMax, Tuning tuning) {
    this.tuning = tuning;
    this.reads = new StoreReads(tuning);
    this.store = store;
    this.cache =
        new ReadCache(Math.min(cacheBytes, tuning.get(Threshold.READ_CACHE_BYTES)), tuning.marks);
    this.bytesMax = Math.min(bytesMax, Limits.VALUE_BYTES_MAX);
  }

  @Override
  public Table table(String name, KeyspaceOptions options) {
    Keyspace keyspace = store.layerKeyspace(LAYER, name, options);
    return tables.computeIfAbsent(
        keyspace.id(),
        _ -> {
          if (options.engine() == EngineKind.LSM) {
            sized.add(keyspace);
            sizeWriteBuffer(keyspace);
          }
          return new PendingTable(
              this, keyspace, tuning.allows(Shortcut.READ_CACHE) ? cache : null);
        });
  }

  /// Lets each table's memtable grow with the table, so that little data takes little memory.
  public void sizeWriteBuffers() {
    sized.forEach(PendingView::sizeWriteBuffer);
  }

  private static void sizeWriteBuffer(Keyspace keyspace) {
    long bytes = Math.max(WRITE_BUFFER_BYTES_MIN, keyspace.stats().fileBytes() / 4);
    keyspace.limitWriteBuffer(ByteSize.ofBytes(bytes));
  }

  /// Returns the table of one of the application's keyspaces, for the current command.
  public Table plain(Keyspace keyspace) {
    notePlainRead();
    return tables.computeIfAbsent(keyspace.id(), _ -> new PendingTable(this, keyspace, null));
  }

  /// Makes the open batch wait until the application's own commits are durable too.
  public void notePlainRead() {
    usedPlainKeyspace = true;
  }

  @Override
  public Tuning tuning() {
    return tuning;
  }

  @Override
  public long epoch() {
    return epoch;
  }

  /// Like [#epoch], but unchanged by [#rollback].
  public long discards() {
    return discards;
  }

  /// Returns the heap bytes of the read cache. Any thread may ask.
  public long cacheBytes() {
    return cache.bytes();
  }

  /// Runs a command that does not add data. If it deletes anything, its puts do not keep the batch
  /// from committing on a full disk.
  ///
  /// @param deletesLater whether it counts as deleting even if it only schedules a cleanup or
  ///   shrinks a value
  public <T> T removing(boolean deletesLater, Supplier<T> command) {
    int otherPuts = puts - removalPuts;
    int deletesBefore = deletes;
    long batch = batches;
    T result = command.get();
    if (batch == batches && (deletesLater || deletes > deletesBefore)) {
      removalPuts = puts - otherPuts;
    }
    return result;
  }

  /// Returns a savepoint, valid until [Shard#endCommand].
  public int savepoint() {
    return undoLog.size();
  }

  /// Undoes the writes since a savepoint.
  public void rollback(int savepoint) {
    epoch++;
    while (undoLog.size() > savepoint) {
      switch (undoLog.removeLast()) {
        case UndoWrite write -> undo(write);
        case UndoAction(Runnable action) -> action.run();
      }
    }
    if (bytes == 0) {
      // An empty batch stays open, and its undone puts must not fail a later deletion.
      puts = 0;
      removalPuts = 0;
    }
  }

  private void undo(UndoWrite undo) {
    bytes = undo.bytesBefore;
    if (undo.write == null) {
      undo.overlay.deletedRanges.removeLast();
    } else {
      undo.overlay.set(undo.write, undo.previous);
      undo.table.uncache(undo.write);
    }
  }

  @Override
  public void onRollback(Runnable action) {
    undoLog.add(new UndoAction(action));
  }

  /// Runs `action` when the current command, transaction or script ends, unless it is undone to an
  /// earlier savepoint. The action must not write, but may defer another.
  ///
  /// @param heldBytes the size of the keys and messages that the action holds
  public void defer(long heldBytes, Runnable action) {
    deferred.add(new Deferred(action, ACTION_OVERHEAD + heldBytes));
    deferredBytes += ACTION_OVERHEAD + heldBytes;
    undoLog.add(dropDeferred);
  }

  /// Makes the writes so far part of the open batch, and runs the deferred actions.
  public void releaseSavepoints() {
    try {
      for (int i = 0; i < deferred.size(); i++) {
        deferred.get(i).action.run();
      }
    } finally {
      deferred.clear();
      deferredBytes = 0;
      undoLog.clear();
    }
  }

  /// Starts a transaction or script.
  public Compound beginCompound() {
    return new Compound();
  }

  /// Bounds the memory of a transaction or script, whose finished commands can only be undone
  /// together.
  public final class Compound {

    private final int start = savepoint();
    private long overwrittenBefore = overwrittenBytes;
    private long messageBytes;

    private Compound() {}

    /// Counts a message that waits outside this view.
    public void addMessage(long size) {
      messageBytes += size;
    }

    /// Ends a command, and invalidates the savepoints taken since the compound began.
    ///
    /// @throws LimitException if too many messages wait for the compound's end
    public void endCommand() {
      if (deferredBytes + messageBytes > bytesMax) {
        throw exceeded("the messages and invalidations");
      }
      // The log's length is part of the threshold, so that the scans take linear time in total.
      long length = undoLog.size() - (long) start;
      if (tuning.exceeds(
          Threshold.UNDO_SLACK_BYTES,
          overwrittenBytes - overwrittenBefore - length * WRITE_OVERHEAD / 2)) {
        overwrittenBefore = overwrittenBytes;
        keepFirstWrites();
      }
    }

    /// Undoing the first write of a key restores it, whatever followed.
    private void keepFirstWrites() {
      Set<Overlay.Write> seen = new HashSet<>();
      List<Undo> steps = undoLog.subList(start, undoLog.size());
      List<Undo> kept = new ArrayList<>();
      for (Undo step : steps) {
        if (!(step instanceof UndoWrite undo) || undo.write == null || seen.add(undo.write)) {
          kept.add(step);
        }
      }
      steps.clear();
      undoLog.addAll(kept);
    }
  }

  /// Returns the data as of the last submitted batch.
  public FrozenView freeze() {
    Map<Integer, List<Overlay>> overlays = new HashMap<>();
    tables.forEach((id, table) -> overlays.put(id, table.submitted()));
    return freeze(overlays);
  }

  FrozenView freeze(Map<Integer, List<Overlay>> overlays) {
    return new FrozenView(store, store.snapshot(), overlays, reads, tuning);
  }

  void recordTable(PendingTable table) {
    written.add(table);
  }

  /// Makes a read throw [CacheMiss] instead of waiting for the disk, until the current command
  /// writes or this is called with null.
  ///
  /// @param known the keys that were fetched for the command, and are read in any case
  public void reportMisses(@Nullable Set<CacheMiss.Key> known) {
    fetched = known;
  }

  @Override
  public void proceed() {
    fetched = null;
  }

  byte @Nullable [] read(Keyspace keyspace, byte[] key) {
    if (fetched != null && reads.areSlow() && undoLog.isEmpty()) {
      CacheMiss.Key missed = new CacheMiss.Key(keyspace, ByteBuffer.wrap(key));
      if (fetched.contains(missed)) {
        return keyspace.get(key);
      }
      assert tuning.marks.hit(Threshold.SLOW_READ_SCORE);
      throw new CacheMiss(missed, reads);
    }
    return reads.get(keyspace, key);
  }

  void write(PendingTable table, Overlay overlay, Overlay.Write write, byte @Nullable [] value) {
    byte[] key = write.key;
    byte[] previous = write.value;
    undoLog.add(new UndoWrite(table, overlay, write, previous, bytes));
    overlay.set(write, value);
    if (value == null || value == Overlay.ABSENT) {
      deletes++;
    } else {
      puts++;
    }
    overwrittenBytes += size(key, previous);
    grow(size(key, value) - size(key, previous));
  }

  void recordRangeDeletion(PendingTable table, Overlay overlay) {
    undoLog.add(new UndoWrite(table, overlay, null, null, bytes));
    deletes++;
    grow(RANGE_DELETION_BYTES);
  }

  private static long size(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : (long) WRITE_OVERHEAD + key.length + value.length;
  }

  private void grow(long delta) {
    bytes += delta;
    if (bytes > bytesMax) {
      throw exceeded("the writes");
    }
  }

  private LimitException exceeded(String subject) {
    return new LimitException(
        subject
            + " of one command or transaction are limited to "
            + ByteSize.ofBytes(bytesMax).rounded()
            + "; split it or raise max-client-buffer");
  }

  /// Returns the heap bytes of the open batch; 0 if it has no writes.
  public long bytes() {
    return bytes;
  }

  boolean usedPlainKeyspace() {
    return usedPlainKeyspace;
  }

  /// Adds the open batch's writes to an empty `batch`.
  WriteBatch addTo(WriteBatch batch) {
    for (int i = 0; i < written.size(); i++) {
      written.get(i).addTo(batch);
    }
    return puts == removalPuts ? batch.markFreesSpace() : batch;
  }

  /// Starts a new batch and returns the tables to retire once the store has applied the old one.
  List<PendingTable> submit() {
    List<PendingTable> submitted = written.isEmpty() ? List.of() : List.copyOf(written);
    submitted.forEach(PendingTable::submit);
    startBatch();
    return submitted;
  }

  void discardOpen() {
    written.forEach(PendingTable::discardOpen);
    startBatch();
    epoch++;
    discards++;
  }

  void discardAll() {
    tables.values().forEach(PendingTable::discardAll);
    discardOpen();
  }

  private void startBatch() {
    written.clear();
    undoLog = new ArrayList<>();
    deferred.clear();
    deferredBytes = 0;
    bytes = 0;
    usedPlainKeyspace = false;
    puts = 0;
    deletes = 0;
    removalPuts = 0;
    batches++;
  }
}
