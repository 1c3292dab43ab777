package dev.varve.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A command that runs in this process until it is stopped.
public final class Running implements AutoCloseable {
  private final Interruption interruption = new Interruption();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final CompletableFuture<Integer> code;

  public Running(Map<String, String> environment, List<String> arguments) {
    Streams streams =
        new Streams(InputStream.nullInputStream(), out, err, false, false, false, 80, environment);
    code =
        CompletableFuture.supplyAsync(
            () -> Main.run(arguments, streams, interruption), task -> new Thread(task).start());
  }

  /// Waits until the command has printed a result or has ended.
  public void awaitOutput() throws InterruptedException {
    while (out.size() == 0 && !code.isDone()) {
      Thread.sleep(10);
    }
  }

  /// Acts as Ctrl-C does, and waits for the end.
  public Ran stop() {
    interruption.ask();
    return new Ran(code.join(), out.toByteArray(), err.toString(UTF_8));
  }

  @Override
  public void close() {
    var _ = stop();
  }
}
