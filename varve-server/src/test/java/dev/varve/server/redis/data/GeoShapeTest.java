package dev.varve.server.redis.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class GeoShapeTest {
  @Test
  void cover_has_each_point_of_the_shape_once() {
    SplittableRandom random = new SplittableRandom(1);
    int inside = 0;
    for (int round = 0; round < 4000; round++) {
      GeoPoint center = near(new GeoPoint(0, 0), 200, random);
      double east = Math.pow(10, random.nextDouble(0, 7.4));
      boolean box = random.nextBoolean();
      GeoShape shape = new GeoShape(box, east, box ? east * random.nextDouble(0.1, 3) : east, 1);
      Set<Span> cover = shape.cover(center, true);
      for (int i = 0; i < 50; i++) {
        double score = near(center, east / 1e5 * random.nextDouble(1, 8), random).score();
        if (shape.contains(center, GeoPoint.ofScore(score))) {
          inside++;
          assertEquals(
              1,
              cover.stream().filter(span -> span.from() <= score && score < span.to()).count(),
              () -> shape + " around " + center + " and " + GeoPoint.ofScore(score));
        }
      }
    }
    assertTrue(inside > 10_000);
  }

  /// Returns a point within some degrees. Those beyond the northern or southern limit lie near it.
  private static GeoPoint near(GeoPoint center, double degrees, SplittableRandom random) {
    double longitude = center.longitude() + random.nextDouble(-degrees, degrees);
    double latitude = center.latitude() + random.nextDouble(-degrees, degrees) / 2;
    return new GeoPoint(Math.IEEEremainder(longitude, 360), Math.clamp(latitude, -85, 85));
  }
}
