package dev.varve.sql.type.geography;

import dev.varve.sql.type.geometry.Shape;

/// A vector from the Earth's centre. One of length 1 is a position. Index keys hold bounds that are
/// computed from these, so the results must be the same on every machine.
record Direction(double x, double y, double z) {
  static final Direction ZERO = new Direction(0, 0, 0);
  static final Direction NORTH = new Direction(0, 0, 1);
  static final Direction SOUTH = new Direction(0, 0, -1);

  static Direction of(double longitude, double latitude) {
    double east = Math.toRadians(longitude);
    double north = Math.toRadians(latitude);
    return new Direction(
        StrictMath.cos(north) * StrictMath.cos(east),
        StrictMath.cos(north) * StrictMath.sin(east),
        StrictMath.sin(north));
  }

  static Direction of(Shape line, int position) {
    return of(line.at(position, 0), line.at(position, 1));
  }

  double longitude() {
    return Math.toDegrees(StrictMath.atan2(y, x));
  }

  double latitude() {
    return Math.toDegrees(StrictMath.atan2(z, StrictMath.hypot(x, y)));
  }

  Direction plus(Direction o) {
    return new Direction(x + o.x, y + o.y, z + o.z);
  }

  Direction minus(Direction o) {
    return new Direction(x - o.x, y - o.y, z - o.z);
  }

  Direction times(double factor) {
    return new Direction(x * factor, y * factor, z * factor);
  }

  double dot(Direction o) {
    return x * o.x + y * o.y + z * o.z;
  }

  Direction cross(Direction o) {
    return new Direction(y * o.z - z * o.y, z * o.x - x * o.z, x * o.y - y * o.x);
  }

  double length() {
    return Math.sqrt(dot(this));
  }

  Direction unit() {
    double length = length();
    return length == 0 ? ZERO : times(1 / length);
  }

  /// Returns the straight distance, which rises with the angle.
  double chord(Direction o) {
    return minus(o).length();
  }

  /// Returns the angle between two positions, in radians.
  double angle(Direction o) {
    return 2 * StrictMath.atan2(chord(o), plus(o).length());
  }
}
