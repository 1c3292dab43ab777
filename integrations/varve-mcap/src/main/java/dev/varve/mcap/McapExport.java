package dev.varve.mcap;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.ProgressListener;
import dev.varve.kv.UsageException;
import dev.varve.mcap.MessageTable.Message;
import dev.varve.mcap.file.ChunkCompression;
import dev.varve.mcap.file.McapWriter;
import dev.varve.mcap.table.Sql;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.type.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes recorded and imported messages to an MCAP file, from one snapshot and in order of time.
public final class McapExport {
  private static final long PAGE_BYTES_MIN = 16 << 10;

  /// Selects messages. A range also gets the last earlier message of each latched topic.
  ///
  /// @param start the first time included
  /// @param end the first time excluded
  /// @param topics topic or table names; empty for all
  /// @param devices on a base, the devices; empty for all
  /// @param pinned whether only pinned ranges are exported
  /// @param query exports only the times of its rows: their first timestamp, and on a base their
  ///   device column
  /// @param before extends each pin and match into the past
  /// @param after extends it into the future
  /// @param partial whether to leave out the messages that cannot be exported, instead of failing
  public record Selection(
      Instant start,
      Instant end,
      Set<String> topics,
      Set<String> devices,
      boolean pinned,
      @Nullable String query,
      Duration before,
      Duration after,
      boolean partial) {
    /// Selects every message.
    public static final Selection ALL = of(Instant.MIN, Instant.MAX, Set.of());

    /// Rejects an empty time range.
    public Selection {
      if (!start.isBefore(end)) {
        throw new UsageException("the start " + start + " must be before the end " + end);
      }
      if (before.isNegative() || after.isNegative()) {
        throw new UsageException("the time before and after a match cannot be negative");
      }
      topics = Set.copyOf(topics);
      devices = Set.copyOf(devices);
    }

    /// Selects one range of all devices.
    public static Selection of(Instant start, Instant end, Set<String> topics) {
      return new Selection(
          start, end, topics, Set.of(), false, null, Duration.ZERO, Duration.ZERO, false);
    }

    /// Returns a copy with the given [#partial].
    public Selection withPartial(boolean value) {
      return new Selection(start, end, topics, devices, pinned, query, before, after, value);
    }
  }

  /// The outcome of an export.
  ///
  /// @param missingTables selected tables that were dropped or renamed after the import
  /// @param skipped the rows whose messages cannot be rebuilt, by table
  /// @param omitted why tables with messages were left out, by table
  /// @param otherTables the tables that are no recordings, if all topics were selected
  public record Report(
      long messages,
      List<String> missingTables,
      Map<String, Long> skipped,
      Map<String, String> omitted,
      List<String> otherTables) {}

  private record Head(Message bound, MessageCursor cursor) {}

  private final Sql sql;
  private final Selection selection;
  private final Clip clip;
  private final Map<String, String> missing = new TreeMap<>();
  private final List<MessageTable> tables;
  private final OmittedTables omitted;
  private final Set<String> devices = new TreeSet<>();
  private final McapWriter writer;
  private final Map<Channel, Integer> channels = new HashMap<>();
  private final Map<String, Long> skipped = new TreeMap<>();
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(Comparator.comparing(Head::bound, Message.ORDER));

  private McapExport(Sql sql, Selection selection, ChunkCompression compression, OutputStream out)
      throws IOException {
    this.sql = sql;
    this.selection = selection;
    boolean imported = sql.mayRead("mcap_files");
    if (imported) {
      Catalog.checkFormat(sql);
    }
    tables = MessageTable.all(sql, missing);
    omitted =
        selection.topics().isEmpty() ? OmittedTables.besides(tables, sql) : OmittedTables.NONE;
    if (!omitted.recordings().isEmpty() && !selection.partial()) {
      throw incomplete(
          omitted.recordings().entrySet().stream()
              .map(each -> "the table " + each.getKey() + ", because " + each.getValue())
              .collect(Collectors.joining(", and ")));
    }
    if (tables.isEmpty() && !imported) {
      throw new UsageException(
          "the store has no recording; record one, or import an MCAP file or a ROS bag first");
    }
    clip = new Clip(sql, selection);
    chooseTables();
    chooseDevices();
    writer = new McapWriter(out, profile(imported), compression);
  }

  private static UsageException incomplete(String what) {
    return new UsageException(
        "the export would leave out "
            + what
            + "; select other messages with --topic or --start, or accept that with --partial"
            + " (Selection.withPartial)");
  }

  /// Writes a complete file with LZ4 chunks to the stream, and leaves the stream open.
  ///
  /// @throws UsageException if the store has no recording, a selected topic is unknown, or selected
  ///   messages cannot be exported
  public static Report run(
      Database database, Selection selection, OutputStream out, ProgressListener listener)
      throws IOException {
    return run(database, selection, ChunkCompression.LZ4, out, listener);
  }

  /// Likewise writes a file with the given compression.
  public static Report run(
      Database database,
      Selection selection,
      ChunkCompression compression,
      OutputStream out,
      ProgressListener listener)
      throws IOException {
    try (Session session = ToolSession.open(database)) {
      return runIn(session, selection, compression, out, listener);
    }
  }

  /// Likewise exports the tables that a session's user may read. No transaction may be open.
  public static Report runIn(
      Session session,
      Selection selection,
      ChunkCompression compression,
      OutputStream out,
      ProgressListener listener)
      throws IOException {
    if (session.inTransaction()) {
      throw new UsageException("an export cannot run inside a transaction");
    }
    Sql sql = new Sql(session);
    sql.update("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
    try {
      McapExport job = new McapExport(sql, selection, compression, out);
      job.open();
      long messages = job.writeMessages(new Ticker(listener, "exporting", "messages", -1));
      job.writeMetadataAndAttachments();
      job.writer.finish();
      return new Report(
          messages,
          List.copyOf(job.missing.values()),
          job.skipped,
          job.omitted.recordings(),
          job.omitted.others());
    } finally {
      if (!session.isClosed()) {
        session.rollback();
      }
    }
  }

  private void chooseTables() {
    Set<String> wanted = selection.topics();
    Set<MessageTable> chosen = new HashSet<>();
    for (String name : wanted) {
      List<MessageTable> found =
          tables.stream().filter(table -> table.name.equals(name) || table.hasTopic(name)).toList();
      if (found.isEmpty() && !missing.containsKey(name) && !missing.containsValue(name)) {
        throw new UsageException(
            "there is no topic '" + name + "'; give a topic or the name of its table");
      }
      chosen.addAll(found);
    }
    if (!wanted.isEmpty()) {
      tables.retainAll(chosen);
      missing
          .entrySet()
          .removeIf(each -> !wanted.contains(each.getKey()) && !wanted.contains(each.getValue()));
    }
  }

  private void chooseDevices() {
    List<Clip.Window> all = clip.of(null);
    for (MessageTable table : tables) {
      if (table.hasDevices && !all.isEmpty()) {
        devices.addAll(table.devices(all.getFirst().first(), all.getLast().last()));
      }
    }
    if (!selection.devices().isEmpty()) {
      for (String device : selection.devices()) {
        if (!devices.contains(device)) {
          throw new UsageException("the selected time has no message of a device '" + device + "'");
        }
      }
      devices.retainAll(selection.devices());
      tables.removeIf(table -> !table.hasDevices);
    }
    devices.removeIf(device -> clip.of(device).isEmpty());
  }

  private String profile(boolean imported) {
    if (imported && tables.stream().allMatch(MessageTable::isImported)) {
      List<Sql.Row> profiles = sql.rows("SELECT DISTINCT profile FROM mcap_files");
      return profiles.size() == 1 ? profiles.getFirst().text(0) : "";
    }
    Set<String> encodings =
        tables.stream()
            .flatMap(table -> table.channels.values().stream())
            .map(Channel::encoding)
            .collect(Collectors.toSet());
    return encodings.equals(Set.of("cdr"))
        ? "ros2"
        : encodings.equals(Set.of("ros1")) ? "ros1" : "";
  }

  private boolean isWanted(MessageTable table, Channel channel) {
    Set<String> wanted = selection.topics();
    return wanted.isEmpty() || wanted.contains(table.name) || wanted.contains(channel.topic());
  }

  private void open() throws IOException {
    long pageBytes =
        Math.max(
            PAGE_BYTES_MIN,
            4 * sql.workingBytes() / Math.max(1, tables.size()) / Math.max(1, devices.size()));
    for (String device : devices) {
      List<Clip.Window> windows = clip.of(device);
      tables.stream()
          .filter(table -> table.hasDevices)
          .forEach(table -> queue(new MessageCursor(table, device, windows, pageBytes)));
    }
    List<Clip.Window> windows = clip.of(null);
    for (MessageTable table : tables) {
      if (!table.hasDevices) {
        queue(new MessageCursor(table, null, windows, pageBytes));
        for (Channel channel : table.channels.values()) {
          if (table.isImported() && isWanted(table, channel)) {
            var _ = id(channel);
          }
        }
      }
    }
  }

  private void queue(MessageCursor cursor) {
    Message bound = cursor.bound();
    if (bound != null) {
      heads.add(new Head(bound, cursor));
    }
  }

  private int id(Channel channel) throws IOException {
    Integer id = channels.get(channel);
    if (id == null) {
      int schema =
          channel.schemaName().isEmpty() && channel.schemaEncoding().isEmpty()
              ? 0
              : writer.schema(
                  channel.schemaName(),
                  channel.schemaEncoding(),
                  channel.schema().getBytes(ISO_8859_1));
      id = writer.channel(schema, channel.topic(), channel.encoding(), channel.metadata());
      channels.put(channel, id);
    }
    return id;
  }

  private long writeMessages(Ticker ticker) throws IOException {
    long messages = 0;
    for (Head head; (head = heads.poll()) != null; queue(head.cursor)) {
      Message message = head.cursor.take();
      messages += message != null && write(head.cursor, message) ? 1 : 0;
      ticker.tick(messages);
    }
    return messages;
  }

  private boolean write(MessageCursor from, Message message) throws IOException {
    Channel channel = message.channel();
    byte[] data = message.data();
    if (channel != null && !isWanted(from.table, channel)) {
      return false;
    }
    if (channel == null || data == null) {
      if (!selection.partial()) {
        throw incomplete(
            "a row of "
                + from.table.name
                + " at "
                + Instant.EPOCH.plusNanos(message.time())
                + ", which was recorded without its message or whose values were changed or"
                + " dropped");
      }
      skipped.merge(from.table.name, 1L, Long::sum);
      return false;
    }
    if (from.device != null && devices.size() > 1) {
      String topic = channel.topic();
      channel =
          channel.withTopic(
              topic.startsWith("/") ? "/" + from.device + topic : from.device + "/" + topic);
    }
    writer.message(id(channel), message.sequence(), message.logTime(), message.publishTime(), data);
    return true;
  }

  private void writeMetadataAndAttachments() throws IOException {
    if (!sql.mayRead("mcap_metadata")
        || !sql.mayRead("mcap_attachments")
        || !selection.devices().isEmpty()) {
      return;
    }
    // The record of rosbag2 states the counts and times of the original file.
    for (Sql.Row row :
        sql.rows("SELECT name, metadata FROM mcap_metadata WHERE name <> 'rosbag2'")) {
      writer.metadata(row.text(0), Channel.strings((Json) row.get(1)));
    }
    List<Clip.Window> windows = clip.of(null);
    for (Sql.Row key : sql.rows("SELECT file_id, ordinal, log_time FROM mcap_attachments")) {
      if (windows.stream()
          .anyMatch(each -> each.first() <= key.number(2) && key.number(2) <= each.last())) {
        Sql.Row row =
            sql.rows(
                    "SELECT log_time, create_time, name, media_type, data FROM mcap_attachments"
                        + " WHERE file_id = ? AND ordinal = ?",
                    key.get(0),
                    key.get(1))
                .getFirst();
        writer.attachment(row.number(0), row.number(1), row.text(2), row.text(3), row.bytes(4));
      }
    }
  }
}
