package dev.varve.server.service;

import dev.varve.kv.LimitException;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;

/// Keeps part of the memory budget unused if the rest of the heap is too small for the server.
final class HeapMargin {
  /// The server's classes and tables, the buffers of flushes, and free space for the collector.
  private static final long OUTSIDE_BUDGET_BYTES = 22 << 20;

  private HeapMargin() {}

  static MemoryReservation reserve(Store store, long heapBytes) {
    long budget = store.options().memory().bytes();
    long missing = Math.min(budget / 3, budget + OUTSIDE_BUDGET_BYTES - heapBytes);
    MemoryReservation margin = store.memoryReservation();
    try {
      if (missing > 0) {
        margin.reserve(missing);
      }
    } catch (LimitException _) {
      // A full store must still start, so that data can be deleted.
    }
    return margin;
  }
}
