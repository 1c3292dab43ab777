package dev.varve.cli.sql;

import dev.varve.cli.console.Console;
import dev.varve.cli.text.Amounts;
import dev.varve.sql.monitor.PeriodicTask;
import dev.varve.sql.script.ScriptCopy;
import dev.varve.sql.script.ScriptLines;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.syntax.Splitter;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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

  private boolean continues;

  /// Whether the script has turned `standard_conforming_strings` off.
  private boolean backslashEscapes;

  /// Takes ownership of a session.
  public ScriptRunner(SqlTarget session, Console console, ResultPrinter.Format format) {
    this.session = session;
    this.console = console;
    this.format = format;
    display = new Display(console, format);
    commands = new ShellCommands(this, console, display);
    var _ =
        watcher.scheduleWithFixedDelay(
            new PeriodicTask(this::cancelIfAsked), 50, 50, TimeUnit.MILLISECONDS);
  }

  private void cancelIfAsked() {
    if (console.interruption().isAsked()) {
      session.cancel();
    }
  }

  /// Makes a script go on after an error instead of ending.
  public void continueAfterErrors(boolean value) {
    continues = value;
  }

  /// Runs a script of any length. Prints its errors and returns the first.
  public @Nullable SqlState run(InputStream input) throws IOException {
    ScriptLines script = new ScriptLines(input);
    StringBuilder pending = new StringBuilder();
    long firstLine = 1;
    SqlState first = null;
    while (!script.isAtEnd() && !commands.quit && (first == null || goesOn())) {
      String line = script.next();
      SqlState failure;
      if (line.stripLeading().startsWith("\\") && ScriptLines.isBlank(pending.toString())) {
        failure = commands.run(line, script.number());
      } else {
        if (pending.append(line).length() > Parser.MAX_LENGTH) {
          throw ScriptLines.tooLong(firstLine);
        }
        if (!script.isAtEnd()
            && !(ScriptLines.mayEnd(line) && Parser.isComplete(standard(pending)))) {
          continue;
        }
        failure = run(standard(pending), firstLine, script);
      }
      first = first == null ? failure : first;
      pending.setLength(0);
      firstLine = script.number() + 1;
    }
    return first;
  }

  private boolean goesOn() {
    return continues && !console.interruption().isAsked();
  }

  private String standard(StringBuilder text) {
    return backslashEscapes ? Spelling.withEscapeStrings(text.toString()) : text.toString();
  }

  /// Names the file of the script that is about to run, for `\ir`.
  public void scriptFile(Path file) {
    commands.files.push(file);
  }

  @Nullable SqlState run(String text, long firstLine) throws IOException {
    return run(text, firstLine, new ScriptLines(InputStream.nullInputStream()));
  }

  private @Nullable SqlState run(String text, long firstLine, ScriptLines rest) throws IOException {
    SqlState first = null;
    for (Splitter statements = new Splitter(text);
        statements.hasNext() && (first == null || goesOn()); ) {
      try {
        execute(statements.next(), rest);
      } catch (SqlException e) {
        report(e, text, statements.offset(), firstLine);
        first = first == null ? e.state() : first;
      }
    }
    return first;
  }

  /// Applies a setting that says how the script is written. Returns false for any other statement.
  private boolean setsNotation(Statement statement, ScriptLines script) {
    if (!(statement instanceof Statement.SetOption set)
        || set.values() == null
        || set.values().size() != 1) {
      return false;
    }
    String value = set.values().getFirst();
    switch (set.name().text()) {
      case "client_encoding" -> script.clientEncoding(value);
      case "standard_conforming_strings" ->
          backslashEscapes = !(Boolean) Casts.convert(value, SqlType.BOOLEAN);
      default -> {
        return false;
      }
    }
    return true;
  }

  private void execute(String sql, ScriptLines script) throws IOException {
    if (console.interruption().isAsked()) {
      throw new SqlException(SqlState.QUERY_CANCELED, "the statement was cancelled");
    }
    display.startClock();
    Command command = session.parse(sql);
    try {
      if (command.statement() instanceof Statement.Copy copy && copy.in()) {
        done(
            true,
            ScriptCopy.load(
                data -> session.copy(sql, data, OutputStream.nullOutputStream()), copy, script));
      } else if (setsNotation(command.statement(), script)) {
        done(false, 0);
      } else {
        show(command);
      }
    } finally {
      for (Notice notice : session.takeNotices()) {
        console.note(notice.level().name().toLowerCase(Locale.ROOT) + ": " + notice.message());
      }
      console.flush();
    }
    display.showClock();
  }

  private void show(Command command) {
    try (SqlResult result = session.execute(command)) {
      // Only the result shows what an EXECUTE returns.
      if (command.returnsRows() || !result.columns().isEmpty()) {
        display.print(result, session.formats());
      } else {
        done(command.statement() instanceof Statement.Dml, result.updateCount());
      }
    }
  }

  private void done(boolean changesRows, long count) {
    if (format == ResultPrinter.Format.TABLE) {
      console.note(changesRows || count > 0 ? Amounts.count(count, "row") + " changed" : "OK");
    }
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
            + failure.code()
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
