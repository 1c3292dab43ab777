package dev.varve.mcap;

import dev.varve.kv.ProgressListener;
import dev.varve.kv.UsageException;
import dev.varve.mcap.file.McapWriter;
import dev.varve.mcap.message.JsonDecoder;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Names;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Writes imported messages to an MCAP file, from one snapshot and in order of log time.
public final class McapExport {
  /// Selects messages by log time and topic.
  ///
  /// @param start the first time included
  /// @param end the first time excluded
  /// @param topics topic or table names; empty for all
  public record Selection(Instant start, Instant end, Set<String> topics) {
    /// Selects every message.
    public static final Selection ALL = new Selection(Instant.MIN, Instant.MAX, Set.of());

    /// Rejects an empty time range.
    public Selection {
      if (!start.isBefore(end)) {
        throw new UsageException("the start " + start + " must be before the end " + end);
      }
      topics = Set.copyOf(topics);
    }
  }

  /// The outcome of an export.
  ///
  /// @param missingTables selected tables that were dropped or renamed after the import
  public record Report(long messages, List<String> missingTables) {}

  /// The next key of a table. Payloads are read one at a time, so that memory stays small.
  private record Head(Sql.Row key, SqlResult rest, String lookup) {}

  private final Sql sql;
  private final McapWriter writer;
  private final long first;
  private final long last;
  private final Map<Long, Integer> channels = new HashMap<>();
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(
          Comparator.<Head>comparingLong(head -> head.key().number(1))
              .thenComparingLong(head -> head.key().number(2))
              .thenComparingLong(head -> head.key().number(3)));

  private McapExport(Sql sql, Selection selection, OutputStream out) throws IOException {
    this.sql = sql;
    List<Sql.Row> profiles = sql.rows("SELECT DISTINCT profile FROM mcap_files");
    writer = new McapWriter(out, profiles.size() == 1 ? profiles.getFirst().text(0) : "");
    first = nanos(selection.start());
    last = nanos(selection.end().minusNanos(1));
  }

  /// Writes a complete file to the stream, and leaves the stream open.
  ///
  /// @throws UsageException if the store has no recording, or a selected topic is unknown
  public static Report run(
      Database database, Selection selection, OutputStream out, ProgressListener listener)
      throws IOException {
    try (Session session = database.session()) {
      Sql sql = new Sql(session);
      sql.update("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
      Catalog.checkFormat(sql);
      Map<String, String> tables = tables(sql, selection.topics());
      McapExport job = new McapExport(sql, selection, out);
      List<String> missing = new ArrayList<>();
      for (var topic : tables.entrySet()) {
        if (sql.hasTable(topic.getValue())) {
          job.open(topic.getKey(), Names.quote(topic.getValue()));
        } else {
          missing.add(topic.getValue());
        }
      }
      long messages = job.writeMessages(new Ticker(listener, "exporting", "messages", -1));
      job.writeMetadataAndAttachments();
      job.writer.finish();
      return new Report(messages, List.copyOf(missing));
    }
  }

  private static long nanos(Instant time) {
    return TimeUnit.NANOSECONDS.convert(Duration.ofSeconds(time.getEpochSecond(), time.getNano()));
  }

  private static Map<String, String> tables(Sql sql, Set<String> wanted) {
    Map<String, String> tables = new TreeMap<>();
    sql.rows("SELECT topic, table_name FROM mcap_topics")
        .forEach(row -> tables.put(row.text(0), row.text(1)));
    for (String name : wanted) {
      if (!tables.containsKey(name) && !tables.containsValue(name)) {
        throw new UsageException(
            "there is no topic '" + name + "'; the table mcap_topics lists them");
      }
    }
    if (!wanted.isEmpty()) {
      tables
          .entrySet()
          .removeIf(t -> !wanted.contains(t.getKey()) && !wanted.contains(t.getValue()));
    }
    return tables;
  }

  private void open(String topic, String table) throws IOException {
    for (Sql.Row row :
        sql.rows(
            "SELECT id, encoding, metadata, schema_name, schema_encoding, schema_data FROM"
                + " mcap_channels WHERE topic = ? ORDER BY id",
            topic)) {
      int schema =
          row.text(3).isEmpty() && row.text(4).isEmpty()
              ? 0
              : writer.schema(row.text(3), row.text(4), row.bytes(5));
      channels.put(
          row.number(0),
          writer.channel(schema, topic, row.text(1), JsonDecoder.strings((Json) row.get(2))));
    }
    String keys =
        "SELECT %s FROM %s WHERE ts BETWEEN ? AND ? AND log_time BETWEEN ? AND ? ORDER BY %s"
            .formatted(TopicTable.KEY, table, TopicTable.KEY);
    String lookup =
        "SELECT %s FROM %s WHERE ts = ? AND log_time = ? AND file_id = ? AND ordinal = ?"
            .formatted(TopicTable.PAYLOAD, table);
    advance(
        sql.session()
            .execute(keys, TopicTable.timestamp(first), TopicTable.timestamp(last), first, last),
        lookup);
  }

  private void advance(SqlResult keys, String lookup) {
    Object[] key = keys.next();
    if (key != null) {
      heads.add(new Head(new Sql.Row(Arrays.asList(key)), keys, lookup));
    }
  }

  private long writeMessages(Ticker ticker) throws IOException {
    long messages = 0;
    for (Head head; (head = heads.poll()) != null; ) {
      Sql.Row row = sql.rows(head.lookup(), head.key().values().toArray()).getFirst();
      Integer channel = channels.get(row.number(0));
      if (channel == null) {
        throw new UsageException(
            "channel_id " + row.number(0) + " of a message is missing from mcap_channels");
      }
      writer.message(channel, row.number(1), head.key().number(1), row.number(2), row.bytes(3));
      advance(head.rest(), head.lookup());
      ticker.tick(++messages);
    }
    return messages;
  }

  private void writeMetadataAndAttachments() throws IOException {
    // The record of rosbag2 states the counts and times of the original file.
    for (Sql.Row row :
        sql.rows("SELECT name, metadata FROM mcap_metadata WHERE name <> 'rosbag2'")) {
      writer.metadata(row.text(0), JsonDecoder.strings((Json) row.get(1)));
    }
    for (Sql.Row key :
        sql.rows(
            "SELECT file_id, ordinal FROM mcap_attachments WHERE log_time BETWEEN ? AND ?",
            first,
            last)) {
      Sql.Row row =
          sql.rows(
                  "SELECT log_time, create_time, name, media_type, data FROM mcap_attachments WHERE"
                      + " file_id = ? AND ordinal = ?",
                  key.get(0),
                  key.get(1))
              .getFirst();
      writer.attachment(row.number(0), row.number(1), row.text(2), row.text(3), row.bytes(4));
    }
  }
}
