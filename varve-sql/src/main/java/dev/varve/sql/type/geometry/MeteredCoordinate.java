package dev.varve.sql.type.geometry;

import dev.varve.sql.type.WorkMeter;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.PrecisionModel;

/// A position that reports its use to the [WorkMeter]. JTS has no way to stop an algorithm, but
/// each one that takes more than linear time keeps comparing the positions of its input.
@SuppressWarnings("serial")
final class MeteredCoordinate extends Coordinate {
  private static final int STEPS = 16;

  /// Full precision. It counts the positions that an algorithm creates, as for a buffer.
  static final class Precision extends PrecisionModel {
    @Override
    public void makePrecise(Coordinate position) {
      WorkMeter.spend(STEPS);
    }
  }

  MeteredCoordinate(double x, double y, double z) {
    super(x, y, z);
  }

  @Override
  public boolean equals2D(Coordinate other) {
    WorkMeter.spend(STEPS);
    return super.equals2D(other);
  }

  @Override
  public double distance(Coordinate other) {
    WorkMeter.spend(STEPS);
    return super.distance(other);
  }

  @Override
  public int compareTo(Coordinate other) {
    WorkMeter.spend(STEPS);
    return super.compareTo(other);
  }

  @Override
  public double getZ() {
    WorkMeter.spend(STEPS);
    return super.getZ();
  }

  @Override
  public Coordinate copy() {
    return new MeteredCoordinate(x, y, super.getZ());
  }
}
