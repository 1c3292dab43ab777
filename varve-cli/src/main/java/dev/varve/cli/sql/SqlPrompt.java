package dev.varve.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.console.Console;
import dev.varve.cli.console.Pager;
import dev.varve.kv.UsageException;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jline.reader.Candidate;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/// The interactive SQL shell, with multi-line editing, history, completion and timing.
public record SqlPrompt(ScriptRunner runner, Console console) {
  private static final Pattern WORD = Pattern.compile("(?i)\\s*(exit|quit|(?<help>help))[\\s;]*");
  private static final Pattern COMMAND_LINE = Pattern.compile("(?m)^[ \\t]*\\\\.*$");
  private static final String HELP =
      "End statements with a semicolon. Tab completes, \\d lists tables, \\? lists commands, \\q"
          + " quits.";

  /// Continues the input until its last statement ends.
  private static final class Lines extends DefaultParser {
    @Override
    public ParsedLine parse(String line, int cursor, ParseContext context) {
      if (context == ParseContext.ACCEPT_LINE
          && !WORD.matcher(line).matches()
          && !Parser.isComplete(line)
          && !Parser.isComplete(COMMAND_LINE.matcher(line).replaceAll(";"))) {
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
      runner.display.timing = true;
      runner.display.screen = () -> screen(terminal);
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

  /// A terminal of unknown size has no rows.
  private Pager.Screen screen(Terminal terminal) {
    Size size = terminal.getSize();
    return size.getColumns() > 0
        ? new Pager.Screen(size.getRows(), size.getColumns())
        : new Pager.Screen(0, console.width());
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
            Command.parse(
                "SELECT table_name, column_name FROM information_schema.columns"
                    + " WHERE table_schema NOT IN ('pg_catalog', 'information_schema')"))) {
      names.toList().forEach(row -> row.forEach(name -> words.add(String.valueOf(name))));
    } catch (SqlException _) {
      // An aborted transaction reads nothing, so only keywords and functions are completed.
    }
    words.removeIf(word -> !word.matches("(?U)\\w+"));
    return words;
  }

  /// Returns false if the user quits. Pasted input may mix statements and backslash commands.
  private boolean handle(String input) throws IOException {
    Matcher word = WORD.matcher(input);
    String script = !word.matches() ? input : word.group("help") != null ? "\\?" : "\\q";
    try {
      var _ = runner.run(new ByteArrayInputStream(script.getBytes(UTF_8)));
    } catch (UsageException e) {
      console.error(String.valueOf(e.getMessage()));
    }
    console.flush();
    console.interruption().clear();
    return !runner.commands.quit;
  }
}
