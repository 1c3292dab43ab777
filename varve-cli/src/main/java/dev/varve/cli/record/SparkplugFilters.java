package dev.varve.cli.record;

import dev.varve.mcap.sparkplug.Topic;
import java.util.ArrayList;
import java.util.List;

/// Completes a subscription to some of an edge node's topics. Its births and its sequence numbers
/// are spread over all of them.
final class SparkplugFilters {
  private SparkplugFilters() {}

  /// Returns filters for the other topics. None overlaps another or a given one, which would double
  /// messages.
  static List<String> missingFrom(List<String> filters) {
    List<String> all = new ArrayList<>(filters);
    for (String filter : filters) {
      String[] levels = filter.split("/", -1);
      if (levels.length < 4 || !levels[0].equals(Topic.NAMESPACE)) {
        continue;
      }
      for (String more : Topic.filters(levels[1], levels[3].equals("#") ? "+" : levels[3])) {
        if (!new Topics(all).overlaps(more)) {
          all.add(more);
        }
      }
    }
    return List.copyOf(all.subList(filters.size(), all.size()));
  }
}
