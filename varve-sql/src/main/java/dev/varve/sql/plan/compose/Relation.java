package dev.varve.sql.plan.compose;

import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// A bound query: its plan and its named result columns.
public record Relation(Rel plan, List<Var> columns, List<String> names) {
  public Relation withPlan(Rel other) {
    return new Relation(other, columns, names);
  }

  public Rel.Branch branch() {
    return new Rel.Branch(plan, columns);
  }

  /// Renames the leading columns.
  public Relation renamed(List<Name> aliases) {
    if (aliases.size() > names.size()) {
      throw new SqlException(
              SqlState.INVALID_COLUMN_REFERENCE,
              aliases.size() + " names were given for " + names.size() + " columns")
          .at(aliases.getLast().position());
    }
    return aliases.isEmpty()
        ? this
        : new Relation(
            plan,
            columns,
            Rels.concat(
                aliases.stream().map(Name::text).toList(),
                names.subList(aliases.size(), names.size())));
  }

  /// Returns the constant that defines a column, or else the column.
  public Scalar definition(int index) {
    Var column = columns.get(index);
    if (plan instanceof Rel.Barrier barrier) {
      return withPlan(barrier.input()).definition(index);
    }
    if (plan instanceof Rel.Compute compute && compute.columns().contains(column)) {
      Scalar value = compute.values().get(compute.columns().indexOf(column));
      return Coercion.isUntyped(value) ? value : column;
    }
    return column;
  }

  /// Converts the columns to the given types.
  public Relation cast(List<SqlType> types) {
    Projection projection = new Projection(plan);
    List<Var> converted = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      converted.add(projection.add(Scalars.cast(columns.get(i), types.get(i))));
    }
    return new Relation(projection.over(plan), converted, names);
  }
}
