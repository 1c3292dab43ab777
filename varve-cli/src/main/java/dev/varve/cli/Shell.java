package dev.varve.cli;

import dev.varve.cli.command.AbsentException;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.KeyspaceChoice;
import dev.varve.cli.command.SharedAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.quickstart.WriterCommand;
import dev.varve.kv.Keyspace;
import dev.varve.kv.UsageException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// Runs command lines on one open store.
///
/// @threads one at a time
final class Shell {
  /** Commands that need no prompt or another store. */
  static final List<String> ELSEWHERE =
      List.of("shell", "quickstart", "bench", "salvage", "encrypt", WriterCommand.NAME);

  private final Console console;
  private final SharedAccess access;
  private @Nullable String current;
  private boolean ended;

  Shell(Console console, SharedAccess access) {
    this.console = console;
    this.access = access;
  }

  /// Runs the lines of standard input; answers the highest exit code among them.
  int runLines() throws IOException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(console.streams().in(), StandardCharsets.UTF_8));
    int highest = 0;
    while (!ended) {
      String line = lines.readLine();
      if (line == null) {
        break;
      }
      console.interruption().check();
      highest = Math.max(highest, run(line));
    }
    return highest;
  }

  /// Whether `exit` was given.
  boolean isEnded() {
    return ended;
  }

  /// The keyspace of `use`, or null.
  @Nullable String current() {
    return current;
  }

  /// The store.
  SharedAccess access() {
    return access;
  }

  /// Runs one line; answers its exit code.
  int run(String line) {
    List<String> words;
    try {
      words = line.stripLeading().startsWith("#") ? List.of() : words(line);
      if (words.isEmpty()) {
        return ExitCode.DONE;
      }
      switch (words.getFirst()) {
        case "exit", "quit" -> {
          ended = true;
          return ExitCode.DONE;
        }
        case "use" -> {
          use(words);
          return ExitCode.DONE;
        }
        default -> {}
      }
      if (ELSEWHERE.contains(words.getFirst())) {
        throw new UsageException(
            "'" + words.getFirst() + "' does not work at this prompt; exit the shell first");
      }
    } catch (UsageException e) {
      console.error(String.valueOf(e.getMessage()));
      return ExitCode.USAGE;
    } catch (AbsentException e) {
      console.error(String.valueOf(e.getMessage()));
      return ExitCode.DIFFERS;
    }
    return Main.run(withKeyspace(words), console, access);
  }

  private void use(List<String> words) {
    if (words.size() != 2) {
      throw new UsageException("usage: use KEYSPACE");
    }
    current = KeyspaceChoice.find(access.store(), words.get(1)).name();
  }

  private List<String> withKeyspace(List<String> words) {
    CommandLine command =
        Main.commandLine(new VarveCommand(console, access), words)
            .getSubcommands()
            .get(words.getFirst());
    boolean given =
        words.stream()
            .anyMatch(
                w -> w.startsWith("-k") || w.startsWith("--keyspace") || w.startsWith("--table"));
    if (current == null
        || given
        || command == null
        || command.getCommandName().equals("drop")
        || !command.getCommandSpec().optionsMap().containsKey("-k")) {
      return words;
    }
    List<String> all = new ArrayList<>(words);
    all.addAll(1, List.of("-k", current));
    return all;
  }

  /// Returns the index after the bracket that matches the one at `start`. An unmatched bracket is
  /// an ordinary character, unless that would strip quotes from unfinished JSON.
  private static int endOfJson(String line, int start) {
    int depth = 0;
    boolean inString = false;
    for (int i = start; i < line.length(); i++) {
      char c = line.charAt(i);
      if (c == '"') {
        inString = !inString;
      } else if (inString) {
        i += c == '\\' ? 1 : 0;
      } else if (c == '{' || c == '[') {
        depth++;
      } else if ((c == '}' || c == ']') && --depth == 0) {
        return i + 1;
      }
    }
    if (line.indexOf('"', start) >= 0) {
      throw new UsageException(
          "a JSON object or array is not closed; put other text in single quotes");
    }
    return start + 1;
  }

  /// The names of all keyspaces.
  List<String> keyspaces() {
    return access.store().keyspaces().stream().map(Keyspace::name).toList();
  }

  /// Splits a line at unquoted spaces. In double quotes a backslash escapes a quote or a backslash.
  /// A JSON object or array at the start of a word is kept verbatim.
  ///
  /// @throws UsageException when a quote is not closed
  static List<String> words(String line) {
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    boolean started = false;
    char quote = 0;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      if (!started && (c == '{' || c == '[')) {
        int end = endOfJson(line, i);
        word.append(line, i, end);
        started = true;
        i = end - 1;
      } else if (quote == '"' && (line.startsWith("\\\"", i) || line.startsWith("\\\\", i))) {
        word.append(line.charAt(++i));
      } else if (quote != 0) {
        if (c == quote) {
          quote = 0;
        } else {
          word.append(c);
        }
      } else if (c == '"' || c == '\'') {
        quote = c;
        started = true;
      } else if (c == ' ' || c == '\t') {
        if (started) {
          words.add(word.toString());
        }
        word.setLength(0);
        started = false;
      } else {
        word.append(c);
        started = true;
      }
    }
    if (quote != 0) {
      throw new UsageException("a quote is not closed");
    }
    if (started) {
      words.add(word.toString());
    }
    return words;
  }
}
