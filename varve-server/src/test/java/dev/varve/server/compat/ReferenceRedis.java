package dev.varve.server.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.client.RespClient;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;

/// A Redis 7.2 process on a loopback port, with one connected client.
record ReferenceRedis(Process process, RespClient client) implements AutoCloseable {
  static ReferenceRedis start(Path directory) throws Exception {
    String version = Programs.run("", "redis-server", "--version");
    assertTrue(version.contains("v=7.2."), "needs redis-server 7.2 on the PATH, found " + version);
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Process process =
        new ProcessBuilder(
                "redis-server",
                "--bind",
                ScratchServer.HOST,
                "--port",
                "" + port,
                "--save",
                "",
                "--locale-collate",
                "C",
                "--sanitize-dump-payload",
                "yes")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    assertTrue(
        process.inputReader(UTF_8).lines().anyMatch(line -> line.contains("Ready to accept")),
        "Redis did not start");
    return new ReferenceRedis(process, RespClient.connect(ScratchServer.HOST, port));
  }

  @Override
  public void close() {
    client.close();
    process.destroyForcibly().onExit().join();
  }
}
