package dev.varve.engine.btree;

import dev.varve.base.Clock;
import dev.varve.base.ReaderEpochs;
import dev.varve.cache.MemoryBudget;
import dev.varve.engine.EngineContext;
import dev.varve.engine.Visibility;
import dev.varve.engine.btree.PageCodec.MalformedPage;
import dev.varve.engine.btree.heap.Heap;
import dev.varve.engine.btree.heap.ReadAhead;
import dev.varve.engine.btree.heap.StoredObject;
import dev.varve.kv.BtreeStats;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.VarveException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Brings the entries of leaves from the device into memory.
///
/// @threads safe
final class LeafLoader {
  private final Heap heap;
  private final MemoryBudget budget;
  private final ReaderEpochs epochs;
  private final LeafCache cache;
  private final LargeValueTable values;
  private final String keyspace;
  private final Visibility visibility;
  private final Clock clock;
  private final LongAdder readBytes = new LongAdder();
  private final Durations reads = new Durations();
  private final Durations decodes = new Durations();
  private volatile boolean closed;

  /// The commits that ingested sorted runs, by generation, while a snapshot may be older.
  private final Map<Long, Long> ingests = new ConcurrentHashMap<>();

  private long lastIngest;

  LeafLoader(
      EngineContext context,
      Heap heap,
      ReaderEpochs epochs,
      LeafCache cache,
      LargeValueTable values) {
    this.heap = heap;
    this.budget = context.budget();
    this.epochs = epochs;
    this.cache = cache;
    this.values = values;
    this.keyspace = context.name();
    this.visibility = context.visibility();
    this.clock = context.clock();
  }

  /// The entries of a leaf, from memory or from the device.
  ///
  /// @throws CorruptionException when its object is damaged
  /// @throws StoreIoException when the device refuses
  LeafEntries entries(Leaf leaf) {
    LeafEntries entries = leaf.entries();
    if (entries != null) {
      cache.hit(entries);
      return entries;
    }
    return load(leaf);
  }

  /// Counts a look-up that found entries in memory by itself.
  void hit(LeafEntries entries) {
    cache.hit(entries);
  }

  /// Whether [#entries] would read the device.
  boolean needsDevice(Leaf leaf) {
    return leaf.entries() == null && !isDeletedForAll(leaf);
  }

  boolean isDeletedForAll(Leaf leaf) {
    long cover = leaf.cover();
    return cover != Leaf.NO_COVER && Retention.of(visibility).needsNoneBefore(cover);
  }

  private LeafEntries load(Leaf leaf) {
    while (true) {
      StoredObject object;
      LeafEntries read;
      int token = epochs.enter();
      try {
        LeafEntries entries = leaf.entries();
        object = leaf.stored();
        if (entries != null) {
          return entries;
        }
        if (object == null) {
          throw new IllegalStateException("a leaf that is neither in memory nor on the device");
        }
        read =
            isDeletedForAll(leaf)
                ? new LeafEntries(new byte[0], 0, 0)
                : readUnlessReplaced(leaf, object);
      } finally {
        epochs.exit(token);
      }
      LeafEntries installed = read == null ? null : install(leaf, object, read);
      if (installed != null) {
        return installed;
      }
      // It was written anew, and evicted, meanwhile.
    }
  }

  private @Nullable LeafEntries readUnlessReplaced(Leaf leaf, StoredObject object) {
    try {
      return read(object);
    } catch (CorruptionException e) {
      if (leaf.entries() == null && leaf.stored() == object) {
        throw e;
      }
      // Another has read it well meanwhile; large values that it names may be gone since.
      return null;
    }
  }

  /// Caches entries that were read from `object`. Returns the leaf's entries, or null if it has
  /// another object by now.
  @Nullable LeafEntries install(Leaf leaf, StoredObject object, LeafEntries read) {
    synchronized (leaf) {
      LeafEntries other = leaf.entries();
      if (other != null) {
        return other;
      }
      if (leaf.stored() != object) {
        return null;
      }
      if (leaf.isCovered()) {
        read.covered();
      } else {
        leaf.setStoredValues(read.largeValues());
      }
      leaf.setEntries(read);
    }
    cache.loaded(leaf, read);
    return read;
  }

  /// Reads the page of an object. Within an epoch, or by the flush.
  ///
  /// @throws CorruptionException when it is damaged
  /// @throws StoreIoException when the device refuses
  LeafEntries read(StoredObject object) {
    return read(object, values);
  }

  /// Like [#read(StoredObject)], for a page whose large values the tree does not have.
  LeafEntries read(StoredObject object, PageCodec.LargeValues known) {
    try {
      long begun = clock.nanos();
      byte[] page = heap.read(object);
      long gotten = clock.nanos();
      LeafEntries entries = PageCodec.decode(page, known, ingestedAt(object));
      readBytes.add(page.length);
      reads.add(gotten - begun);
      decodes.add(clock.nanos() - gotten);
      return entries;
    } catch (MalformedPage e) {
      throw heap.corrupt(object, "a page of a leaf", String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /// Returns whether every leaf is cached.
  boolean isComplete() {
    return cache.isComplete();
  }

  /// Hides the pages of a generation from snapshots before a commit.
  void ingested(long generation, long sequence) {
    if (sequence != lastIngest) {
      lastIngest = sequence;
      ingests.values().removeIf(Retention.of(visibility)::needsNoneBefore);
    }
    ingests.put(generation, sequence);
  }

  /// Returns the commit that ingested a page, or 0 if every snapshot may see it.
  long ingestedAt(StoredObject object) {
    Long sequence = ingests.isEmpty() ? null : ingests.get(object.generation());
    if (sequence != null && Retention.of(visibility).needsNoneBefore(sequence)) {
      ingests.remove(object.generation());
      return 0;
    }
    return sequence == null ? 0 : sequence;
  }

  /// Returns whether a scan can cache leaves and still leave memory for others.
  boolean hasSpareMemory() {
    return budget.fitsAsIs(budget.bytesMax() / 2);
  }

  /// Returns a reader for batches of pages, which the caller must close.
  ReadAhead readAhead() {
    return heap.readAhead(budget.bytesMax() - budget.used() + cache.spareBytes());
  }

  long nanos() {
    return clock.nanos();
  }

  /// Counts a page that a scan began to read at `begun`, and decoded from `read` until now.
  void streamed(int bytes, long begun, long read, boolean cached) {
    if (!cached) {
      cache.missed();
    }
    readBytes.add(bytes);
    reads.add(read - begun);
    decodes.add(clock.nanos() - read);
  }

  /// The value of a record, the caller's own.
  ///
  /// @throws CorruptionException when it is kept apart and its object is damaged
  /// @throws StoreIoException when the device refuses
  byte[] value(LeafEntries entries, int record) {
    LargeValue large = entries.largeOf(record);
    if (large != null) {
      byte[] value = value(large);
      if (value == null) {
        throw new StoreClosedException("the snapshot ended while it was read; take a new one");
      }
      return value;
    }
    byte[] records = entries.records();
    int value = LeafRecord.value(records, record);
    return Arrays.copyOfRange(records, value, value + LeafRecord.valueLength(records, record));
  }

  /// A value that is kept apart, the caller's own; null when it was replaced, and has gone
  /// unwritten.
  ///
  /// @throws CorruptionException when its object is damaged
  /// @throws StoreIoException when the device refuses
  byte @Nullable [] value(LargeValue value) {
    int token = epochs.enter();
    try {
      byte[] bytes = value.bytes();
      if (bytes != null) {
        return bytes.clone();
      }
      StoredObject object = value.stored();
      return object == null ? null : decode(object, heap.read(object), value.length());
    } catch (IOException e) {
      throw unreadable(e);
    } finally {
      epochs.exit(token);
    }
  }

  private byte[] decode(StoredObject object, byte[] bytes, int length) {
    try {
      return LargeValueCodec.decode(bytes, length);
    } catch (MalformedPage e) {
      throw heap.corrupt(object, "a value", String.valueOf(e.getMessage()));
    }
  }

  /// What was read so far.
  BtreeStats.Reads stats() {
    return new BtreeStats.Reads(
        reads.count(),
        readBytes.sum(),
        reads.nanos(),
        reads.nanosMax(),
        decodes.nanos(),
        decodes.nanosMax());
  }

  /// Has reads that fail from now on say that the keyspace is closed.
  void close() {
    closed = true;
  }

  /// Returns the exception to throw for a failed read.
  VarveException unreadable(IOException e) {
    if (closed) {
      return new StoreClosedException("the keyspace '" + keyspace + "' is closed");
    }
    return new StoreIoException("the files of keyspace '" + keyspace + "' cannot be read", e);
  }
}
