package dev.varve.server.redis.data;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class HyperLogLogTest {
  private static final int HEADER_BITS = 128;
  private static final int REGISTERS = 16384;

  private static HyperLogLog dense(int[] registers) {
    BitSet bits = BitSet.valueOf(new byte[] {'H', 'Y', 'L', 'L'});
    bits.set(HEADER_BITS - 1);
    for (int bit = 0; bit < 6 * REGISTERS; bit++) {
      bits.set(HEADER_BITS + bit, ((registers[bit / 6] >> (bit % 6)) & 1) == 1);
    }
    return new HyperLogLog(Arrays.copyOf(bits.toByteArray(), (HEADER_BITS + 6 * REGISTERS) / 8));
  }

  @Test
  void a_union_has_the_greatest_value_of_each_register() {
    Random random = new Random(1);
    int[] greatest = new int[REGISTERS];
    List<HyperLogLog> counters = new ArrayList<>();
    for (int round = 0; round < 4; round++) {
      int[] registers = random.ints(REGISTERS, 0, 64).toArray();
      Arrays.setAll(greatest, i -> Math.max(greatest[i], registers[i]));
      counters.add(dense(registers));
      assertArrayEquals(dense(greatest).encoded(), HyperLogLog.union(counters).encoded());
    }

    // In this sparse counter, every register is 32.
    byte[] sparse = Arrays.copyOf(new HyperLogLog().encoded(), HEADER_BITS / 8 + REGISTERS / 4);
    Arrays.fill(sparse, HEADER_BITS / 8, sparse.length, (byte) -1);
    counters.add(1, new HyperLogLog(sparse));
    Arrays.setAll(greatest, i -> Math.max(greatest[i], 32));
    assertArrayEquals(dense(greatest).encoded(), HyperLogLog.union(counters).encoded());
  }
}
