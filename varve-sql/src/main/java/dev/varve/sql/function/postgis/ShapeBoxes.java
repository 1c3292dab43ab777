package dev.varve.sql.function.postgis;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.Sphere;
import dev.varve.sql.type.geometry.Bounds;
import dev.varve.sql.type.geometry.Box;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.Shape;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The functions on bounding boxes, map tiles and geohashes.
final class ShapeBoxes {
  private static final int WEB_MERCATOR = 3857;
  private static final double HALF_WORLD = 20_037_508.342789244;
  private static final String GEOHASH_DIGITS = "0123456789bcdefghjkmnpqrstuvwxyz";
  private static final int GEOHASH_MAX = 20;

  /// The state of `st_extent` and `st_3dextent`.
  static final class Extent implements AggregateFunction.State {
    private final boolean hasZ;
    private @Nullable Box box;

    Extent(boolean hasZ) {
      this.hasZ = hasZ;
    }

    @Override
    public void add(@Nullable Object[] row) {
      include(Box.around(Geometry.of(requireNonNull(row[0])), hasZ));
    }

    @Override
    public void merge(AggregateFunction.State later) {
      include(((Extent) later).box);
    }

    private void include(@Nullable Box other) {
      if (other != null) {
        box = box == null ? other : box.union(other);
      }
    }

    @Override
    public boolean isOrderFree() {
      return true;
    }

    @Override
    public @Nullable Object result() {
      return box;
    }

    @Override
    public long bytes() {
      return 136;
    }
  }

  private ShapeBoxes() {}

  static @Nullable Object apply(String name, Arguments a) {
    if (a.get(0) instanceof Box box) {
      return Box.between(box.corners(a.number(1)), box.hasZ(), box.srid());
    }
    if (name.equals("st_tileenvelope")) {
      return tile(a.integer(0), a.integer(1), a.integer(2));
    }
    Geometry value = Geometry.of(a.get(0));
    if (name.equals("st_geohash")) {
      return value.shape().isEmpty()
          ? null
          : geohash(value.bounds(), a.count() > 1 ? a.integer(1) : 0);
    }
    if (a.count() == 1) {
      return Box.around(value, name.contains("3d"));
    }
    Geometry other = Geometry.of(a.get(1));
    Point p = value.toPoint();
    Point q = other.toPoint();
    return Box.between(
        new double[] {p.x(), p.y(), p.z(), q.x(), q.y(), q.z()},
        name.contains("3d"),
        value.sridWith(other));
  }

  private static Geometry tile(long zoom, long x, long y) {
    if (zoom < 0 || zoom > 31 || (x | y) >>> zoom != 0) {
      throw Builtins.invalid("a tile needs a zoom from 0 to 31, and x and y from 0 to 2^zoom - 1");
    }
    double size = Math.scalb(2 * HALF_WORLD, (int) -zoom);
    return new Geometry(
        Shape.rectangle(
            size * x - HALF_WORLD,
            HALF_WORLD - size * (y + 1),
            size * (x + 1) - HALF_WORLD,
            HALF_WORLD - size * y),
        false,
        WEB_MERCATOR);
  }

  /// Returns the hash of the centre, or without a length that of the smallest cell around the
  /// bounds.
  private static String geohash(Bounds b, long length) {
    String low = geohash(new Point(b.minX(), b.minY(), 0));
    String high = geohash(new Point(b.maxX(), b.maxY(), 0));
    if (length > 0) {
      Point centre = new Point((b.minX() + b.maxX()) / 2, (b.minY() + b.maxY()) / 2, 0);
      return geohash(centre).substring(0, (int) Math.min(length, GEOHASH_MAX));
    }
    return low.equals(high)
        ? low
        : low.substring(0, Arrays.mismatch(low.toCharArray(), high.toCharArray()));
  }

  private static String geohash(Point point) {
    double[] at = {Sphere.checked(point).x(), point.y()};
    double[] low = {-180, -90};
    double[] high = {180, 90};
    StringBuilder out = new StringBuilder();
    for (int bit = 0, digit = 0; out.length() < GEOHASH_MAX; bit++) {
      int axis = bit % 2;
      double middle = (low[axis] + high[axis]) / 2;
      boolean upper = at[axis] >= middle;
      (upper ? low : high)[axis] = middle;
      digit = (digit << 1 | (upper ? 1 : 0)) & 31;
      if (bit % 5 == 4) {
        out.append(GEOHASH_DIGITS.charAt(digit));
      }
    }
    return out.toString();
  }
}
