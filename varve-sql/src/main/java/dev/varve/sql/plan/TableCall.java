package dev.varve.sql.plan;

import dev.varve.sql.function.TableFunction;
import dev.varve.sql.table.FunctionRows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A call of a function that yields rows. A scalar function yields one.
///
/// @param fields the parts of each result, or none if the results are single values
/// @param columns one for each field, or one for the whole result if there are no fields
public record TableCall(Scalar call, List<TableFunction.Field> fields, List<Var> columns) {
  /// Returns the table function that an expression calls, if any.
  public static @Nullable TableFunction functionOf(Scalar value) {
    return value instanceof Scalar.Call call
            && call.function().overload().body() instanceof TableFunction function
        ? function
        : null;
  }

  /// Creates a call whose results are the values of one column.
  public static TableCall of(Scalar call, Var column) {
    return new TableCall(call, List.of(), List.of(column));
  }

  /// Returns the expressions that are evaluated before the first row.
  public List<Scalar> operands() {
    return functionOf(call) == null ? List.of(call) : call.args();
  }

  /// Returns the call as the executor runs it.
  public FunctionRows.Call source() {
    return new FunctionRows.Call(
        functionOf(call) == null ? null : ((Scalar.Call) call).function(), fields);
  }
}
