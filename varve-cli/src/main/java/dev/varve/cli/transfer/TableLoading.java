package dev.varve.cli.transfer;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.TemporaryDirectory;
import dev.varve.cli.input.Inputs;
import dev.varve.cli.load.InputFile;
import dev.varve.cli.sql.TableLoad;
import dev.varve.cli.sqlite.SqliteFile;
import dev.varve.cli.text.Amounts;
import dev.varve.server.redis.client.RemoteFiles;
import dev.varve.server.redis.client.RemoteSql;
import dev.varve.server.sql.FileLoader.Destination;
import dev.varve.server.sql.FileLoader.Loaded;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParseResult;

/// Loads a file into tables of a directory or of a server, and prints the outcome.
public final class TableLoading {
  private final VarveCommand root;
  private final StoreAccess access;
  private final LoadChoice options;
  private final ParseResult given;
  private final long start = System.nanoTime();

  TableLoading(VarveCommand root, StoreAccess access, LoadChoice options, ParseResult given) {
    this.root = root;
    this.access = access;
    this.options = options;
    this.given = given;
  }

  /// Prepares the load of a file that names its own tables.
  public static TableLoading withDefaults(
      VarveCommand root, StoreAccess access, String... arguments) {
    LoadChoice options = new LoadChoice();
    return new TableLoading(root, access, options, options.parse(List.of(arguments)));
  }

  /// Loads a file or a named pipe, and returns the exit code.
  int run(Path file) throws IOException {
    InputFile.requireFile(file);
    String name = String.valueOf(file.getFileName());
    if (!root.server().isGiven()) {
      return run(name, file, InputStream.nullInputStream());
    }
    if (Files.isRegularFile(file) && SqliteFile.hasPendingLog(file)) {
      try (TemporaryDirectory scratch = TemporaryDirectory.make("varve-load")) {
        Path whole = scratch.path().resolve(name);
        SqliteFile.snapshot(file, whole);
        return run(whole);
      }
    }
    try (InputStream in = Inputs.open(file)) {
      return run(name, file, in);
    }
  }

  /// Loads a stream, and returns the exit code.
  public int run(String name, InputStream in) throws IOException {
    return run(name, null, in);
  }

  private int run(String name, @Nullable Path file, InputStream in) throws IOException {
    TableLoad.Settings settings = options.table.settings(given, Long.MAX_VALUE);
    InputFile.Choice choice = options.input();
    try (LoadMessages messages = new LoadMessages(root.console())) {
      if (root.server().isGiven()) {
        long size = file != null && Files.isRegularFile(file) ? Files.size(file) : -1;
        return show(onServer(name, in, size, messages), messages);
      }
      try (InputFile input =
          file == null
              ? InputFile.open(in, name, choice, messages)
              : InputFile.open(file, name, choice, messages)) {
        FileLoad load = new FileLoad(input, options, given, messages);
        try (StoreAccess.Lease lease = access.existingOrNew();
            Database database = Database.on(lease.store());
            Session session = ToolSession.open(database)) {
          return show(load.run(new Destination(lease.store(), session, false), settings), messages);
        }
      }
    }
  }

  private List<Loaded> onServer(String name, InputStream in, long size, LoadMessages messages)
      throws IOException {
    var _ = options.reading.options();
    try (RemoteSql session = root.server().sql(root.console())) {
      RemoteFiles files = new RemoteFiles(session, messages);
      files.upload(name, in, size);
      return files.load(LoadChoice.arguments(given)).stream()
          .map(each -> new Loaded(each.table(), each.loaded(), each.rejected(), each.complete()))
          .toList();
    }
  }

  private int show(List<Loaded> tables, LoadMessages messages) {
    Console console = root.console();
    messages.meter.wipe();
    boolean clean = !messages.failed && tables.stream().allMatch(each -> each.rejected() == 0);
    if (messages.suggestedOption && clean && tables.stream().anyMatch(each -> each.loaded() > 0)) {
      console.note("this load is complete; to repeat it with other options, first remove its rows");
    }
    long nanos = System.nanoTime() - start;
    for (Loaded table : tables) {
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("table", table.table())
                .put("loaded", table.loaded())
                .put("rejected", table.rejected())
                .put("complete", table.complete())
                .put("nanos", nanos));
      } else {
        console.line(
            "loaded "
                + Amounts.count(table.loaded(), "row")
                + " into table "
                + table.table()
                + ", rejected "
                + Amounts.count(table.rejected())
                + (tables.size() == 1 ? ", in " + Amounts.nanos(nanos) : "")
                + (table.complete() ? "" : "; stopped at a rejected row"));
      }
    }
    // Closing the store takes time, and a user who kills it then must know that the load is done.
    console.flush();
    return clean ? ExitCode.DONE : ExitCode.DIFFERS;
  }
}
