package dev.varve.sql.jdbc;

import dev.varve.sql.session.Failures;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLWarning;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Converts errors to the `SQLException` subclass for their SQLSTATE.
final class Errors {
  private Errors() {}

  static SQLException of(Throwable failure) {
    SqlException e = Failures.translate(failure);
    String code = e.code();
    String message = e.getMessage();
    return switch (code.substring(0, 2)) {
      case "08" -> new SQLNonTransientConnectionException(message, code, e);
      case "0A" -> new SQLFeatureNotSupportedException(message, code, e);
      case "22" -> new SQLDataException(message, code, e);
      case "23" -> new SQLIntegrityConstraintViolationException(message, code, e);
      case "40" -> new SQLTransactionRollbackException(message, code, e);
      case "42" -> new SQLSyntaxErrorException(message, code, e);
      default ->
          e.getCause() instanceof TimeoutException
              ? new SQLTimeoutException(message, code, e)
              : new SQLException(message, code, e);
    };
  }

  static SQLException of(SqlState state, String message) {
    return of(new SqlException(state, message));
  }

  /// Adds notices to a chain of warnings, and returns its head.
  static @Nullable SQLWarning append(@Nullable SQLWarning chain, List<Notice> notices) {
    SQLWarning head = chain;
    for (Notice notice : notices) {
      SQLWarning warning = new SQLWarning(notice.message(), notice.code());
      if (head == null) {
        head = warning;
      } else {
        head.setNextWarning(warning);
      }
    }
    return head;
  }

  static SQLException invalid(String message) {
    return of(SqlState.INVALID_PARAMETER_VALUE, message);
  }

  static SQLFeatureNotSupportedException unsupported(String feature) {
    return new SQLFeatureNotSupportedException(
        "Varve does not support " + feature, SqlState.FEATURE_NOT_SUPPORTED.code());
  }

  static <T> T call(Supplier<T> action) throws SQLException {
    try {
      return action.get();
    } catch (RuntimeException | OutOfMemoryError e) {
      throw of(e);
    }
  }

  static void run(Runnable action) throws SQLException {
    try {
      action.run();
    } catch (RuntimeException | OutOfMemoryError e) {
      throw of(e);
    }
  }

  /// Converts a JDBC index, which starts at 1, to an array index.
  static int index(String what, int index, int count) throws SQLException {
    if (index < 1 || index > count) {
      throw invalid(
          what + " " + index + " does not exist; there are " + count + ", numbered from 1");
    }
    return index - 1;
  }

  static void requireNotNegative(String what, long value) throws SQLException {
    if (value < 0) {
      throw invalid(what + " cannot be negative");
    }
  }
}
