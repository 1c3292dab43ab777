package dev.varve.mcap;

import dev.varve.mcap.file.Compressed;
import dev.varve.mcap.file.McapRecord;
import dev.varve.mcap.file.RecordKind;
import dev.varve.mcap.message.DecodeException;
import dev.varve.mcap.message.Decoder;
import dev.varve.mcap.message.Field;
import dev.varve.mcap.table.Sql;
import dev.varve.mcap.upgrade.RowTopicTable;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.ingest.Cutter;
import dev.varve.sql.ingest.LongArray;
import dev.varve.sql.ingest.Origin;
import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.SeriesWriter;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Turns the messages of one file into rows, and commits them in batches.
final class ImportedRows {
  private static final int BATCH_MESSAGES = 10_000;
  private static final int FIELD_BYTES = 64;
  private static final String TOO_WIDE =
      "the topic has more than " + Decoder.FIELDS_MAX + " different fields";

  /// A topic's table and counters.
  static final class Target {
    final String table;

    /// Null for a time series.
    final @Nullable RowTopicTable rowTable;

    long messages;
    long added;
    long undecoded;
    String reason = "";

    Target(String table, @Nullable RowTopicTable rowTable) {
      this.table = table;
      this.rowTable = rowTable;
    }

    void undecoded(String why) {
      if (undecoded++ == 0) {
        reason = why.substring(0, Math.min(why.length(), 200));
      }
    }
  }

  /// A channel of the file.
  ///
  /// @param id that in `mcap_channels`
  record Source(long id, Channel.Stored channel, boolean isCdr, Decoder decoder, Target target) {}

  /// By topic.
  final Map<String, Target> targets = new TreeMap<>();

  /// Whether the tables may have some of the messages already.
  boolean repeated;

  private final Sql sql;
  private final Catalog catalog;
  private final boolean compact;
  private final SeriesWriter writer;
  private final long batchBytes;
  private final List<Reading> readings = new ArrayList<>();
  private final List<Runnable> rowInserts = new ArrayList<>();
  private long bytes;

  ImportedRows(Sql sql, Catalog catalog, boolean compact) {
    this.sql = sql;
    this.catalog = catalog;
    this.compact = compact;
    repeated = catalog.repeated;
    writer = new SeriesWriter(sql.session(), Origin.IMPORT, "", Cancellation::never);
    batchBytes = sql.workingBytes();
  }

  /// Gives a channel its table, which exists even if it has no messages.
  Source open(long id, Channel channel, Decoder decoder) {
    Target target = targets.computeIfAbsent(channel.topic(), this::target);
    Source source =
        new Source(id, channel.stored(), channel.encoding().equals("cdr"), decoder, target);
    if (target.rowTable == null) {
      catalog.useSeries();
      Map<String, Object> fields =
          ownFields(
              id, 0, new McapRecord(RecordKind.MESSAGE, List.of(0L, 0L, 0L, 0L, new byte[0])));
      Cutter.addWhole(ByteBuffer.allocate(0), source.channel, fields);
      writer.create(new Reading(target.table, Instant.EPOCH, fields));
    }
    return source;
  }

  private Target target(String topic) {
    String name = catalog.tableOf(topic);
    return new Target(name, RowTopicTable.find(sql, topic, name));
  }

  private Map<String, Object> ownFields(long channel, long ordinal, McapRecord message) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put(Reading.LOG_TIME, message.get("log_time"));
    fields.put("file_id", catalog.fileId);
    fields.put("ordinal", ordinal);
    fields.put("channel_id", channel);
    fields.put("sequence", message.get("sequence"));
    fields.put("publish_time", message.get("publish_time"));
    return fields;
  }

  void add(Source source, long ordinal, McapRecord recorded) {
    source.target.messages++;
    McapRecord message = recorded;
    try {
      if (source.isCdr && Compressed.isZstd(recorded.bytes("data"))) {
        List<Object> values = new ArrayList<>(recorded.values());
        values.set(values.size() - 1, Compressed.message(recorded.bytes("data")));
        message = new McapRecord(RecordKind.MESSAGE, values);
      }
      Cutter holes =
          new Cutter(ByteBuffer.wrap(message.bytes("data")), compact ? source.channel : null);
      add(source, ordinal, message, source.decoder.decode(holes), compact ? holes : null);
    } catch (DecodeException | IOException e) {
      source.target.undecoded(String.valueOf(e.getMessage()));
      add(source, ordinal, message, Map.of(), null);
    }
    if (bytes >= batchBytes || readings.size() + rowInserts.size() >= BATCH_MESSAGES) {
      commit();
    }
  }

  private void add(
      Source source,
      long ordinal,
      McapRecord message,
      Map<Field, Object> decoded,
      @Nullable Cutter holes) {
    Target target = source.target;
    Instant time = Clip.timestamp(message.number("log_time"));
    if (repeated
        && !sql.rows(
                "SELECT 1 FROM "
                    + Names.quote(target.table)
                    + " WHERE ts = ? AND log_time = ? AND file_id = ? AND ordinal = ?",
                time,
                message.get("log_time"),
                catalog.fileId,
                ordinal)
            .isEmpty()) {
      return;
    }
    target.added++;
    bytes += 2L * message.bytes("data").length + FIELD_BYTES * (decoded.size() + 8L);
    RowTopicTable rowTable = target.rowTable;
    if (rowTable != null) {
      rowInserts.add(() -> {
        if (!rowTable.insert(time, catalog.fileId, ordinal, source.id, message, decoded)) {
          target.undecoded(TOO_WIDE);
        }
      });
      return;
    }
    Map<String, Object> fields = ownFields(source.id, ordinal, message);
    decoded.forEach((field, value) ->
        fields.put(
            field.path(),
            !compact && value instanceof LongArray array
                ? Objects.requireNonNullElse(array.json().get(), value)
                : value));
    if (holes == null) {
      Cutter.addWhole(ByteBuffer.wrap(message.bytes("data")), source.channel, fields);
    } else {
      holes.addTo(fields);
    }
    readings.add(new Reading(target.table, time, fields));
  }

  void commit() {
    sql.session().atomically(() -> rowInserts.forEach(Runnable::run));
    SeriesWriter.Outcome outcome = writer.write(readings);
    if (outcome.reason() != null) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "cannot import %d messages; %s".formatted(outcome.rejected(), outcome.reason()));
    }
    for (Reading reading : outcome.partial()) {
      targets.values().stream()
          .filter(each -> each.table.equals(reading.table()))
          .forEach(each -> each.undecoded(TOO_WIDE));
    }
    rowInserts.clear();
    readings.clear();
    bytes = 0;
  }
}
