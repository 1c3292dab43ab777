package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.command.Args;
import dev.varve.server.command.Numbers;
import dev.varve.server.reply.Reply;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/// A position in degrees. Its score in a sorted set interleaves 26 bits of each coordinate.
record GeoPoint(double longitude, double latitude) {
  static final int BITS = 26;
  static final double LONGITUDE_MAX = 180;
  static final double LATITUDE_MAX = 85.05112878;
  static final double EARTH_RADIUS_METERS = 6372797.560856;

  private static final long EVEN_BITS = 0x5555555555555555L;
  private static final String BASE32 = "0123456789bcdefghjkmnpqrstuvwxyz";

  static GeoPoint parse(Args args, int at) {
    double longitude = args.decimal(at);
    double latitude = args.decimal(at + 1);
    if (Math.abs(longitude) > LONGITUDE_MAX || Math.abs(latitude) > LATITUDE_MAX) {
      throw error(
          "invalid longitude,latitude pair " + fixed(longitude, 6) + "," + fixed(latitude, 6));
    }
    return new GeoPoint(longitude, latitude);
  }

  /// Formats a number with exactly `places` decimal places.
  static String fixed(double value, int places) {
    return Double.isInfinite(value)
        ? Numbers.format(value)
        : new BigDecimal(value).setScale(places, RoundingMode.HALF_EVEN).toPlainString();
  }

  static GeoPoint ofScore(double score) {
    long bits = (long) score;
    return new GeoPoint(
        center(Long.compress(bits, ~EVEN_BITS), LONGITUDE_MAX),
        center(Long.compress(bits, EVEN_BITS), LATITUDE_MAX));
  }

  private static double center(long cell, double max) {
    double low = -max + Math.scalb((double) cell, -BITS) * (2 * max);
    double high = -max + Math.scalb(cell + 1.0, -BITS) * (2 * max);
    return Math.clamp((low + high) / 2, -max, max);
  }

  /// Returns the cell of a coordinate when the range from `-max` to `max` has 2^`bits` cells.
  static long cell(double coordinate, double max, int bits) {
    return (long) Math.floor(Math.scalb((coordinate + max) / (2 * max), bits));
  }

  static long interleave(long column, long row) {
    return Long.expand(column, ~EVEN_BITS) | Long.expand(row, EVEN_BITS);
  }

  double score() {
    return (double) bits(LATITUDE_MAX);
  }

  private long bits(double latitudeMax) {
    return interleave(cell(longitude, LONGITUDE_MAX, BITS), cell(latitude, latitudeMax, BITS));
  }

  /// Returns the standard geohash, padded to 11 characters.
  String geohash() {
    long bits = bits(90);
    StringBuilder text = new StringBuilder();
    for (int shift = 2 * BITS - 5; shift >= 0; shift -= 5) {
      text.append(BASE32.charAt((int) (bits >> shift) & 31));
    }
    return text + "0";
  }

  /// Returns the great-circle distance by the haversine formula.
  double metersTo(GeoPoint other) {
    double from = Math.toRadians(latitude);
    double to = Math.toRadians(other.latitude);
    double east = Math.sin((Math.toRadians(other.longitude) - Math.toRadians(longitude)) / 2);
    if (east == 0) {
      return EARTH_RADIUS_METERS * Math.abs(to - from);
    }
    double north = Math.sin((to - from) / 2);
    double haversine = north * north + Math.cos(from) * Math.cos(to) * east * east;
    return 2 * EARTH_RADIUS_METERS * Math.asin(Math.sqrt(Math.min(1, haversine)));
  }

  Reply reply() {
    return Replies.array(
        List.of(longitude, latitude),
        value -> new Reply.Decimal(Increments.format(new BigDecimal(value))));
  }
}
