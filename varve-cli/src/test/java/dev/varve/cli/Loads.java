package dev.varve.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.command.SharedAccess;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import dev.varve.kv.Store;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Runs commands on one store in memory, as the shell does.
public final class Loads implements AutoCloseable {
  public final Store store = Varve.inMemory();

  public Ran run(byte[] input, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Streams streams =
        new Streams(new ByteArrayInputStream(input), out, err, false, false, false, 80, Map.of());
    Console console = new Console(streams, new Interruption());
    int code = Main.run(List.of(arguments), console, new SharedAccess(store));
    return new Ran(code, out.toByteArray(), err.toString(UTF_8));
  }

  public Ran run(String... arguments) {
    return run(new byte[0], arguments);
  }

  /// Loads standard input into the table `t`.
  public Ran load(String format, byte[] input, String... options) {
    return run(
        input,
        Stream.concat(Stream.of("load", "-", "--table=t", "--format", format), Stream.of(options))
            .toArray(String[]::new));
  }

  public Ran csv(String input, String... options) {
    return load("csv", input.getBytes(UTF_8), options);
  }

  /// Returns the result as JSON, with apostrophes for quotes and spaces between the rows.
  public String sql(String sql) {
    Ran ran = run("sql", "--json", sql);
    assertEquals(0, ran.code(), ran::toString);
    return String.join(" ", ran.lines()).replace('"', '\'');
  }

  public String rows() {
    return sql("SELECT * FROM t");
  }

  /// Returns the rows of `t` and drops it.
  public String take() {
    return sql("SELECT * FROM t; DROP TABLE t");
  }

  public static void expect(int code, String part, Ran ran) {
    assertEquals(code, ran.code(), ran::toString);
    assertTrue(ran.toString().contains(part), ran::toString);
  }

  @Override
  public void close() {
    store.close();
  }
}
