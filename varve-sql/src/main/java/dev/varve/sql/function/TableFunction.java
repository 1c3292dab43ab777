package dev.varve.sql.function;

import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// The body of a function that returns rows. It is declared and resolved like a scalar function:
///
/// ```
/// add("unnest(anyarray) anyelement", TableFunction.values(a -> ...));
/// add("jsonb_each(jsonb) text", TableFunction.rows("key text, value jsonb", a -> ...));
/// ```
///
/// The executor reads the iterator as rows are needed. A null argument yields no rows, unless the
/// function has the trait `ACCEPTS_NULL`.
///
/// @param columns the named result columns; they override the declared result type
/// @param estimate guesses the number of rows from the arguments, which are null unless constant
public record TableFunction(
    Shape shape, List<Field> columns, Records body, ToDoubleFunction<@Nullable Object[]> estimate)
    implements ScalarFunction.Body {
  /// Where the result columns come from.
  public enum Shape {
    /// The declared result type. Each element of the iterator is a value of that type. In `FROM`, a
    /// row type expands to its fields.
    VALUES,
    /// [#columns]. Each element is an array.
    ROWS,
    /// The column definition list of the call. Each element is an array.
    RECORDS
  }

  /// A result column.
  public record Field(String name, SqlType type) {}

  /// Computes rows that have the given columns.
  @FunctionalInterface
  public interface Records {
    /// Returns the rows for these arguments.
    Iterator<?> open(Arguments arguments, List<Field> columns);
  }

  /// A call whose arguments are known.
  @FunctionalInterface
  public interface Invocation {
    /// Returns the rows.
    Iterator<?> open(List<Field> columns);
  }

  /// Creates a function that returns values of its declared type.
  public static TableFunction values(Function<Arguments, Iterator<?>> body) {
    return new TableFunction(
        Shape.VALUES, List.of(), (a, _) -> body.apply(a), TableFunction::guess);
  }

  /// Creates a function with one named column, as in `value jsonb`.
  public static TableFunction values(String column, Function<Arguments, Iterator<?>> body) {
    return new TableFunction(
        Shape.VALUES, fields(column), (a, _) -> body.apply(a), TableFunction::guess);
  }

  /// Creates a function with several named columns, as in `key text, value jsonb`.
  public static TableFunction rows(String columns, Function<Arguments, Iterator<?>> body) {
    return new TableFunction(
        Shape.ROWS, fields(columns), (a, _) -> body.apply(a), TableFunction::guess);
  }

  /// Creates a function whose caller defines the columns.
  public static TableFunction records(Records body) {
    return new TableFunction(Shape.RECORDS, List.of(), body, TableFunction::guess);
  }

  /// Returns the columns of a call, in which `anyelement` stands for the call's result type.
  public List<Field> columns(SqlType result) {
    return columns.stream()
        .map(field -> field.type == PseudoType.ANY_ELEMENT ? new Field(field.name, result) : field)
        .toList();
  }

  /// Returns the same function with an estimate for the optimizer.
  public TableFunction estimating(ToDoubleFunction<@Nullable Object[]> rows) {
    return new TableFunction(shape, columns, body, rows);
  }

  /// Returns a function with the same columns, for a body that yields an [Invocation] or null.
  public TableFunction calling(ScalarFunction.Body other) {
    return new TableFunction(
        shape,
        columns,
        (a, fields) ->
            other.apply(a) instanceof Invocation call
                ? call.open(fields)
                : Collections.emptyIterator(),
        TableFunction::guess);
  }

  private static double guess(@Nullable Object[] arguments) {
    return 100;
  }

  private static List<Field> fields(String declaration) {
    return Arrays.stream(declaration.split(", ", -1))
        .map(column -> column.split(" ", 2))
        .map(parts -> new Field(parts[0], Builtins.type(parts[1])))
        .toList();
  }

  @Override
  public Invocation apply(Arguments arguments) {
    return fields -> body.open(arguments, fields);
  }
}
