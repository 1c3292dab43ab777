package dev.varve.sql.storage.spatial;

import dev.varve.sql.type.Point;
import dev.varve.sql.type.Sphere;
import dev.varve.sql.type.geography.Geography;
import dev.varve.sql.type.geography.Spheroid;
import dev.varve.sql.type.geometry.Geometry;
import java.util.List;

/// The distance by which a nearest-neighbour search orders rows.
sealed interface SpatialMetric {
  /// Returns where the search starts.
  Point centre();

  /// Returns the distance of a `Point` or a `Geometry`.
  double distance(Object value);

  /// Returns boxes that touch every value within a distance.
  List<SpatialBox> boxes(double radius);

  private static Point point(Object value) {
    return value instanceof Point point ? point : ((Geometry) value).toPoint();
  }

  /// The distance between points in three dimensions.
  record InSpace(Point centre) implements SpatialMetric {
    @Override
    public double distance(Object value) {
      return point(value).distance(centre);
    }

    @Override
    public List<SpatialBox> boxes(double radius) {
      return List.of(SpatialBox.around(centre, radius));
    }
  }

  /// The distance between points on the Earth.
  record OnSphere(Point centre) implements SpatialMetric {
    @Override
    public double distance(Object value) {
      return Sphere.distance(point(value), centre);
    }

    @Override
    public List<SpatialBox> boxes(double radius) {
      return SpatialBox.onSphere(centre, radius);
    }
  }

  /// The distance from a geometry that is not empty.
  record ToShape(Geometry target) implements SpatialMetric {
    @Override
    public Point centre() {
      return target.isPoint()
          ? target.toPoint()
          : new Point(target.bounds().minX(), target.bounds().minY(), 0);
    }

    @Override
    public double distance(Object value) {
      return value instanceof Point point && target.isPlain()
          ? point.distance(target.toPoint())
          : Geometry.of(value).distance(target);
    }

    @Override
    public List<SpatialBox> boxes(double radius) {
      return List.of(
          target.isPlain()
              ? SpatialBox.around(centre(), radius)
              : SpatialBox.around(target.bounds(), radius));
    }
  }

  /// The distance from a geography that is not empty.
  record OnEarth(Geography target, Spheroid surface) implements SpatialMetric {
    @Override
    public Point centre() {
      return new Point(target.bounds().minX(), target.bounds().minY(), 0);
    }

    @Override
    public double distance(Object value) {
      return surface.distance((Geography) value, target);
    }

    @Override
    public List<SpatialBox> boxes(double radius) {
      return SpatialBox.onEarth(target.bounds(), radius);
    }
  }
}
