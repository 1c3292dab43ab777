package dev.varve.mcap;

import dev.varve.kv.UsageException;
import dev.varve.mcap.file.McapRecord;
import dev.varve.mcap.table.Sql;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.RecordedField;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.Json;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The `mcap_` tables, which hold everything in a recording except its messages.
final class Catalog {
  private static final int FORMAT = 2;
  private static final String TABLES =
      """
      mcap_files (id BIGSERIAL PRIMARY KEY, name TEXT NOT NULL, profile TEXT NOT NULL DEFAULT '',
        finished BOOLEAN NOT NULL DEFAULT false, format INT NOT NULL, sha256 BYTEA NOT NULL UNIQUE);
      mcap_topics (topic TEXT PRIMARY KEY, table_name TEXT NOT NULL UNIQUE);
      mcap_columns (topic TEXT, column_name TEXT, path TEXT NOT NULL,
        PRIMARY KEY (topic, column_name));
      mcap_channels (id BIGSERIAL PRIMARY KEY, topic TEXT NOT NULL, encoding TEXT NOT NULL,
        metadata JSON NOT NULL, schema_name TEXT NOT NULL, schema_encoding TEXT NOT NULL,
        schema_data BYTEA NOT NULL, UNIQUE (topic, id));
      mcap_metadata (file_id BIGINT, ordinal BIGINT, name TEXT NOT NULL, metadata JSON NOT NULL,
        PRIMARY KEY (file_id, ordinal));
      mcap_attachments (file_id BIGINT, ordinal BIGINT, log_time BIGINT NOT NULL,
        create_time BIGINT NOT NULL, name TEXT NOT NULL, media_type TEXT NOT NULL,
        data BYTEA NOT NULL, PRIMARY KEY (file_id, ordinal)) WITH (engine = lsm)
      """;

  private final Sql sql;
  final long fileId;

  /// Whether an earlier import may have added some of the file's messages.
  final boolean repeated;

  /// Creates the tables if needed, and finds or adds the file.
  Catalog(Sql sql, String name, byte[] sha256) {
    this.sql = sql;
    for (String table : TABLES.split(";", -1)) {
      sql.update("CREATE TABLE IF NOT EXISTS " + table);
    }
    checkFormat(sql);
    repeated =
        sql.update(
                "INSERT INTO mcap_files (name, format, sha256) VALUES (?, 1, ?) ON CONFLICT DO"
                    + " NOTHING",
                name,
                sha256)
            == 0;
    fileId = sql.rows("SELECT id FROM mcap_files WHERE sha256 = ?", sha256).getFirst().number(0);
  }

  /// Raises the file's format before it uses a time series.
  void useSeries() {
    sql.update("UPDATE mcap_files SET format = ? WHERE id = ? AND format = 1", FORMAT, fileId);
  }

  static void checkFormat(Sql sql) {
    if (!sql.rows("SELECT id FROM mcap_files WHERE format > ?", FORMAT).isEmpty()) {
      throw new UsageException("a newer version of Varve imported these recordings; upgrade");
    }
  }

  void header(McapRecord header) {
    sql.update("UPDATE mcap_files SET profile = ? WHERE id = ?", header.text("profile"), fileId);
  }

  void finish() {
    sql.update("UPDATE mcap_files SET finished = true WHERE id = ?", fileId);
  }

  /// Returns the channel's id in the store. Identical channels share one, also across files.
  long channel(McapRecord channel, McapRecord schema) {
    Object[] values = {
      channel.get("topic"),
      channel.get("message_encoding"),
      metadataOf(channel),
      schema.get("name"),
      schema.get("encoding"),
      schema.get("data")
    };
    List<Sql.Row> found =
        sql.rows(
            "SELECT id FROM mcap_channels WHERE topic = ? AND encoding = ? AND metadata = ? AND"
                + " schema_name = ? AND schema_encoding = ? AND schema_data = ?",
            values);
    if (found.isEmpty()) {
      found =
          sql.rows(
              "INSERT INTO mcap_channels (topic, encoding, metadata, schema_name, schema_encoding,"
                  + " schema_data) VALUES (?, ?, ?, ?, ?, ?) RETURNING id",
              values);
    }
    return found.getFirst().number(0);
  }

  /// Returns the table name of a topic. A new topic never gets the name of an existing table.
  String tableOf(String topic) {
    List<Sql.Row> found = sql.rows("SELECT table_name FROM mcap_topics WHERE topic = ?", topic);
    if (!found.isEmpty()) {
      return found.getFirst().text(0);
    }
    String name = Sql.freeName(topic, this::isTaken);
    sql.update("INSERT INTO mcap_topics VALUES (?, ?)", topic, name);
    return name;
  }

  /// Lists the decoded columns of a topic's time series in `mcap_columns`.
  void columns(String topic, Table table) {
    sql.update("DELETE FROM mcap_columns WHERE topic = ?", topic);
    for (Column column : table.columns()) {
      RecordedField field = RecordedField.of(table, column);
      if (field != null && (field.path().isEmpty() || field.path().startsWith("/"))) {
        sql.update("INSERT INTO mcap_columns VALUES (?, ?, ?)", topic, column.name(), field.path());
      }
    }
  }

  private boolean isTaken(String name) {
    return sql.hasTable(name)
        || sql.session().schema().findView(name) != null
        || sql.session().schema().findIndexOwner(name) != null
        || !sql.rows("SELECT 1 FROM mcap_topics WHERE table_name = ?", name).isEmpty();
  }

  void metadata(long ordinal, McapRecord record) {
    sql.update(
        "INSERT INTO mcap_metadata VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING",
        fileId,
        ordinal,
        record.get("name"),
        metadataOf(record));
  }

  void attachment(long ordinal, McapRecord record) {
    sql.update(
        "INSERT INTO mcap_attachments VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
        fileId,
        ordinal,
        record.get("log_time"),
        record.get("create_time"),
        record.get("name"),
        record.get("media_type"),
        record.get("data"));
  }

  static Json metadataOf(McapRecord record) {
    Map<?, ?> entries = (Map<?, ?>) record.get("metadata");
    return new Json(
        entries.entrySet().stream()
            .map(e -> Json.of(e.getKey()) + ":" + Json.of(e.getValue()))
            .collect(Collectors.joining(",", "{", "}")));
  }
}
