package dev.varve.sql.txn;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PackedWritesTest {
  @Test
  void agrees_with_a_sorted_map() {
    for (int seed = 0; seed < 12; seed++) {
      Random random = new Random(seed);
      PackedWrites packed = new PackedWrites(true);
      TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
      List<byte[]> added = new ArrayList<>();
      for (int step = 0; step < 2000; step++) {
        byte[] key =
            step < 100 * seed ? new byte[] {0, (byte) (step >> 8), (byte) step} : key(random);
        byte[] value = new byte[random.nextInt(random.nextInt(50) == 0 ? 16_000 : 9)];
        random.nextBytes(value);
        assertEquals(model.containsKey(key), packed.find(key) >= 0);
        boolean isNew = model.putIfAbsent(key, value) == null;
        assertEquals(
            isNew, packed.add(new ByteSlice().wrap(key), new ByteSlice().wrap(value), step));
        if (isNew) {
          added.add(key);
        }
        int entry = random.nextInt(added.size());
        assertEquals(entry, packed.find(added.get(entry)));
        for (int undone = random.nextInt(100) == 0 ? 40 : 0;
            undone > 0 && added.size() > 1;
            undone--) {
          packed.removeLast();
          model.remove(added.removeLast());
        }
      }
      assertEquals(model.size(), packed.count());
      for (InsertScan scan = packed.scan(KeyRange.all(), false, 0); scan.next(); ) {
        var expected = model.pollFirstEntry();
        assertArrayEquals(expected.getKey(), scan.key.toArray());
        assertArrayEquals(expected.getValue(), scan.value.toArray());
      }
      assertEquals(0, model.size());
    }
  }

  @Test
  void undone_entries_release_their_chunks() throws ReflectiveOperationException {
    PackedWrites packed = new PackedWrites(true);
    for (byte key = 0; key < 100; key++) {
      packed.add(new ByteSlice().wrap(new byte[] {key}), new ByteSlice().wrap(new byte[10_000]), 0);
    }
    while (packed.count() > 1) {
      packed.removeLast();
    }
    Field chunks = PackedWrites.class.getDeclaredField("chunks");
    chunks.setAccessible(true);
    int held =
        Arrays.stream((byte[][]) chunks.get(packed))
            .filter(Objects::nonNull)
            .mapToInt(chunk -> chunk.length)
            .sum();
    assertTrue(held < 50_000, held + " bytes");
  }

  /// Keys share long prefixes, and some differ only in their numbers of trailing zeros.
  private static byte[] key(Random random) {
    byte[] key = new byte[1 + random.nextInt(30)];
    for (int changes = random.nextInt(3); changes > 0; changes--) {
      key[random.nextInt(key.length)] = (byte) (85 * random.nextInt(4));
    }
    return key;
  }
}
