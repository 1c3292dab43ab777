package dev.varve.cli.sql;

import dev.varve.cli.input.InputRecord.Kind;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.geometry.GeoJson;
import dev.varve.sql.type.geometry.GeometryType;
import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds out whether all values of a column are GeoJSON points or shapes, or arrays of floats of
/// one length.
final class Structure {
  private static final String NUMBER = "-?\\d{1,40}(?:\\.\\d{1,60})?(?:[eE][+-]?\\d{1,3})?";
  private static final Pattern ELEMENT = Pattern.compile(NUMBER);
  private static final Pattern COORDINATES =
      Pattern.compile("\"coordinates\":\\[(%1$s),(%1$s)(?:,(%1$s))?]".formatted(NUMBER));

  /// Coordinates and bounding boxes have up to this many elements.
  private static final int COORDINATES_MAX = 4;

  private boolean points = true;
  private boolean shapes = true;
  private boolean vectors;
  private boolean seen;
  private int dimensions;
  private boolean hasFraction;
  private float largest;

  /// The first element that has more digits than a 32-bit float.
  @Nullable String rounded;

  Structure(boolean findsVectors) {
    vectors = findsVectors;
  }

  void observe(String text, Kind kind) {
    seen = true;
    points = points && kind == Kind.GEOMETRY && point(text) != null;
    shapes = shapes && kind == Kind.GEOMETRY && (points || isShape(text));
    vectors = vectors && isVector(text.strip());
  }

  private static boolean isShape(String geometry) {
    try {
      var _ = GeoJson.read(geometry);
      return true;
    } catch (SqlException _) {
      return false;
    }
  }

  /// Returns null unless the compact GeoJSON geometry is a point.
  static @Nullable Point point(String geometry) {
    Matcher match = COORDINATES.matcher(geometry);
    if (!geometry.contains("\"type\":\"Point\"")
        || geometry.contains("\"geometries\"")
        || !match.find()) {
      return null;
    }
    double x = Double.parseDouble(match.group(1));
    double y = Double.parseDouble(match.group(2));
    double z = match.group(3) == null ? 0 : Double.parseDouble(match.group(3));
    return Double.isFinite(x + y + z) ? new Point(x, y, z) : null;
  }

  private boolean isVector(String text) {
    if (!text.startsWith("[") || !text.endsWith("]")) {
      return false;
    }
    String[] elements = text.substring(1, text.length() - 1).split(",", SqlType.DIMENSIONS_MAX);
    if (elements.length < 2 || (dimensions != 0 && dimensions != elements.length)) {
      return false;
    }
    dimensions = elements.length;
    for (String element : elements) {
      if (!isFloat(element.strip())) {
        return false;
      }
    }
    return true;
  }

  private boolean isFloat(String text) {
    if (!ELEMENT.matcher(text).matches()) {
      return false;
    }
    float value = Float.parseFloat(text);
    if (!Float.isFinite(value)) {
      return false;
    }
    hasFraction |= text.contains(".") || value != Math.rint(value);
    largest = Math.max(largest, Math.abs(value));
    if (rounded == null
        && Double.parseDouble(text) != value
        && new BigDecimal(text).compareTo(new BigDecimal(Float.toString(value))) != 0) {
      rounded = text;
    }
    return true;
  }

  /// Returns `point`, `geometry`, a `vector` or null. Digits are dropped only from what looks like
  /// an embedding, never from coordinates or amounts.
  @Nullable SqlType type() {
    if (seen && shapes) {
      return points ? SqlType.POINT : GeometryType.GEOMETRY;
    }
    boolean mayRound = largest <= (dimensions > COORDINATES_MAX ? 100 : 1);
    return vectors && hasFraction && (rounded == null || mayRound)
        ? new SqlType(SqlType.Kind.VECTOR, dimensions, 0)
        : null;
  }
}
