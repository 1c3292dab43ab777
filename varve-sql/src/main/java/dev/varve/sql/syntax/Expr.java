package dev.varve.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An expression before names and types are resolved.
public sealed interface Expr {
  /// Returns the offset that errors about this expression point to.
  int position();

  /// Null, or a `Boolean`, `Long`, `BigDecimal`, `Double`, `String` or `byte[]`.
  record Literal(@Nullable Object value, int position) implements Expr {}

  /// `?`, `?1` or `$1`; the index is zero-based.
  record Parameter(int index, int position) implements Expr {}

  /// A column name with an optional table, which may have a schema.
  record ColumnName(@Nullable String schema, @Nullable String table, String name, int position)
      implements Expr {
    /// Creates a name without a schema.
    public ColumnName(@Nullable String table, String name, int position) {
      this(null, table, name, position);
    }
  }

  /// `*` or `table.*`.
  record Star(@Nullable String schema, @Nullable String table, int position) implements Expr {
    /// Creates a star without a schema.
    public Star(@Nullable String table, int position) {
      this(null, table, position);
    }
  }

  /// `DEFAULT` in `VALUES` or `SET`.
  record Default(int position) implements Expr {}

  /// `CURRENT OF cursor`, as the whole condition of `UPDATE` or `DELETE`.
  record CurrentOf(String cursor, int position) implements Expr {}

  /// An operator, named by its symbol or lower-case keywords. `and` and `or` take any number of
  /// operands; `in` takes the tested value followed by the list; `row` is a row constructor.
  ///
  /// @param schema the one in `OPERATOR(schema.symbol)`
  record Operation(String operator, List<Expr> operands, int position, @Nullable String schema)
      implements Expr {
    /// Creates an operation without a schema.
    public Operation(String operator, List<Expr> operands, int position) {
      this(operator, operands, position, null);
    }
  }

  /// A call of a scalar, aggregate or window function. `order` holds an aggregate's `ORDER BY` or
  /// `WITHIN GROUP`.
  record Call(
      String name,
      List<Expr> arguments,
      boolean distinct,
      List<Query.Order> order,
      @Nullable Expr filter,
      @Nullable Window over,
      int position,
      @Nullable String schema)
      implements Expr {
    /// Creates a call whose name has no schema.
    public Call(
        String name,
        List<Expr> arguments,
        boolean distinct,
        List<Query.Order> order,
        @Nullable Expr filter,
        @Nullable Window over,
        int position) {
      this(name, arguments, distinct, order, filter, over, position, null);
    }

    /// Returns the name as it was written.
    public Name qualifiedName() {
      return new Name(schema, name, position);
    }

    /// Returns the call with another name.
    public Call named(Name other) {
      return new Call(
          other.text(), arguments, distinct, order, filter, over, other.position(), other.schema());
    }

    /// Creates a call without aggregate or window clauses.
    public Call(String name, List<Expr> arguments, int position) {
      this(name, arguments, false, List.of(), null, null, position);
    }
  }

  /// `CAST(x AS type)`, `x::type` or a typed literal.
  record Cast(Expr operand, TypeName type, int position) implements Expr {}

  /// `CASE`, with one result for each condition.
  record Case(
      @Nullable Expr operand,
      List<Expr> conditions,
      List<Expr> results,
      Expr otherwise,
      int position)
      implements Expr {}

  /// A subquery that yields one value.
  record Subquery(Query query, int position) implements Expr {}

  /// `EXISTS (query)`.
  record Exists(Query query, int position) implements Expr {}

  /// `x operator ANY (query)`. The parser also expresses `IN` and `ALL` with it.
  record Any(Expr operand, String operator, Query query, int position) implements Expr {}

  /// A window, which may extend a named one.
  record Window(
      @Nullable Name base, List<Expr> partition, List<Query.Order> order, @Nullable Frame frame) {}

  /// The rows of a partition that a window function sees.
  record Frame(FrameUnit unit, FrameBound start, FrameBound end, Exclusion exclusion) {}

  /// The rows around the current one that `EXCLUDE` takes out of a frame.
  enum Exclusion {
    NO_OTHERS,
    CURRENT_ROW,
    GROUP,
    TIES
  }

  /// The unit of a frame's offsets.
  enum FrameUnit {
    ROWS,
    RANGE,
    GROUPS
  }

  /// An end of a frame. The direction is -1 for preceding, 0 for the current row and 1 for
  /// following; a direction without an offset is unbounded.
  record FrameBound(int direction, @Nullable Expr offset) {}
}
