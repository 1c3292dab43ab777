package dev.varve.cli.quickstart;

import dev.varve.Varve;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.http.HttpListener;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/// The end of the quick start: serves its store, so that the user can explore it in a browser.
final class WorkbenchOffer {
  private static final long POLL_NANOS = 50_000_000;

  private final Console console;
  private final Path directory;

  public WorkbenchOffer(Console console, Path directory) {
    this.console = console;
    this.directory = directory;
  }

  /// Asks a user at a terminal, and otherwise only names the option.
  public void offer() {
    if (console.isJson()) {
      return;
    }
    console.line("");
    if (!console.streams().inIsTerminal() || !console.streams().outIsTerminal()) {
      console.line("Add --workbench to explore the robot's data in your browser.");
      return;
    }
    console.line("Explore the robot's data in the workbench, in your browser? [Y/n]");
    console.flush();
    CompletableFuture<Optional<String>> answer = readLine();
    while (!answer.isDone() && !console.interruption().isAsked()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    if (answer.getNow(Optional.empty()).filter(line -> line.matches("(?i)(y|yes)?")).isPresent()) {
      serve();
    }
  }

  /// Serves on the loopback address until the user stops it.
  public void serve() {
    ServerConfig config =
        ServerConfig.defaults()
            .with("port", "0")
            .with("http-port", "auto:" + HttpListener.DEFAULT_PORT);
    try (Store store = Varve.open(directory);
        VarveServer server = VarveServer.start(store, config)) {
      String url =
          "http://127.0.0.1:"
              + server.httpPort().orElseThrow()
              + "/#sql?table=telemetry&view=Chart";
      if (console.isJson()) {
        console.json(new JsonLine().put("workbench", url));
      } else {
        console.line("Open " + url);
        console.line(
            "Try Bars, Plot, and Find similar in the table 'seen'. Ctrl-C stops the server.");
      }
      console.flush();
      while (server.isRunning() && !console.interruption().isAsked()) {
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
    console.interruption().succeed();
  }

  /// Reads on a thread of its own, because Ctrl-C does not end a blocked read.
  private CompletableFuture<Optional<String>> readLine() {
    return CompletableFuture.supplyAsync(
        () -> {
          InputStream in = console.streams().in();
          StringBuilder line = new StringBuilder();
          try {
            for (int next = in.read(); next >= 0; next = in.read()) {
              if (next == '\n') {
                return Optional.of(line.toString().strip());
              }
              line.append((char) next);
            }
          } catch (IOException _) {
            // A closed terminal gives no answer.
          }
          return Optional.empty();
        },
        task -> Thread.ofPlatform().daemon().name("varve-answer").start(task));
  }
}
