package dev.varve.engine.btree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class LoadedLeavesTest {
  private static final Path STORE = Path.of("store");

  /// Generation 5: the leaves `a` to `c` and `d` to `d`, the second with a large value.
  private static final byte[] TWO_LEAVES =
      HexFormat.of()
          .parseHex(
              "0105"
                  + "00016114014007016303030f"
                  + "010c40000000050000000010000020014109"
                  + "016412014208016401018020");

  @Test
  void the_format_is_stable() {
    LoadedLeaves run = LoadedLeaves.decode(TWO_LEAVES, STORE);
    assertEquals(5, run.generation());
    assertEquals(List.of(3, 1), run.leaves().stream().map(LoadedLeaf::keys).toList());
    assertEquals(4096, run.leaves().getLast().values()[0].length());
    assertArrayEquals(TWO_LEAVES, run.encode());
  }

  @Test
  void any_bytes_are_decoded_exactly_or_rejected() {
    Random random = new Random(1);
    int rejected = 0;
    for (int i = 0; i < 5000; i++) {
      byte[] bytes =
          Arrays.copyOf(
              TWO_LEAVES, random.nextBoolean() ? TWO_LEAVES.length : 1 + random.nextInt(60));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try {
        assertArrayEquals(bytes, LoadedLeaves.decode(bytes, STORE).encode());
      } catch (CorruptionException | FormatException _) {
        rejected++;
      }
    }
    assertTrue(rejected > 1000 && rejected < 4900);
  }
}
