package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.Point;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares searches for shapes in an indexed table with scans of an unindexed copy.
class ShapeIndexTest {
  private static final List<String> PREDICATES =
      List.of(
          "st_intersects", "st_contains", "st_within", "st_covers", "st_coveredby", "st_touches");

  private final Random random = new Random(Long.getLong("seed", 1));
  private final int rounds = Integer.getInteger("rounds", 8);
  private final Database database = Database.inMemory();
  private final Session session = database.session();
  private int matches;

  @AfterEach
  void verify() {
    session.close();
    assertEquals(List.of(), database.verify().problems());
    database.close();
  }

  @Test
  @Tag("slow")
  void shapes_of_all_sizes_equal_brute_force() {
    fill("geometry) ", () -> random.nextInt(5) == 0 ? point() : shape());
    search("g", true);
  }

  @Test
  void points_of_a_time_series_equal_brute_force() {
    fill("point) TIMESERIES(ts)", this::point);
    search("g", false);
  }

  @Test
  @Tag("slow")
  void a_partial_index_on_an_expression_equals_brute_force() {
    fill("point)", this::point);
    run(session, "CREATE INDEX made ON indexed USING gist (st_point(st_y(g), id)) WHERE id > 9");
    search("st_point(st_y(g), id)", false);
  }

  @Test
  void joins_search_either_side() {
    fill("geometry)", this::shape);
    run(session, "CREATE TABLE few (n INT, p POINT, area GEOMETRY)");
    for (int n = 0; n < 5; n++) {
      run(session, "INSERT INTO few VALUES (?, ?, ?)", n, point(), shape());
    }
    for (String on : List.of("st_contains(g, p)", "st_within(g, area)", "st_dwithin(p, g, n)")) {
      compare("SELECT n, id FROM few JOIN # ON " + on + " ORDER BY n, id");
      compare("SELECT n, count(id) FROM few LEFT JOIN # ON " + on + " GROUP BY n ORDER BY n");
    }
  }

  @Test
  @Tag("slow")
  void geographies_near_poles_and_the_antimeridian_equal_brute_force() {
    fill("geography)", this::geography);
    String select = "SELECT id FROM # WHERE ";
    for (int round = 0; round < 2 * rounds; round++) {
      compare(select + "st_intersects(?::geography, g) ORDER BY id", geography());
      compare(select + "g && ?::geography ORDER BY id", geography());
      compare(
          select + "st_dwithin(g, ?::geography, ?, ?) ORDER BY id",
          geography(),
          size() * 1e4,
          round % 2 == 0);
      compare("SELECT g <-> ?::geography d FROM # ORDER BY d LIMIT 40", geography());
      compare("SELECT st_distance(g, ?::geography) d FROM # ORDER BY d LIMIT 40", geography());
    }
    assertTrue(matches > 6 * rounds, "the searches found too little to compare");
  }

  @Test
  void an_index_in_the_plane_serves_no_search_on_the_earth() {
    fill("geometry)", this::geography);
    String near = " WHERE st_dwithin(g, 'POINT(180 0)'::geography, 1e6) ORDER BY id";
    for (String rest : List.of(near, " ORDER BY g <-> 'POINT(180 0)'::geography LIMIT 9")) {
      assertFalse(run(session, "EXPLAIN SELECT id FROM indexed" + rest).contains("Index Search"));
    }
    run(session, "CREATE INDEX ON indexed USING gist ((g::geography))");
    compare("SELECT id FROM #" + near.replace("(g,", "(g::geography,"));
  }

  private String geography() {
    double x = 180 * random.nextInt(2) + coordinate();
    double y = 85 * random.nextInt(-1, 2) + coordinate();
    double size = size();
    Supplier<String> near =
        () ->
            (x + size * random.nextInt(-2, 3))
                + " "
                + Math.clamp(y + size * random.nextGaussian() / 16, -90, 90);
    String start = near.get();
    return switch (random.nextInt(3)) {
      case 0 -> "POINT(" + start + ")";
      case 1 -> "LINESTRING(" + start + "," + near.get() + ")";
      default -> "POLYGON((" + String.join(",", start, near.get(), near.get(), start) + "))";
    };
  }

  private void fill(String type, Supplier<Object> values) {
    both("CREATE TABLE # (id INT, ts TIMESTAMP DEFAULT now(), g " + type);
    session.begin();
    for (int id = 0; id < 400; id++) {
      both("INSERT INTO # (id, g) VALUES (?, ?)", id, id % 50 == 0 ? null : values.get());
    }
    session.commit();
    run(session, "CREATE INDEX place ON indexed USING gist (g)");
  }

  private void search(String key, boolean holdsShapes) {
    String select = "SELECT id FROM # WHERE id > 9 AND ";
    for (int round = 0; round < rounds; round++) {
      session.begin();
      both("UPDATE # SET g = ? WHERE id % 61 = ?", holdsShapes ? shape() : point(), round);
      both("DELETE FROM # WHERE id = ?", random.nextInt(400));
      for (String predicate : PREDICATES) {
        compare(select + predicate + "(" + key + ", ?::geometry) ORDER BY id", shape());
        compare(select + predicate + "(?::geometry, " + key + ") ORDER BY id", shape());
      }
      compare(select + key + " && ?::geometry ORDER BY id", shape());
      compare(select + "st_dwithin(" + key + ", ?::geometry, ?) ORDER BY id", shape(), size());
      if (key.equals("g")) {
        for (Object target : List.of(point(), shape())) {
          compare("SELECT g <-> ?::geometry d FROM # ORDER BY d LIMIT 20", target);
        }
      }
      if (round % 2 == 0) {
        session.commit();
      } else {
        session.rollback();
      }
    }
    assertTrue(matches > rounds, "the searches found too little to compare");
  }

  private void both(String sql, Object... parameters) {
    run(session, sql.replace("#", "indexed"), parameters);
    run(session, sql.replace("#", "plain"), parameters);
  }

  private void compare(String sql, Object... parameters) {
    String plan = run(session, "EXPLAIN " + sql.replace("#", "indexed"), parameters);
    assertTrue(plan.contains("Index Search"), plan);
    String expected = run(session, sql.replace("#", "plain"), parameters);
    matches += expected.isEmpty() ? 0 : 1;
    assertEquals(
        expected, run(session, sql.replace("#", "indexed"), parameters), sql + List.of(parameters));
  }

  /// Whole numbers make shapes touch.
  private double coordinate() {
    return random.nextBoolean() ? random.nextInt(-8, 9) : random.nextGaussian() * 20;
  }

  private double size() {
    return Math.scalb(1.0, random.nextInt(-6, 9));
  }

  private Point point() {
    return new Point(coordinate(), coordinate(), random.nextInt(3));
  }

  private String shape() {
    return switch (random.nextInt(20)) {
      case 0 -> "POLYGON EMPTY";
      case 1, 2, 3 -> "POINT(" + coordinate() + " " + coordinate() + ")";
      case 4, 5, 6 -> "LINESTRING" + ring(3);
      case 7 -> "MULTIPOLYGON((" + ring(3) + "),(" + ring(40) + "))";
      case 8 -> "GEOMETRYCOLLECTION(POINT(1 1),LINESTRING" + ring(3) + ")";
      default -> "POLYGON(" + ring(random.nextBoolean() ? 4 : 40) + ")";
    };
  }

  private String ring(int corners) {
    double x = coordinate();
    double y = coordinate();
    double radius = size();
    StringJoiner ring = new StringJoiner(",", "(", ")");
    for (int i = 0; i <= corners; i++) {
      double angle = 2 * Math.PI * (i % corners) / corners;
      ring.add((x + radius * Math.cos(angle)) + " " + (y + radius * Math.sin(angle)));
    }
    return ring.toString();
  }
}
