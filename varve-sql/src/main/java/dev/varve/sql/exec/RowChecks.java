package dev.varve.sql.exec;

import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.Correlation;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.plan.Command;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tests the rows of a change against policies and the `CHECK OPTION` of views.
final class RowChecks {
  private final List<Command.RowCheck> checks;
  private final Evaluator[] conditions;

  RowChecks(OperatorBuilder builder, List<Command.RowCheck> checks) {
    this.checks = checks;
    conditions = builder.constants(checks.stream().map(Command.RowCheck::condition).toList());
  }

  /// Throws unless the row in the target's columns passes the checks of a stage.
  void require(Command.Stage stage) {
    for (int i = 0; i < conditions.length; i++) {
      if (checks.get(i).stage() == stage
          && !(conditions[i].value() instanceof Boolean holds && holds)) {
        throw new SqlException(
            stage == Command.Stage.STORED
                ? SqlState.WITH_CHECK_OPTION_VIOLATION
                : SqlState.INSUFFICIENT_PRIVILEGE,
            checks.get(i).message());
      }
    }
  }

  /// Returns the test that a table's writer applies to a new row, or null if the stage has none.
  ///
  /// @param target receives the row
  @Nullable Consumer<@Nullable Object[]> guard(Command.Stage stage, Correlation target) {
    return checks.stream().noneMatch(check -> check.stage() == stage)
        ? null
        : row -> {
          target.bind(row);
          require(stage);
        };
  }
}
