package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Set;

/// The side of an outer join that may have no row. A marker tells that case from a row of nulls,
/// because only the first makes a whole row null.
final class NullableSide {
  private NullableSide() {}

  /// Makes a side's columns nullable.
  ///
  /// @param wholeRows the aliases that the statement may use as values; only they get the marker,
  ///   since it can keep the optimizer from using an index
  static FromBinder.Source of(FromBinder.Source side, Set<String> wholeRows) {
    side.fields().forEach(field -> field.column().markNullable());
    if (side.fields().stream().noneMatch(field -> needsMarker(field, wholeRows))) {
      return side;
    }
    Var marker = new Var("present", SqlType.BOOLEAN);
    marker.markNullable();
    return new FromBinder.Source(
        new Rel.Compute(side.plan(), List.of(marker), List.of(Scalars.TRUE)),
        side.fields().stream()
            .map(field -> needsMarker(field, wholeRows) ? field.presentIf(marker) : field)
            .toList());
  }

  private static boolean needsMarker(Scope.Field field, Set<String> wholeRows) {
    return field.presence() == null && wholeRows.contains(field.table());
  }
}
