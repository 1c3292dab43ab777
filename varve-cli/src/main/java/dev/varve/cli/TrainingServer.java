package dev.varve.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// A server on free ports with a random password, for the clients of a training run.
@NullMarked
final class TrainingServer implements AutoCloseable {
  final String password = UUID.randomUUID().toString();

  private final Interruption stop = new Interruption();
  private final CompletableFuture<Void> stopped;
  private final String announcement;

  TrainingServer(Path store, String... options) throws IOException {
    List<String> words = new ArrayList<>(List.of("-q", "-d", store.toString(), "serve", "--json"));
    Collections.addAll(words, options);
    PipedInputStream announced = new PipedInputStream();
    PipedOutputStream out = new PipedOutputStream(announced);
    stopped = CompletableFuture.runAsync(() -> serve(words, out), Thread.ofPlatform()::start);
    announcement =
        String.valueOf(new BufferedReader(new InputStreamReader(announced, ISO_8859_1)).readLine());
  }

  private void serve(List<String> words, PipedOutputStream out) {
    Map<String, String> environment =
        Map.of("VARVE_PASSWORD", password, "VARVE_PORT", "0", "VARVE_HTTP_PORT", "0");
    try (out) {
      var _ =
          Main.run(
              words,
              new Streams(
                  InputStream.nullInputStream(),
                  out,
                  System.err,
                  false,
                  false,
                  false,
                  Streams.WIDTH,
                  environment),
              stop);
    } catch (IOException _) {
      // Only closing the pipe can fail, and its reader has finished.
    }
  }

  /// Runs a command against the server, and throws if it fails.
  void command(OutputStream out, String... arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of("-q", "--server", "127.0.0.1:" + port("port")));
    Collections.addAll(words, arguments);
    StartupTraining.run(words, out, Map.of("VARVE_PASSWORD", password));
  }

  /// Returns a port by its name in the server's announcement.
  int port(String name) throws IOException {
    Matcher port = Pattern.compile('"' + name + "\":(\\d+)").matcher(announcement);
    if (!port.find()) {
      throw new IOException("the server did not start");
    }
    return Integer.parseInt(port.group(1));
  }

  /// Connects to the PostgreSQL port, with options of pgJDBC's URL.
  Connection connect(String options) throws IOException, SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + port("pgPort") + "/varve?sslmode=disable&" + options,
        "default",
        password);
  }

  /// Reads a path of the HTTP port to its end.
  void fetch(String path) throws IOException {
    URLConnection page =
        URI.create("http://127.0.0.1:" + port("httpPort") + path)
            .toURL()
            .openConnection(Proxy.NO_PROXY);
    byte[] login = ("default:" + password).getBytes(ISO_8859_1);
    page.setRequestProperty("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    try (InputStream body = page.getInputStream()) {
      body.transferTo(OutputStream.nullOutputStream());
    }
  }

  @Override
  public void close() {
    stop.ask();
    stopped.join();
  }
}
