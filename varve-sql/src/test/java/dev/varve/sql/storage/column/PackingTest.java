package dev.varve.sql.storage.column;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Column compression returns every bit that it was given.
class PackingTest {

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
}
