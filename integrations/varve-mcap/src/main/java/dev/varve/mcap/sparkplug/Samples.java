package dev.varve.mcap.sparkplug;

import dev.varve.mcap.message.DecodeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Names the values of a message, and groups them by their time.
final class Samples {
  /// The start of the year 5138. A later time is not in milliseconds.
  private static final long MILLIS_MAX = 100_000_000_000_000L;

  /// The n-th value that a metric has at one time goes into the n-th sample of that time.
  private record Slot(@Nullable Long millis, String path) {}

  private final Birth birth;
  private final Map<@Nullable Long, List<Sample>> byTime = new LinkedHashMap<>();
  private final Map<Slot, Integer> counts = new HashMap<>();
  private long bytesLeft;

  private Samples(Birth birth, long bytesMax) {
    this.birth = birth;
    bytesLeft = bytesMax;
  }

  /// Returns at least one sample, or null if a value cannot be read with this birth.
  static @Nullable List<Sample> of(Payload payload, Birth birth, long bytesMax)
      throws DecodeException {
    Samples grouped = new Samples(birth, bytesMax);
    if (!grouped.add(payload.metrics(), "", null)) {
      return null;
    }
    List<Sample> samples = new ArrayList<>();
    grouped.byTime.values().forEach(samples::addAll);
    if (samples.isEmpty()) {
      samples.add(new Sample(null, new LinkedHashMap<>()));
    }
    for (Sample sample : samples) {
      if (payload.time() != null) {
        sample.values().put("timestamp", payload.time());
      }
      if (payload.sequence() != null) {
        sample.values().put("seq", payload.sequence());
      }
    }
    return samples;
  }

  private boolean add(List<Payload.Metric> metrics, String parent, @Nullable Long parentMillis)
      throws DecodeException {
    for (Payload.Metric metric : metrics) {
      String path = birth.path(metric, parent);
      if (path == null) {
        return false;
      }
      Long own = metric.time();
      Long millis = own != null && own > 0 && own < MILLIS_MAX ? own : parentMillis;
      Object value = metric.value();
      if (value instanceof Payload.Instance(List<Payload.Metric> members)) {
        if (!add(members, path, millis)) {
          return false;
        }
      } else if (value != null) {
        Integer type = metric.type() != 0 ? Integer.valueOf(metric.type()) : birth.type(path);
        if (type == null && DataTypes.isAmbiguous(value)) {
          return false;
        }
        put(millis, path, value, type == null ? 0 : type);
      }
    }
    return true;
  }

  private void put(@Nullable Long millis, String path, Object value, int type)
      throws DecodeException {
    bytesLeft -= path.length() + DataTypes.heldBytes(value, type);
    if (bytesLeft < 0) {
      throw new DecodeException("its names and arrays exceed the limit on size");
    }
    List<Sample> samples = byTime.computeIfAbsent(millis, _ -> new ArrayList<>(1));
    int position = counts.merge(new Slot(millis, path), 1, Integer::sum) - 1;
    if (position == samples.size()) {
      samples.add(new Sample(millis, new LinkedHashMap<>()));
    }
    samples.get(position).values().put(path, DataTypes.convert(value, type));
  }
}
