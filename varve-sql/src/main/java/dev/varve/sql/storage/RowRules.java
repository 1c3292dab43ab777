package dev.varve.sql.storage;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table's compiled defaults and the constraints that depend on one row only.
public final class RowRules {
  /// A compiled `DEFAULT` or `CHECK` expression. It must be thread-safe.
  @FunctionalInterface
  public interface Expression {
    /// Evaluates the expression on a row.
    @Nullable Object evaluate(FunctionContext context, @Nullable Object[] row);
  }

  /// Compiles the expressions that the catalog stores as text.
  @FunctionalInterface
  public interface Compiler {
    /// Compiles an expression that may refer to these columns.
    Expression compile(String sql, List<Column> columns);
  }

  private final Table table;
  private final Column[] columns;
  private final Expression[] defaults;
  private final Expression[] checks;

  private RowRules(Table table, Compiler compiler) {
    this.table = table;
    columns = table.columns().toArray(Column[]::new);
    defaults = new Expression[columns.length];
    for (int i = 0; i < columns.length; i++) {
      String sql = columns[i].defaultSql();
      defaults[i] = sql == null ? (_, _) -> null : compiler.compile(sql, List.of());
    }
    checks =
        table.checks().stream()
            .map(check -> compiler.compile(check.sql(), table.columns()))
            .toArray(Expression[]::new);
  }

  static RowRules of(Table table, WriteSet rows) {
    RowRules rules = rows.space.rules;
    if (rules == null || rules.table != table) {
      rules = new RowRules(table, rows.owner.store.compiler);
      rows.space.rules = rules;
    }
    return rules;
  }

  /// Fills in defaults, converts the values to their columns' types and checks the row.
  void complete(
      StatementContext context, WriteSet rows, @Nullable Object[] row, boolean inserting) {
    for (int i = 0; i < columns.length; i++) {
      Column column = columns[i];
      Object value = row[i];
      if (column.autoIncrement()
          && (value == TableWriter.DEFAULT || (value == null && inserting))) {
        context.generatedId =
            rows.space.lastAutoIncrement.updateAndGet(
                last -> Arithmetic.integers('+', last, 1, column.type()));
        value = context.generatedId;
      } else if (value == TableWriter.DEFAULT) {
        value = defaults[i].evaluate(context, row);
      }
      row[i] = convert(value, column);
      if (column.autoIncrement() && row[i] instanceof Long id) {
        rows.space.lastAutoIncrement.accumulateAndGet(id, Math::max);
        rows.owner.saveCounters(rows);
      }
    }
    for (int i = 0; i < checks.length; i++) {
      if (checks[i].evaluate(context, row) instanceof Boolean holds && !holds) {
        throw violation(table.checks().get(i));
      }
    }
  }

  private @Nullable Object convert(@Nullable Object value, Column column) {
    if (value == null && column.notNull()) {
      throw new SqlException(SqlState.NOT_NULL_VIOLATION, describe(column) + " cannot be null");
    }
    try {
      return Casts.assign(value, column.type());
    } catch (SqlException e) {
      throw new SqlException(e.state(), describe(column) + ": " + e.reason(), e);
    }
  }

  private String describe(Column column) {
    return "column " + Names.quote(column.name()) + " of table " + Names.quote(table.name());
  }

  private SqlException violation(Check check) {
    return new SqlException(
        SqlState.CHECK_VIOLATION,
        "a row of "
            + Names.quote(table.name())
            + " violates check constraint "
            + Names.quote(check.name())
            + ": "
            + check.sql());
  }
}
