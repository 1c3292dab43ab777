package dev.varve.server.pg;

import dev.varve.server.TestServer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/// Collects the lines that Varve logs.
final class CapturedLog extends Handler implements AutoCloseable {
  final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final Logger logger = Logger.getLogger("dev.varve");

  CapturedLog() {
    logger.addHandler(this);
  }

  boolean has(String... parts) {
    return lines.stream().anyMatch(line -> Stream.of(parts).allMatch(line::contains));
  }

  void await(String... parts) {
    TestServer.await(() -> has(parts));
  }

  @Override
  public void publish(LogRecord entry) {
    lines.add(entry.getMessage());
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.removeHandler(this);
  }
}
