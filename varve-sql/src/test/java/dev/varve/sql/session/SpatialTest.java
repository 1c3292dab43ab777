package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.Point;
import dev.varve.sql.type.Sphere;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares searches of an indexed table with scans of an unindexed copy.
class SpatialTest {
  private static final double[] EDGES = {
    0, 1, -1, 2, 0.5, Double.MIN_VALUE, -1e-200, 1e-160, 1e300, -Double.MAX_VALUE
  };

  private final Random random = new Random(Long.getLong("seed", 1));

  @Test
  @Tag("slow")
  void cartesian_searches_equal_brute_force() {
    compare(
        "spatial (p)",
        () -> new Point(random.nextGaussian(), random.nextGaussian(), random.nextGaussian()));
    compare(
        "spatial (p)", () -> new Point(5e5 + random.nextDouble(), -5e6 + random.nextDouble(), 0));
    compare("spatial (p)", () -> new Point(pick(EDGES), pick(EDGES), pick(EDGES)));
    compare(
        "spatial (p) WITH (dimensions = 2)",
        () -> new Point(random.nextInt(-4, 5), random.nextInt(-4, 5), random.nextInt(3)));
  }

  @Test
  @Tag("slow")
  void geographic_searches_equal_brute_force_at_the_poles_and_the_antimeridian() {
    compare("geographic (p)", () -> new Point(near(180), near(90), random.nextInt(500)));
  }

  private double pick(double... values) {
    return values[random.nextInt(values.length)];
  }

  private double near(double limit) {
    return pick(1, -1) * (limit - random.nextDouble() * pick(0, 1e-5, 2, limit));
  }

  private void compare(String index, Supplier<Point> points) {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      both(session, "CREATE TABLE # (id INT PRIMARY KEY, p POINT, n INT)");
      session.atomically(
          () ->
              IntStream.range(0, 1500)
                  .forEach(
                      id ->
                          both(
                              session,
                              "INSERT INTO # VALUES (?, ?, ?)",
                              id,
                              id % 50 == 0 ? null : points.get(),
                              id % 7)));
      run(session, "CREATE INDEX place ON indexed USING " + index);
      for (int round = 0; round < 25; round++) {
        session.begin();
        if (round % 2 == 0) {
          both(session, "UPDATE # SET p = ? WHERE id % 97 = ?", points.get(), round);
          both(session, "DELETE FROM # WHERE id % 101 = ?", round);
        }
        cartesian(session, points.get(), points.get());
        if (index.startsWith("geographic")) {
          geographic(session, points.get(), points.get());
        }
        run(session, random.nextBoolean() ? "COMMIT" : "ROLLBACK");
      }
      assertEquals(List.of(), database.verify().problems());
    }
  }

  private void cartesian(Session session, Point a, Point b) {
    double radius = a.distance(b) * pick(0, 0.1, 0.4, 1);
    where(session, "st_within(p, ?, ?, ?, ?)", a.x(), a.y(), b.x(), b.y());
    where(
        session,
        "st_within_3d(p, ?, ?, ?, ?, ?, ?)",
        a.x() - radius,
        a.y() - radius,
        a.z() - radius,
        a.x(),
        a.y(),
        a.z());
    where(session, "st_radius_3d(p, ?, ?, ?, ?)", a.x(), a.y(), a.z(), radius);
    where(session, "within_radius(p, ?, ?) AND n <> 2", a, radius);
    where(session, "st_knn_3d(p, ?, ?, ?, 5)", a.x(), a.y(), a.z());
    search(
        session,
        "SELECT id FROM # WHERE n <> 3 ORDER BY p <-> ?, id LIMIT ?",
        a,
        (int) pick(1, 20, 200, 2000));
  }

  private void geographic(Session session, Point a, Point b) {
    where(session, "st_within_sphere(p, ?, ?, ?, ?)", a.x(), a.y(), b.x(), b.y());
    for (double metres : new double[] {0, 1, 1e5, Sphere.distance(a, b)}) {
      where(session, "st_radius_sphere(p, ?, ?, ?)", a.x(), a.y(), metres);
    }
    search(session, "SELECT id FROM # ORDER BY st_distance_sphere(?, p), id LIMIT 30", a);
  }

  private static void where(Session session, String condition, Object... values) {
    search(session, "SELECT count(p), sum(id * id) FROM # WHERE " + condition, values);
  }

  private static void search(Session session, String sql, Object... values) {
    String plan = run(session, "EXPLAIN " + sql.replace("#", "indexed"), values);
    assertTrue(plan.contains("using place"), plan);
    both(session, sql, values);
  }

  private static void both(Session session, String sql, Object... values) {
    assertEquals(
        run(session, sql.replace("#", "plain"), values),
        run(session, sql.replace("#", "indexed"), values),
        sql + Arrays.toString(values));
  }

  @Test
  void known_distances_and_bad_input() {
    Scripts.check(
        """
        CREATE TABLE t (id INT PRIMARY KEY, p POINT)
        CREATE SPATIAL INDEX ON t (id) => !42804 type point
        CREATE SPATIAL INDEX ON t (p) WITH (dimensions = 4) => !22023 2 or 3
        CREATE INDEX ON t USING geographic (p)
        INSERT INTO t VALUES (1, point(45, 120)) => !22003 latitude
        INSERT INTO t VALUES (1, point(179.5, 0)), (2, point(-179.5, 0)), (3, point(7, 90)), (4, NULL)
        SELECT id, st_distance_sphere(p, 179.5, 0)::int FROM t => 1,0;2,111195;3,10007557;4,NULL
        SELECT id FROM t WHERE st_radius_sphere(p, -100, 90, 0) => 3
        SELECT id FROM t WHERE st_within_sphere(p, 179, -1, -179, 1) ORDER BY id => 1;2
        SELECT id FROM t WHERE st_knn(p, 100, 0, 2) ORDER BY id => 1;3
        SELECT id FROM t WHERE st_knn(id, 100, 0, 2) => !42883 column of a table
        SELECT count(*) FROM t WHERE st_radius_3d(p, 0, 0, 0, NULL) => 0
        SELECT count(*) FROM t WHERE st_radius_sphere(p, 7, 90, -1) => 0
        SELECT id FROM t ORDER BY st_distance(p, NULL, 0), id LIMIT 2 => 1;2
        SELECT count(*) FROM t a JOIN t b ON st_radius_sphere(b.p, a.p, 200000) => 5
        """);
  }
}
