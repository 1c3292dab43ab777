package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.storage.IndexKind;
import dev.varve.sql.storage.spatial.SpatialKind;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.geography.GeographyType;
import dev.varve.sql.type.geometry.GeometryType;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the condition that a spatial or plug-in index serves.
final class SpatialPlanner {
  /// A search, and the conditions to test on the rows that it finds.
  record Plan(Access.Search access, List<Scalar> rest) {}

  private SpatialPlanner() {}

  /// Returns null if the index serves no condition.
  ///
  /// @param key the indexed column or expression
  static @Nullable Plan plan(
      Rel.Scan scan, Index index, IndexKind kind, Scalar key, List<Scalar> conditions) {
    boolean spatial = SpatialKind.named(index.kind()) != null;
    for (Scalar condition : conditions) {
      if (!(condition instanceof Scalar.Call call) || call.args().isEmpty()) {
        continue;
      }
      List<SqlType> types = call.function().parameterTypes();
      if (spatial && !measuresLike(call, key)) {
        continue;
      }
      boolean ofShapes =
          spatial
              && (types.getFirst().isSame(GeometryType.GEOMETRY)
                  || types.getFirst().isSame(GeographyType.GEOGRAPHY));
      if (ofShapes ? !SpatialKind.needsContact(call.name()) : !kind.supports(call.name())) {
        continue;
      }
      int side = is(call.arg(0), key) ? 0 : ofShapes && is(call.arg(1), key) ? 1 : -1;
      List<Scalar> operands =
          IntStream.range(0, call.args().size())
              .filter(i -> i != side)
              .mapToObj(i -> Scalars.cast(call.arg(i), types.get(i)))
              .toList();
      if (side >= 0 && operands.stream().allMatch(o -> Restriction.isKnown(o, scan.columns()))) {
        boolean exact = spatial && !ofShapes && key.type().kind() == SqlType.Kind.POINT;
        return new Plan(
            new Access.Search(index, call.name(), operands),
            conditions.stream().filter(other -> !exact || other != condition).toList());
      }
    }
    return null;
  }

  /// Returns whether a call and an indexed value are both on the Earth, or both in the plane.
  static boolean measuresLike(Scalar.Call call, Scalar key) {
    return call.function().parameterTypes().getFirst().isSame(GeographyType.GEOGRAPHY)
        == key.type().isSame(GeographyType.GEOGRAPHY);
  }

  /// A cast from `point` to `geometry` changes no position.
  private static boolean is(Scalar argument, Scalar key) {
    return argument.equals(key)
        || (key.type().kind() == SqlType.Kind.POINT
            && argument.equals(Scalars.cast(key, GeometryType.GEOMETRY)));
  }
}
