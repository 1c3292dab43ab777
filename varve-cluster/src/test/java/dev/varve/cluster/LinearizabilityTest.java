package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.Linearizability.Operation;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the checker with a search through all orders.
@Tag("slow")
final class LinearizabilityTest {
  @Test
  void agrees_with_exhaustive_search_on_random_histories() {
    Random random = new Random(1);
    int valid = 0;
    for (int round = 0; round < 5000; round++) {
      List<Operation> history =
          IntStream.range(0, 5).mapToObj(index -> operation(random, index)).toList();
      boolean expected = hasOrder(Linearizability.INITIAL, history);
      assertEquals(expected, Linearizability.violation(history).isEmpty(), history::toString);
      valid += expected ? 1 : 0;
    }
    assertTrue(valid > 500 && valid < 4500, "valid histories: " + valid);
  }

  private static Operation operation(Random random, int index) {
    long start = random.nextInt(10);
    long end = start + random.nextInt(8);
    String read = random.nextInt(4) == 0 ? Linearizability.INITIAL : "v" + random.nextInt(5);
    return switch (random.nextInt(4)) {
      case 0 -> new Operation(start, end, read, null);
      case 1 -> new Operation(start, end, read, "v" + index);
      case 2 -> new Operation(start, end, null, "v" + index);
      default -> new Operation(start, Linearizability.UNKNOWN, null, "v" + index);
    };
  }

  private static boolean hasOrder(String value, List<Operation> left) {
    return left.isEmpty()
        || left.stream()
            .filter(next -> left.stream().allMatch(other -> other.end() >= next.start()))
            .filter(next -> next.read() == null || next.read().equals(value))
            .anyMatch(
                next ->
                    hasOrder(
                        next.written() == null ? value : next.written(),
                        left.stream().filter(other -> !other.equals(next)).toList()));
  }
}
