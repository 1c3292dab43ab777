package dev.varve.sql.function.information;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// `pg_input_is_valid` and `pg_input_error_info`.
final class InputFunctions {
  private InputFunctions() {}

  static void addTo(Builtins table) {
    table.add(
        "pg_input_is_valid(text, text) boolean",
        a -> problem(a) == null,
        ScalarFunction.Trait.STABLE);
    table.add(
        "pg_input_error_info(text, text) text",
        TableFunction.rows(
            "message text, detail text, hint text, sql_error_code text", InputFunctions::describe),
        ScalarFunction.Trait.STABLE);
  }

  private static Iterator<?> describe(Arguments a) {
    SqlException e = problem(a);
    @Nullable Object[] row =
        e == null
            ? new Object[4]
            : new @Nullable Object[] {e.reason(), e.detail(), e.hint(), e.code()};
    return Collections.<Object>singleton(row).iterator();
  }

  /// Returns the error of the input, or null. One of the statement, such as its timeout, is thrown.
  private static @Nullable SqlException problem(Arguments a) {
    SqlType type = a.context().schema().type(Parser.parseType(a.text(1)));
    try {
      var _ = Casts.assign(Casts.parse(a.text(0), type, a.context()), type, a.context());
      return null;
    } catch (SqlException e) {
      if (!e.code().matches("(22|23|42|3F|54).*")) {
        throw e;
      }
      return e;
    }
  }
}
