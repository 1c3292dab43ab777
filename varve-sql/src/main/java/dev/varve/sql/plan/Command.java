package dev.varve.sql.plan;

import dev.varve.sql.catalog.Index;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A bound statement: rows from a source, an optional change for each, and the values returned.
///
/// For a change, the outputs see the target's columns as they were stored.
public record Command(
    Rel source, @Nullable Change change, List<Scalar> outputs, List<ResultColumn> columns) {
  /// An action on each row of the source.
  public sealed interface Change {}

  /// Inserts the source's `values` into the target's columns at `ordinals`.
  public record Insert(
      Rel.Scan target, List<Integer> ordinals, List<Var> values, @Nullable Upsert upsert)
      implements Change {}

  /// `ON CONFLICT`. An empty `row` does nothing; otherwise it replaces the conflicting row.
  public record Upsert(
      @Nullable Index arbiter, List<Var> excluded, List<Scalar> row, Scalar condition) {}

  /// Replaces the target's row.
  public record Update(Rel.Scan target, List<Scalar> row) implements Change {}

  /// Deletes the target's row.
  public record Delete(Rel.Scan target) implements Change {}

  /// Locks the rows of `SELECT ... FOR UPDATE`.
  public record Lock(List<Rel.Scan> targets) implements Change {}

  /// Returns all expressions that are evaluated on the source's rows.
  public List<Scalar> expressions() {
    List<? extends Scalar> own =
        switch (change) {
          case null -> List.of();
          case Insert c ->
              c.upsert() == null
                  ? c.values()
                  : Rels.<Scalar>concat(
                      c.values(), Rels.concat(c.upsert().row(), List.of(c.upsert().condition())));
          case Update c -> Rels.concat(c.row(), List.of(c.target().columns().getLast()));
          case Delete c -> List.of(c.target().columns().getLast());
          case Lock c -> c.targets().stream().map(target -> target.columns().getLast()).toList();
        };
    return Rels.concat(own, outputs);
  }
}
