package dev.varve.sql.type.geometry;

/// A rectangle that includes its edges. That of an empty shape has minima above its maxima.
public record Bounds(double minX, double minY, double maxX, double maxY) {
  /// Returns whether both have a point in common.
  public boolean intersects(Bounds other) {
    return minX <= other.maxX && other.minX <= maxX && minY <= other.maxY && other.minY <= maxY;
  }

  /// Returns the larger of the horizontal and vertical gaps, which no distance is below.
  double gap(Bounds other) {
    return Math.max(
        Math.max(minX - other.maxX, other.minX - maxX),
        Math.max(minY - other.maxY, other.minY - maxY));
  }
}
