package dev.varve.server.pg;

import static java.util.Objects.requireNonNull;

import dev.varve.server.sql.SqlClient;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs `COPY` as a query, or as one insert for each row, in the caller's transaction.
record Copy(
    SqlClient client, MessageReader in, MessageWriter out, long rowBytesMax, LongConsumer memory) {
  /// Returns the number of rows.
  long run(Statement.Copy copy) throws IOException {
    CopyOptions options = CopyOptions.of(copy.options());
    try {
      return copy.in() ? load(copy, options) : unload(copy, options);
    } catch (SqlException e) {
      // Its position is in the generated statement.
      throw new SqlException(e.state(), e.reason(), e.getCause());
    }
  }

  private Command query(Statement.Copy copy) {
    return client.prepare(
        copy.query() != null
            ? copy.query().text()
            : "SELECT "
                + (copy.columns().isEmpty() ? "*" : list(copy.columns().stream().map(Name::text)))
                + " FROM "
                + requireNonNull(copy.table()).sql());
  }

  private static String list(Stream<String> names) {
    return names.map(Parser::quote).collect(Collectors.joining(", "));
  }

  private long unload(Statement.Copy copy, CopyOptions options) throws IOException {
    try (SqlResult result = client.execute(query(copy), new Object[0])) {
      respond('H', options, result.columns().size());
      return new CopyWriter(out, options, client.settings()).write(result);
    }
  }

  private long load(Statement.Copy copy, CopyOptions options) throws IOException {
    List<ResultColumn> columns = client.describe(query(copy), List.of()).columns();
    String into =
        "INSERT INTO "
            + requireNonNull(copy.table()).sql()
            + " ("
            + list(columns.stream().map(ResultColumn::name))
            + ") OVERRIDING SYSTEM VALUE VALUES ("
            + "?, ".repeat(columns.size() - 1)
            + "?)";
    // This checks the privilege before the client sends any data.
    client.execute(client.prepare("EXPLAIN " + into), new Object[columns.size()]).close();
    Command insert = client.prepare(into);
    respond('G', options, columns.size());
    out.flush();
    CopyReader reader =
        new CopyReader(
            in,
            options,
            columns.stream().map(ResultColumn::type).toList(),
            rowBytesMax,
            memory,
            client.settings());
    try {
      long count = 0;
      for (Object[] row = reader.next(); row != null; row = reader.next(), count++) {
        client.execute(insert, row).close();
      }
      return count;
    } catch (SqlException e) {
      throw new SqlException(
          e.state(), e.reason() + " (COPY line " + reader.line + ")", e.getCause());
    } finally {
      reader.release();
    }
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
