package dev.varve.cli.sql;

import dev.varve.cli.console.Console;
import dev.varve.cli.text.Amounts;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jline.reader.Candidate;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/// The interactive SQL shell, with multi-line editing, history, completion and timing.
public record SqlPrompt(ScriptRunner runner, Console console) {
  private static final Pattern SHORTCUT = Pattern.compile("(?i)\\s*(\\\\.*|exit|quit|help)[\\s;]*");
  private static final String HELP =
      "End statements with a semicolon. Tab completes, \\d lists tables, \\d NAME describes one,"
          + " \\q quits.";

  /// Continues the input until its last statement ends.
  private static final class Lines extends DefaultParser {
    @Override
    public ParsedLine parse(String line, int cursor, ParseContext context) {
      if (context == ParseContext.ACCEPT_LINE
          && !SHORTCUT.matcher(line).matches()
          && !Parser.isComplete(line)) {
        throw new EOFError(-1, -1, "unfinished statement");
      }
      return super.parse(line, cursor, context);
    }

    @Override
    public boolean isDelimiterChar(CharSequence buffer, int position) {
      return !Character.isJavaIdentifierPart(buffer.charAt(position));
    }
  }

  /// Reads statements until the user quits.
  public void run() throws IOException {
    try (Terminal terminal = TerminalBuilder.builder().name("varve").system(true).build()) {
      terminal.handle(Terminal.Signal.INT, _ -> console.interruption().ask());
      LineReader reader = reader(terminal);
      console.note(HELP);
      for (boolean more = true; more; ) {
        try {
          more = handle(reader.readLine(runner.inTransaction() ? "sql*> " : "sql> ").strip());
        } catch (UserInterruptException | EndOfFileException e) {
          more = e instanceof UserInterruptException;
        }
      }
    }
  }

  private LineReader reader(Terminal terminal) {
    String history =
        console
            .streams()
            .environment()
            .getOrDefault(
                "VARVE_HISTORY", System.getProperty("user.home", ".") + "/.varve_history");
    return LineReaderBuilder.builder()
        .terminal(terminal)
        .parser(new Lines().escapeChars(null))
        .completer(
            (_, _, candidates) -> words().forEach(word -> candidates.add(new Candidate(word))))
        .variable(LineReader.HISTORY_FILE, Path.of(history + "_sql"))
        .variable(LineReader.SECONDARY_PROMPT_PATTERN, "...> ")
        .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
        .option(LineReader.Option.CASE_INSENSITIVE, true)
        .build();
  }

  private Set<String> words() {
    Set<String> words = new TreeSet<>(Parser.keywords());
    words.addAll(runner.session.functions());
    try (SqlResult names =
        runner.session.execute(
            Command.parse("SELECT table_name, column_name FROM information_schema.columns"))) {
      names.toList().forEach(row -> row.forEach(name -> words.add(String.valueOf(name))));
    } catch (SqlException _) {
      // An aborted transaction reads nothing, so only keywords and functions are completed.
    }
    words.removeIf(word -> !word.matches("(?U)\\w+"));
    return words;
  }

  private boolean handle(String line) {
    if (!SHORTCUT.matcher(line).matches()) {
      timed(line);
      return true;
    }
    String[] words = line.replace(";", "").strip().split("\\s+", 2);
    switch (words[0].toLowerCase(Locale.ROOT)) {
      case "\\q", "exit", "quit" -> {
        return false;
      }
      case "\\d", "\\dt" -> timed(words.length == 1 ? "SHOW TABLES" : "DESCRIBE " + words[1]);
      case "\\di" -> timed("SHOW INDEXES");
      default -> console.note(HELP);
    }
    return true;
  }

  private void timed(String sql) {
    long start = System.nanoTime();
    if (!sql.isEmpty() && runner.run(sql, 1) == null) {
      console.note("Time: " + Amounts.nanos(System.nanoTime() - start));
    }
    console.interruption().clear();
  }
}
