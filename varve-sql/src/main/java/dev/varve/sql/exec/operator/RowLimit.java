package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;

/// The operands of `LIMIT` and `OFFSET`.
public final class RowLimit {

  private final Evaluator count;
  private final Evaluator offset;

  private RowLimit(Evaluator count, Evaluator offset) {
    this.count = count;
    this.offset = offset;
  }

  /// Compiles the operands.
  public static RowLimit of(Rel.Limit limit, OperatorBuilder builder) {
    Evaluator[] operands = builder.constants(List.of(limit.count(), limit.offset()));
    return new RowLimit(operands[0], operands[1]);
  }

  /// Evaluates the number of rows to return, which is [Operator#ALL_ROWS] without a limit.
  public long count() {
    long rows = count.value() instanceof Long given ? given : Operator.ALL_ROWS;
    if (rows < 0) {
      throw new SqlException(
          SqlState.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE, "LIMIT must not be negative");
    }
    return rows;
  }

  /// Evaluates the number of rows to skip.
  public long offset() {
    long rows = offset.value() instanceof Long given ? given : 0;
    if (rows < 0) {
      throw new SqlException(
          SqlState.INVALID_ROW_COUNT_IN_RESULT_OFFSET_CLAUSE, "OFFSET must not be negative");
    }
    return rows;
  }
}
