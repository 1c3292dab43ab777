package dev.varve.sql.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RepeatingListTest {
  @Test
  void it_behaves_like_an_array_list() {
    Random random = new Random(1);
    List<Integer> expected = new ArrayList<>();
    List<Integer> actual = new RepeatingList<>();
    for (int step = 0; step < 600; step++) {
      int count = random.nextInt(4 * RepeatingList.CHUNK);
      int period = 1 + random.nextInt(9);
      int action = random.nextInt(40);
      if (action == 0) {
        expected.clear();
        actual.clear();
      } else if (action < 16) {
        for (int i = 0; i < count; i++) {
          expected.add(i % period);
          actual.add(i % period);
        }
      } else if (action < 28) {
        for (int i = 0; i < count && !expected.isEmpty(); i++) {
          assertEquals(expected.removeLast(), actual.removeLast());
        }
      } else if (!expected.isEmpty()) {
        int index = random.nextInt(expected.size());
        assertEquals(expected.set(index, -step), actual.set(index, -step));
      }
      assertEquals(expected, actual, "step " + step);
    }
  }
}
