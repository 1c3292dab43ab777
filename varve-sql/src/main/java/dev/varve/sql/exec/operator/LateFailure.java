package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.type.SqlException;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Holds back the error of a row until the rows before it in its batch have been read. A `LIMIT` or
/// `EXISTS` that those rows satisfy then never sees the error.
final class LateFailure {
  private boolean limited;
  private @Nullable SqlException pending;

  void open(long expectedRows) {
    limited = expectedRows != Operator.ALL_ROWS;
    pending = null;
  }

  /// Throws the error that was held back, if there is one.
  void raise() {
    if (pending != null) {
      throw pending;
    }
  }

  /// Returns how many leading rows of a failed batch are valid. Throws if there are none, or if the
  /// consumer reads all rows anyway.
  ///
  /// @param evaluate evaluates one row again
  int validRows(SqlException failure, int size, IntConsumer evaluate) {
    for (int row = 0; limited && size > 1 && Evaluator.isDataError(failure) && row < size; row++) {
      try {
        evaluate.accept(row);
      } catch (SqlException own) {
        if (row == 0) {
          throw own;
        }
        pending = own;
        return row;
      }
    }
    throw failure;
  }
}
