package dev.varve.sql.plan;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.View;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A bound statement: rows from a source, an optional change for each, and the values returned.
///
/// For a change, the outputs see the target's columns as they were stored.
public record Command(
    Rel source,
    @Nullable Change change,
    List<Scalar> outputs,
    List<ResultColumn> columns,
    Versions versions,
    List<RowSource> rowSources,
    List<RowCheck> checks,
    List<Nested> nested,
    @Nullable Recheck recheck) {
  /// Creates a command as it is bound.
  public Command(
      Rel source,
      @Nullable Change change,
      List<Scalar> outputs,
      List<ResultColumn> columns,
      Versions versions,
      List<RowSource> rowSources,
      List<RowCheck> checks,
      List<Nested> nested) {
    this(source, change, outputs, columns, versions, rowSources, checks, nested, null);
  }

  /// Creates a command without `old`, `new`, row assignments or changes in `WITH`.
  public Command(
      Rel source, @Nullable Change change, List<Scalar> outputs, List<ResultColumn> columns) {
    this(
        source,
        change,
        outputs,
        columns,
        new Versions(List.of(), List.of(), List.of()),
        List.of(),
        List.of(),
        List.of());
  }

  /// Returns the command with another source and other changes in its `WITH`.
  public Command with(Rel rows, List<Nested> others) {
    return new Command(rows, change, outputs, columns, versions, rowSources, checks, others);
  }

  /// Returns the command with an equivalent change.
  public Command with(Change other) {
    return new Command(
        source, other, outputs, columns, versions, rowSources, checks, nested, recheck);
  }

  /// Returns the command with its [Recheck].
  public Command with(@Nullable Recheck again) {
    return new Command(
        source, change, outputs, columns, versions, rowSources, checks, nested, again);
  }

  /// Returns the scan whose rows the command updates or deletes, or null.
  public Rel.@Nullable Scan changedScan() {
    return switch (change) {
      case Update c -> c.target();
      case Delete c -> c.target();
      case Merge c -> c.target();
      case null, default -> null;
    };
  }

  /// The columns that `RETURNING` reads as `old` and `new`, and their values in the target's row.
  public record Versions(List<Scalar> stored, List<Var> before, List<Var> after) {
    /// Returns the same columns with equivalent values.
    public Versions with(List<Scalar> values) {
      return new Versions(values, before, after);
    }
  }

  /// The query of `SET (a, b) = (query)`. It runs once for each row, and fills `columns`.
  public record RowSource(Subquery query, List<Var> columns) {}

  /// A condition on the target's columns that a changed row must satisfy.
  ///
  /// @param message that of the error if it does not
  public record RowCheck(Stage stage, String message, Scalar condition) {
    /// Returns the same check with an equivalent condition.
    public RowCheck with(Scalar other) {
      return new RowCheck(stage, message, other);
    }
  }

  /// The row that a check tests. All but the last are for policies.
  public enum Stage {
    /// The existing row that `MERGE` or `ON CONFLICT` is about to update.
    BEFORE_UPDATE,
    /// The existing row that `MERGE` is about to delete.
    BEFORE_DELETE,
    /// A new row, after triggers and before constraints.
    INSERT,
    /// A row's new version, after triggers and before constraints.
    UPDATE,
    /// The stored row, for a view's `CHECK OPTION`.
    STORED
  }

  /// A change in `WITH`. Its results go to the slot `rows`, which is marked used if anything reads
  /// them.
  public record Nested(Command command, Var rows) {}

  /// An action on each row of the source.
  public sealed interface Change {}

  /// Inserts the source's `values` into the target's columns at `ordinals`.
  public record Insert(
      Rel.Scan target, List<Integer> ordinals, List<Var> values, @Nullable Upsert upsert)
      implements Change {}

  /// `ON CONFLICT`. An empty `row` does nothing; otherwise it replaces the conflicting row.
  public record Upsert(
      List<Index> arbiters, List<Var> excluded, List<Scalar> row, Scalar condition) {}

  /// Replaces the target's row.
  public record Update(Rel.Scan target, List<Scalar> row) implements Change {}

  /// Deletes the target's row.
  public record Delete(Rel.Scan target) implements Change {}

  /// Applies the first clause that fits a row of the join.
  ///
  /// @param hasSource null if the row has no source side
  /// @param action receives the name of the action
  public record Merge(Rel.Scan target, Var hasSource, Var action, List<When> clauses)
      implements Change {}

  /// A clause of `MERGE`. `values` are those of an [Insert].
  public record When(
      Statement.Match match, Scalar condition, @Nullable Change change, List<Scalar> values) {}

  /// Fires the `INSTEAD OF` triggers of a view.
  ///
  /// @param old the view's row, unless one is inserted
  /// @param row the new row, unless one is deleted
  /// @param result the columns through which `RETURNING` sees the row that the triggers returned
  public record Instead(
      View view,
      RoutineCommand.Event event,
      List<Integer> assigned,
      List<Scalar> old,
      List<Scalar> row,
      List<Var> result)
      implements Change {}

  /// Marks a query that locks rows or calls a user's routine. It runs to its end before it returns
  /// any.
  public record Lock() implements Change {}

  /// Returns all expressions that are evaluated on the source's rows.
  public List<Scalar> expressions() {
    List<Scalar> all = new ArrayList<>(expressions(change));
    all.addAll(afterChange());
    rowSources.forEach(rowSource -> all.add(rowSource.query));
    return all;
  }

  /// Returns the expressions that are evaluated on a row as it was stored.
  public List<Scalar> afterChange() {
    List<Scalar> all = Rels.concat(outputs, versions.stored);
    checks.forEach(check -> all.add(check.condition));
    return all;
  }

  private static List<? extends Scalar> expressions(@Nullable Change change) {
    return switch (change) {
      case null -> List.of();
      case Insert c ->
          c.upsert() == null
              ? c.values()
              : Rels.<Scalar>concat(
                  c.values(), Rels.concat(c.upsert().row(), List.of(c.upsert().condition())));
      case Update c -> Rels.concat(c.row(), List.of(c.target().columns().getLast()));
      case Delete c -> List.of(c.target().columns().getLast());
      case Merge c -> {
        List<Scalar> all = new ArrayList<>(List.of(c.hasSource(), c.target().columns().getLast()));
        for (When clause : c.clauses()) {
          all.add(clause.condition);
          all.addAll(clause.values);
          all.addAll(expressions(clause.change));
        }
        yield all;
      }
      case Instead c -> Rels.concat(c.old(), c.row());
      case Lock _ -> List.of();
    };
  }
}
