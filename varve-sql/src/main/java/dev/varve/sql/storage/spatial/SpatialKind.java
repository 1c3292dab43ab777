package dev.varve.sql.storage.spatial;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.IndexKind;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.ScanningKind;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.Sphere;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.geography.Geography;
import dev.varve.sql.type.geography.GeographyType;
import dev.varve.sql.type.geography.Spheroid;
import dev.varve.sql.type.geometry.Bounds;
import dev.varve.sql.type.geometry.Geometry;
import dev.varve.sql.type.geometry.GeometryType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The built-in indexes on points and geometries. A point's one term is its octree cell and its
/// exact coordinates, so the functions on points find exactly the matching rows. A geometry's term
/// has its bounds, and the rows found must be tested again.
public enum SpatialKind {
  /// Cartesian coordinates in any unit.
  SPATIAL,
  /// Longitude and latitude. It also serves the functions that measure in metres.
  GEOGRAPHIC;

  private static final Set<String> PREDICATES =
      Set.of("st_within", "st_within_3d", "st_radius_3d", "within_radius");
  private static final Set<String> SPHERE_PREDICATES =
      Set.of("st_within_sphere", "st_radius_sphere");
  private static final Set<String> CONTACTS =
      Set.of(
          "&&",
          "st_contains",
          "st_containsproperly",
          "st_coveredby",
          "st_covers",
          "st_crosses",
          "st_dwithin",
          "st_intersects",
          "st_overlaps",
          "st_touches",
          "st_within");
  private static final Set<String> DISTANCES = Set.of("<->", "st_distance", "st_distance_3d");
  private static final Set<String> SPHERE_DISTANCES =
      Set.of("st_distance_sphere", "st_distancesphere");

  /// The points in any of the boxes that pass the test, if there is one.
  record Region(List<SpatialBox> boxes, @Nullable Predicate<Point> test) {}

  /// Returns the kind with this name in SQL, or null.
  public static @Nullable SpatialKind named(String name) {
    return switch (name) {
      case Keys.SPATIAL -> SPATIAL;
      case Keys.GEOGRAPHIC -> GEOGRAPHIC;
      default -> null;
    };
  }

  /// Returns whether a search for this distance function returns all rows, nearest first.
  public boolean orders(String function) {
    return DISTANCES.contains(function)
        || (this == GEOGRAPHIC && SPHERE_DISTANCES.contains(function));
  }

  /// Returns whether values of a type can be indexed.
  public static boolean accepts(SqlType type) {
    return type.kind() == SqlType.Kind.POINT
        || type.isSame(GeometryType.GEOMETRY)
        || type.isSame(GeographyType.GEOGRAPHY);
  }

  /// Returns whether a predicate on two geometries holds only if their bounds touch, or are within
  /// the distance that follows them. The index serves it for either argument.
  public static boolean needsContact(String function) {
    return CONTACTS.contains(function);
  }

  private static boolean isEmpty(@Nullable Object value) {
    return (value instanceof Geography curved ? curved.geometry() : value)
            instanceof Geometry geometry
        && geometry.shape().isEmpty();
  }

  /// Returns the registration through which DDL, the planner and the verifier find this kind.
  public IndexKind registration() {
    return new Registration(name().toLowerCase(Locale.ROOT), this == GEOGRAPHIC);
  }

  private record Registration(String name, boolean geographic) implements ScanningKind {
    @Override
    public void validate(Table table, Index index) {
      if (index.columns().size() != 1 || !accepts(index.type(table, 0))) {
        throw new SqlException(
            SqlState.DATATYPE_MISMATCH,
            "a "
                + name
                + " index needs one column of type point or geometry, or of type geography");
      }
      index
          .options()
          .forEach((option, value) -> {
            if (geographic || !option.equals("dimensions") || !value.matches("[23]")) {
              throw new SqlException(
                  SqlState.INVALID_PARAMETER_VALUE,
                  geographic
                      ? "a geographic index takes no options"
                      : "the only option of a spatial index is dimensions = 2 or 3");
            }
          });
    }

    @Override
    public Collection<byte[]> terms(Index index, @Nullable Object[] values) {
      if (values[0] instanceof Geography curved && !isEmpty(curved)) {
        return List.of(SpatialLayer.term(curved.bounds()));
      }
      if (values[0] instanceof Geometry geometry && !isEmpty(geometry)) {
        Bounds bounds = geometry.bounds();
        if (geographic) {
          var _ = Sphere.checked(new Point(bounds.minX(), bounds.minY(), 0));
          var _ = Sphere.checked(new Point(bounds.maxX(), bounds.maxY(), 0));
        }
        return List.of(SpatialLayer.term(bounds));
      }
      if (!(values[0] instanceof Point point)) {
        return List.of(OctreeCell.END.key(new byte[0]));
      }
      byte[] cell = cell(index, geographic ? Sphere.checked(point) : point).key(new byte[0]);
      return List.of(
          ByteBuffer.allocate(cell.length + 3 * Double.BYTES)
              .put(cell)
              .putDouble(point.x())
              .putDouble(point.y())
              .putDouble(point.z())
              .array());
    }

    @Override
    public boolean supports(String function) {
      return PREDICATES.contains(function) || (geographic && SPHERE_PREDICATES.contains(function));
    }

    /// The ranges worth reading depend on the data, so [SpatialCursor] finds them as it scans.
    @Override
    public List<KeyRange> search(Index index, String function, @Nullable Object[] constants) {
      return List.of(KeyRange.all());
    }

    @Override
    public RowCursor scan(
        StatementContext context,
        Table table,
        Index index,
        String function,
        @Nullable Object[] constants,
        int[] columns) {
      boolean orders = (geographic ? GEOGRAPHIC : SPATIAL).orders(function);
      if (Arrays.asList(constants).contains(null) || isEmpty(constants[0])) {
        return orders
            ? context.reads().scan(table, columns)
            : context.reads().fetch(table, List.of(), columns);
      }
      Entries found =
          orders
              ? new NearestRows(context, table, index, metric(function, constants))
              : new SpatialMatches(context, table, index, region(function, constants), columns)
                  .inBestOrder();
      return context.reads().cursor(table, found, columns);
    }
  }

  static boolean isFlat(Index index) {
    return named(index.kind()) == GEOGRAPHIC || "2".equals(index.options().get("dimensions"));
  }

  static OctreeCell cell(Index index, Point point) {
    return OctreeCell.of(point.x(), point.y(), isFlat(index) ? 0 : point.z());
  }

  private static SpatialMetric metric(String function, @Nullable Object[] a) {
    if (a[0] instanceof Geography target) {
      boolean flattened = a.length > 1 ? (Boolean) requireNonNull(a[1]) : !function.equals("<->");
      return new SpatialMetric.OnEarth(target, Spheroid.of(flattened));
    }
    if (SPHERE_DISTANCES.contains(function)) {
      return new SpatialMetric.OnSphere(point(a, a.length));
    }
    return a.length == 1 && !function.equals("st_distance_3d")
        ? new SpatialMetric.ToShape(Geometry.of(requireNonNull(a[0])))
        : new SpatialMetric.InSpace(point(a, a.length));
  }

  private static Region region(String function, @Nullable Object[] a) {
    if (a[0] instanceof Geography other) {
      double reach = a.length > 1 ? Geometry.checkReach(number(a, 1)) : 0;
      return new Region(SpatialBox.onEarth(other.bounds(), reach), null);
    }
    if (a[0] instanceof Geometry other) {
      double reach = a.length > 1 ? Geometry.checkReach(number(a, 1)) : 0;
      return new Region(List.of(SpatialBox.around(other.bounds(), reach)), null);
    }
    return switch (function) {
      case "st_within" ->
          new Region(
              List.of(SpatialBox.flat(number(a, 0), number(a, 1), number(a, 2), number(a, 3))),
              null);
      case "st_within_3d" ->
          new Region(
              List.of(
                  new SpatialBox(
                      number(a, 0),
                      number(a, 1),
                      number(a, 2),
                      number(a, 3),
                      number(a, 4),
                      number(a, 5))),
              null);
      case "st_within_sphere" -> {
        Point low = Sphere.checked(point(a, 2));
        Point high = Sphere.checked(new Point(number(a, 2), number(a, 3), 0));
        yield new Region(SpatialBox.wrapped(low.x(), low.y(), high.x(), high.y()), null);
      }
      default -> ball(function, point(a, a.length - 1), number(a, a.length - 1));
    };
  }

  private static Region ball(String function, Point centre, double radius) {
    return switch (function) {
      case "st_radius_sphere" ->
          new Region(
              SpatialBox.onSphere(Sphere.checked(centre), radius),
              p -> Sphere.distance(p, centre) <= radius);
      case "within_radius" ->
          new Region(
              List.of(SpatialBox.around(centre, radius).anyHeight()),
              p -> Math.hypot(p.x() - centre.x(), p.y() - centre.y()) <= radius);
      default ->
          new Region(List.of(SpatialBox.around(centre, radius)), p -> p.distance(centre) <= radius);
    };
  }

  private static Point point(@Nullable Object[] values, int count) {
    if (values[0] instanceof Geometry geometry) {
      return geometry.toPoint();
    }
    return values[0] instanceof Point point
        ? point
        : new Point(number(values, 0), number(values, 1), count > 2 ? number(values, 2) : 0);
  }

  private static double number(@Nullable Object[] values, int at) {
    return (Double) requireNonNull(values[at]);
  }
}
