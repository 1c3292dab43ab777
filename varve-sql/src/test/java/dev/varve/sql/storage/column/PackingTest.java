package dev.varve.sql.storage.column;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Column compression returns every bit that it was given.
class PackingTest {
  private static final long[] EDGES = {
    0, -1, Long.MIN_VALUE, Long.MAX_VALUE, 1, 0x7ff0_0000_0000_0000L, 0x7ff8_0000_0000_0000L
  };

  @Test
  void listed_rows_are_read_in_any_order_and_density() {
    Random random = new Random(2);
    for (int round = 0; round < 600; round++) {
      long[] values = new long[random.nextInt(1, 3000)];
      int shift = random.nextInt(64);
      for (int i = 1; i < values.length; i++) {
        values[i] =
            switch (round % 4) {
              case 0 -> 3L * i;
              case 1 -> values[i - 1] + random.nextInt(5);
              case 2 -> random.nextInt(9) > 0 ? values[i - 1] : random.nextLong();
              default -> random.nextLong() >> shift;
            };
      }
      ByteOutput bytes = new ByteOutput();
      new IntegerListWriter(bytes).write(values, values.length);
      int from = random.nextInt(values.length);
      int stretch = 1 << random.nextInt(9);
      int[] rows = new int[random.nextInt(1, 1025)];
      for (int i = 1; i < rows.length; i++) {
        int step = random.nextInt(stretch) > 0 ? 1 : random.nextInt(-2, 5);
        rows[i] = Math.floorMod(rows[i - 1] + step, values.length - from);
      }
      IntegerList list = new IntegerList(new ByteInput(bytes.padded()), values.length);
      assertArrayEquals(
          Arrays.stream(rows).mapToLong(row -> values[from + row]).toArray(),
          new RowSelection().set(from, rows, rows.length).decode(list.reader()));
    }
  }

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
