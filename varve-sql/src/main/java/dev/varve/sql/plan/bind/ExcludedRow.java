package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The row that `ON CONFLICT DO UPDATE` reads as `excluded`.
final class ExcludedRow {
  /// One for each column of the table.
  final List<Var> columns;

  /// One for each field of the target.
  final List<Scope.Field> fields;

  private final Target target;

  /// @param hidden whether a bare name means the target's column, instead of being ambiguous
  ExcludedRow(Target target, boolean hidden) {
    this.target = target;
    columns =
        target.scan.table().columns().stream()
            .map(each -> new Var("excluded." + each.name(), each.type()))
            .toList();
    fields =
        target.fields().stream()
            .map(each -> new Scope.Field("excluded", each.name(), column(each), hidden))
            .toList();
  }

  private Var column(Scope.Field field) {
    return target.isStored(field)
        ? columns.get(field.column().ordinal())
        : new Var("excluded." + field.name(), field.column().type());
  }

  /// Returns whether the statement reads this row's version of a field of the target.
  boolean isRead(Scope.Field field) {
    return fields.get(target.fields().indexOf(field)).column().used();
  }

  /// Replaces the columns that views compute, of this row and of the existing one.
  Scalar expand(Scalar value) {
    Map<Scalar, Scalar> computed = new HashMap<>();
    for (int i = 0; i < fields.size(); i++) {
      Scope.Field field = target.fields().get(i);
      if (!target.isStored(field) && fields.get(i).column().used()) {
        computed.put(fields.get(i).column(), definition(field));
      }
    }
    return Target.expand(target.overStoredRow(value), computed);
  }

  private Scalar definition(Scope.Field field) {
    Map<Scalar, Scalar> own = new HashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      own.put(target.scan.columns().get(i), columns.get(i));
    }
    return target.replace(target.overStoredRow(field.column()), own);
  }
}
