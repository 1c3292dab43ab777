package dev.varve.compatibility;

import dev.varve.Varve;
import dev.varve.cli.Main;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Runs commands and HTTP requests, and describes the outcomes that scripts and probes depend on.
/// Releases record these lines, so add a case instead of changing one.
@NullMarked
final class Outcomes {
  static final String FILE = "outcomes.txt";

  /// Words are separated by `|`, and `@` starts the name of a file.
  private static final List<String> COMMANDS =
      List.of(
          "-d|@missing|get|-k|users|key",
          "-d|@store|put|-k|users|key|value",
          "-d|@store|get|-k|users|key",
          "-d|@store|get|-k|users|absent",
          "-d|@store|get|-k|absent|key",
          "-d|@store|get",
          "-d|@store|get|-k|users|key|--unknown",
          "unknown",
          "--help",
          "-d|@store|sql|CREATE TABLE t (id int PRIMARY KEY, n int)",
          "-d|@store|sql|SELECT * FROM absent",
          "-d|@store|sql|BEGIN; INSERT INTO t VALUES (9, 9)",
          "-d|@store|load|@rows.csv|--table|t",
          "-d|@store|load|@absent.csv|--table|t",
          "-d|@store|verify|--deep",
          "-d|@store|backup|@backups",
          "-d|@restored|restore|@backups");

  private static final List<String> ROUTES =
      List.of(
          "/",
          "/livez",
          "/readyz",
          "/metrics",
          "/absent",
          "/api/status",
          "/api/history",
          "/api/login",
          "/api/sql",
          "/api/sql/next",
          "/api/sql/cancel",
          "/api/sql/close",
          "/api/commands",
          "/api/upload",
          "/api/upload/progress",
          "/api/upload/cancel",
          "/api/upload/close",
          "/api/logout",
          "/write",
          "/api/v2/write");

  /// The body of each `POST`, with the fields of all routes.
  private static final String BODY =
      """
      {"session": "s", "sql": "SELECT generate_series(1, 100000)", "lines": ["PING"],
       "id": "u", "name": "rows.csv", "size": 4}\
      """;

  private final List<String> lines = new ArrayList<>();
  private final Path directory;

  private Outcomes(Path directory) {
    this.directory = directory;
  }

  static List<String> observe(Path directory) throws Exception {
    Outcomes outcomes = new Outcomes(Files.createDirectories(directory));
    Files.writeString(directory.resolve("rows.csv"), "id,n\n1,1\n2,two\n");
    COMMANDS.forEach(command -> outcomes.run(command, new Interruption()));
    Interruption interrupted = new Interruption();
    interrupted.ask();
    outcomes.run("-d|@store|sql|SELECT pg_sleep(60)", interrupted);
    Files.writeString(directory.resolve("restored/CATALOG"), "corrupt");
    outcomes.run("-d|@restored|verify", new Interruption());
    try (Store store = Varve.open(directory.resolve("store"));
        VarveServer server = VarveServer.start(store, Deployment.config().with("http-port", "0"))) {
      outcomes.run("-d|@store|put|-k|users|while|open", new Interruption());
      outcomes.request(server.httpPort().orElseThrow());
    }
    return outcomes.lines;
  }

  /// Runs the command without input or output, and returns its exit code.
  static int varve(List<String> words, Interruption interruption) {
    OutputStream none = OutputStream.nullOutputStream();
    Streams streams =
        new Streams(
            InputStream.nullInputStream(),
            none,
            none,
            false,
            false,
            false,
            Streams.WIDTH,
            Map.of());
    return Main.run(words, streams, interruption);
  }

  private void run(String command, Interruption interruption) {
    List<String> words =
        Stream.of(command.split("\\|", -1))
            .map(word -> word.startsWith("@") ? directory.resolve(word.substring(1)) + "" : word)
            .toList();
    lines.add("varve " + command + " exits with " + varve(words, interruption));
  }

  private void request(int port) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (String path : ROUTES) {
        for (String method : List.of("GET", "HEAD", "POST")) {
          HttpResponse<String> response =
              client.send(
                  HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                      .header("Content-Type", "application/json")
                      .method(
                          method,
                          HttpRequest.BodyPublishers.ofString(method.equals("POST") ? BODY : ""))
                      .build(),
                  HttpResponse.BodyHandlers.ofString());
          String type = response.headers().firstValue("Content-Type").orElse("").split(";", 2)[0];
          lines.add("%s %s returns %d %s".formatted(method, path, response.statusCode(), type));
          response
              .body()
              .lines()
              .filter(line -> line.startsWith("# TYPE varve_"))
              .forEach(lines::add);
        }
      }
    }
  }
}
