package dev.varve.sql.routine;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Routine;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.Routines;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.syntax.Pl;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.type.ErrorConditions;
import dev.varve.sql.type.RoutineType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the blocks and control structures of one call of a PL/pgSQL routine.
@SuppressWarnings("ReferenceEquality") // Errors and `RETURN` are known by their identity.
final class Interpreter {
  /// Stands for `RETURN` among the ways in which a statement can end. Null is the ordinary one.
  private static final Pl.Exit RETURN = new Pl.Exit(false, "\0", null);

  private final Frame frame;
  private final Activation on;
  private final PlStatements statements;
  private @Nullable Object result;

  /// The error whose handler is running.
  private @Nullable SqlException handled;

  private @Nullable SqlException lastLocated;
  private Pl.Step current;

  Interpreter(Frame frame) {
    this.frame = frame;
    on = frame.on;
    statements = new PlStatements(frame);
    current = frame.body.program.body();
  }

  @Nullable Object run() {
    PlBody body = frame.body;
    on.runner.running.add(this);
    try {
      boolean returned = step(current) == RETURN;
      if (frame.call.set() == null && !body.outputs.isEmpty()) {
        return outputs();
      }
      if (!returned && frame.call.set() == null && !body.result.equals(RoutineType.VOID)) {
        throw new SqlException(
            SqlState.FUNCTION_EXECUTED_NO_RETURN_STATEMENT,
            "control reached end of function without RETURN");
      }
      return body.result.equals(RoutineType.VOID) ? "" : result;
    } catch (SqlException e) {
      throw located(e);
    } finally {
      on.runner.running.removeLast();
    }
  }

  /// Describes the statement that is running.
  String location() {
    Routine routine = frame.body.routine;
    return "PL/pgSQL function "
        + (routine == null ? "inline_code_block" : routine.signature(on.context.schema()))
        + " line "
        + current.line()
        + " at "
        + current.name();
  }

  /// Adds this call to an error's context, unless a handler of it has done so.
  private SqlException located(SqlException e) {
    if (e != lastLocated) {
      lastLocated = e.within(location());
    }
    return e;
  }

  private Pl.@Nullable Exit steps(List<Pl.Step> steps) {
    for (int i = 0; i < steps.size(); i++) {
      Pl.Exit exit = step(steps.get(i));
      if (exit != null) {
        return exit;
      }
    }
    return null;
  }

  private Pl.@Nullable Exit step(Pl.Step step) {
    current = step;
    switch (step.action()) {
      case Pl.Assign assignment -> frame.assign(assignment);
      case Pl.If choice -> {
        return steps(choose(choice));
      }
      case Pl.Block block -> {
        return block(block);
      }
      case Pl.Loop loop -> {
        return loop(step, loop);
      }
      case Pl.Exit exit -> {
        return exit.condition() == null || frame.holds(exit.condition()) ? exit : null;
      }
      case Pl.Return returning -> {
        return returning(returning);
      }
      case Pl.Raise raise -> new Raising(frame).raise(raise, handled);
      case Pl.Assert assertion -> new Raising(frame).check(assertion);
      case Pl.Diagnostics get -> new Raising(frame).diagnose(get, handled, statements.rowCount);
      case Pl.Run run -> statements.run(run);
      case Pl.ReturnQuery query -> statements.returnQuery(query);
      case Pl.Open open -> statements.open(open);
      case Pl.Fetch fetch -> statements.fetch(fetch);
      case Pl.Close close -> on.runner.host().close(frame.cursorName(close.cursor()));
      case Pl.EndTransaction end -> on.endTransaction(end.commit(), end.chain());
    }
    return null;
  }

  private List<Pl.Step> choose(Pl.If choice) {
    if (choice.operand() != null) {
      frame.assign(choice.operand());
    }
    for (Pl.Branch branch : choice.branches()) {
      if (frame.holds(branch.condition())) {
        return branch.body();
      }
    }
    if (choice.otherwise() == null) {
      throw new SqlException(SqlState.CASE_NOT_FOUND, "case not found")
          .withHint("Add an ELSE branch.");
    }
    return choice.otherwise();
  }

  private Pl.@Nullable Exit returning(Pl.Return statement) {
    Object value =
        statement.value() != null
            ? Conversions.result(
                on.context, frame.evaluate(statement.value()), frame.lastType, returnedType())
            : statement.next() ? outputs() : null;
    if (statement.next()) {
      requireNonNull(frame.call.set()).add(value);
      return null;
    }
    result = value;
    return RETURN;
  }

  /// The row that a trigger returns after its change is ignored.
  private SqlType returnedType() {
    Routines.Firing firing = frame.call.firing();
    return firing != null
            && (firing.trigger().timing() == RoutineCommand.Timing.AFTER
                || !firing.trigger().forEachRow())
        ? RowType.RECORD
        : frame.body.result;
  }

  private @Nullable Object outputs() {
    PlBody body = frame.body;
    @Nullable Object[] values = body.outputs.stream().map(slot -> frame.values[slot]).toArray();
    return values.length == 1
            && requireNonNull(body.routine).routineKind() != RoutineCommand.Kind.PROCEDURE
        ? values[0]
        : new RowValue((RowType) body.result.definition(), values);
  }

  private Pl.@Nullable Exit block(Pl.Block block) {
    for (int slot : block.variables()) {
      frame.initialize(slot);
    }
    Pl.Exit exit = block.handlers().isEmpty() ? steps(block.body()) : guarded(block);
    return exit != null && !exit.label().isEmpty() && exit.label().equals(block.label())
        ? null
        : exit;
  }

  private Pl.@Nullable Exit guarded(Pl.Block block) {
    SqlTransaction transaction = on.context.transaction();
    SqlTransaction.Mark mark = transaction.isEnded() ? null : transaction.mark();
    Runnable undo = on.runner.savepoint();
    SqlException failure;
    on.guarded++;
    try {
      return steps(block.body());
    } catch (SqlException e) {
      failure = e;
    } finally {
      on.guarded--;
    }
    // A follower must pass this error on, so that the statement runs on the leader.
    if (failure.state() == SqlState.READ_ONLY_SQL_TRANSACTION
        && on.context.role() == ShardRole.FOLLOWER) {
      throw failure;
    }
    for (Pl.Handler handler : block.handlers()) {
      if (handler.conditions().stream()
          .anyMatch(condition -> ErrorConditions.matches(condition, failure.code()))) {
        // A cancelled statement stays cancelled, so no handler can keep it running.
        on.context.checkCancelled();
        undo.run();
        if (mark != null) {
          transaction.rollbackTo(mark);
        }
        return handle(handler, located(failure));
      }
    }
    throw failure;
  }

  private Pl.@Nullable Exit handle(Pl.Handler handler, SqlException failure) {
    SqlException outer = handled;
    handled = failure;
    try {
      frame.set(handler.state(), failure.code(), SqlType.TEXT);
      frame.set(handler.state() + 1, failure.reason(), SqlType.TEXT);
      return steps(handler.body());
    } finally {
      handled = outer;
    }
  }

  private Pl.@Nullable Exit loop(Pl.Step step, Pl.Loop loop) {
    boolean any = false;
    Pl.Exit exit = null;
    try (Loops.Rounds rounds = new Loops(frame, statements).start(loop.control())) {
      while (exit == null && rounds.next()) {
        on.context.checkCancelled();
        any = true;
        exit = steps(loop.body());
        exit = exit != null && exit.continues() && ends(exit, loop) ? null : exit;
        current = step;
      }
    }
    if (!(loop.control() instanceof Pl.While)) {
      frame.found(any);
    }
    return exit != null && ends(exit, loop) ? null : exit;
  }

  private static boolean ends(Pl.Exit exit, Pl.Loop loop) {
    return exit.label().isEmpty() || exit.label().equals(loop.label());
  }
}
