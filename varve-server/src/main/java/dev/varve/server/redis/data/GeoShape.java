package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.command.Args;
import dev.varve.server.command.Numbers;
import java.util.LinkedHashSet;
import java.util.Set;

/// A circle or box to search in.
///
/// @param east the radius, or half the width, in meters
/// @param north the radius, or half the height, in meters
/// @param unit the meters per unit of reported distances
record GeoShape(boolean box, double east, double north, double unit) {
  private static final double HALF_EQUATOR_METERS = 20037726.37;
  private static final double MARGIN_DEGREES = 1e-5;

  /// A cell and its neighbors, in the order in which Redis returns unsorted results.
  private static final int[][] NEIGHBORS = {
    {0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}
  };

  static GeoShape parseCircle(Args args, int at) {
    double radius = Numbers.parseDouble(args.get(at), "need numeric radius");
    if (radius < 0) {
      throw error("radius cannot be negative");
    }
    double unit = parseUnit(args, at + 1);
    return new GeoShape(false, radius * unit, radius * unit, unit);
  }

  static GeoShape parseBox(Args args, int at) {
    double width = Numbers.parseDouble(args.get(at), "need numeric width");
    double height = Numbers.parseDouble(args.get(at + 1), "need numeric height");
    if (width < 0 || height < 0) {
      throw error("height or width cannot be negative");
    }
    double unit = parseUnit(args, at + 2);
    return new GeoShape(true, width * unit / 2, height * unit / 2, unit);
  }

  static double parseUnit(Args args, int at) {
    return switch (args.word(at)) {
      case "m" -> 1;
      case "km" -> 1000;
      case "ft" -> 0.3048;
      case "mi" -> 1609.34;
      default -> throw error("unsupported unit provided. please use M, KM, FT, MI");
    };
  }

  boolean contains(GeoPoint center, GeoPoint point) {
    if (!box) {
      return center.metersTo(point) <= east;
    }
    GeoPoint corner = new GeoPoint(center.longitude(), point.latitude());
    return center.metersTo(corner) <= north && point.metersTo(corner) <= east;
  }

  /// Returns disjoint ranges of scores that cover the shape.
  ///
  /// @param tight false to include the neighboring cells that the shape does not reach
  Set<Span> cover(GeoPoint center, boolean tight) {
    double height = Math.toDegrees(north / GeoPoint.EARTH_RADIUS_METERS);
    double poleward = Math.toRadians(Math.min(90, Math.abs(center.latitude()) + height));
    double sine = east / GeoPoint.EARTH_RADIUS_METERS / 2 / Math.cos(poleward);
    double width = Math.toDegrees(2 * Math.asin(Math.min(1, sine)));
    int bits = precision(center, width, height);
    long column = GeoPoint.cell(center.longitude(), GeoPoint.LONGITUDE_MAX, bits);
    long row = GeoPoint.cell(center.latitude(), GeoPoint.LATITUDE_MAX, bits);
    long mask = (1L << bits) - 1;
    int shift = 2 * (GeoPoint.BITS - bits);
    Set<Span> ranges = new LinkedHashSet<>();
    for (int[] offset : NEIGHBORS) {
      if (!tight
          || bits == 1
          || (reaches(center.longitude(), offset[0] * width, GeoPoint.LONGITUDE_MAX, bits)
              && reaches(center.latitude(), offset[1] * height, GeoPoint.LATITUDE_MAX, bits))) {
        long cell = GeoPoint.interleave((column + offset[0]) & mask, (row + offset[1]) & mask);
        ranges.add(new Span(cell << shift, (cell + 1) << shift));
      }
    }
    return ranges;
  }

  /// Returns whether a step is zero or, with a margin for rounding, leaves the center's cell.
  private static boolean reaches(double center, double step, double max, int bits) {
    double end = center + step + Math.copySign(MARGIN_DEGREES, step);
    return step == 0 || GeoPoint.cell(end, max, bits) != GeoPoint.cell(center, max, bits);
  }

  /// Returns a number of bits per coordinate at which three by three cells cover the shape, which
  /// extends this many degrees from its center.
  private int precision(GeoPoint center, double width, double height) {
    double reach = box ? Math.hypot(east, north) : east;
    int bits = Math.clamp(Math.getExponent(HALF_EQUATOR_METERS / reach), 1, GeoPoint.BITS);
    while (bits > 1
        && !(fits(center.longitude(), width, GeoPoint.LONGITUDE_MAX, bits)
            && fits(center.latitude(), height, GeoPoint.LATITUDE_MAX, bits))) {
      bits--;
    }
    return bits;
  }

  private static boolean fits(double center, double reach, double max, int bits) {
    long cell = GeoPoint.cell(center, max, bits);
    return GeoPoint.cell(center - reach, max, bits) >= cell - 1
        && GeoPoint.cell(center + reach, max, bits) <= cell + 1;
  }
}
