package dev.varve.sql.catalog;

import dev.varve.kv.ByteSize;
import dev.varve.sql.syntax.Parser;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The settings of a `TIMESERIES` table.
///
/// @param slot the [Column#slot] of the time column
/// @param ttlSeconds the age at which rows are deleted, or 0
/// @param maxBytes the stored size above which the oldest rows are deleted, or 0
/// @param rollUp set if the table is the state of a roll-up
/// @param sizeGroup the name under which tables share `maxBytes`
/// @param uniqueSlots the time and the key by which inserts are deduplicated, or none
/// @param fields what each column records, by slot
public record TimeSeries(
    int slot,
    long ttlSeconds,
    long maxBytes,
    @Nullable RollUp rollUp,
    @Nullable String sizeGroup,
    List<Integer> uniqueSlots,
    Map<Integer, RecordedField> fields) {
  /// Creates the settings of an ordinary time series.
  public TimeSeries(int slot, long ttlSeconds, long maxBytes) {
    this(slot, ttlSeconds, maxBytes, null);
  }

  /// Creates settings without a group, a key or recorded fields.
  public TimeSeries(int slot, long ttlSeconds, long maxBytes, @Nullable RollUp rollUp) {
    this(slot, ttlSeconds, maxBytes, rollUp, null, List.of(), Map.of());
  }

  /// Returns whether rows are deleted automatically.
  public boolean hasRetention() {
    return ttlSeconds > 0 || maxBytes > 0;
  }

  /// Returns the time in microseconds before which rows have expired.
  public long horizon(long nowMillis) {
    return ttlSeconds == 0 ? Long.MIN_VALUE : 1000 * (nowMillis - 1000 * ttlSeconds);
  }

  /// Returns whether an insert merges its row with one of the same time and key.
  public boolean deduplicates() {
    return !uniqueSlots.isEmpty();
  }

  /// Returns these settings with another key and other fields, or this instance if they are the
  /// same.
  public TimeSeries with(List<Integer> key, Map<Integer, RecordedField> recorded) {
    return key.equals(uniqueSlots) && recorded.equals(fields)
        ? this
        : new TimeSeries(slot, ttlSeconds, maxBytes, rollUp, sizeGroup, key, recorded);
  }

  /// Returns the table options other than `timeseries`.
  public Map<String, String> options(Table table) {
    Map<String, String> options = new LinkedHashMap<>();
    if (ttlSeconds != 0) {
      options.put("ttl", ttlSeconds + " seconds");
    }
    if (maxBytes != 0) {
      options.put("max_size", new ByteSize(maxBytes).toString());
    }
    if (sizeGroup != null) {
      options.put("size_group", sizeGroup);
    }
    if (deduplicates()) {
      options.put(
          "deduplicate",
          table.columns().stream()
              .filter(column -> uniqueSlots.contains(column.slot()))
              .map(
                  column -> column.name().equals("none") ? "\"none\"" : Parser.quote(column.name()))
              .collect(Collectors.joining(", ")));
    }
    return options;
  }
}
