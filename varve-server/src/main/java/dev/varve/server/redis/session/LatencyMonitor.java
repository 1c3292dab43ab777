package dev.varve.server.redis.session;

import dev.varve.server.command.Args;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Texts;
import dev.varve.server.config.Setting;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.stats.CommandStats;
import dev.varve.server.stats.Durations;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// `LATENCY`: the work that held the shard's thread for at least `latency-monitor-threshold`.
final class LatencyMonitor {
  private static final int SAMPLES_MAX = 160;
  private static final int GRAPH_COLUMNS = 60;

  /// The longest delay within one second.
  private record Sample(long second, long millis) {}

  /// The recent samples of one kind of work, and totals since the last reset.
  private static final class Series {
    final Deque<Sample> samples = new ArrayDeque<>();
    long max;
    long sum;
    long count;
  }

  private final RedisService service;
  private final Map<String, Series> events = new TreeMap<>();

  LatencyMonitor(RedisService service) {
    this.service = service;
  }

  static void addTo(CommandTable table) {
    String traits = "admin noscript";
    table.add(
        "latency|latest",
        2,
        traits,
        "Returns the last and the longest delay of each event.",
        (call, _) -> call.service.latency.latest());
    table.add(
        "latency|history event",
        3,
        traits,
        "Returns the recent delays of an event.",
        (call, args) -> call.service.latency.history(args.text(2)));
    table.add(
        "latency|graph event",
        3,
        traits,
        "Draws the recent delays of an event.",
        (call, args) -> call.service.latency.graph(args.text(2)));
    table.add(
        "latency|doctor",
        2,
        traits,
        "Summarizes the delays in words.",
        (call, _) -> call.service.latency.report());
    table.add(
        "latency|reset [event ...]",
        -2,
        traits + " audit:2",
        "Forgets delays.",
        (call, args) -> call.service.latency.reset(Texts.from(args, 2)));
    table.add(
        "latency|histogram [command ...]",
        -2,
        traits,
        "Returns the distribution of each command's evaluation time.",
        LatencyMonitor::histograms);
  }

  void offer(String event, long nanos) {
    long threshold = service.config().number(Setting.LATENCY_MONITOR_THRESHOLD);
    if (threshold == 0 || nanos < TimeUnit.MILLISECONDS.toNanos(threshold)) {
      return;
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
    long second = Instant.now().getEpochSecond();
    Series series = events.computeIfAbsent(event, _ -> new Series());
    series.max = Math.max(series.max, millis);
    series.sum += millis;
    series.count++;
    Sample last = series.samples.peekLast();
    long earlier = last != null && last.second == second ? series.samples.removeLast().millis : 0;
    series.samples.addLast(new Sample(second, Math.max(earlier, millis)));
    if (series.samples.size() > SAMPLES_MAX) {
      series.samples.removeFirst();
    }
  }

  private Reply latest() {
    List<Reply> rows = new ArrayList<>();
    events.forEach((name, series) -> {
      Sample last = series.samples.getLast();
      rows.add(Reply.array(Texts.items(name, last.second, last.millis, series.max)));
    });
    return Reply.array(rows);
  }

  private Reply history(String event) {
    Series series = events.get(event);
    return series == null
        ? Reply.EMPTY
        : Reply.array(
            series.samples.stream()
                .map(each -> Reply.array(Texts.items(each.second, each.millis)))
                .toList());
  }

  private Reply graph(String event) {
    Series series = events.get(event);
    if (series == null) {
      throw CommandException.error("No samples available for event '" + event + "'");
    }
    LongSummaryStatistics range =
        series.samples.stream().mapToLong(Sample::millis).summaryStatistics();
    StringBuilder text =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "%s - high %d ms, low %d ms (all time high %d ms)\n",
                event,
                range.getMax(),
                range.getMin(),
                series.max));
    for (Sample each : series.samples) {
      text.append(
          String.format(
              Locale.ROOT,
              "%s %6d ms %s\n",
              Instant.ofEpochSecond(each.second),
              each.millis,
              "#".repeat((int) Math.ceilDiv(each.millis * GRAPH_COLUMNS, range.getMax()))));
    }
    return new Reply.Verbatim(text.toString());
  }

  private Reply report() {
    long threshold = service.config().number(Setting.LATENCY_MONITOR_THRESHOLD);
    if (events.isEmpty()) {
      return new Reply.Verbatim(
          threshold == 0
              ? "Delays are not recorded. Set latency-monitor-threshold to a number of"
                  + " milliseconds.\n"
              : "No delay of " + threshold + " ms or more was recorded.\n");
    }
    StringBuilder text = new StringBuilder();
    events.forEach((name, series) ->
        text.append(
            String.format(
                Locale.ROOT,
                "%s: %d delays, average %d ms, longest %d ms.\n",
                name,
                series.count,
                series.sum / series.count,
                series.max)));
    return new Reply.Verbatim(text + "SLOWLOG GET names the slow commands.\n");
  }

  private Reply reset(List<String> names) {
    int before = events.size();
    events.keySet().removeIf(event -> names.isEmpty() || names.contains(event));
    return Reply.of(before - events.size());
  }

  private static Reply histograms(Call call, Args args) {
    Set<String> wanted =
        IntStream.range(2, args.size()).mapToObj(args::word).collect(Collectors.toSet());
    Fields all = new Fields();
    for (CommandStats each : call.service.stats().commands()) {
      Durations durations = each.durations();
      if (durations != null
          && (wanted.isEmpty()
              || wanted.contains(each.name())
              || wanted.contains(CommandTable.container(each.name())))) {
        all.put(
            each.name(),
            new Fields()
                .put("calls", durations.count())
                .put("histogram_usec", durations.cumulative())
                .toMap());
      }
    }
    return all.toMap();
  }
}
