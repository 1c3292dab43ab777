package dev.varve.sql.storage.column;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Column compression returns every bit that it was given.
class PackingTest {
  private static final long[] EDGES = {
    0, -1, Long.MIN_VALUE, Long.MAX_VALUE, 1, 0x7ff0_0000_0000_0000L, 0x7ff8_0000_0000_0000L
  };

  @Test
  void any_values_round_trip() {
    Random random = new Random(1);
    for (int round = 0; round < 4000; round++) {
      long[] values = new long[random.nextInt(1, round % 3 == 0 ? 5 : 200)];
      int shift = random.nextInt(64);
      int repeats = random.nextInt(1, 5);
      for (int i = 0; i < values.length; i++) {
        values[i] =
            i > 0 && random.nextInt(repeats) > 0
                ? values[i - 1]
                : switch (round % 5) {
                  case 0 -> EDGES[random.nextInt(EDGES.length)];
                  case 1 -> random.nextLong() >> shift;
                  case 2 -> (7L * i + random.nextInt(3)) << shift;
                  case 3 -> Double.doubleToLongBits(random.nextInt(-999, 999) * 0.01);
                  default -> Double.doubleToLongBits(random.nextFloat());
                };
      }
      ByteBuffer bytes = ByteBuffer.allocate(10_000).order(ByteOrder.LITTLE_ENDIAN);
      PackedDoubles.write(bytes, values);
      PackedLongs.write(bytes, values);
      assertArrayEquals(values, PackedDoubles.read(bytes.rewind(), values.length));
      assertArrayEquals(values, PackedLongs.read(bytes, values.length));
    }
  }
}
