package dev.varve.mcap.sparkplug;

import dev.varve.mcap.message.DecodeException;
import dev.varve.mcap.message.Decoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The names and types that a birth gives to the metrics of a node or device.
final class Birth {
  /// Knows no metric.
  static final Birth NONE = new Birth();

  private static final int ENTRY_BYTES = 160;

  /// Stands for the path of an alias that several metrics have.
  private static final String SHARED = "";

  private final Map<Long, String> paths = new HashMap<>();
  private final Map<String, Integer> types = new HashMap<>();
  private long bytes = ENTRY_BYTES;

  private Birth() {}

  static Birth of(Payload payload) throws DecodeException {
    Birth birth = new Birth();
    birth.add(payload.metrics(), "");
    return birth;
  }

  private void add(List<Payload.Metric> metrics, String parent) throws DecodeException {
    for (Payload.Metric metric : metrics) {
      if (metric.name() == null) {
        continue;
      }
      String path = join(parent, metric.name());
      bytes += ENTRY_BYTES + path.length();
      types.put(path, metric.type());
      if (metric.alias() != null) {
        paths.merge(metric.alias(), path, (old, _) -> old.equals(path) ? path : SHARED);
      }
      if (metric.value() instanceof Payload.Instance(List<Payload.Metric> members)) {
        add(members, path);
      }
    }
  }

  private static String join(String parent, String name) throws DecodeException {
    if (parent.length() + name.length() >= Decoder.PATH_LENGTH_MAX) {
      throw new DecodeException("a metric's name exceeds the limit on length");
    }
    return parent + "/" + name;
  }

  /// Returns a metric's path, or null if its alias is unknown or ambiguous.
  @Nullable String path(Payload.Metric metric, String parent) throws DecodeException {
    if (metric.name() != null) {
      return join(parent, metric.name());
    }
    String path = paths.get(metric.alias());
    return SHARED.equals(path) ? null : path;
  }

  /// Returns null if the birth has no such metric.
  @Nullable Integer type(String path) {
    return types.get(path);
  }

  /// Estimates its size in the heap.
  long bytes() {
    return bytes;
  }
}
