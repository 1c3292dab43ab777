package dev.varve.server.pg;

import static java.util.Objects.requireNonNull;

import dev.varve.server.sql.SqlCalls;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/// Runs `COPY` as a query, or as batches of inserts, in the caller's transaction.
record Copy(
    SqlCalls client, MessageReader in, MessageWriter out, long rowBytesMax, LongConsumer memory) {
  /// Returns the number of rows.
  long run(Statement.Copy copy) throws IOException {
    try {
      return copy.in() ? load(copy) : unload(copy);
    } catch (SqlException e) {
      // Its position is in a generated statement.
      throw e.reworded(e.reason());
    }
  }

  private Command query(Statement.Copy copy) {
    if (copy.query() != null) {
      return client.prepare(copy.query().text());
    }
    Name table = requireNonNull(copy.table());
    String from = " FROM " + table.sql();
    List<String> names = copy.columns().stream().map(Name::text).toList();
    if (Set.copyOf(names).size() < names.size() && copy.in()) {
      throw new SqlException(SqlState.DUPLICATE_COLUMN, "COPY lists a column twice");
    }
    if (names.isEmpty()) {
      names =
          client.columnsOf(table).stream()
              .filter(column -> column.generatedSql() == null)
              .map(Column::name)
              .toList();
    }
    return client.prepare(
        names.stream().map(Parser::quote).collect(Collectors.joining(", ", "SELECT ", from)));
  }

  private long unload(Statement.Copy copy) throws IOException {
    Command query = query(copy);
    if (!query.returnsRows()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "the statement of a COPY must have RETURNING");
    }
    CopyOptions options =
        CopyOptions.of(copy, client.describe(query, List.of()).columns(), out.encoding);
    try (SqlResult result = client.execute(query, new Object[0])) {
      respond('H', options, result.columns().size());
      return new CopyWriter(out, options, client.settings()).write(result);
    }
  }

  private long load(Statement.Copy copy) throws IOException {
    List<ResultColumn> columns = client.describe(query(copy), List.of()).columns();
    CopyOptions options = CopyOptions.of(copy, columns, out.encoding);
    CopyLoad rows = new CopyLoad(client, copy, columns);
    client.suspendChecks(true);
    respond('G', options, columns.size());
    out.flush();
    CopyReader reader =
        new CopyReader(in, options, columns, rowBytesMax, memory, client.settings());
    long count;
    try {
      count = rows.addAll(reader);
    } finally {
      reader.release();
    }
    client.suspendChecks(false);
    return count;
  }

  private void respond(char type, CopyOptions options, int columns) {
    int format = options.format() == CopyOptions.Format.BINARY ? 1 : 0;
    out.begin(type).int8(format).int16(columns);
    for (int i = 0; i < columns; i++) {
      out.int16(format);
    }
    out.end();
  }
}
