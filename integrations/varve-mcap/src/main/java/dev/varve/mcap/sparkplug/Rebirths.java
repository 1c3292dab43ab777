package dev.varve.mcap.sparkplug;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Spaces out the requests for births, so that a node that ignores them, or always has gaps, does
/// not flood its broker.
final class Rebirths {
  private static final long PAUSE_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final long PAUSE_MAX = TimeUnit.MINUTES.toNanos(5);
  private static final int NODES_MAX = 10_000;
  private static final int TOPIC_CHARS_MAX = 1000;

  private static final class Request {
    boolean wanted;

    /// The wait after the last request, or 0 before the first.
    long pause;

    long sentAt;
  }

  private final Map<String, Request> byTopic = new HashMap<>();

  void want(String topic) {
    if (topic.length() <= TOPIC_CHARS_MAX
        && (byTopic.size() < NODES_MAX || byTopic.containsKey(topic))) {
      byTopic.computeIfAbsent(topic, _ -> new Request()).wanted = true;
    }
  }

  void cancel(String topic) {
    Request request = byTopic.get(topic);
    if (request != null) {
      request.wanted = false;
    }
  }

  /// Returns the topics that get a request now. A node that has needed none for ten of its pauses
  /// is forgotten.
  List<String> takeDue(long nanos) {
    byTopic
        .values()
        .removeIf(
            each -> !each.wanted && (each.pause == 0 || nanos - each.sentAt > 10 * each.pause));
    List<String> due = new ArrayList<>();
    byTopic.forEach((topic, request) -> {
      if (request.wanted && (request.pause == 0 || nanos - request.sentAt >= request.pause)) {
        request.wanted = false;
        request.sentAt = nanos;
        request.pause = Math.clamp(2 * request.pause, PAUSE_MIN, PAUSE_MAX);
        due.add(topic);
      }
    });
    return due;
  }
}
