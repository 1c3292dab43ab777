package dev.varve.server.redis.partition;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.cluster.LayoutStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Measures a shard's commands per second, and finds its hot keys in a sample of them.
public final class Load {
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int SAMPLE_EVERY = 8;
  private static final int COUNTERS = 64;
  private static final int SHOWN_KEYS = 5;
  private static final int SHOWN_BYTES = 128;

  /// A key is hot from this many commands per second.
  private static final int HOT = 100;

  private final Map<String, Integer> counters = new HashMap<>();
  private long windowStart = System.nanoTime();
  private long commands;
  long commandsPerSecond;
  List<LayoutStatus.HotKey> hotKeys = List.of();

  Load() {}

  /// Counts a command, and returns whether to pass its key to [#sample].
  public boolean count() {
    commands++;
    return ThreadLocalRandom.current().nextInt(SAMPLE_EVERY) == 0;
  }

  /// Counts a key with the algorithm of Misra and Gries, which never overestimates.
  public void sample(byte[] key) {
    counters.merge(new String(key, 0, Math.min(key.length, SHOWN_BYTES), UTF_8), 1, Integer::sum);
    if (counters.size() > COUNTERS) {
      counters.replaceAll((_, count) -> count - 1);
      counters.values().removeIf(count -> count == 0);
    }
  }

  void tick() {
    long nanos = System.nanoTime() - windowStart;
    if (nanos < WINDOW_NANOS) {
      return;
    }
    double perSecond = 1e9 / nanos;
    commandsPerSecond = Math.round(commands * perSecond);
    hotKeys =
        counters.entrySet().stream()
            .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
            .limit(SHOWN_KEYS)
            .map(each ->
                new LayoutStatus.HotKey(
                    each.getKey(), Math.round(perSecond * SAMPLE_EVERY * each.getValue())))
            .filter(key -> key.commandsPerSecond() >= HOT)
            .toList();
    counters.clear();
    commands = 0;
    windowStart += nanos;
  }
}
