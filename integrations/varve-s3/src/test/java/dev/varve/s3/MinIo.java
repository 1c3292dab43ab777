package dev.varve.s3;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A MinIO server on loopback, with the bucket and the credentials of [SeaweedFs].
final class MinIo implements AutoCloseable {
  private final Process process;
  private final int port;

  MinIo(Path directory) throws IOException, InterruptedException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Path log = directory.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(
                "minio",
                "server",
                "--address=127.0.0.1:" + port,
                "--certs-dir=" + directory.resolve("certs"),
                directory.resolve("data").toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "MINIO_ROOT_USER", "test-id",
                "MINIO_ROOT_PASSWORD", "test-secret",
                "MINIO_UPDATE", "off",
                "MINIO_BROWSER", "off"));
    process = builder.start();
    for (long began = System.nanoTime(); ; ) {
      try {
        SeaweedFs.bucket(port).send("", client -> client.createBucket(to -> to.bucket("test")));
        return;
      } catch (IOException e) {
        if (System.nanoTime() - began > TimeUnit.MINUTES.toNanos(5) || !process.isAlive()) {
          close();
          throw new IOException(Files.readString(log), e);
        }
        Thread.sleep(200);
      }
    }
  }

  int port() {
    return port;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
