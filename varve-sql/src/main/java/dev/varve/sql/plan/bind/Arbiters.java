package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Implication;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Finds the unique indexes in which `ON CONFLICT` looks for a conflicting row.
final class Arbiters {
  private Arbiters() {}

  /// @param scope holds the columns of the target
  static List<Index> of(Statement.OnConflict clause, Binder binder, Target target, Scope scope) {
    Table table = target.scan.table().alone();
    List<Index> found;
    if (clause.constraint() != null) {
      found = List.of(named(table, clause.constraint()));
    } else if (clause.key().isEmpty()) {
      found =
          table.indexes().stream()
              .filter(
                  index ->
                      index.unique() || (index.isExclusion() && clause.assignments().isEmpty()))
              .toList();
    } else {
      found = inferred(clause, binder, target, scope);
    }
    if (found.stream().anyMatch(index -> index.deferral().deferrable())) {
      throw new SqlException(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "ON CONFLICT does not support deferrable unique or exclusion constraints as arbiters")
          .at(clause.position());
    }
    if (!clause.assignments().isEmpty() && found.stream().anyMatch(Index::isExclusion)) {
      throw new SqlException(
              SqlState.WRONG_OBJECT_TYPE,
              "ON CONFLICT DO UPDATE does not support exclusion constraints")
          .at(clause.position());
    }
    if (table.isPartitioned() && clause.constraint() == null && clause.key().isEmpty()) {
      // Each partition then uses all unique indexes that it has.
      return List.of();
    }
    if (!found.stream()
        .allMatch(index -> binder.schema().catalog().partitions().isComplete(table, index))) {
      throw new SqlException(
              SqlState.INVALID_COLUMN_REFERENCE,
              "ON CONFLICT cannot use an index that a partition lacks")
          .at(clause.position());
    }
    return found;
  }

  private static Index named(Table table, Name name) {
    for (Index index : table.finishedIndexes()) {
      if ((index.unique() || index.isExclusion()) && index.name().equals(name.text())) {
        return index;
      }
    }
    boolean other =
        Stream.concat(
                table.checks().stream().map(Check::name),
                table.foreignKeys().stream().map(ForeignKey::name))
            .anyMatch(name.text()::equals);
    throw new SqlException(
            other ? SqlState.WRONG_OBJECT_TYPE : SqlState.UNDEFINED_OBJECT,
            "table "
                + Names.quote(table.name())
                + " has no primary key or unique constraint "
                + Names.quote(name.text()))
        .at(name.position());
  }

  private static List<Index> inferred(
      Statement.OnConflict clause, Binder binder, Target target, Scope scope) {
    Set<Scalar> key = new HashSet<>();
    for (Ddl.IndexColumn part : clause.key()) {
      Ddl.Source source = part.expression();
      try {
        key.add(
            source == null
                ? target.scan.columns().get(target.ordinal(part.name()))
                : target.overStoredRow(
                    new ExprBinder(binder, scope).bind(Parser.parseExpression(source.text()))));
      } catch (SqlException e) {
        throw source == null ? e : e.movedBy(source.position());
      }
    }
    List<Scalar> conditions =
        new ExprBinder(binder, scope)
            .conditions(clause.keyCondition()).stream().map(target::overStoredRow).toList();
    List<Index> found = new ArrayList<>();
    for (Index index : target.scan.table().alone().finishedIndexes()) {
      if (index.unique()) {
        IndexExpressions bound =
            IndexExpressions.of(index, target.scan, binder.schema(), binder.functions);
        if (key.equals(Set.copyOf(bound.key()))
            && Implication.holds(conditions, bound.predicate())) {
          found.add(index);
        }
      }
    }
    if (found.isEmpty()) {
      throw new SqlException(
              SqlState.INVALID_COLUMN_REFERENCE,
              "there is no unique or exclusion constraint matching the ON CONFLICT specification")
          .at(clause.position());
    }
    return found;
  }
}
