package dev.varve.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Holds output back until it exceeds one screen, and then pipes it to the user's pager. Shorter
/// output goes to the console when the stream closes. A write fails once the user has quit the
/// pager.
///
/// @threads one at a time
public final class Pager extends OutputStream {
  /// The row count, the timing and the prompt follow a result.
  private static final int RESERVED_ROWS = 3;

  private static final boolean WINDOWS = File.separatorChar == '\\';

  private final Console console;
  private final String command;
  private final Screen screen;
  private final ByteArrayOutputStream held = new ByteArrayOutputStream();
  private @Nullable Process process;
  private long waited;

  /// The size of a terminal.
  public record Screen(int rows, int columns) {}

  /// Prepares to run a shell command from [#command(Map)].
  public Pager(Console console, String command, Screen screen) {
    this.console = console;
    this.command = command;
    this.screen = screen;
  }

  /// Returns `VARVE_PAGER`, `PAGER`, `less` or `more`. It is empty if there is to be no pager.
  public static String command(Map<String, String> environment) {
    String chosen = environment.getOrDefault("VARVE_PAGER", environment.get("PAGER"));
    if (chosen != null) {
      return chosen.strip();
    }
    List<String> path = List.of(environment.getOrDefault("PATH", "").split(File.pathSeparator, -1));
    return Stream.of("less", "more")
        .filter(name -> path.stream().anyMatch(each -> Files.isExecutable(Path.of(each, name))))
        .findFirst()
        .orElse(WINDOWS ? "more" : "");
  }

  /// Returns a console whose results go to this stream.
  public Console console() {
    Streams streams = console.streams();
    return new Console(
        new Streams(
            streams.in(),
            this,
            streams.err(),
            streams.inIsTerminal(),
            streams.outIsTerminal(),
            streams.errIsTerminal(),
            screen.columns(),
            streams.environment()),
        console.interruption());
  }

  /// Returns how long writing and closing have waited for the user, in nanoseconds.
  public long waited() {
    return waited;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (process != null) {
      send(process, bytes, offset, length);
      return;
    }
    held.write(bytes, offset, length);
    if (heldRows() > screen.rows() - RESERVED_ROWS) {
      console.flush();
      process = start();
      send(process, held.toByteArray(), 0, held.size());
    }
  }

  private long heldRows() {
    return held.toString(UTF_8)
        .lines()
        .mapToLong(line -> Math.max(1, Math.ceilDiv(Table.width(line), screen.columns())))
        .sum();
  }

  private Process start() throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(WINDOWS ? List.of("cmd", "/c", command) : List.of("sh", "-c", command));
    // Long lines scroll sideways, and the last screen stays visible.
    builder.environment().putIfAbsent("LESS", "FSX");
    return builder.redirectOutput(Redirect.INHERIT).redirectError(Redirect.INHERIT).start();
  }

  private void send(Process pager, byte[] bytes, int offset, int length) throws IOException {
    long start = System.nanoTime();
    try {
      pager.getOutputStream().write(bytes, offset, length);
      pager.getOutputStream().flush();
    } finally {
      waited += System.nanoTime() - start;
    }
  }

  /// Prints short output, or waits until the user quits the pager.
  @Override
  public void close() {
    if (process == null) {
      console.bytes(held.toByteArray());
      return;
    }
    long start = System.nanoTime();
    try {
      process.getOutputStream().close();
    } catch (IOException _) {
      // The user quit before the end.
    }
    process.onExit().join();
    waited += System.nanoTime() - start;
  }
}
