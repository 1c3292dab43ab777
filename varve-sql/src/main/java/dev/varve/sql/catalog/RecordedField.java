package dev.varve.sql.catalog;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The field of a message that a column of a time series stores. It is kept as options of the
/// column, so it follows a rename, a dump and a sync.
///
/// @param path a JSON Pointer, a key of the line protocol, or the name of one of Varve's own fields
/// @param kind the only type of value that the column receives, or empty for any that it can hold
/// @param channels the definitions to which templates in this column refer, by their id in
///   hexadecimal
public record RecordedField(String path, String kind, Map<String, String> channels) {
  /// The most characters of a column's channels together.
  public static final int CHANNEL_CHARS_MAX = 4 << 20;

  private static final String CHANNEL = "channel_";

  /// Creates a field without channels.
  public RecordedField(String path, String kind) {
    this(path, kind, Map.of());
  }

  /// Returns what a column records, or null.
  public static @Nullable RecordedField of(Table table, Column column) {
    return table.series() == null ? null : table.series().fields().get(column.slot());
  }

  /// Returns a field after `SET`, or after `RESET` if the value is null.
  public static @Nullable RecordedField with(
      @Nullable RecordedField old, String option, @Nullable String value) {
    if (option.equals("field")) {
      return value == null
          ? null
          : old == null
              ? new RecordedField(value, "")
              : new RecordedField(value, old.kind, old.channels);
    }
    if (old == null) {
      if (value == null) {
        return null;
      }
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "the option " + option + " must follow the option field");
    }
    if (option.equals("kind")) {
      return new RecordedField(old.path, value == null ? "" : value, old.channels);
    }
    if (value != null && !old.canAdd(value)) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "the channels of a table may have at most 4 MiB");
    }
    Map<String, String> channels = new TreeMap<>(old.channels);
    channels.compute(option.substring(CHANNEL.length()), (_, _) -> value);
    return new RecordedField(old.path, old.kind, channels);
  }

  /// Returns whether another channel stays within the limit.
  public boolean canAdd(String channel) {
    return channels.values().stream().mapToLong(String::length).sum() + channel.length()
        <= CHANNEL_CHARS_MAX;
  }

  private Map<String, String> options() {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("field", path);
    if (!kind.isEmpty()) {
      options.put("kind", kind);
    }
    channels.forEach((id, text) -> options.put(CHANNEL + id, text));
    return options;
  }

  /// Returns the options as SQL. `pg_dump` copies them from `attoptions` without quoting them.
  public List<String> assignments() {
    return options().entrySet().stream()
        .map(each -> each.getKey() + "='" + each.getValue().replace("'", "''") + "'")
        .toList();
  }

  /// Returns the action of `ALTER TABLE` that gives a column these options.
  public String action(String column) {
    return "ALTER COLUMN "
        + Names.quote(column)
        + " SET ("
        + String.join(", ", assignments())
        + ")";
  }

  void write(TaggedRecord.Writer out) {
    out.text(2, path)
        .text(3, kind)
        .records(
            4, channels.entrySet(), (o, each) -> o.text(1, each.getKey()).text(2, each.getValue()));
  }

  static RecordedField read(TaggedRecord.Reader in) {
    return new RecordedField(
        in.text(2),
        in.text(3),
        EntryCodec.map(in.records(4, each -> Map.entry(each.text(1), each.text(2)))));
  }
}
