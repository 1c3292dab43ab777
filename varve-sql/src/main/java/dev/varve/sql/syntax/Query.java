package dev.varve.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A query: common table expressions, a body, an order and a row limit.
public record Query(
    List<CommonTable> with,
    Body body,
    List<Order> order,
    @Nullable Expr limit,
    @Nullable Expr offset,
    boolean withTies,
    List<Locking> locking)
    implements Statement {
  /// Creates a query that consists of a body alone.
  public Query(Body body) {
    this(List.of(), body, List.of(), null, null, false, List.of());
  }

  /// One entry of `WITH`: a query, or at the top level also a statement that changes rows.
  ///
  /// @param repeated whether it is `NOT MATERIALIZED`
  public record CommonTable(
      Name name,
      List<Name> columns,
      Statement statement,
      boolean recursive,
      boolean materialized,
      boolean repeated,
      @Nullable Search search,
      @Nullable Cycle cycle) {}

  /// `SEARCH DEPTH FIRST` or `SEARCH BREADTH FIRST`.
  public record Search(boolean depthFirst, List<Name> by, Name sequence) {}

  /// `CYCLE`. The column `mark` is `found` in a row that repeats one on its path.
  public record Cycle(List<Name> by, Name mark, Expr found, Expr otherwise, Name path) {}

  /// One key of `ORDER BY`.
  public record Order(Expr expr, boolean descending, boolean nullsFirst) {}

  /// One entry of a select list or of `RETURNING`.
  public record Item(Expr expr, @Nullable String alias) {}

  /// The part of a query that produces rows.
  public sealed interface Body {}

  /// A `SELECT` block. `groupBy` may hold the operations `rollup`, `cube`, `grouping sets` and
  /// `row`; `GROUP BY DISTINCT` wraps the list in an operation `distinct`.
  public record Select(
      boolean distinct,
      List<Expr> distinctOn,
      List<Item> items,
      @Nullable From from,
      @Nullable Expr where,
      List<Expr> groupBy,
      @Nullable Expr having,
      Map<String, Expr.Window> windows,
      List<Expr> latestBy)
      implements Body {
    /// Creates a block with only a select list and `FROM`.
    public Select(List<Item> items, @Nullable From from) {
      this(false, List.of(), items, from, null, List.of(), null, Map.of(), List.of());
    }
  }

  /// `VALUES (...), (...)`.
  public record ValueRows(List<List<Expr>> rows, int position) implements Body {}

  /// `UNION`, `INTERSECT` or `EXCEPT`.
  public record SetOperation(SetKind kind, boolean all, Body left, Body right, int position)
      implements Body {}

  /// A query in parentheses.
  public record Nested(Query query) implements Body {}

  /// The set operators.
  public enum SetKind {
    UNION,
    INTERSECT,
    EXCEPT
  }

  /// An entry of `FROM`.
  public sealed interface From {}

  /// A table, view or common table expression. The alias defaults to the name.
  ///
  /// @param only whether `ONLY` leaves out the table's partitions
  public record Named(Name name, Name alias, List<Name> columns, boolean only) implements From {
    /// Creates an entry without `ONLY`.
    public Named(Name name, Name alias, List<Name> columns) {
      this(name, alias, columns, false);
    }
  }

  /// A subquery in `FROM`.
  public record Derived(Query query, Name alias, List<Name> columns, boolean lateral)
      implements From {}

  /// A function in `FROM`, or the functions of `ROWS FROM`.
  public record Functions(
      List<FunctionItem> items, boolean ordinality, @Nullable Name alias, List<Name> columns)
      implements From {}

  /// One function in `FROM`, with its column definition list if it has one.
  public record FunctionItem(Expr call, List<ColumnDefinition> columns) {}

  /// A column that the caller of a function defines.
  public record ColumnDefinition(Name name, TypeName type) {}

  /// A join under an alias, which names all its columns or only those of `USING`.
  public record Aliased(From from, Name alias, List<Name> columns, boolean onlyUsing)
      implements From {}

  /// A table with `TABLESAMPLE`.
  public record Sampled(Named table, Expr percent, @Nullable Expr seed) implements From {}

  /// A join. A comma or `CROSS JOIN` is an inner join without a condition.
  public record Join(
      JoinKind kind,
      From left,
      From right,
      @Nullable Expr on,
      List<Name> using,
      boolean natural,
      int position,
      Set<String> wholeRows)
      implements From {}

  /// The join types.
  public enum JoinKind {
    INNER,
    LEFT,
    RIGHT,
    FULL,
    ASOF,
    ASOF_LEFT
  }
}
