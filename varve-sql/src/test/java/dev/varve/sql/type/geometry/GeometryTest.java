package dev.varve.sql.type.geometry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Scripts;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The encodings of geometries, and what applications see of them.
class GeometryTest {
  private static final List<String> SAMPLES =
      List.of(
          "SRID=4326;POINT(1.5 -2 3)",
          "SRID=3857;MULTILINESTRING((0 0,1 1),EMPTY)",
          "SRID=4326;MULTIPOLYGON(((0 0,4 0,4 4,0 0),(2 1,3 1,3 2,2 1)))",
          "SRID=4326;GEOMETRYCOLLECTION(MULTIPOINT(1 2,3 4),GEOMETRYCOLLECTION(POINT EMPTY))");

  private final Random random = new Random(Long.getLong("seed", 1));

  @Test
  void every_form_reads_back() {
    for (String text : SAMPLES) {
      Geometry value = Wkt.read(text);
      assertEquals(text, Wkt.write(value, true, Wkt.DIGITS));
      assertEquals(value, Wkt.read(value.toString()));
      assertEquals(value, Wkb.read(Wkb.write(value, true, ByteOrder.BIG_ENDIAN)));
      assertEquals(value, GeoJson.read(GeoJson.write(value, Wkt.DIGITS)));
      assertEquals(
          Wkt.read(Wkt.write(value, false, Wkt.DIGITS)),
          Wkb.read(Wkb.write(value, false, ByteOrder.LITTLE_ENDIAN)));
    }
  }

  @Test
  void mutated_input_is_rejected_or_reads_back() {
    for (String text : SAMPLES) {
      Geometry value = Wkt.read(text);
      fuzz(text.getBytes(ISO_8859_1), bytes -> Wkt.read(new String(bytes, ISO_8859_1)));
      fuzz(Wkb.extended(value), Wkb::read);
      fuzz(
          GeoJson.cast(value).getBytes(ISO_8859_1),
          bytes -> GeoJson.read(new String(bytes, ISO_8859_1)));
    }
  }

  private void fuzz(byte[] valid, Function<byte[], Geometry> reader) {
    for (int round = 0; round < Integer.getInteger("rounds", 300); round++) {
      byte[] bytes = valid.clone();
      for (int n = random.nextInt(3); n >= 0; n--) {
        bytes[random.nextInt(bytes.length)] =
            random.nextBoolean() ? valid[random.nextInt(valid.length)] : (byte) random.nextInt();
      }
      Geometry value;
      try {
        value = reader.apply(bytes);
      } catch (SqlException e) {
        assertTrue(e.state().code().matches("22...|54000|0A000"), e.toString());
        continue;
      }
      assertEquals(value, Wkb.read(Wkb.extended(value)));
      assertEquals(value.shape().points(), Jts.from(value.shape(), true).getNumPoints());
    }
  }

  @Test
  void the_stored_form_is_that_of_the_format_page() {
    var type = GeometryType.GEOMETRY.definition();
    assertEquals(
        "010101000020e6100000000000000000f03f0000000000000040",
        HexFormat.of().formatHex(type.toBytes(Wkt.read("SRID=4326;POINT(1 2)"))));
    Geometry plain = Geometry.of(new Point(1, 2, 3));
    byte[] stored = type.toBytes(plain);
    assertEquals(plain, type.fromBytes(stored, 0, 25));
  }

  @Test
  void jdbc_returns_a_point_as_it_was_given() throws Exception {
    try (Connection connection = DriverManager.getConnection("jdbc:varve:mem:");
        ResultSet row =
            connection
                .createStatement()
                .executeQuery("SELECT point(1, 2, 3)::geometry, st_makepoint(1, 2)")) {
      assertTrue(row.next());
      assertEquals(new Point(1, 2, 3), row.getObject(1));
      assertEquals(Wkt.read("POINT(1 2)").toString(), row.getObject(2));
      assertEquals("java.lang.Object", row.getMetaData().getColumnClassName(1));
    }
  }

  /// Runs queries on points in the class loader that loads it.
  public static final class PointQueries implements Callable<String> {
    @Override
    public String call() {
      try (Database database = Database.inMemory();
          Session session = database.session()) {
        Scripts.run(session, "CREATE TABLE t (pos GEOMETRY)");
        Scripts.run(session, "CREATE SPATIAL INDEX ON t (pos)");
        Scripts.run(session, "INSERT INTO t VALUES (point(1, 2)), ('POINT(9 9)')");
        return Scripts.run(
            session, "SELECT st_astext(pos) FROM t WHERE st_dwithin(pos, st_makepoint(1, 1), 2)");
      }
    }
  }

  @Test
  @Tag("slow")
  void points_need_no_jts() throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (!entry.contains("jts-core")) {
        path.add(Path.of(entry).toUri().toURL());
      }
    }
    try (var loader =
        new URLClassLoader(path.toArray(new URL[0]), ClassLoader.getPlatformClassLoader())) {
      Object queries =
          loader.loadClass(PointQueries.class.getName()).getConstructor().newInstance();
      assertEquals("POINT(1 2)", ((Callable<?>) queries).call());
    }
  }
}
