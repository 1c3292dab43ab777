package dev.varve.server.pg;

import static java.util.Objects.requireNonNull;

import dev.varve.server.sql.SqlCalls;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Inserts the rows of `COPY FROM`, with one statement for each.
final class CopyLoad {
  private final SqlCalls client;
  private final String head;
  private final Command insert;

  /// Returns a row if the `WHERE` condition holds for its parameters.
  private final @Nullable Command filter;

  /// Checks the privilege and the condition, before the client sends any data.
  CopyLoad(SqlCalls client, Statement.Copy copy, List<ResultColumn> columns) {
    this.client = client;
    StringJoiner names =
        new StringJoiner(", ", " (", ") OVERRIDING SYSTEM VALUE").setEmptyValue("");
    StringJoiner typed = new StringJoiner(", ", "SELECT FROM (SELECT ", ") ");
    for (ResultColumn column : columns) {
      names.add(Parser.quote(column.name()));
      typed.add("? AS " + Parser.quote(column.name()));
    }
    Name table = requireNonNull(copy.table());
    head = "INSERT INTO " + table.sql() + names;
    Object[] nulls = new Object[columns.size()];
    client.execute(client.prepare("EXPLAIN " + insertText(nulls)), nulls).close();
    insert = client.prepare(insertText(nulls));
    if (copy.where() == null) {
      filter = null;
      return;
    }
    if (copy.options().containsKey("default")) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "COPY cannot have both DEFAULT and WHERE");
    }
    String query = typed + Parser.quote(table.text()) + " WHERE " + copy.where().text();
    client.execute(client.prepare("EXPLAIN " + query), nulls).close();
    filter = client.prepare(query);
  }

  private String insertText(@Nullable Object[] row) {
    StringJoiner values =
        new StringJoiner(", ", head + " VALUES (", ")").setEmptyValue(head + " DEFAULT VALUES");
    for (Object value : row) {
      values.add(value == CopyReader.DEFAULT ? "DEFAULT" : "?");
    }
    return values.toString();
  }

  /// Returns the number of rows that were inserted.
  long add(@Nullable Object[] row) {
    if (filter != null) {
      try (SqlResult matches = client.execute(filter, row)) {
        if (matches.next() == null) {
          return 0;
        }
      }
    }
    boolean complete = true;
    for (Object value : row) {
      complete &= value != CopyReader.DEFAULT;
    }
    try (SqlResult result = complete ? client.execute(insert, row) : insertWithDefaults(row)) {
      return result.updateCount();
    }
  }

  private SqlResult insertWithDefaults(@Nullable Object[] row) {
    List<@Nullable Object> given = new ArrayList<>(Arrays.asList(row));
    given.removeIf(value -> value == CopyReader.DEFAULT);
    return client.execute(client.prepare(insertText(row)), given.toArray());
  }
}
