package dev.varve.lifetime.report;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/// The record of a run. Times are seconds since its start. Thread-safe.
public final class Journal {
  /// A period of maintenance or an injected fault.
  public final class Event implements AutoCloseable {
    final String name;
    final boolean fault;
    final Set<String> related;
    final double start = now();
    volatile double end = Double.MAX_VALUE;

    private Event(String name, boolean fault, Set<String> related) {
      this.name = name;
      this.fault = fault;
      this.related = related;
    }

    @Override
    public void close() {
      end = now();
      say("%s took %.1f s".formatted(name, end - start));
    }
  }

  /// A request that took over a second for no permitted reason.
  record Stall(String client, double start, double seconds, List<String> during) {}

  private static final int STEP_SECONDS = 5;
  private static final int FINDINGS_MAX = 200;

  final List<Event> events = new CopyOnWriteArrayList<>();
  final List<Stall> stalls = new CopyOnWriteArrayList<>();
  final List<String> findings = new CopyOnWriteArrayList<>();
  final Map<String, Histogram> micros = new ConcurrentHashMap<>();
  private final Map<Measure, Map<String, NavigableMap<Integer, Double>>> series =
      new ConcurrentHashMap<>();
  private final long started = System.nanoTime();

  public double now() {
    return (System.nanoTime() - started) / 1e9;
  }

  public void say(String text) {
    System.out.printf("%7.1f %s%n", now(), text);
  }

  /// Records a fault of the product, which fails the run.
  public void find(String what) {
    if (findings.size() < FINDINGS_MAX) {
      findings.add("at %.0f s: %s".formatted(now(), what));
      say("FINDING " + what);
    }
  }

  /// Starts maintenance, for whose locks only the `related` clients may wait.
  public Event maintenance(String name, Set<String> related) {
    return begin(new Event(name, false, related));
  }

  /// Starts a fault, during which any request may wait or fail.
  public Event fault(String name) {
    return begin(new Event(name, true, Set.of()));
  }

  private Event begin(Event event) {
    events.add(event);
    say(event.name);
    return event;
  }

  /// Returns whether a fault, or maintenance of the client's own data, has run since a time.
  public boolean excuses(String client, double since) {
    return events.stream()
        .anyMatch(each -> each.end >= since && (each.fault || each.related.contains(client)));
  }

  /// Records a request that has just ended.
  public void request(String client, double start) {
    double seconds = now() - start;
    sample(Measure.LATENCY, client, seconds * 1e3);
    if (!excuses(client, start)) {
      micros
          .computeIfAbsent(client, _ -> new SynchronizedHistogram(2))
          .recordValue((long) (seconds * 1e6));
      if (seconds > 1) {
        stalls.add(
            new Stall(
                client,
                start,
                seconds,
                events.stream().filter(each -> each.end >= start).map(each -> each.name).toList()));
        say("%s waited %.1f s".formatted(client, seconds));
      }
    }
  }

  /// Keeps the greatest value of each step of time.
  public void sample(Measure measure, String source, double value) {
    series(measure)
        .computeIfAbsent(source, _ -> new ConcurrentSkipListMap<>())
        .merge((int) now() / STEP_SECONDS * STEP_SECONDS, value, Math::max);
  }

  Map<String, NavigableMap<Integer, Double>> series(Measure measure) {
    return series.computeIfAbsent(measure, _ -> new ConcurrentSkipListMap<>());
  }
}
