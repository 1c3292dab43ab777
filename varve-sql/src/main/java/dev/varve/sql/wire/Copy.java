package dev.varve.sql.wire;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.copy.CopyInput;
import dev.varve.sql.copy.CopyOptions;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.txn.CopyProgress;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Connects `COPY` to a client. Each method returns the number of rows.
record Copy(SqlCalls client, MessageWriter out, @Nullable ArrowFormat arrow) {
  /// Runs `COPY FROM`, and throws the error of the input's stream as it is.
  long load(Command command, CopyInput input) throws IOException {
    try (SqlResult result =
        client.execute(
            command, new Object[] {arrow == null ? input : input.withArrow(arrow.reader())})) {
      return result.updateCount();
    } catch (SqlException e) {
      input.throwIfBroken();
      throw e;
    }
  }

  /// Runs `COPY FROM` on the messages of a connection.
  long load(Command command, MessageReader in, ClientInput socket, long rowBytesMax)
      throws IOException {
    CopyInput.Client sender =
        (binary, columns, check) -> {
          respond('G', binary, columns);
          out.flush();
          socket.checkWith(check);
          return new CopyData(in);
        };
    try {
      return load(command, new CopyInput(sender, out.encoding, rowBytesMax));
    } finally {
      socket.checkWith(null);
    }
  }

  /// Runs `COPY TO` as a query.
  long unload(Statement.Copy copy) throws IOException {
    try {
      Entry relation = copy.table() == null ? null : client.relation(copy.table());
      if (relation != null
          && client.settings().isStrict()
          && !(relation.definition() instanceof Table table && !table.isPartitioned())) {
        throw new SqlException(
                SqlState.WRONG_OBJECT_TYPE,
                "cannot copy from " + relation.kind().noun() + " " + Names.quote(relation.name()))
            .withHint("Try the COPY (SELECT ...) TO variant.");
      }
      Command query =
          client.prepare(
              relation == null ? requireNonNull(copy.query()).text() : select(copy, relation));
      return unload(copy, query, new CopyProgress(false, relation == null ? 0 : relation.id()));
    } catch (SqlException e) {
      // Its position is in a generated statement.
      throw e.reworded(e.reason());
    } finally {
      client.activity().copy(null);
    }
  }

  private static String select(Statement.Copy copy, Entry relation) {
    List<String> names = copy.columns().stream().map(Name::text).toList();
    if (names.isEmpty()) {
      names =
          relation.definition().columns().stream()
              .filter(column -> column.generatedSql() == null)
              .map(Column::name)
              .toList();
    }
    boolean alone = relation.definition() instanceof Table table && !table.isPartitioned();
    String from = (alone ? " FROM ONLY " : " FROM ") + requireNonNull(copy.table()).sql();
    return names.stream().map(Parser::quote).collect(Collectors.joining(", ", "SELECT ", from));
  }

  private long unload(Statement.Copy copy, Command query, CopyProgress progress)
      throws IOException {
    if (!query.returnsRows()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "the statement of a COPY must have RETURNING");
    }
    List<String> names =
        client.describe(query, List.of()).columns().stream().map(ResultColumn::name).toList();
    CopyOptions options = CopyOptions.of(copy, names, out.encoding);
    if (options.format() == CopyOptions.Format.ARROW && arrow == null) {
      throw CopyInput.lacksArrow();
    }
    client.activity().copy(progress);
    try (SqlResult result = client.execute(query, new Object[0])) {
      respond('H', options.format().isBinary(), result.columns().size());
      return options.format() == CopyOptions.Format.ARROW
          ? writeArrow(requireNonNull(arrow), result, progress)
          : new CopyWriter(out, options, client.settings()).write(result, progress);
    }
  }

  private long writeArrow(ArrowFormat format, SqlResult result, CopyProgress progress)
      throws IOException {
    out.charge(format.writerBytes());
    try {
      CopyOutput stream = new CopyOutput(out);
      format.writer().write(result, stream, client.settings(), progress);
      stream.finish();
      return progress.rows;
    } finally {
      out.charge(-format.writerBytes());
    }
  }

  private void respond(char type, boolean binary, int columns) {
    int format = binary ? 1 : 0;
    out.begin(type).int8(format).int16(columns);
    for (int i = 0; i < columns; i++) {
      out.int16(format);
    }
    out.end();
  }
}
