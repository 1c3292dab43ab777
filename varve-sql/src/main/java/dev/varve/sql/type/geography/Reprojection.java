package dev.varve.sql.type.geography;

import dev.varve.sql.type.Sphere;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.geometry.Geometry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.locationtech.proj4j.BasicCoordinateTransform;
import org.locationtech.proj4j.CRSFactory;
import org.locationtech.proj4j.CoordinateReferenceSystem;
import org.locationtech.proj4j.CoordinateTransform;
import org.locationtech.proj4j.ProjCoordinate;

/// Converts geometries between coordinate systems. Heights stay as they are.
///
/// Proj4J returns wrong positions for some projections, and outside the area of others. Only those
/// that agree with PROJ are accepted, and each result must lead back to its input.
///
/// @threads safe
public final class Reprojection {
  private static final int CACHED_MAX = 64;
  private static final int DEFINITION_MAX = 1000;
  private static final double ERROR_METRES_MAX = 0.5;

  private static final Set<String> PROJECTIONS =
      Set.of(
          "longlat", "utm", "tmerc", "etmerc", "merc", "somerc", "omerc", "lcc", "aea", "laea",
          "cea", "stere", "sterea", "cass", "nzmg");

  private static final Map<List<String>, Reprojection> CACHE = new ConcurrentHashMap<>();

  private final CoordinateReferenceSystem source;
  private final CoordinateTransform forward;
  private final CoordinateTransform back;

  private Reprojection(String from, String to) {
    reject(
        from.contains("NAD27") != to.contains("NAD27"),
        "a change from or to the datum NAD27, which needs grid files");
    source = parse(from);
    CoordinateReferenceSystem target = parse(to);
    forward = new BasicCoordinateTransform(source, target);
    back = new BasicCoordinateTransform(target, source);
  }

  /// Converts between two PROJ strings, and gives the result an SRID.
  public static Geometry apply(Geometry value, String from, String to, long srid) {
    if (CACHE.size() > CACHED_MAX) {
      CACHE.clear();
    }
    try {
      Reprojection known =
          CACHE.computeIfAbsent(List.of(from, to), _ -> new Reprojection(from, to));
      return new Geometry(value.shape().mapPositions(known::move), value.hasZ(), srid);
    } catch (SqlException e) {
      throw e;
    } catch (RuntimeException e) {
      WorkMeter.check();
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "cannot transform the geometry: " + e.getMessage(), e);
    }
  }

  /// Some projections keep intermediate results in fields.
  private synchronized void move(double[] xyz, int i) {
    boolean degrees = source.isGeographic();
    double x = degrees ? Math.IEEEremainder(xyz[i], 360) : xyz[i];
    double y = xyz[i + 1];
    if (degrees && Math.abs(y) > 90) {
      throw new IllegalArgumentException("a latitude must be from -90 to 90, not " + y);
    }
    ProjCoordinate result = forward.transform(new ProjCoordinate(x, y), new ProjCoordinate());
    xyz[i] = result.x;
    xyz[i + 1] = result.y;
    ProjCoordinate again = back.transform(result, new ProjCoordinate());
    double error =
        degrees
            ? Math.toRadians(
                    Math.hypot(
                        Math.IEEEremainder(again.x - x, 360) * Math.cos(Math.toRadians(y)),
                        again.y - y))
                * Sphere.RADIUS
            : Math.hypot(again.x - x, again.y - y) / source.getProjection().getFromMetres();
    if (!(error <= ERROR_METRES_MAX)) {
      throw new IllegalArgumentException(
          "the position " + x + " " + y + " is outside the area of the projection");
    }
  }

  private static CoordinateReferenceSystem parse(String definition) {
    reject(
        definition.length() > DEFINITION_MAX,
        "a PROJ string of more than " + DEFINITION_MAX + " characters");
    Map<String, String> given = new LinkedHashMap<>();
    for (String word : definition.strip().split("\\s+", -1)) {
      String[] pair = word.split("=", 2);
      reject(!word.startsWith("+"), "a PROJ parameter without +");
      given.put(pair[0].substring(1), pair.length == 1 ? "" : pair[1]);
    }
    String name = given.getOrDefault("proj", "");
    reject(!PROJECTIONS.contains(name), "+proj=" + name);
    reject(
        given.containsKey("init") || !given.getOrDefault("nadgrids", "@null").equals("@null"),
        "+nadgrids or +init, which name files");
    reject(
        name.equals("merc") && Double.parseDouble(given.getOrDefault("lat_ts", "0")) != 0,
        "+proj=merc with +lat_ts");
    reject(name.equals("omerc") && !given.containsKey("no_uoff"), "+proj=omerc without +no_uoff");
    reject(
        !given.getOrDefault("units", "m").matches("k?m|(us-)?ft"), "+units=" + given.get("units"));
    given.keySet().removeAll(List.of("type", "vunits", "geoidgrids"));
    given.replace("proj", "tmerc", "etmerc");
    return new CRSFactory()
        .createFromParameters(
            "",
            given.entrySet().stream()
                .map(
                    each ->
                        "+"
                            + each.getKey()
                            + (each.getValue().isEmpty() ? "" : "=" + each.getValue()))
                .toArray(String[]::new));
  }

  private static void reject(boolean used, String what) {
    if (used) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "ST_Transform does not support " + what);
    }
  }
}
