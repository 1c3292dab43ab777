package dev.varve.cli.transfer;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import dev.varve.parquet.ParquetExport;
import dev.varve.server.client.RemoteFiles;
import dev.varve.server.client.RemoteSql;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Writes a table or a query's result to a new Parquet file, for `export` and `sql`.
public final class ParquetOutput {
  private ParquetOutput() {}

  static int table(VarveCommand root, @Nullable Path store, @Nullable String table, String file)
      throws IOException {
    if (table == null || !ParquetLoad.hasParquetName(file)) {
      throw new UsageException("give both --table NAME and a FILE that ends in .parquet");
    }
    if (root.server().isGiven() && store == null) {
      return fetch(root, true, table, Path.of(file));
    }
    return write(root, store, Path.of(file), session -> selectAll(session.schema(), table));
  }

  private static String selectAll(Schema schema, String name) {
    return "SELECT * FROM " + schema.typedName(name).sql();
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
    return show(root.console(), rows, file);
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
    Console console = root.console();
    long rows;
    try (StoreAccess.Lease lease = root.access(store).existing();
        Database database = Database.on(lease.store());
        Session session = database.session();
        ScheduledExecutorService watcher = Executors.newSingleThreadScheduledExecutor();
        Meter meter = console.meter()) {
      if (lease.store().keyId().isPresent()) {
        console.note("the store is encrypted, but the Parquet file will not be");
      }
      Runnable cancelIfAsked =
          () -> {
            if (console.interruption().isAsked()) {
              session.cancel();
            }
          };
      var _ = watcher.scheduleWithFixedDelay(cancelIfAsked, 50, 50, TimeUnit.MILLISECONDS);
      rows =
          NewFile.write(
              file,
              out -> {
                try (SqlResult result = session.execute(query.apply(session))) {
                  return ParquetExport.write(
                      database, out, result, done -> meter.step("writing", "rows", done, -1));
                }
              });
    }
    return show(console, rows, file);
  }

  private static int show(Console console, long rows, Path file) throws IOException {
    long bytes = Files.size(file);
    if (console.isJson()) {
      console.json(new JsonLine().put("rows", rows).put("bytes", bytes));
    } else {
      console.line(
          "exported " + Amounts.count(rows, "row") + " as Parquet, " + Amounts.bytes(bytes));
    }
    return ExitCode.DONE;
  }
}
