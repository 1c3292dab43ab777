package dev.varve.engine.btree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Lookups in a leaf whose keys have only two different heads.
final class LeafLookupTest {
  private static final int KEYS = 256;

  private static byte[] key(int number) {
    return ByteBuffer.allocate(12).put((byte) (number & 1)).putInt(8, number).array();
  }

  private static List<byte[]> shuffled(int seed) {
    List<byte[]> keys =
        new ArrayList<>(IntStream.range(0, KEYS).mapToObj(LeafLookupTest::key).toList());
    Collections.shuffle(keys, new Random(seed));
    return keys;
  }

  private static LeafEntries empty() {
    return new LeafEntries(new byte[0], KEYS, 64 * KEYS);
  }

  private static void insert(LeafEntries leaf, byte[] key) {
    LeafWords.insert(
        leaf.words(),
        -1 - leaf.locate(key, 0, key.length),
        LeafWords.headOf(key, 0, key.length),
        leaf.append(1, 0, key, 0, key.length, 0, 0));
  }

  private static byte[] found(LeafEntries leaf, byte[] key) {
    int record = leaf.find(key, 0, key.length);
    return record == 0 ? null : leaf.key(record);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void present_and_absent_keys_are_told_apart(boolean writerIsHalfway) {
    LeafEntries leaf = empty();
    List<byte[]> keys = shuffled(1);
    keys.subList(0, 200).forEach(key -> insert(leaf, key));
    if (writerIsHalfway) {
      // An odd version, and an order that would mislead a bisection.
      long[] words = leaf.words();
      words[0] += 1 << 16;
      Arrays.fill(words, LeafWords.slots(words) - KEYS / 4, LeafWords.slots(words), 0);
    }
    for (int i = 0; i < KEYS; i++) {
      assertArrayEquals(i < 200 ? keys.get(i) : null, found(leaf, keys.get(i)));
    }
  }

  @Test
  void a_concurrent_insert_hides_no_key() {
    for (int seed = 0; seed < 300; seed++) {
      LeafEntries leaf = empty();
      List<byte[]> keys = shuffled(seed);
      insert(leaf, keys.getFirst());
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(() -> keys.subList(1, KEYS).forEach(key -> insert(leaf, key)));
      for (int i = 0; !writer.isDone(); i++) {
        byte[] key = keys.get(i % leaf.count());
        assertArrayEquals(key, found(leaf, key));
      }
      writer.join();
    }
  }
}
