package dev.varve.sql.function;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of an aggregate or window function. It is declared and resolved like a scalar function:
///
/// ```
/// add("array_agg(anyelement) anyarray", AggregateFunction.of(group -> ...), ACCEPTS_NULL);
/// ```
///
/// Rows whose first argument is null are skipped, unless the function has the trait `ACCEPTS_NULL`.
/// A group without rows yields null. The executor applies `DISTINCT`, `ORDER BY`, `FILTER` and
/// `OVER`.
public record AggregateFunction(Form form, Method method) implements ScalarFunction.Body {
  /// How the function is called.
  public enum Form {
    /// With or without `OVER`.
    PLAIN,
    /// With `WITHIN GROUP`. The sort value follows the other arguments, and decides which rows are
    /// skipped.
    ORDERED_SET,
    /// With `WITHIN GROUP` and one sort value for each argument. It also runs on an empty group.
    HYPOTHETICAL,
    /// Only with `OVER`.
    WINDOW
  }

  /// How the result is computed.
  public sealed interface Method permits Intrinsic, Fold, Reduction {}

  /// The functions that the executor computes itself, on unboxed columns.
  public enum Intrinsic implements Method {
    COUNT,
    SUM,
    AVG,
    MIN,
    MAX,
    VAR_SAMP,
    VAR_POP,
    STDDEV_SAMP,
    STDDEV_POP,
    ROW_NUMBER,
    RANK,
    DENSE_RANK,
    PERCENT_RANK,
    CUME_DIST,
    NTILE,
    LAG,
    LEAD,
    FIRST_VALUE,
    LAST_VALUE,
    NTH_VALUE,
    /// Like [#SUM], but null for a group that overflows. Only the optimizer calls it.
    SUM_OR_NULL,
    /// Likewise for [#AVG].
    AVG_OR_NULL
  }

  /// A function with a state for each group.
  @FunctionalInterface
  public non-sealed interface Fold extends Method {
    /// Returns the state of an empty group.
    State start();

    /// Returns whether the state grows with the input, so that groups must be built one at a time.
    default boolean grows() {
      return false;
    }
  }

  /// The rows that a [Fold] has seen.
  public interface State {
    /// Takes the arguments of one row.
    void add(@Nullable Object[] row);

    /// Takes one row from the vectors of the arguments. A state may override this to avoid boxing.
    default void add(ColumnVector[] arguments, int row) {
      @Nullable Object[] values = new Object[arguments.length];
      for (int i = 0; i < values.length; i++) {
        values[i] = arguments[i].get(row);
      }
      add(values);
    }

    /// Takes the rows of another state of the same function, which come after its own.
    void merge(State later);

    /// Returns whether the order of rows and merges affects at most the rounding, so that threads
    /// may build states from any rows.
    default boolean isOrderFree() {
      return false;
    }

    /// Returns the result so far.
    @Nullable Object result();

    /// Estimates the heap in use.
    default long bytes() {
      return 64;
    }
  }

  /// A function that reads a whole group at once. The rows go through the external sort, so that
  /// only one result is built at a time, and the rows read are charged to the statement. In a
  /// window it reads the frame again for each row.
  @FunctionalInterface
  public non-sealed interface Reduction extends Method {
    /// Returns the result for a group.
    @Nullable Object apply(Group group);

    /// Returns whether the function also runs on a group without rows.
    default boolean takesEmptyGroup() {
      return false;
    }

    /// Returns the id of a user's aggregate, or 0.
    default int routine() {
      return 0;
    }
  }

  /// The rows of a [Group] whose source can pass over some without reading them.
  public interface Skipping {
    /// Passes over at least one of the remaining rows.
    void skip(long rows);
  }

  /// The direction of one key of an aggregate's `ORDER BY`.
  public record Order(boolean descending, boolean nullsFirst) {}

  /// The input of a [Reduction]: a new array of arguments for each row. It can be read once.
  ///
  /// @param types the types of the arguments
  /// @param size the number of rows; known only with `WITHIN GROUP`
  public record Group(
      FunctionContext context,
      SqlType resultType,
      List<SqlType> types,
      List<Order> order,
      long size,
      Iterator<@Nullable Object[]> iterator)
      implements Iterable<@Nullable Object[]> {}

  /// Creates an aggregate that reads whole groups.
  public static AggregateFunction of(Reduction reduction) {
    return new AggregateFunction(Form.PLAIN, reduction);
  }

  /// Creates an aggregate with a small state.
  public static AggregateFunction folding(Fold fold) {
    return new AggregateFunction(Form.PLAIN, fold);
  }

  /// Returns whether the function is called with `WITHIN GROUP`.
  public boolean isOrderedSet() {
    return form == Form.ORDERED_SET || form == Form.HYPOTHETICAL;
  }

  @Override
  public Object apply(Arguments arguments) {
    throw new SqlException(SqlState.GROUPING_ERROR, "an aggregate is not allowed here");
  }
}
