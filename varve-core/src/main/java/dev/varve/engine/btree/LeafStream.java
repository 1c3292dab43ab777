package dev.varve.engine.btree;

import dev.varve.base.Bytes;
import dev.varve.cache.ScanShare;
import dev.varve.engine.btree.heap.ReadAhead;
import dev.varve.engine.btree.heap.StoredObject;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reads the uncached leaves of a long scan in batches, and in place.
///
/// The leaves are also cached while half of the memory budget is free. Beyond that, a scan caches
/// only a [ScanShare] of the leaves that were streamed before, so a single pass evicts nothing.
///
/// A leaf that it declines is loaded in the usual way, which also reports corruption.
///
/// @threads one at a time
/// @lifetime until [#close]
final class LeafStream implements AutoCloseable {
  private final Tree tree;
  private final LeafLoader loader;
  private final ReadAhead ahead;
  private final PageView page;
  private final Tree.Place lookAhead = new Tree.Place();

  /** How many more leaves, cached or not, the current batch spans. */
  private int remaining;

  private boolean continued;
  private boolean forward;
  private long admittedBytes;

  LeafStream(Tree tree, LeafLoader loader, long sequence) {
    this.tree = tree;
    this.loader = loader;
    this.ahead = loader.readAhead();
    this.page = new PageView(sequence);
  }

  /// Returns the page that [#open] decoded last.
  PageView page() {
    return page;
  }

  /// Drops the current batch after a seek.
  void restart() {
    remaining = 0;
    continued = false;
  }

  /// Decodes the leaf at `place` into [#page], or returns false. Must be called for each leaf that
  /// the scan reaches.
  ///
  /// @param end the key at which the scan ends, or null
  /// @throws dev.varve.kv.StoreIoException if an I/O error occurs
  boolean open(Tree.Place place, boolean inForwardDirection, byte @Nullable [] end) {
    if (forward != inForwardDirection) {
      forward = inForwardDirection;
      restart();
    }
    boolean inBatch = remaining > 0;
    remaining -= inBatch ? 1 : 0;
    Leaf leaf = place.leaf();
    StoredObject object = leaf.storedOnly();
    if (object == null || !tree.hasShape(place.shape()) || loader.ingestedAt(object) != 0) {
      return false;
    }
    long begun = loader.nanos();
    if (!inBatch) {
      readBatch(place.low(), end);
    }
    int payload = ahead.take(object);
    long read = loader.nanos();
    if (payload < 0 || !page.open(ahead.array(), payload, object.payloadBytes())) {
      return false;
    }
    boolean admitted = admit(leaf, object);
    if (admitted) {
      LeafEntries entries = page.toEntries();
      if (entries == null) {
        return false;
      }
      LeafEntries _ = loader.install(leaf, object, entries);
    }
    loader.streamed(object.payloadBytes(), begun, read, admitted);
    leaf.markStreamed();
    return true;
  }

  private boolean admit(Leaf leaf, StoredObject object) {
    if (loader.hasSpareMemory()) {
      // Freshly loaded rows are often read just once, to be indexed or copied.
      return leaf.wasStreamed() || leaf.knownTotals() == null;
    }
    int bytes = object.payloadBytes();
    if (!leaf.wasStreamed() || admittedBytes >= ScanShare.bytes(tree.leafCount() * bytes)) {
      return false;
    }
    admittedBytes += bytes;
    return true;
  }

  private void readBatch(byte[] low, byte @Nullable [] end) {
    ahead.begin(continued);
    continued = true;
    tree.place(low, lookAhead);
    int leaves = 0;
    do {
      StoredObject object = lookAhead.leaf().storedOnly();
      if (object != null && !ahead.add(object)) {
        break;
      }
      leaves++;
    } while (leaves < ReadAhead.OBJECTS_MAX && advance(end));
    remaining = leaves - 1;
    try {
      ahead.read();
    } catch (IOException e) {
      restart();
      throw loader.unreadable(e);
    }
  }

  private boolean advance(byte @Nullable [] end) {
    byte[] edge = forward ? lookAhead.high() : lookAhead.low();
    if (edge == null || edge.length == 0) {
      return false;
    }
    if (end != null && (forward ? Bytes.compare(edge, end) >= 0 : Bytes.compare(edge, end) <= 0)) {
      return false;
    }
    boolean _ = tree.move(lookAhead, edge, forward);
    return true;
  }

  @Override
  public void close() {
    ahead.close();
  }
}
