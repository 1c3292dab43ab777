package dev.varve.sql.ingest;

import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// One row for a time series.
///
/// @param table the exact name of a table on the search path
/// @param fields the values by [path][dev.varve.sql.catalog.RecordedField#path]. Each is a `Long`,
///   `Float`, `Double`, `BigDecimal`, `Boolean`, `String`, `byte[]`, [ByteRange], `Json`,
///   `ArrayValue`, [LongArray], [Template] or [TagAndField].
/// @param tags the paths of the fields that tell series apart
public record Reading(String table, Instant time, Map<String, Object> fields, Set<String> tags) {
  /// The path of a message's topic.
  public static final String TOPIC = "topic";

  /// The path of a message's bytes as a whole.
  public static final String RAW = "raw";

  /// The path of a message's time of arrival in nanoseconds.
  public static final String LOG_TIME = "log_time";

  /// The path of a message's [Template].
  public static final String MESSAGE = "_message";

  /// The tag that keeps buckets apart within one database.
  public static final String BUCKET = "_bucket";

  /// The tag that keeps retention policies apart within one bucket.
  public static final String POLICY = "_rp";

  /// The tag that keeps times apart within one microsecond.
  static final String NANOS = "_nanos";

  /// The values of a tag and of a field that have the same path. Each gets a column.
  public record TagAndField(Object tag, Object field) {}

  /// Creates a reading without tags.
  public Reading(String table, Instant time, Map<String, Object> fields) {
    this(table, time, fields, Set.of());
  }

  /// Returns a copy with another tag.
  public Reading withTag(String path, Object value) {
    Map<String, Object> more = new LinkedHashMap<>(fields);
    more.putIfAbsent(path, value);
    Set<String> keys = new HashSet<>(tags);
    keys.add(path);
    return new Reading(table, time, more, keys);
  }
}
