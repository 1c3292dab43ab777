package dev.varve.sql.type.geography;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Sphere;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.Shape;
import dev.varve.sql.type.geometry.ShapeEdits;
import dev.varve.sql.type.geometry.ShapeKind;
import dev.varve.sql.type.geometry.ShapeOperations;
import dev.varve.sql.type.geometry.Topology;
import java.util.stream.DoubleStream;

/// Compares geographies and derives new ones, on the sphere. No argument may be empty.
public final class SphereOperations {
  /// A map on which great circles are straight, so that the algorithms of the plane apply.
  private record Gnomonic(Direction centre, Direction east) {
    static Gnomonic at(Direction centre) {
      return new Gnomonic(centre, Direction.of(centre.longitude() + 90, 0));
    }

    Geometry flatten(Geography value) {
      return value
          .geometry()
          .with(
              value
                  .shape()
                  .mapPositions(
                      (xyz, i) -> {
                        Direction p = Direction.of(xyz[i], xyz[i + 1]);
                        requireHemisphere(p.dot(centre) > 1e-6);
                        xyz[i] = p.dot(east) / p.dot(centre);
                        xyz[i + 1] = p.dot(centre.cross(east)) / p.dot(centre);
                      }));
    }

    Geography restore(Geometry value) {
      return new Geography(
          value.with(
              value
                  .shape()
                  .mapPositions(
                      (xyz, i) -> {
                        Direction p =
                            centre
                                .plus(east.times(xyz[i]))
                                .plus(centre.cross(east).times(xyz[i + 1]));
                        xyz[i] = p.longitude();
                        xyz[i + 1] = p.latitude();
                      })));
    }
  }

  private SphereOperations() {}

  static void requireHemisphere(boolean fits) {
    if (!fits) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "this function needs geographies that lie within 90 degrees of their centre");
    }
  }

  /// Returns whether no point of `b` is outside `a`.
  public static boolean covers(Geography a, Geography b) {
    if (b.shape().kind().isCollection()) {
      return b.shape().parts().stream()
          .allMatch(part -> part.isEmpty() || covers(a, new Geography(b.geometry().with(part))));
    }
    boolean touches = a.intersects(b);
    if (!touches || b.geometry().isPoint()) {
      return touches;
    }
    Gnomonic map = Gnomonic.at(centre(a.shape()).plus(centre(b.shape())).unit());
    return Topology.holds("st_covers", map.flatten(a), map.flatten(b));
  }

  /// Returns the points that both have.
  public static Geography intersection(Geography a, Geography b) {
    if (!a.intersects(b)) {
      return a.with(
          Shape.empty(
              ShapeKind.ofDimension(Math.min(a.shape().dimension(), b.shape().dimension()))));
    }
    Gnomonic map = Gnomonic.at(centre(a.shape()).plus(centre(b.shape())).unit());
    return map.restore(
        requireNonNull(ShapeOperations.apply("st_intersection", map.flatten(a), map.flatten(b))));
  }

  /// Returns the point of `a` that is nearest to `b`.
  public static Geography closestPoint(Geography a, Geography b) {
    return point(a, a.gap(b).from());
  }

  /// Returns the centre of the parts of the highest dimension.
  public static Geography centroid(Geography value) {
    return value.geometry().isPoint() ? value : point(value, centre(value.shape()));
  }

  private static Geography point(Geography source, Direction p) {
    return source.with(Shape.point(p.longitude(), p.latitude(), 0));
  }

  static Direction centre(Shape shape) {
    Direction sum = Direction.ZERO;
    for (int dimension = shape.dimension(); dimension >= 0 && sum.length() == 0; dimension--) {
      sum = moment(shape, dimension);
    }
    return sum.unit();
  }

  /// Integrates the position over the points, the edges or the areas.
  private static Direction moment(Shape shape, int dimension) {
    Direction[] sum = {Direction.ZERO};
    if (dimension < 2) {
      Arc.forEach(
          shape,
          arc ->
              sum[0] =
                  sum[0].plus(arc.at(0.5).times(dimension == 0 ? 1 : arc.from().chord(arc.to()))));
    }
    for (int i = 0; dimension == 2 && i < shape.parts().size(); i++) {
      Shape part = shape.parts().get(i);
      sum[0] =
          sum[0].plus(
              shape.kind().isCollection()
                  ? moment(part, 2)
                  : ringMoment(part).times(i == 0 ? 1 : -1));
    }
    return sum[0];
  }

  /// Weighs the centres of a fan of triangles by their areas.
  private static Direction ringMoment(Shape ring) {
    Direction hub = moment(ring, 1).unit();
    Direction[] sum = {Direction.ZERO};
    Arc.forEach(
        ring,
        arc -> {
          double area = hub.dot(arc.from().minus(hub).cross(arc.to().minus(hub)));
          sum[0] = sum[0].plus(hub.plus(arc.from()).plus(arc.to()).unit().times(area));
        });
    return sum[0].times(Math.signum(sum[0].dot(hub)));
  }

  /// Halves edges until none is longer than `metres`.
  public static Geography segmentize(Geography value, double metres) {
    ShapeEdits.requirePositive(metres);
    long[] total = {0};
    return new Geography(
        value
            .geometry()
            .with(
                value
                    .shape()
                    .map(
                        xyz -> {
                          DoubleStream.Builder out = DoubleStream.builder();
                          for (int i = 0; i < xyz.length; i += 3) {
                            int last = Math.max(0, i - 3);
                            Arc arc =
                                new Arc(
                                    Direction.of(xyz[last], xyz[last + 1]),
                                    Direction.of(xyz[i], xyz[i + 1]));
                            int pieces = 1;
                            while (arc.from().angle(arc.to()) * Sphere.RADIUS > metres * pieces) {
                              Shape.checkSize(pieces *= 2);
                            }
                            Shape.checkSize(total[0] += pieces);
                            for (double piece = 1; piece < pieces; piece++) {
                              Direction p = arc.at(piece / pieces);
                              out.add(p.longitude())
                                  .add(p.latitude())
                                  .add(
                                      xyz[last + 2]
                                          + (xyz[i + 2] - xyz[last + 2]) * piece / pieces);
                            }
                            out.add(xyz[i]).add(xyz[i + 1]).add(xyz[i + 2]);
                          }
                          return out.build().toArray();
                        })));
  }
}
