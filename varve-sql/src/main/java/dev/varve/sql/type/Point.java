package dev.varve.sql.type;

/// A point with finite coordinates. A two-dimensional point has `z = 0`.
public record Point(double x, double y, double z) {
  /// Rejects NaN and infinity, and replaces negative zero with zero.
  public Point {
    if (!Double.isFinite(x) || !Double.isFinite(y) || !Double.isFinite(z)) {
      throw new SqlException(SqlState.DATA_EXCEPTION, "a point's coordinates must be finite");
    }
    x += 0.0;
    y += 0.0;
    z += 0.0;
  }

  /// Returns the Euclidean distance to another point.
  public double distance(Point other) {
    double dx = x - other.x;
    double dy = y - other.y;
    double dz = z - other.z;
    return Math.sqrt(dx * dx + dy * dy + dz * dz);
  }

  @Override
  public String toString() {
    return "("
        + Values.toText(x)
        + ","
        + Values.toText(y)
        + (z == 0 ? "" : "," + Values.toText(z))
        + ")";
  }
}
