package dev.varve.cli.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.Locations;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.LocationConverter;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.load.InputFile;
import dev.varve.cli.sql.ResultPrinter.Format;
import dev.varve.cli.sql.ScriptRunner;
import dev.varve.cli.sql.SqlPrompt;
import dev.varve.cli.sql.SqlTarget;
import dev.varve.cli.transfer.ParquetOutput;
import dev.varve.cli.transfer.TableLoading;
import dev.varve.kv.UsageException;
import dev.varve.sql.session.Database;
import dev.varve.sql.type.SqlState;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Runs SQL from an argument, a file, a pipe or a prompt.
@Command(
    name = "sql",
    header = "Run SQL statements, or open a SQL shell.",
    description =
        "Without STATEMENTS or -f, reads standard input; on a terminal this is a shell. A script"
            + " stops at its first error. --json prints one object per result row.")
final class SqlCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Parameters(
      arity = "0..1",
      paramLabel = "STATEMENTS",
      description = "Statements, separated by semicolons.")
  private @Nullable String statements;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "A UTF-8 script, such as a plain pg_dump file; - is standard input.")
  private @Nullable String file;

  @Option(names = "--continue", description = "Report each error and go on with the script.")
  private boolean continues;

  @Option(
      names = "--csv",
      description =
          "Print results as CSV. Text that a spreadsheet would run as a formula gets a leading"
              + " apostrophe.")
  private boolean csv;

  @Option(names = "--raw", description = "With --csv: print all text unchanged.")
  private boolean raw;

  @Option(
      names = "--parquet",
      converter = LocationConverter.class,
      paramLabel = "FILE",
      description = "Write the result of one query to this new Parquet file.")
  private @Nullable Path parquet;

  SqlCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() throws IOException {
    Console console = root.console();
    Format format = format(console);
    try (InputStream raw = script(console)) {
      InputStream script = raw == null ? null : new BufferedInputStream(raw);
      if (parquet != null) {
        return ParquetOutput.query(
            root,
            script == null
                ? null
                : new BufferedReader(new InputStreamReader(script, UTF_8.newDecoder())),
            parquet);
      }
      if (script != null && statements == null && startsSqliteDump(script)) {
        String name = file == null || file.equals("-") ? InputFile.STANDARD_INPUT : file;
        console.note(name + " is a SQLite dump, so its tables are imported");
        return TableLoading.withDefaults(root, root.access()).run(name, script);
      }
      if (root.server().isGiven()) {
        return run(new SqlTarget.Remote(root.server().sql(console)), script, format);
      }
      try (StoreAccess.Lease lease = root.access().existingOrNew();
          Database database = Database.on(lease.store())) {
        return run(new SqlTarget.Local(database, database.session()), script, format);
      }
    }
  }

  /// Reads no further than the first byte that differs, so that a pipe's statements run at once.
  private static boolean startsSqliteDump(InputStream script) throws IOException {
    byte[] start = "PRAGMA foreign_keys=OFF;".getBytes(UTF_8);
    script.mark(start.length);
    int matched = 0;
    while (matched < start.length && script.read() == start[matched]) {
      matched++;
    }
    script.reset();
    return matched == start.length;
  }

  private int run(SqlTarget session, @Nullable InputStream script, Format format)
      throws IOException {
    Console console = root.console();
    try (ScriptRunner runner = new ScriptRunner(session, console, format)) {
      SqlState failure = null;
      if (script == null) {
        new SqlPrompt(runner, console).run();
      } else {
        if (file != null) {
          runner.scriptFile(Locations.local(file));
        }
        runner.continueAfterErrors(continues);
        failure = runner.run(script);
      }
      if (runner.inTransaction()) {
        console.error("the open transaction was rolled back; only COMMIT keeps its changes");
      }
      console.interruption().check();
      return failure != null
          ? ExitCode.of(failure)
          : runner.inTransaction() ? ExitCode.DIFFERS : ExitCode.DONE;
    } catch (CharacterCodingException e) {
      throw new UsageException("the script is not valid UTF-8; convert it", e);
    }
  }

  private Format format(Console console) {
    if (csv && console.isJson()) {
      throw new UsageException("give either --json or --csv");
    }
    if (csv && parquet != null) {
      throw new UsageException("give either --parquet or --csv");
    }
    if (raw && !csv) {
      throw new UsageException("--raw needs --csv");
    }
    return raw ? Format.RAW_CSV : csv ? Format.CSV : console.isJson() ? Format.JSON : Format.TABLE;
  }

  /// No statement is a single word with a dot or a slash in it.
  private static boolean namesFile(String text) {
    return (text.toLowerCase(Locale.ROOT).endsWith(".sql") && new File(text).isFile())
        || (text.matches("[\\p{L}\\d_.~/][\\p{L}\\d_.~:/\\\\-]*")
            && text.matches("(?!.*--|(?i:select)-).*[./].*"));
  }

  /// Returns null for the shell.
  private @Nullable InputStream script(Console console) throws IOException {
    if (statements != null && file != null) {
      throw new UsageException("give either STATEMENTS or -f FILE");
    }
    if (statements != null && namesFile(statements)) {
      throw new UsageException(
          statements + " is a file name, not a statement; to run it, use: sql -f " + statements);
    }
    if (statements != null) {
      return new ByteArrayInputStream(statements.getBytes(UTF_8));
    }
    if (file != null && !file.equals("-")) {
      return Files.newInputStream(Locations.local(file));
    }
    boolean terminal =
        file == null && console.streams().inIsTerminal() && console.streams().outIsTerminal();
    return terminal ? null : console.streams().in();
  }
}
