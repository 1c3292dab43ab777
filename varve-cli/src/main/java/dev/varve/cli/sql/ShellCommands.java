package dev.varve.cli.sql;

import static java.util.Objects.requireNonNullElse;

import dev.varve.Locations;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Table;
import dev.varve.cli.sql.Display.Expanded;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs the backslash commands of the shell and of scripts. Each takes the rest of its line.
final class ShellCommands {
  private static final int INCLUDE_DEPTH_MAX = 16;

  private final ScriptRunner runner;
  private final Console console;
  private final Display display;

  /// The scripts that are being read, innermost first.
  final Deque<Path> files = new ArrayDeque<>();

  /// Whether `\q` has ended the script or the shell.
  boolean quit;

  /// The key of `\restrict`, with which a dump keeps its contents from running commands.
  private @Nullable String restriction;

  ShellCommands(ScriptRunner runner, Console console, Display display) {
    this.runner = runner;
    this.console = console;
    this.display = display;
  }

  /// Runs a line that starts with a backslash. Prints and returns its error.
  @Nullable SqlState run(String line, long number) {
    String[] words = line.strip().replaceFirst("[\\s;]+$", "").split("\\s+", 2);
    String argument = words.length == 1 ? "" : words[1];
    try {
      return dispatch(words[0].toLowerCase(Locale.ROOT), argument, number);
    } catch (SqlException e) {
      return fail(e.state(), words[0] + ": " + e.reasonAndDetail(), number);
    } catch (IOException | InvalidPathException e) {
      return fail(SqlState.INVALID_PARAMETER_VALUE, words[0] + ": " + describe(e), number);
    }
  }

  private @Nullable SqlState dispatch(String name, String argument, long number)
      throws IOException {
    if (name.equals("\\unrestrict") || restriction != null) {
      unrestrict(name, argument);
      return null;
    }
    switch (name) {
      case "\\d", "\\dt" -> {
        return runner.run(argument.isEmpty() ? "SHOW TABLES" : "DESCRIBE " + argument, number);
      }
      case "\\di" -> {
        return runner.run("SHOW INDEXES", number);
      }
      case "\\i", "\\include" -> {
        return include(path(argument));
      }
      case "\\ir", "\\include_relative" -> {
        return include(
            files.isEmpty() ? path(argument) : files.getFirst().resolveSibling(path(argument)));
      }
      case "\\copy" -> ClientCopy.parse(argument).run(runner.session, console, display);
      case "\\x" -> expand(argument);
      case "\\timing" -> display.timing = toggle("Timing", argument, display.timing);
      case "\\pset" -> set(argument.split("\\s+", 2));
      case "\\set" -> variable(argument.split("\\s+", 2));
      case "\\unset" -> variable(new String[] {argument, "off"});
      case "\\restrict" -> restrict(argument);
      case "\\c", "\\connect" -> {
        String database = databaseName(argument);
        String sql = database.matches("-?") ? "DISCARD ALL" : "USE " + Parser.quote(database);
        return runner.run(runner.inTransaction() ? "ROLLBACK; " + sql : sql, number);
      }
      case "\\encoding" -> {
        if (!argument.matches("(?i)'?(utf-?8|sql_ascii)'?")) {
          throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "use SET client_encoding");
        }
      }
      case "\\echo" -> console.line(unquote(argument));
      case "\\q", "\\quit" -> quit = true;
      case "\\?", "\\h", "\\help" -> help();
      default -> throw new SqlException(SqlState.SYNTAX_ERROR, "unknown command; \\? lists them");
    }
    return null;
  }

  /// Reads the database of `\connect`, which a dump may write as a connection string.
  private static String databaseName(String argument) {
    Matcher name =
        Pattern.compile(
                "(?:-reuse-previous=\\S+\\s+)?(?:\"?dbname=)?(?:'((?:\\\\.|[^'])*+)'|\"([^\"]*)\"|([^\\s\";]*))")
            .matcher(argument);
    return !name.lookingAt()
        ? ""
        : name.group(1) != null
            ? name.group(1).replaceAll("\\\\(.)", "$1")
            : requireNonNullElse(name.group(2), name.group(3));
  }

  private void restrict(String key) {
    if (key.isEmpty()) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "give a key");
    }
    restriction = key;
  }

  private void unrestrict(String name, String key) {
    if (!name.equals("\\unrestrict") || !key.equals(restriction)) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          restriction == null
              ? "commands are not restricted"
              : "commands are restricted until \\unrestrict gives the key");
    }
    restriction = null;
  }

  private void variable(String[] words) {
    if (!words[0].equals("ON_ERROR_STOP")) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "the only variable is ON_ERROR_STOP");
    }
    runner.continueAfterErrors(
        words.length > 1 && !(Boolean) Casts.convert(unquote(words[1]), SqlType.BOOLEAN));
  }

  private SqlState fail(SqlState state, String message, long number) {
    console.error(message + " (line " + number + ", SQLSTATE " + state.code() + ")");
    return state;
  }

  private static String describe(Exception failure) {
    return switch (failure) {
      case NoSuchFileException e -> "there is no file " + e.getFile();
      case AccessDeniedException e -> "access denied: " + e.getFile();
      case CharacterCodingException _ -> "the file is not valid UTF-8; convert it";
      default -> String.valueOf(failure.getMessage());
    };
  }

  private @Nullable SqlState include(Path file) throws IOException {
    if (files.size() >= INCLUDE_DEPTH_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "scripts are nested more than " + INCLUDE_DEPTH_MAX + " deep");
    }
    files.push(file);
    try (InputStream script = Files.newInputStream(file)) {
      SqlState failure = runner.run(script);
      if (failure != null) {
        console.note("in " + file);
      }
      return failure;
    } finally {
      files.pop();
      // As in psql, \q ends only the included script.
      quit = false;
    }
  }

  /// Reads a file name, which may be in single quotes or start with `~/`.
  static Path path(String argument) {
    String name = unquote(argument);
    if (name.isEmpty()) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "give a file name");
    }
    return name.startsWith("~/")
        ? Path.of(System.getProperty("user.home", "."), name.substring(2))
        : Locations.local(name);
  }

  private static String unquote(String text) {
    return text.length() > 1 && text.startsWith("'") && text.endsWith("'")
        ? text.substring(1, text.length() - 1).replace("''", "'")
        : text;
  }

  private void set(String[] words) {
    String value = words.length == 1 ? "" : words[1];
    switch (words[0]) {
      case "pager" -> display.paging = toggle("The pager", value, display.paging);
      case "expanded", "x" -> expand(value);
      default -> throw new SqlException(SqlState.SYNTAX_ERROR, "give pager or expanded");
    }
  }

  private void expand(String argument) {
    if (argument.equalsIgnoreCase("auto")) {
      display.expanded = Expanded.AUTO;
      console.note("Expanded display is used for wide results.");
    } else {
      boolean on = toggle("Expanded display", argument, display.expanded != Expanded.OFF);
      display.expanded = on ? Expanded.ON : Expanded.OFF;
    }
  }

  private boolean toggle(String subject, String argument, boolean current) {
    boolean value =
        switch (argument.toLowerCase(Locale.ROOT)) {
          case "" -> !current;
          case "on", "true", "yes", "1" -> true;
          case "off", "false", "no", "0" -> false;
          default ->
              throw new SqlException(
                  SqlState.INVALID_PARAMETER_VALUE, "give on or off, not '" + argument + "'");
        };
    console.note(subject + (value ? " is on." : " is off."));
    return value;
  }

  private void help() {
    console.table(
        new Table("", "ll")
            .row("\\d [NAME], \\di", "list the tables, describe one, or list the indexes")
            .row("\\x [on|off|auto]", "show each column on its own line")
            .row("\\timing [on|off]", "show the time of each statement")
            .row("\\pset pager [on|off]", "page results that exceed the screen")
            .row("\\i FILE, \\ir FILE", "run a script; \\ir is relative to the current one")
            .row("\\set ON_ERROR_STOP on|off", "end a script at its first error, or go on")
            .row("\\copy TABLE FROM FILE", "run COPY on a local file; also TO FILE, and (QUERY)")
            .row("\\echo TEXT", "print text")
            .row("\\q", "quit"));
  }
}
