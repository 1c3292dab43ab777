package dev.varve.server.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.redis.client.RespClient;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;

/// A Redis or Valkey process on a loopback port, with one connected client.
record ReferenceRedis(Process process, int port, RespClient client) implements AutoCloseable {
  static ReferenceRedis start(Path directory) throws Exception {
    return start(directory, "redis-server", "7.2");
  }

  static ReferenceRedis start(Path directory, String program, String version) throws Exception {
    String found = Programs.run("", program, "--version");
    assertTrue(
        found.contains("v=" + version + "."),
        "needs " + program + " " + version + " on the PATH, found " + found);
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Process process =
        new ProcessBuilder(
                program,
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
        program + " did not start");
    return new ReferenceRedis(process, port, RespClient.connect(ScratchServer.HOST, port));
  }

  @Override
  public void close() {
    client.close();
    process.destroyForcibly().onExit().join();
  }
}
