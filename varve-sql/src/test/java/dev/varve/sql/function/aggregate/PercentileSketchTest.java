package dev.varve.sql.function.aggregate;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.SqlException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;

class PercentileSketchTest {
  private final Random random = new Random(Long.getLong("varve.seed", 1));

  @Test
  void estimates_keep_their_bound_however_sketches_are_merged() {
    double[] special = {0, -0.0, 1, Double.NaN, Double.NEGATIVE_INFINITY, Double.MAX_VALUE};
    check(() -> 1000 + 20 * random.nextDouble(), 0.0001);
    check(() -> Math.pow(10, 4 * random.nextDouble()), 0.008);
    check(random::nextGaussian, 0.016);
    check(() -> special[random.nextInt(special.length)], 0.0001);
    check(() -> Math.scalb(random.nextGaussian(), random.nextInt(-990, 990)), 16);
  }

  private void check(DoubleSupplier source, double bound) {
    double[] values = new double[20_000];
    PercentileSketch merged = new PercentileSketch();
    for (int i = 0; i < values.length; ) {
      PercentileSketch part = new PercentileSketch();
      for (int end = Math.min(values.length, i + 1 + random.nextInt(3000)); i < end; i++) {
        values[i] = source.getAsDouble();
        part.add(values[i]);
      }
      merged.merge(PercentileSketch.decode(part.encode()));
    }
    Arrays.sort(values);
    PercentileSketch whole = new PercentileSketch();
    Arrays.stream(values).forEach(whole::add);
    assertArrayEquals(whole.encode(), merged.encode());
    assertTrue(merged.error() <= bound, "" + merged.error());
    for (int step = 0; step <= 256; step++) {
      double fraction = step / 256.0;
      double exact = values[Math.max(0, (int) Math.ceil(fraction * values.length) - 1)];
      assertEquals(
          exact,
          merged.percentile(fraction),
          Double.isFinite(exact) ? Math.abs(exact) * merged.error() : 0);
      assertTrue(merged.rank(exact) >= fraction);
    }
  }

  @Test
  void the_format_is_fixed_and_damage_is_an_ordinary_error() {
    PercentileSketch sketch = new PercentileSketch();
    List.of(0.0, 0.0, 1.0).forEach(sketch::add);
    assertEquals(
        "0100" + "0000000000000000" + "3ff0000000000000" + "818080800102" + "8180fc1f01",
        HexFormat.of().formatHex(sketch.encode()));
    assertEquals(2 / 3.0, sketch.rank(0.5));
    for (int i = 0; i < 5000; i++) {
      byte[] bytes =
          Arrays.copyOf(sketch.encode(), random.nextBoolean() ? 29 : 1 + random.nextInt(40));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try {
        PercentileSketch damaged = PercentileSketch.decode(bytes);
        damaged.merge(sketch);
        assertEquals(
            damaged.percentile(0.5), PercentileSketch.decode(damaged.encode()).percentile(0.5));
      } catch (SqlException e) {
        assertEquals("22023", e.code());
      }
    }
  }
}
