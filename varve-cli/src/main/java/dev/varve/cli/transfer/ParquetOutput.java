package dev.varve.cli.transfer;

import dev.varve.Locations;
import dev.varve.cli.command.VarveCommand;
import dev.varve.kv.UsageException;
import dev.varve.parquet.ParquetExport;
import dev.varve.server.redis.client.RemoteFiles;
import dev.varve.server.redis.client.RemoteSql;
import dev.varve.sql.session.Session;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Writes a table or a query's result to a new Parquet file, for `export` and `sql`.
public final class ParquetOutput {
  private ParquetOutput() {}

  static int table(VarveCommand root, @Nullable Path store, @Nullable String table, String file)
      throws IOException {
    if (table == null || !ParquetLoad.hasParquetName(file)) {
      throw new UsageException("give both --table NAME and a FILE that ends in .parquet or .csv");
    }
    if (root.server().isGiven() && store == null) {
      return fetch(root, true, table, Locations.parse(file));
    }
    return write(root, store, Locations.parse(file), ResultFile.allRowsOf(table));
  }

  /// @param script null for the shell
  public static int query(VarveCommand root, @Nullable Reader script, Path file)
      throws IOException {
    List<String> statements = Parser.split(script == null ? "" : read(script));
    if (statements.size() != 1
        || !(Parser.parse(statements.getFirst()).statement() instanceof Query)) {
      throw new UsageException("--parquet needs exactly one query");
    }
    return root.server().isGiven()
        ? fetch(root, false, statements.getFirst(), file)
        : write(root, null, file, _ -> statements.getFirst());
  }

  private static int fetch(VarveCommand root, boolean isTable, String source, Path file)
      throws IOException {
    long rows;
    try (RemoteSql session = root.server().sql(root.console());
        LoadMessages messages = new LoadMessages(root.console())) {
      rows =
          NewFile.write(
              file, out -> new RemoteFiles(session, messages).parquet(isTable, source, out));
    }
    return new ResultFile(file, "Parquet").report(root.console(), rows);
  }

  private static String read(Reader script) throws IOException {
    StringBuilder text = new StringBuilder();
    try {
      for (int c; text.length() <= Parser.MAX_LENGTH && (c = script.read()) >= 0; ) {
        text.append(c == 0xFEFF && text.isEmpty() ? ' ' : (char) c);
      }
    } catch (CharacterCodingException e) {
      throw new UsageException("the script is not valid UTF-8; convert it", e);
    }
    return text.toString();
  }

  private static int write(
      VarveCommand root, @Nullable Path store, Path file, Function<Session, String> query)
      throws IOException {
    return new ResultFile(file, "Parquet")
        .write(
            root,
            store,
            query,
            (database, _, rows, out, done) -> ParquetExport.write(database, out, rows, done));
  }
}
