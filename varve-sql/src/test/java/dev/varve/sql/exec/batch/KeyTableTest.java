package dev.varve.sql.exec.batch;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyTableTest {
  private static final List<SqlType> TYPES = List.of(SqlType.BIGINT, SqlType.TEXT);

  /// Batches of known keys alternate with those of new ones, which the table searches differently.
  @Test
  void keys_with_equal_hashes_get_their_own_numbers() {
    Random random = new Random(1);
    KeyTable table = new KeyTable(TYPES);
    Map<List<Object>, Integer> expected = new HashMap<>();
    for (int round = 0; round < 60; round++) {
      int range = random.nextBoolean() ? 3 : 100;
      Batch batch = new Batch(TYPES);
      int[] wanted = new int[50];
      int[] numbers = new int[wanted.length];
      for (int row = 0; row < wanted.length; row++) {
        long number = random.nextInt(range);
        int word = random.nextInt(range);
        List<Object> key =
            Arrays.asList(number == 1 ? null : number, word == 1 ? null : "w" + word);
        batch.appendValues(key.toArray());
        wanted[row] = expected.computeIfAbsent(key, _ -> expected.size());
        numbers[row] = key.hashCode() % 5;
      }
      table.findHashed(batch, numbers, true);
      assertArrayEquals(wanted, numbers);
    }
  }
}
