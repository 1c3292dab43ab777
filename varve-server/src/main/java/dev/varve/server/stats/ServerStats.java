package dev.varve.server.stats;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/// Counters since startup or `CONFIG RESETSTAT`, and current gauges.
///
/// @threads safe
public final class ServerStats {
  private static final int ERROR_CODES_MAX = 128;

  public final AtomicInteger connectedClients = new AtomicInteger();
  public final AtomicInteger httpConnections = new AtomicInteger();
  public final AtomicInteger blockedClients = new AtomicInteger();
  public final LongAdder acceptedConnections = new LongAdder();
  public final LongAdder rejectedConnections = new LongAdder();
  public final LongAdder evictedClients = new LongAdder();
  public final LongAdder inputBytes = new LongAdder();
  public final LongAdder outputBytes = new LongAdder();
  public final LongAdder errorReplies = new LongAdder();
  public final LongAdder failedLogins = new LongAdder();
  public final LongAdder deniedCommands = new LongAdder();
  public final LongAdder writtenLines = new LongAdder();
  public final LongAdder droppedLines = new LongAdder();

  /// The numbers of a recorder's messages in this process, by outcome.
  public volatile Supplier<Map<String, Long>> recorded = Map::of;

  private final Map<String, Long> errors = new ConcurrentSkipListMap<>();
  private final LatencyHistogram latency = new LatencyHistogram();
  private final List<CommandStats> commands;
  private long sampledCalls;
  private long sampledAt = System.nanoTime();
  private volatile long callsPerSecond;

  public ServerStats(List<CommandStats> commands) {
    this.commands = commands;
  }

  /// Returns the time from receiving a request to releasing its reply, including the commit.
  public LatencyHistogram latency() {
    return latency;
  }

  public List<CommandStats> commands() {
    return commands;
  }

  public long calls() {
    return commands.stream().mapToLong(CommandStats::calls).sum();
  }

  public long callsPerSecond() {
    return callsPerSecond;
  }

  /// Counts an error reply. Scripts can invent codes, so only the first ones are told apart.
  public void recordError(String text) {
    errorReplies.increment();
    int end = text.indexOf(' ');
    String code = end < 0 || end > 32 ? "ERR" : text.substring(0, end).replaceAll("[^\\w-]", "_");
    if (errors.containsKey(code) || errors.size() < ERROR_CODES_MAX) {
      errors.merge(code, 1L, Long::sum);
    }
  }

  /// Returns the number of error replies by code.
  public Map<String, Long> errors() {
    return errors;
  }

  public void sample() {
    long calls = calls();
    long now = System.nanoTime();
    callsPerSecond = Math.max(0, Math.round(1e9 * (calls - sampledCalls) / (now - sampledAt)));
    sampledCalls = calls;
    sampledAt = now;
  }

  public void reset() {
    commands.forEach(CommandStats::reset);
    errors.clear();
    List.of(
            acceptedConnections,
            rejectedConnections,
            evictedClients,
            inputBytes,
            outputBytes,
            errorReplies,
            failedLogins,
            deniedCommands,
            writtenLines,
            droppedLines)
        .forEach(LongAdder::reset);
  }
}
