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
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Inserts the rows of `COPY FROM` in batches. The session is not held while the client is read.
final class CopyLoad {
  private static final int BATCH_ROWS = 1024;

  /// A batch ends when its rows have taken this much input.
  private static final int BATCH_BYTES = 64 << 10;

  private final List<Object[]> batch = new ArrayList<>();

  /// The line of the next row to be inserted.
  private long line;

  private long count;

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

  /// Inserts all rows of the input, and returns their number.
  long addAll(CopyReader reader) throws IOException {
    try {
      for (long flushed = 0; ; ) {
        Object[] row = read(reader);
        if (row == null) {
          flush();
          return count;
        }
        line = batch.isEmpty() ? reader.line : line;
        if (filter != null || reader.hasDefault) {
          flush();
          addAlone(row, reader.hasDefault);
          continue;
        }
        batch.add(row);
        if (batch.size() == BATCH_ROWS || reader.position() - flushed >= BATCH_BYTES) {
          flush();
          flushed = reader.position();
        }
      }
    } catch (SqlException e) {
      throw e.reworded(e.reason() + " (COPY line " + line + ")");
    }
  }

  /// An error in a row that is waiting comes before one in the input after it.
  private Object @Nullable [] read(CopyReader reader) throws IOException {
    try {
      return reader.next();
    } catch (SqlException e) {
      if (e.state() != SqlState.QUERY_CANCELED) {
        flush();
      }
      line = reader.line;
      throw e;
    }
  }

  private void flush() {
    if (!batch.isEmpty()) {
      client.executeBatch(
          insert,
          batch,
          inserted -> {
            count += inserted;
            line++;
          });
      batch.clear();
    }
  }

  private void addAlone(@Nullable Object[] row, boolean hasDefault) {
    if (filter != null) {
      try (SqlResult matches = client.execute(filter, row)) {
        if (matches.next() == null) {
          return;
        }
      }
    }
    try (SqlResult result = hasDefault ? insertWithDefaults(row) : client.execute(insert, row)) {
      count += result.updateCount();
    }
  }

  private SqlResult insertWithDefaults(@Nullable Object[] row) {
    List<@Nullable Object> given = new ArrayList<>(Arrays.asList(row));
    given.removeIf(value -> value == CopyReader.DEFAULT);
    return client.execute(client.prepare(insertText(row)), given.toArray());
  }
}
