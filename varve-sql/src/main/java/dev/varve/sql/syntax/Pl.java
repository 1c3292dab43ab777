package dev.varve.sql.syntax;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A statement of PL/pgSQL. Variables are known by their slots.
public sealed interface Pl {
  /// A whole body.
  ///
  /// @param variables by slot, starting with those that the caller of the parser gave
  /// @param conflict the value of `#variable_conflict`
  /// @param sqlCount the number of embedded statements and expressions
  record Program(Step body, List<Variable> variables, String conflict, int sqlCount) {}

  /// A statement, with its line and the name by which errors refer to it.
  record Step(int line, String name, Pl action) {}

  /// The names that are visible at one point, the latest first. A label precedes its variables.
  final class Visible {
    /// The slot of a label.
    static final int LABEL = -1;

    final @Nullable Visible outer;
    final String name;
    final int slot;
    final boolean isLoop;

    Visible(@Nullable Visible outer, String name, int slot, boolean isLoop) {
      this.outer = outer;
      this.name = name;
      this.slot = slot;
      this.isLoop = isLoop;
    }

    /// Returns the slot of the innermost variable with a name, or -1.
    public int find(String variable) {
      for (Visible each = this; each != null; each = each.outer) {
        if (each.slot != LABEL && each.name.equals(variable)) {
          return each.slot;
        }
      }
      return -1;
    }

    /// Returns the slot of a variable of the block with a label, or -1.
    public int find(String label, String variable) {
      int found = -1;
      for (Visible each = this; each != null; each = each.outer) {
        if (each.slot != LABEL) {
          found = found < 0 && each.name.equals(variable) ? each.slot : found;
        } else if (found >= 0 && each.name.equals(label)) {
          return found;
        } else {
          found = -1;
        }
      }
      return -1;
    }
  }

  /// An embedded statement, or an expression as its `SELECT`.
  ///
  /// @param tree null if the statement is not supported, which is reported only if it runs
  record Sql(int id, String text, @Nullable Statement tree, Visible names) {}

  /// A variable.
  ///
  /// @param type null if it is given by the caller of the parser or by each value
  /// @param names those that the declaration sees
  record Variable(
      String name,
      int line,
      RoutineCommand.@Nullable TypeReference type,
      Visible names,
      boolean constant,
      boolean notNull,
      @Nullable Sql initial,
      @Nullable Cursor cursor) {}

  /// The query of a bound cursor, and the slots of its arguments.
  record Cursor(@Nullable Boolean scroll, List<Integer> arguments, Sql query) {}

  /// A variable, or one of its fields.
  record Target(int slot, @Nullable String field) {}

  /// A statement that is written out, or else with `dynamic` the expression that yields its text.
  record Source(Sql sql, boolean dynamic, List<Sql> using) {}

  /// A block, with the slots of its variables.
  record Block(String label, List<Integer> variables, List<Step> body, List<Handler> handlers)
      implements Pl {}

  /// `WHEN` in an exception block.
  ///
  /// @param conditions names or SQLSTATEs
  /// @param state the slot of `SQLSTATE`; the next is that of `SQLERRM`
  record Handler(List<String> conditions, int state, List<Step> body) {}

  /// An assignment. One to an element or a nested field computes the target's whole new value.
  record Assign(Target target, Sql value) implements Pl {}

  /// A condition with its statements.
  record Branch(Sql condition, List<Step> body) {}

  /// `IF`, or `CASE`, whose operand is assigned first. Only `CASE` can have a null `otherwise`.
  record If(@Nullable Assign operand, List<Branch> branches, @Nullable List<Step> otherwise)
      implements Pl {}

  /// Any loop.
  record Loop(String label, Control control, List<Step> body) implements Pl {}

  /// The condition or iteration of a loop.
  sealed interface Control {}

  /// `WHILE`, or `LOOP` without a condition.
  record While(@Nullable Sql condition) implements Control {}

  /// `FOR` over integers.
  record Range(int slot, boolean reverse, Sql first, Sql last, @Nullable Sql step)
      implements Control {}

  /// `FOR` over the rows of a statement.
  record Rows(List<Target> targets, Source source) implements Control {}

  /// `FOR` over a bound cursor.
  record OverCursor(Target target, Open open) implements Control {}

  /// `FOREACH`.
  record Elements(List<Target> targets, int slice, Sql array) implements Control {}

  /// `EXIT` or `CONTINUE`. An empty label means the innermost loop.
  record Exit(boolean continues, String label, @Nullable Sql condition) implements Pl {}

  /// `RETURN` or `RETURN NEXT`.
  record Return(boolean next, @Nullable Sql value) implements Pl {}

  /// `RETURN QUERY`.
  record ReturnQuery(Source source) implements Pl {}

  /// `RAISE`. It raises the current error again if it has no level.
  ///
  /// @param condition a name or a SQLSTATE
  record Raise(
      @Nullable String level,
      @Nullable String condition,
      @Nullable String format,
      List<Sql> arguments,
      Map<String, Sql> options)
      implements Pl {}

  /// `ASSERT`.
  record Assert(Sql condition, @Nullable Sql message) implements Pl {}

  /// A SQL statement, `PERFORM` or `EXECUTE`.
  ///
  /// @param discards whether the statement may return rows without `INTO`
  record Run(Source source, List<Target> into, boolean strict, boolean discards) implements Pl {}

  /// `GET DIAGNOSTICS`, with one item for each target.
  record Diagnostics(boolean stacked, List<Target> targets, List<String> items) implements Pl {}

  /// `OPEN`. The arguments of a bound cursor are assigned first.
  record Open(int cursor, @Nullable Boolean scroll, List<Assign> arguments, Source source)
      implements Pl {}

  /// `FETCH`, or `MOVE` without targets.
  ///
  /// @param count the number of rows, or the factor of `counted`
  record Fetch(
      int cursor,
      Statement.Direction direction,
      long count,
      @Nullable Sql counted,
      List<Target> into)
      implements Pl {}

  /// `CLOSE`.
  record Close(int cursor) implements Pl {}

  /// `COMMIT` or `ROLLBACK`.
  record EndTransaction(boolean commit, boolean chain) implements Pl {}
}
