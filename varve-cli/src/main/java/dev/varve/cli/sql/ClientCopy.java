package dev.varve.cli.sql;

import dev.varve.cli.console.Console;
import dev.varve.cli.input.CountingInput;
import dev.varve.cli.input.Inputs;
import dev.varve.cli.text.Amounts;
import dev.varve.fs.FilesInUse;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A `\copy` command: `COPY` with a file on the machine of the shell.
///
/// @param sql the statement, with `STDIN` or `STDOUT` in place of the file
record ClientCopy(String sql, boolean isFrom, String file) {
  /// A string, a quoted name, a parenthesis, or the direction.
  private static final Pattern TOKEN =
      Pattern.compile("(?i)'[^']*+'|\"[^\"]*+\"|[()]|\\b(?<direction>from|to)\\b");

  private static final Pattern FILE = Pattern.compile("\\s*+((?:'[^']*+')++|\\S++)");
  private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

  static ClientCopy parse(String text) {
    int depth = 0;
    for (Matcher token = TOKEN.matcher(text); token.find(); ) {
      depth += token.group().equals("(") ? 1 : token.group().equals(")") ? -1 : 0;
      Matcher file = FILE.matcher(text).region(token.end(), text.length());
      if (depth == 0 && token.group("direction") != null && file.lookingAt()) {
        boolean isFrom = token.group().equalsIgnoreCase("from");
        return new ClientCopy(
            "COPY "
                + text.substring(0, token.start())
                + (isFrom ? " FROM STDIN " : " TO STDOUT ")
                + text.substring(file.end()),
            isFrom,
            file.group(1));
      }
    }
    throw new SqlException(
        SqlState.SYNTAX_ERROR, "expected TABLE [(COLUMNS)] FROM FILE, or TABLE or (QUERY) TO FILE");
  }

  void run(SqlTarget session, Console console, Display display) throws IOException {
    display.startClock();
    String word = file.toLowerCase(Locale.ROOT);
    if (word.matches("program|p?stdin")) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "give a file, or use COPY ... FROM stdin in a script");
    }
    long rows;
    if (isFrom) {
      rows = read(session, console);
    } else if (word.matches("p?stdout")) {
      rows = session.copy(sql, null, new Cancellable(console, console.output()));
    } else {
      rows = write(session, console);
    }
    console.flush();
    console.note(Amounts.count(rows, "row") + " copied");
    display.showClock();
  }

  private long read(SqlTarget session, Console console) throws IOException {
    Path path = ShellCommands.path(file);
    if (!Files.exists(path)) {
      throw new NoSuchFileException(path.toString());
    }
    try (InputStream raw = Inputs.open(path);
        BufferedInputStream in = Inputs.decompress(new CountingInput(raw, _ -> check(console)))) {
      if (Arrays.equals(Inputs.peek(in, BYTE_ORDER_MARK.length), BYTE_ORDER_MARK)) {
        in.skipNBytes(BYTE_ORDER_MARK.length);
      }
      return session.copy(sql, in, OutputStream.nullOutputStream());
    }
  }

  /// A regular file is replaced only when the new one is complete.
  private long write(SqlTarget session, Console console) throws IOException {
    Path path = ShellCommands.path(file);
    boolean exists = Files.exists(path);
    if (exists && !Files.isRegularFile(path)) {
      return write(session, console, path);
    }
    Path target = exists ? path.toRealPath() : path;
    Path part =
        target.resolveSibling(target.getFileName() + "." + ProcessHandle.current().pid() + ".part");
    try {
      if (exists && Files.getFileStore(target).supportsFileAttributeView("posix")) {
        Files.createFile(
            part, PosixFilePermissions.asFileAttribute(Files.getPosixFilePermissions(target)));
      }
      long rows = write(session, console, part);
      FilesInUse.await(() -> Files.move(part, target, StandardCopyOption.ATOMIC_MOVE));
      return rows;
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private long write(SqlTarget session, Console console, Path path) throws IOException {
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(path))) {
      return session.copy(sql, null, new Cancellable(console, out));
    }
  }

  private static void check(Console console) {
    if (console.interruption().isAsked()) {
      throw new SqlException(SqlState.QUERY_CANCELED, "the statement was cancelled");
    }
  }

  private static final class Cancellable extends OutputStream {
    private final Console console;
    private final OutputStream out;

    Cancellable(Console console, OutputStream out) {
      this.console = console;
      this.out = out;
    }

    @Override
    public void write(int value) throws IOException {
      out.write(value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      check(console);
      out.write(bytes, offset, length);
    }
  }
}
