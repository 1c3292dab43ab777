package dev.varve.s3;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// A SeaweedFS server on loopback, with the bucket `test`.
public final class SeaweedFs implements AutoCloseable {
  private final Process process;
  private final Map<String, Integer> ports = new HashMap<>();
  private final HttpClient http = HttpClient.newHttpClient();

  /// @param options further options of `weed server`
  public SeaweedFs(Path directory, String... options) throws IOException, InterruptedException {
    Path users =
        Files.writeString(
            directory.resolve("users.json"),
            """
            {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
              "credentials": [{"accessKey": "test-id", "secretKey": "test-secret"}]}]}
            """);
    List<String> command =
        new ArrayList<>(
            List.of(
                "weed",
                "server",
                "-ip=127.0.0.1",
                "-dir=" + directory,
                "-s3",
                "-s3.config=" + users,
                "-s3.port.iceberg=0",
                "-master.peers=none",
                "-master.telemetry=false",
                // A vacuum rewrites and deletes a whole volume, which stalls the disk if that is
                // large.
                "-master.volumeSizeLimitMB=128",
                "-volume.max=2000",
                "-s3.localSocket=" + directory.resolve("s3"),
                "-filer.localSocket=" + directory.resolve("filer")));
    command.addAll(List.of(options));
    int last = new Random().nextInt(11_000, 12_000);
    for (String part : List.of("master", "volume", "filer", "s3")) {
      do {
        last++;
      } while (!isFree(last) || !isFree(last + 10_000));
      command.add("-" + part + ".port=" + last);
      ports.put(part, last);
    }
    Path log = directory.resolve("log");
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    for (int attempt = 0; ; attempt++) {
      try {
        bucket(port()).send("", client -> client.createBucket(to -> to.bucket("test")));
        return;
      } catch (IOException e) {
        if (attempt > 30 || !process.isAlive()) {
          close();
          throw new IOException(Files.readString(log), e);
        }
        Thread.sleep(200);
      }
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  public int port() {
    return ports.get("s3");
  }

  /// Starts to free the space of deleted objects, which otherwise happens every quarter of an hour.
  public void startVacuum() {
    URI uri = URI.create("http://127.0.0.1:" + ports.get("master") + "/vol/vacuum");
    var _ =
        http.sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding());
  }

  /// Returns the variables for the server, or a proxy of it, on a port.
  public static Map<String, String> environment(int port) {
    return Map.of(
        "AWS_ENDPOINT_URL",
        "http://127.0.0.1:" + port,
        "AWS_REGION",
        "us-east-1",
        "AWS_ACCESS_KEY_ID",
        "test-id",
        "AWS_SECRET_ACCESS_KEY",
        "test-secret");
  }

  /// Returns a client that shares nothing with others, like that of another process.
  static Bucket bucket(int port) {
    return new Bucket(new Requests(Settings.of(Map.of(), environment(port))), "test");
  }

  @Override
  public void close() {
    http.shutdownNow();
    process.destroyForcibly().onExit().join();
  }
}
