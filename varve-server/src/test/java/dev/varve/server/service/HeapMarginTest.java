package dev.varve.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeapMarginTest {
  @ParameterizedTest
  @CsvSource({"32, 6", "36, 4", "40, 0", "1024, 0"})
  void only_a_small_heap_loses_part_of_its_budget(long heap, long lost) {
    try (Store store = Varve.inMemory(StoreOptions.defaults().with("memory", "18MiB"));
        MemoryReservation margin = HeapMargin.reserve(store, heap << 20)) {
      assertEquals(lost << 20, margin.bytes());
    }
  }
}
