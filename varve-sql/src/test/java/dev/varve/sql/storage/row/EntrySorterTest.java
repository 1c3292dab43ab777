package dev.varve.sql.storage.row;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.tuning.Tuning;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sorting gives the same result however often it spills.
class EntrySorterTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 5, 500, 4500})
  void returns_every_entry_in_order(int count) {
    try (Store store = Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(4)));
        EntrySorter sorter = new EntrySorter(store, Tuning.STANDARD)) {
      List<Integer> numbers = new ArrayList<>(IntStream.range(0, count).boxed().toList());
      Collections.shuffle(numbers, new Random(1));
      numbers.forEach(n -> sorter.add(bytes(n, 8000), bytes(-n, 4)));
      sorter.finish();
      for (int n = 0; n < count; n++) {
        assertArrayEquals(bytes(-n, 4), sorter.take().rowKey());
      }
      assertNull(sorter.take());
    }
  }

  private static byte[] bytes(int number, int length) {
    return ByteBuffer.allocate(length).putInt(number).array();
  }
}
