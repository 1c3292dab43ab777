package dev.varve.engine.btree.heap;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Stores objects in free slots without naming them in the map. They keep their slots until a batch
/// [adopts][HeapBatch#adopt] them or they are discarded. After a crash the slots are free again,
/// unless they are [claimed][Heap#claim].
///
/// @threads one at a time, concurrently with batches and other loads
/// @lifetime until [#finish] or [#discard]
public final class HeapLoad {
  /// Lets salvage tell the objects of a load, which may never have been committed, from a batch's.
  static final int FIRST_ORDINAL = 1 << 30;

  /// A batch syncs the whole file, and should not have to wait for more than this.
  private static final long UNSYNCED_BYTES_MAX = 64 << 20;

  private final Heap heap;
  private final HeapObjects objects;
  private final long generation;
  private final int failedSyncs;
  private final List<StoredObject> stored = new ArrayList<>();
  private final SlotWriter writer;
  private final ObjectWriter output;
  private long syncedBytes;

  HeapLoad(Heap heap, HeapObjects objects) {
    this.heap = heap;
    this.objects = objects;
    generation = objects.newGeneration();
    failedSyncs = heap.failedSyncs();
    writer = heap.newWriter();
    output = new ObjectWriter(objects, writer, generation, FIRST_ORDINAL);
  }

  /// Returns the generation of its objects, which no others have.
  public long generation() {
    return generation;
  }

  /// Stores an object, which can be read after [#finish].
  ///
  /// @throws IOException if an I/O error occurs; only [#discard] may follow
  public StoredObject store(ObjectKind kind, byte[] name, byte[] payload, int length)
      throws IOException {
    StoredObject object = output.store(kind, new SlotWriter.Content(name, payload, 0), length);
    stored.add(object);
    if (writer.bytesWritten() - syncedBytes > UNSYNCED_BYTES_MAX) {
      sync();
    }
    return object;
  }

  /// Writes the buffered slots, and releases the buffers.
  ///
  /// @throws IOException as [#store]
  public void finish() throws IOException {
    try (writer) {
      writer.flush();
    }
  }

  /// Makes the written slots durable.
  ///
  /// @throws IOException as [#store]
  public void sync() throws IOException {
    heap.syncLoad(failedSyncs);
    syncedBytes = writer.bytesWritten();
  }

  /// Releases the slots.
  public void discard() {
    writer.close();
    stored.forEach(objects::discard);
    try {
      if (writer.bytesWritten() > 0) {
        heap.truncate();
      }
    } catch (IOException _) {
      // The next batch truncates the file.
    }
  }

  /// Returns the place and the checksum of each piece of an object.
  public static int[] places(StoredObject object) {
    return object.places();
  }

  /// Returns the object that a load has stored at these [#places].
  public static StoredObject object(
      ObjectKind kind, byte[] name, int payloadBytes, long generation, int[] places) {
    return new StoredObject(
        kind, name, payloadBytes, generation, places, StoredObject.State.PENDING);
  }
}
