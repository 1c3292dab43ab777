package dev.varve.cli.sql;

import dev.varve.cli.console.Console;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs statements in one session and prints their results. Ctrl-C cancels the running statement.
public final class ScriptRunner implements AutoCloseable {
  private static final int EXCERPT = 60;

  final SqlTarget session;
  final Display display;
  final ShellCommands commands;
  private final Console console;
  private final ResultPrinter.Format format;
  private final ScheduledExecutorService watcher =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

  /// Takes ownership of a session.
  public ScriptRunner(SqlTarget session, Console console, ResultPrinter.Format format) {
    this.session = session;
    this.console = console;
    this.format = format;
    display = new Display(console, format);
    commands = new ShellCommands(this, console, display);
    var _ = watcher.scheduleWithFixedDelay(this::cancelIfAsked, 50, 50, TimeUnit.MILLISECONDS);
  }

  private void cancelIfAsked() {
    if (console.interruption().isAsked()) {
      session.cancel();
    }
  }

  /// Runs a script of any length. Prints and returns the first error, which ends the script.
  public @Nullable SqlState run(BufferedReader script) throws IOException {
    StringBuilder pending = new StringBuilder();
    long firstLine = 1;
    long lines = 0;
    for (String line = readLine(script); !line.isEmpty(); line = readLine(script)) {
      String text = lines++ == 0 && line.charAt(0) == 0xFEFF ? line.substring(1) : line;
      if (text.stripLeading().startsWith("\\") && isBlank(pending.toString())) {
        SqlState failure = commands.run(text, lines);
        if (failure != null || commands.quit) {
          return failure;
        }
        pending.setLength(0);
        firstLine = lines + 1;
        continue;
      }
      pending.append(text);
      if (pending.length() > Parser.MAX_LENGTH) {
        throw new UsageException(
            "the statement at line "
                + firstLine
                + " exceeds "
                + Amounts.count(Parser.MAX_LENGTH, "character"));
      }
      if ((line.stripTrailing().endsWith(";") || (line.contains(";") && line.contains("--")))
          && Parser.isComplete(pending.toString())) {
        SqlState failure = run(pending.toString(), firstLine);
        if (failure != null) {
          return failure;
        }
        pending.setLength(0);
        firstLine = lines + 1;
      }
    }
    return run(pending.toString(), firstLine);
  }

  /// Returns whether the text has only white space and complete comments.
  private static boolean isBlank(String text) {
    try {
      return Parser.split(text).isEmpty();
    } catch (SqlException _) {
      return false;
    }
  }

  /// Names the file of the script that is about to run, for `\ir`.
  public void scriptFile(Path file) {
    commands.files.push(file);
  }

  @Nullable SqlState run(String text, long firstLine) {
    int start = 0;
    try {
      for (String statement : Parser.split(text)) {
        start = text.indexOf(statement, start);
        execute(statement);
        start += statement.length();
      }
      return null;
    } catch (SqlException e) {
      report(e, text, start, firstLine);
      return e.state();
    }
  }

  /// Keeps the line ending, which may be part of a string.
  private static String readLine(BufferedReader in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = 0; c != '\n' && line.length() <= Parser.MAX_LENGTH && (c = in.read()) >= 0; ) {
      line.append((char) c);
    }
    return line.toString();
  }

  private void execute(String sql) {
    if (console.interruption().isAsked()) {
      throw new SqlException(SqlState.QUERY_CANCELED, "the statement was cancelled");
    }
    display.startClock();
    Command command = Command.parse(sql);
    try (SqlResult result = session.execute(command)) {
      // Only the result shows what an EXECUTE returns.
      if (command.returnsRows() || !result.columns().isEmpty()) {
        display.print(result, session.formats());
      } else if (format == ResultPrinter.Format.TABLE) {
        boolean counts = command.statement() instanceof Statement.Dml || result.updateCount() > 0;
        console.note(counts ? Amounts.count(result.updateCount(), "row") + " changed" : "OK");
      }
    } finally {
      for (Notice notice : session.takeNotices()) {
        console.note(notice.level().name().toLowerCase(Locale.ROOT) + ": " + notice.message());
      }
      console.flush();
    }
    display.showClock();
  }

  private void report(SqlException failure, String text, int start, long firstLine) {
    int at =
        Math.clamp(
            (long) start + Math.max(0, failure.position()), 0, text.stripTrailing().length());
    int lineStart = text.lastIndexOf('\n', at - 1) + 1;
    long line = firstLine + text.chars().limit(at).filter(c -> c == '\n').count();
    console.error(
        failure.reasonAndDetail()
            + " (line "
            + line
            + ", column "
            + (at - lineStart + 1)
            + ", SQLSTATE "
            + failure.state().code()
            + ")");
    if (failure.position() >= 0) {
      int from = Math.max(lineStart, at - EXCERPT);
      String excerpt =
          text.substring(from, Math.min(text.length(), at + EXCERPT))
              .lines()
              .findFirst()
              .orElse("");
      console.note("  " + excerpt.replace('\t', ' '));
      console.note(" ".repeat(2 + at - from) + "^");
    }
  }

  /// Returns whether a transaction is open, which [#close] would roll back.
  public boolean inTransaction() {
    return session.inTransaction();
  }

  @Override
  public void close() {
    watcher.shutdownNow();
    session.close();
  }
}
