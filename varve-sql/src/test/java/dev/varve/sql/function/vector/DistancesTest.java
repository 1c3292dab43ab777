package dev.varve.sql.function.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.type.Casts;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DistancesTest {
  /// Small integers make every order of additions exact.
  @Test
  void every_element_counts_once_at_any_length() {
    Random random = new Random(3);
    for (int length : new int[] {16_000, 2049, 1055, 1025, 1024, 1023, 97, 65, 64, 63, 2, 1}) {
      float[] a = Casts.vector(length, _ -> random.nextInt(-999, 999));
      float[] b = Casts.vector(length, _ -> random.nextInt(-999, 999));
      assertEquals(
          IntStream.range(0, length).mapToDouble(i -> a[i] * b[i]).sum(), Distances.dot(a, b));
      assertEquals(
          IntStream.range(0, length).mapToDouble(i -> Math.pow(a[i] - b[i], 2)).sum(),
          Distances.squaredEuclidean(a, b));
      assertEquals(
          IntStream.range(0, length).mapToDouble(i -> Math.abs(a[i] - b[i])).sum(),
          Distances.taxicab(a, b));
    }
  }
}
