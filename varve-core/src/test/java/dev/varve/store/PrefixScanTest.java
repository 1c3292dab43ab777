package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An LSM scan orders its sources by the bytes after the prefix that its bounds share.
class PrefixScanTest {
  private static final byte[] BYTES = {0, 1, 2, (byte) 0xfe, (byte) 0xff};

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void ranges_with_a_long_prefix_match_a_sorted_map(int seed) {
    Random random = new Random(seed);
    NavigableMap<byte[], Byte> model = new TreeMap<>(Arrays::compareUnsigned);
    try (Store store = Varve.inMemory()) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(EngineKind.LSM));
      for (int round = 0; round < 4; round++) {
        store.flush();
        for (int i = 0; i < 300; i++) {
          byte[] key = key(random);
          if (random.nextInt(5) == 0) {
            keyspace.delete(key);
            model.remove(key);
          } else {
            keyspace.put(key, new byte[] {(byte) i});
            model.put(key, (byte) i);
          }
        }
      }
      for (int i = 0; i < 300; i++) {
        byte[] a = key(random);
        byte[] b = key(random);
        KeyRange range =
            i % 2 == 0
                ? KeyRange.prefix(a)
                : Arrays.compareUnsigned(a, b) < 0 ? KeyRange.of(a, b) : KeyRange.of(b, a);
        List<String> expected =
            model.entrySet().stream()
                .filter(entry -> range.contains(entry.getKey()))
                .map(entry -> HexFormat.of().formatHex(entry.getKey()) + entry.getValue())
                .toList();
        assertEquals(expected, scan(keyspace, range, true), range.toString());
        assertEquals(expected.reversed(), scan(keyspace, range, false), range.toString());
      }
    }
  }

  /// Most keys share six bytes, and many end in a run of the lowest or the highest byte.
  private static byte[] key(Random random) {
    byte[] key = new byte[random.nextInt(5, 19)];
    Arrays.fill(key, BYTES[random.nextInt(BYTES.length)]);
    Arrays.fill(key, 0, Math.min(key.length, random.nextInt(5, 10)), (byte) 1);
    key[random.nextInt(4, key.length)] = BYTES[random.nextInt(BYTES.length)];
    return key;
  }

  private static List<String> scan(Keyspace keyspace, KeyRange range, boolean forward) {
    List<String> entries = new ArrayList<>();
    try (Cursor cursor = keyspace.cursor(range)) {
      for (boolean valid = forward ? cursor.seekToFirst() : cursor.seekToLast();
          valid;
          valid = forward ? cursor.next() : cursor.previous()) {
        entries.add(HexFormat.of().formatHex(cursor.key()) + cursor.value()[0]);
      }
    }
    return entries;
  }
}
