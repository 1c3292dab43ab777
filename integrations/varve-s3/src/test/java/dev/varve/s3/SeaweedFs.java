package dev.varve.s3;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// A SeaweedFS server on loopback, with the bucket `test`.
public final class SeaweedFs implements AutoCloseable {
  private final Process process;
  private final int port;

  public SeaweedFs(Path directory) throws IOException, InterruptedException {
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
    int last = new Random().nextInt(11_000, 12_000);
    for (String part : List.of("master", "volume", "filer", "s3")) {
      do {
        last++;
      } while (!isFree(last) || !isFree(last + 10_000));
      command.add("-" + part + ".port=" + last);
    }
    port = last;
    Path log = directory.resolve("log");
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    for (int attempt = 0; ; attempt++) {
      try {
        bucket(port).send("", client -> client.createBucket(to -> to.bucket("test")));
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
    return port;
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
    process.destroyForcibly().onExit().join();
  }
}
