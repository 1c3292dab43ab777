package dev.varve.server.http;

import dev.varve.kv.StoreStats;
import dev.varve.server.service.Service;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The last hour of the overview's charts. It is kept here so that a browser sees what happened
/// before it connected.
///
/// @threads safe
final class History {
  static final int STEP_SECONDS = 5;
  static final int SAMPLES_MAX = 3600 / STEP_SECONDS;

  /// Rates and latencies cover the time since the previous sample.
  ///
  /// @param time seconds since 1970
  /// @param p50 seconds, or null if no command ran
  record Sample(
      double time,
      float commands,
      float syncs,
      @Nullable Float p50,
      @Nullable Float p99,
      long store,
      long heap) {}

  private record Counters(long nanos, long calls, long syncs, long[] latencies) {}

  private final Service service;
  private final Deque<Sample> samples = new ArrayDeque<>();
  private @Nullable Counters last;

  History(Service service) {
    this.service = service;
  }

  void sample() {
    StoreStats store = service.store().stats();
    add(
        new Counters(
            System.nanoTime(),
            service.stats().calls(),
            store.log().syncs(),
            Metrics.counts(service.stats().latency())),
        store.memoryBytes());
  }

  private synchronized void add(Counters now, long storeBytes) {
    Counters before = last;
    last = now;
    // CONFIG RESETSTAT sets the counters back.
    if (before == null || now.nanos <= before.nanos || now.calls < before.calls) {
      return;
    }
    float seconds = (now.nanos - before.nanos) / 1e9f;
    long[] counts =
        IntStream.range(0, now.latencies.length)
            .mapToLong(i -> Math.max(0, now.latencies[i] - before.latencies[i]))
            .toArray();
    Runtime runtime = Runtime.getRuntime();
    if (samples.size() == SAMPLES_MAX) {
      samples.removeFirst();
    }
    samples.add(
        new Sample(
            System.currentTimeMillis() / 1e3,
            (now.calls - before.calls) / seconds,
            (now.syncs - before.syncs) / seconds,
            quantile(counts, 0.5),
            quantile(counts, 0.99),
            storeBytes,
            runtime.totalMemory() - runtime.freeMemory()));
  }

  /// Interpolates within a bucket, as Prometheus does.
  private static @Nullable Float quantile(long[] counts, double share) {
    double[] bounds = Metrics.boundSeconds();
    double rank = Arrays.stream(counts).sum() * share;
    if (rank == 0) {
      return null;
    }
    double lower = 0;
    for (int i = 0; i < counts.length - 1; i++) {
      if (rank <= counts[i]) {
        return (float) (lower + (bounds[i] - lower) * rank / counts[i]);
      }
      rank -= counts[i];
      lower = bounds[i];
    }
    return (float) lower;
  }

  synchronized List<Sample> samples() {
    return List.copyOf(samples);
  }

  synchronized @Nullable Sample latest() {
    return samples.peekLast();
  }
}
