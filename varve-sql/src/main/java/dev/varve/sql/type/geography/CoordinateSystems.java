package dev.varve.sql.type.geography;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The coordinate systems of the EPSG data set, which the jar `proj4j-epsg` holds.
///
/// @threads safe
public final class CoordinateSystems {
  private static final Pattern MODERN =
      Pattern.compile("\\+proj=longlat \\+(datum=(WGS84|NAD83)|ellps=(WGS84|GRS80))");

  private static volatile SoftReference<Map<Integer, String>> known = new SoftReference<>(Map.of());

  private CoordinateSystems() {}

  /// Returns the PROJ string of each code, in order.
  public static Map<Integer, String> all() {
    Map<Integer, String> all = known.get();
    if (all == null || all.isEmpty()) {
      all = read("proj4/nad/epsg", "<(\\d+)> (.*\\S) +<>");
      known = new SoftReference<>(all);
    }
    return all;
  }

  /// Reads the well-known text of the codes that have one, about 4 MB in all.
  public static Map<Integer, String> readTexts() {
    return read("proj4/wkt/epsg.properties", "(\\d{1,6})=(.*)");
  }

  /// Returns the PROJ string of an EPSG code, or throws.
  public static String definition(int srid) {
    String found = all().get(srid);
    if (found == null) {
      throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE,
              srid == 0 ? "the geometry has no SRID" : "SRID " + srid + " is not a known EPSG code")
          .withHint("Set a code with ST_SetSRID, or pass a PROJ string to ST_Transform.");
    }
    return found;
  }

  static boolean isLikeWgs84(int srid) {
    return MODERN.matcher(definition(srid)).lookingAt();
  }

  private static Map<Integer, String> read(String resource, String linePattern) {
    InputStream stream = CoordinateSystems.class.getClassLoader().getResourceAsStream(resource);
    if (stream == null) {
      throw missingLibrary();
    }
    try (BufferedReader in =
        new BufferedReader(new InputStreamReader(stream, StandardCharsets.ISO_8859_1))) {
      Map<Integer, String> found = new TreeMap<>();
      in.lines()
          .map(Pattern.compile(linePattern)::matcher)
          .filter(Matcher::matches)
          .forEach(line -> found.put(Integer.valueOf(line.group(1)), line.group(2)));
      return Collections.unmodifiableMap(found);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns whether the data set is on the class path.
  public static boolean isAvailable() {
    return CoordinateSystems.class.getClassLoader().getResource("proj4/nad/epsg") != null;
  }

  /// Returns the error for an application that has left Proj4J out.
  public static SqlException missingLibrary() {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED,
        "this needs the jars proj4j and proj4j-epsg of org.locationtech.proj4j on the class path");
  }
}
