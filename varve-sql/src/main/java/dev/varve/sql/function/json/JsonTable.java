package dev.varve.sql.function.json;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.json.JsonbBuilder;
import dev.varve.sql.type.jsonpath.JsonPath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `JSON_TABLE`. Its arguments are the document, the variables, whether a failing row path is an
/// error, and a level. A level is its path, the numbers of its columns and nested levels, six
/// arguments for each column, and the nested levels. A column's arguments are its path and the last
/// five of `JSON_QUERY`.
final class JsonTable {
  private static final int COLUMN_ARGUMENTS = 6;

  /// @param argument the position of the first column's arguments
  /// @param first the position of the first column in the result
  private record Level(JsonPath path, int argument, int first, int count, List<Level> nested) {}

  private final Arguments a;
  private final List<TableFunction.Field> columns;
  private int nextArgument = 3;
  private int nextColumn;

  private JsonTable(Arguments a, List<TableFunction.Field> columns) {
    this.a = a;
    this.columns = columns;
  }

  static void addTo(Builtins f) {
    f.add(
        "JSON_TABLE(jsonb, jsonb, bool, any) record",
        TableFunction.records((a, columns) -> new JsonTable(a, columns).rows()),
        VARIADIC,
        ACCEPTS_NULL);
  }

  private Iterator<?> rows() {
    return a.values()[0] instanceof Jsonb document
        ? rows(level(), document, new Object[columns.size()])
        : Collections.emptyIterator();
  }

  private Level level() {
    int at = nextArgument;
    int count = (int) a.integer(at + 1);
    Level level = new Level((JsonPath) a.get(at), at + 3, nextColumn, count, new ArrayList<>());
    nextArgument += 3 + COLUMN_ARGUMENTS * count;
    nextColumn += count;
    for (int i = 0; i < a.integer(at + 2); i++) {
      level.nested.add(level());
    }
    return level;
  }

  /// Each item yields the rows of one nested level after another, or one row if they have none.
  private Iterator<@Nullable Object[]> rows(Level level, Jsonb parent, @Nullable Object[] outer) {
    List<Jsonb> items = select(level.path, parent);
    return flatten(
        IntStream.range(0, items.size()).iterator(),
        number -> {
          @Nullable Object[] row = outer.clone();
          for (int i = 0; i < level.count; i++) {
            row[level.first + i] = value(level, i, items.get(number), number + 1L);
          }
          Iterator<@Nullable Object[]> nested =
              flatten(level.nested.iterator(), inner -> rows(inner, items.get(number), row));
          return nested.hasNext() ? nested : Collections.singleton(row).iterator();
        });
  }

  private List<Jsonb> select(JsonPath path, Jsonb parent) {
    JsonbBuilder items = JsonbBuilder.array();
    SqlException error =
        path.select(
            parent,
            (Jsonb) a.get(1),
            new JsonPathFunctions.Host(a.context(), true),
            JsonPathFunctions.appending(items, a.context()));
    if (error != null && (Boolean) a.get(2)) {
      throw error;
    }
    return error == null ? items.build().elements() : List.of();
  }

  private @Nullable Object value(Level level, int column, Jsonb item, long number) {
    int at = level.argument + COLUMN_ARGUMENTS * column;
    SqlType type = columns.get(level.first + column).type();
    String form = a.text(at + 1);
    if (form.equals("ordinality")) {
      return number;
    }
    @Nullable Object[] values = new Object[2 + COLUMN_ARGUMENTS];
    System.arraycopy(a.values(), at, values, 2, COLUMN_ARGUMENTS);
    values[0] = item;
    values[1] = a.get(at);
    values[2] = a.get(1);
    Arguments call = new Arguments(a.context(), type, values, List.of());
    if (SqlJsonFunctions.EXISTS_ON_ERROR.contains(form)) {
      return Casts.assign(SqlJsonFunctions.exists(call), type, a.context());
    }
    return SqlJsonFunctions.query(call);
  }

  /// Unlike `Stream.flatMap` under an iterator, this computes one result at a time.
  private static <S, T> Iterator<T> flatten(Iterator<S> sources, Function<S, Iterator<T>> expand) {
    return new Iterator<>() {
      private Iterator<T> current = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        while (!current.hasNext() && sources.hasNext()) {
          current = expand.apply(sources.next());
        }
        return current.hasNext();
      }

      @Override
      public T next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return current.next();
      }
    };
  }
}
