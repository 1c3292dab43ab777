package dev.varve.engine.btree;

import dev.varve.base.HeapLayout;
import dev.varve.engine.btree.PageCodec.LargeValues;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The values that are kept apart and have an object, by their numbers.
///
/// @threads safe
final class LargeValueTable implements LargeValues {
  /// A [LargeValue], the map's node, key and slots, and the reference from its leaf.
  private static final long ENTRY_BYTES =
      HeapLayout.bytesOfObject(2, Long.BYTES + 2 * Integer.BYTES)
          + HeapLayout.bytesOfObject(3, Integer.BYTES)
          + HeapLayout.bytesOfObject(0, Long.BYTES)
          + 3 * Integer.BYTES;

  private final ConcurrentHashMap<Long, LargeValue> values = new ConcurrentHashMap<>();
  private final LongConsumer memory;
  private boolean closed;

  LargeValueTable(LongConsumer memory) {
    this.memory = memory;
  }

  @Override
  public @Nullable LargeValue find(long number, int length) {
    LargeValue value = values.get(number);
    return value == null || value.length() != length ? null : value;
  }

  void add(LargeValue value) {
    if (values.put(value.number(), value) == null) {
      memory.accept(ENTRY_BYTES);
    }
  }

  void remove(LargeValue value) {
    if (values.remove(value.number()) != null) {
      memory.accept(-ENTRY_BYTES);
    }
  }

  long memoryBytes() {
    return ENTRY_BYTES * values.size();
  }

  /// Releases the memory. The values stay, for readers that are still under way.
  synchronized void close() {
    if (!closed) {
      closed = true;
      memory.accept(-memoryBytes());
    }
  }
}
