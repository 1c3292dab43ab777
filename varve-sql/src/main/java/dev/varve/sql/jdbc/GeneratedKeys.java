package dev.varve.sql.jdbc;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Statement.Dml;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses the columns that `getGeneratedKeys` returns.
@FunctionalInterface
interface GeneratedKeys {
  List<Integer> columns(Table table);

  /// Chooses the auto-increment column, or else the primary key.
  static @Nullable GeneratedKeys of(int flag) {
    if (flag != Statement.RETURN_GENERATED_KEYS) {
      return null;
    }
    return table -> {
      List<Integer> generated =
          IntStream.of(table.allColumns())
              .filter(
                  i ->
                      table.columns().get(i).autoIncrement()
                          || table.columns().get(i).sequenceId() != 0)
              .boxed()
              .toList();
      Index primary = table.immediatePrimaryKey();
      return generated.isEmpty() && primary != null ? primary.columns() : generated;
    };
  }

  static @Nullable GeneratedKeys of(int @Nullable [] numbers) {
    return numbers == null
        ? null
        : table -> IntStream.of(numbers).mapToObj(n -> checked(table, n - 1, n)).toList();
  }

  static @Nullable GeneratedKeys of(String @Nullable [] names) {
    return names == null
        ? null
        : table -> Stream.of(names).map(name -> checked(table, find(table, name), name)).toList();
  }

  private static int find(Table table, String name) {
    return table.columnIndex(table.columnIndex(name) >= 0 ? name : name.toLowerCase(Locale.ROOT));
  }

  private static int checked(Table table, int position, Object given) {
    if (position < 0 || position >= table.columns().size()) {
      throw new SqlException(
          SqlState.UNDEFINED_COLUMN,
          "table " + Names.quote(table.name()) + " has no column " + given);
    }
    return position;
  }

  /// Returns whether a statement names its keys itself, with `RETURNING`.
  static boolean areReturnedBy(Command command) {
    return command.returnsRows() && command.statement() instanceof Dml;
  }

  /// Collects the keys of one execution: the values at `columns` of each row.
  record Collector(List<ResultColumn> header, List<Integer> columns, List<Object[]> written) {
    Collector(Table table, List<Integer> columns) {
      this(
          columns.stream()
              .map(table.columns()::get)
              .map(c -> new ResultColumn(c.name(), c.type(), table.name(), !c.notNull()))
              .toList(),
          columns,
          new ArrayList<>());
    }

    Collector(List<ResultColumn> returned) {
      this(returned, IntStream.range(0, returned.size()).boxed().toList(), new ArrayList<>());
    }

    SqlResult result() {
      return SqlResult.of(
          header,
          columns.isEmpty()
              ? List.of()
              : written.stream().map(row -> columns.stream().map(i -> row[i]).toArray()).toList());
    }
  }
}
