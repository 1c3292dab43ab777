package dev.varve.cli.transfer;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.Amounts;
import dev.varve.sql.monitor.PeriodicTask;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A new file for the rows of a query.
///
/// @param format the format's name, for messages
record ResultFile(Path file, String format) {
  /// Writes rows in one format, and returns their number.
  interface Encoder {
    long write(
        Database database, Session session, SqlResult rows, OutputStream out, LongConsumer done)
        throws IOException;
  }

  /// Returns the query for a table or view whose name the user has typed.
  static Function<Session, String> allRowsOf(String table) {
    return session -> "SELECT * FROM " + session.schema().typedName(table).sql();
  }

  /// Runs the query on a local store, and returns the exit code.
  int write(
      VarveCommand root, @Nullable Path store, Function<Session, String> query, Encoder encoder)
      throws IOException {
    Console console = root.console();
    long rows;
    try (StoreAccess.Lease lease = root.access(store).existing();
        Database database = Database.on(lease.store());
        Session session = database.session();
        ScheduledExecutorService watcher = Executors.newSingleThreadScheduledExecutor();
        Meter meter = console.meter()) {
      if (lease.store().keyId().isPresent()) {
        console.note("the store is encrypted, but the " + format + " file will not be");
      }
      Runnable cancelIfAsked =
          () -> {
            if (console.interruption().isAsked()) {
              session.cancel();
            }
          };
      var _ =
          watcher.scheduleWithFixedDelay(
              new PeriodicTask(cancelIfAsked), 50, 50, TimeUnit.MILLISECONDS);
      rows =
          NewFile.write(
              file,
              out -> {
                try (SqlResult result = session.execute(query.apply(session))) {
                  return encoder.write(
                      database,
                      session,
                      result,
                      out,
                      done -> meter.step("writing", "rows", done, -1));
                }
              });
    }
    return report(console, rows);
  }

  /// Prints the size of the complete file, and returns the exit code.
  int report(Console console, long rows) throws IOException {
    long bytes = Files.size(file);
    if (console.isJson()) {
      console.json(new JsonLine().put("rows", rows).put("bytes", bytes));
    } else {
      console.line(
          "exported " + Amounts.count(rows, "row") + " as " + format + ", " + Amounts.bytes(bytes));
    }
    return ExitCode.DONE;
  }
}
