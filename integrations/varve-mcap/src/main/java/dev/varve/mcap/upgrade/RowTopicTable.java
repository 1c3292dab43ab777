package dev.varve.mcap.upgrade;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.mcap.file.McapRecord;
import dev.varve.mcap.message.Decoder;
import dev.varve.mcap.message.Field;
import dev.varve.mcap.table.MessageColumns;
import dev.varve.mcap.table.Sql;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.ingest.ByteRange;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.ingest.FieldTypes;
import dev.varve.sql.ingest.LongArray;
import dev.varve.sql.ingest.Reading;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The table of a topic that release 0.3.0 or earlier has imported: a row table with JSON arrays.
///
/// It is not converted, because its key and column types are what the user's queries, views and
/// devices rely on. Imports continue it, and it gains a column for each new field.
public final class RowTopicTable {
  private static final String KEY = "ts, log_time, file_id, ordinal";
  private static final String PAYLOAD = "channel_id, sequence, publish_time, raw";

  /// The columns that have the names of their fields.
  private static final List<String> OWN_PATHS =
      List.of(Reading.LOG_TIME, "file_id", "ordinal", "sequence", "publish_time", Reading.RAW);

  /// A template of version 1 with `channel_id` as its channel, and one hole for `raw`.
  private static final String TEMPLATE =
      "decode('01' || lpad(to_hex(channel_id), 16, '0') || '000b4fe47aa70000', 'hex')";

  private final String name;
  private final Sql sql;
  private final String topic;
  private final Map<Field, String> columns = new LinkedHashMap<>();
  private String insert;

  private RowTopicTable(Sql sql, String topic, String name) {
    this.sql = sql;
    this.topic = topic;
    this.name = name;

    var table = sql.session().schema().table(name);
    for (Sql.Row row :
        sql.rows("SELECT column_name, path FROM mcap_columns WHERE topic = ?", topic)) {
      int column = table.columnIndex(row.text(0));
      if (column >= 0) {
        columns.put(new Field(row.text(1), table.columns().get(column).type()), row.text(0));
      } else {
        sql.update(
            "DELETE FROM mcap_columns WHERE topic = ? AND column_name = ?", topic, row.text(0));
      }
    }
    insert = insertStatement();
  }

  /// Returns whether the table of an imported topic has this form.
  public static boolean matches(@Nullable Table table) {
    return table != null && table.series() == null;
  }

  /// Opens a topic's table for an import, or returns null if it does not have this form.
  public static @Nullable RowTopicTable find(Sql sql, String topic, String name) {
    return matches(sql.session().schema().findTable(name))
        ? new RowTopicTable(sql, topic, name)
        : null;
  }

  /// Presents such a table as a time series would be, in which `raw` has each whole message.
  public static MessageColumns messageColumns(Sql sql, String topic) {
    Map<Long, Channel> channels = new LinkedHashMap<>();
    for (Sql.Row row :
        sql.rows(
            "SELECT id, encoding, schema_name, schema_encoding, schema_data, metadata FROM"
                + " mcap_channels WHERE topic = ? ORDER BY id",
            topic)) {
      channels.put(
          row.number(0),
          new Channel(
              topic,
              row.text(1),
              row.text(2),
              row.text(3),
              new String(row.bytes(4), ISO_8859_1),
              Channel.strings((Json) row.get(5))));
    }
    List<String> expressions = new ArrayList<>(OWN_PATHS);
    List<String> paths = new ArrayList<>(OWN_PATHS);
    expressions.add(TEMPLATE);
    paths.add(Reading.MESSAGE);
    return new MessageColumns(expressions, paths, channels, false);
  }

  /// Adds the missing columns, and returns false if the limit leaves some out.
  private boolean addColumns(Set<Field> fields) {
    for (Field field : fields) {
      if (!columns.containsKey(field)) {
        if (columns.size() >= Decoder.FIELDS_MAX) {
          return false;
        }
        var table = sql.session().schema().table(name);
        String column = Sql.freeName(field.path(), taken -> table.columnIndex(taken) >= 0);
        sql.update(
            "ALTER TABLE "
                + Names.quote(name)
                + " ADD COLUMN "
                + Names.quote(column)
                + " "
                + field.type());
        sql.update("INSERT INTO mcap_columns VALUES (?, ?, ?)", topic, column, field.path());
        columns.put(field, column);
        insert = insertStatement();
      }
    }
    return true;
  }

  private String insertStatement() {
    String decoded =
        columns.values().stream().map(c -> ", " + Names.quote(c)).collect(Collectors.joining());
    return "INSERT INTO %s (%s, %s%s) VALUES (?, ?, ?, ?, ?, ?, ?, ?%s) ON CONFLICT (%s) DO NOTHING"
        .formatted(Names.quote(name), KEY, PAYLOAD, decoded, ", ?".repeat(columns.size()), KEY);
  }

  /// Returns whether every field has a column.
  public boolean insert(
      Instant timestamp,
      long fileId,
      long ordinal,
      long channelId,
      McapRecord message,
      Map<Field, Object> decoded) {
    Map<Field, Object> fields = new LinkedHashMap<>();
    decoded.forEach((field, value) -> {
      Object stored =
          switch (value) {
            case ArrayValue array -> Casts.convert(array, SqlType.JSON);
            case LongArray array -> array.json().get();
            case ByteRange bytes -> StreamedBytes.whole(bytes);
            default -> value;
          };
      if (stored != null) {
        fields.put(new Field(field.path(), FieldTypes.of(stored)), stored);
      }
    });
    boolean fits = addColumns(fields.keySet());
    long time = message.number("log_time");
    List<@Nullable Object> values = new ArrayList<>();
    Collections.addAll(
        values,
        timestamp,
        time,
        fileId,
        ordinal,
        channelId,
        message.get("sequence"),
        message.get("publish_time"),
        message.get("data"));
    columns.keySet().forEach(field -> values.add(fields.get(field)));
    sql.update(insert, values.toArray());
    return fits && fields.size() == decoded.size();
  }
}
