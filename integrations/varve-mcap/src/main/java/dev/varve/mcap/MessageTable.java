package dev.varve.mcap;

import static java.util.Objects.requireNonNull;

import dev.varve.mcap.table.MessageColumns;
import dev.varve.mcap.table.Sql;
import dev.varve.mcap.upgrade.RowTopicTable;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.Template;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A table whose rows are messages: recorded, imported, or synced from devices.
final class MessageTable {
  /// A row as a message.
  ///
  /// @param tick the row's time, in the unit of its column
  /// @param time the same in nanoseconds, as exactly as it is known
  /// @param channel null, like `data`, if the message cannot be rebuilt
  @SuppressWarnings("ArrayRecordComponent")
  record Message(
      long tick,
      long time,
      long file,
      long ordinal,
      long logTime,
      long publishTime,
      long sequence,
      @Nullable Channel channel,
      byte @Nullable [] data) {
    static final Comparator<Message> ORDER =
        Comparator.comparingLong(Message::time)
            .thenComparingLong(Message::file)
            .thenComparingLong(Message::ordinal);

    /// Returns a copy that is logged at another time, ahead of the other messages of that time.
    Message at(long start) {
      return new Message(
          tick, start, Long.MIN_VALUE, ordinal, start, publishTime, sequence, channel, data);
    }
  }

  final int id;
  final String name;

  /// By the id in templates.
  final Map<Long, Channel> channels;

  final boolean hasDevices;

  private final Sql sql;
  private final String qualified;
  private final Column time;

  /// The columns that are read after the time. `paths` and `hashes` have the same order.
  private final List<String> columns;

  private final List<String> paths;
  private final int[] hashes;
  private final Map<String, Integer> ownHashes = new HashMap<>();

  private MessageTable(Sql sql, Table table, MessageColumns fields) {
    this.sql = sql;
    id = table.id();
    name = table.name();
    qualified = qualified(sql.session().schema(), table);
    time = table.columns().get(Math.max(0, table.timeColumn()));
    columns = fields.expressions();
    paths = fields.paths();
    channels = fields.channels();
    hasDevices = fields.hasDevices();
    hashes = paths.stream().mapToInt(Template::hash).toArray();
  }

  static String qualified(Schema schema, Table table) {
    return Names.quote(schema.schemaName(table)) + "." + Names.quote(table.name());
  }

  static boolean hasChannels(Table table) {
    return table.series() != null
        && table.series().fields().values().stream().anyMatch(field -> !field.channels().isEmpty());
  }

  /// Returns the tables that the user may read, and adds to `missing` the imported ones that are
  /// gone, by topic.
  static List<MessageTable> all(Sql sql, Map<String, String> missing) {
    Schema schema = sql.session().schema();
    List<MessageTable> tables = new ArrayList<>();
    Set<String> topics = new HashSet<>();
    for (Table table : schema.tables()) {
      if (hasChannels(table) && sql.mayRead(schema.entry(table.id()))) {
        tables.add(new MessageTable(sql, table, MessageColumns.of(table)));
        tables.getLast().channels.values().forEach(channel -> topics.add(channel.topic()));
      }
    }
    for (Sql.Row row :
        sql.mayRead("mcap_topics")
            ? sql.rows("SELECT topic, table_name FROM mcap_topics")
            : List.<Sql.Row>of()) {
      Table table = schema.findTable(row.text(1));
      if (table == null && !topics.contains(row.text(0))) {
        missing.put(row.text(0), row.text(1));
      } else if (table != null
          && RowTopicTable.matches(table)
          && sql.mayRead(schema.entry(table.id()))) {
        tables.add(new MessageTable(sql, table, RowTopicTable.messageColumns(sql, row.text(0))));
      }
    }
    tables.sort(Comparator.comparing(table -> table.qualified));
    return tables;
  }

  boolean isImported() {
    return !paths.contains(Reading.TOPIC);
  }

  boolean hasTopic(String topic) {
    Set<String> named = channels.values().stream().map(Channel::topic).collect(Collectors.toSet());
    return named.contains(topic)
        || (named.contains("")
            && !isImported()
            && !sql.rows(
                    "SELECT 1 FROM %s WHERE %s = ? LIMIT 1"
                        .formatted(qualified, column(Reading.TOPIC)),
                    topic)
                .isEmpty());
  }

  private String column(String path) {
    return columns.get(paths.indexOf(path));
  }

  long tick(long nanos) {
    return time.type().isInteger() ? nanos : Math.floorDiv(nanos, 1000);
  }

  long nanos(long tick) {
    return time.type().isInteger() ? tick : TimeUnit.MICROSECONDS.toNanos(tick);
  }

  /// Returns the devices with rows in a range of nanoseconds.
  List<String> devices(long first, long last) {
    try (SqlResult rows = select("DISTINCT device", null, tick(first), tick(last), "")) {
      return rows.toList().stream().map(row -> String.valueOf(row.getFirst())).toList();
    }
  }

  private SqlResult select(
      String list, @Nullable String device, long from, long to, String rest, Object... more) {
    List<Object> values =
        new ArrayList<>(
            List.of(SeriesTimes.value(from, time.type()), SeriesTimes.value(to, time.type())));
    if (device != null) {
      values.add(device);
    }
    Collections.addAll(values, more);
    return sql.session()
        .execute(
            "SELECT %s FROM %s WHERE %s BETWEEN ? AND ?%s %s"
                .formatted(
                    list,
                    qualified,
                    Names.quote(time.name()),
                    (device == null ? "" : " AND device = ?") + withoutSamples(),
                    rest),
            values.toArray());
  }

  /// A row with an empty template has further samples of another row's message.
  private String withoutSamples() {
    return channels.values().stream().anyMatch(each -> each.encoding().equals(Channel.SPARKPLUG))
        ? " AND " + column(Reading.MESSAGE) + " IS DISTINCT FROM ''::bytea"
        : "";
  }

  /// Returns the tick of the first row in a range, or null.
  @Nullable Long firstTick(@Nullable String device, long from, long to) {
    try (SqlResult rows =
        select(Names.quote(time.name()), device, from, to, "ORDER BY 1 LIMIT 1")) {
      @Nullable Object[] row = rows.next();
      return row == null ? null : SeriesTimes.ticks(requireNonNull(row[0]));
    }
  }

  /// Opens the rows of a range of ticks in order, for [#message].
  SqlResult rows(@Nullable String device, long from, long to, long skipped) {
    return messages(device, from, to, "ORDER BY 1 OFFSET ?", skipped);
  }

  /// Opens the last rows of a channel in a range of ticks, newest first.
  SqlResult latest(@Nullable String device, long from, long to, long channel, long count) {
    return messages(
        device,
        from,
        to,
        "AND substr(" + column(Reading.MESSAGE) + ", 1, 9) = ? ORDER BY 1 DESC LIMIT ?",
        Template.prefix(channel),
        count);
  }

  private SqlResult messages(
      @Nullable String device, long from, long to, String rest, Object... more) {
    SqlResult rows =
        select(
            Names.quote(time.name()) + ", " + String.join(", ", columns),
            device,
            from,
            to,
            rest,
            more);
    rows.streamValues();
    return rows;
  }

  Message message(@Nullable Object[] row) {
    Map<Integer, Object> values = new HashMap<>();
    for (int i = 0; i < hashes.length; i++) {
      Object value = row[i + 1];
      if (value != null) {
        values.put(hashes[i], value);
      }
    }
    long tick = SeriesTimes.ticks(requireNonNull(row[0]));
    long logTime = number(values, Reading.LOG_TIME, nanos(tick));
    Object stored = values.get(hash(Reading.MESSAGE));
    byte[] bytes =
        stored instanceof byte[] || stored instanceof StreamedBytes
            ? StreamedBytes.whole(stored)
            : new byte[0];
    Channel channel = channels.get(Template.channelOf(bytes));
    if (channel != null
        && channel.topic().isEmpty()
        && values.get(hash(Reading.TOPIC)) instanceof String topic) {
      channel = channel.withTopic(topic);
    }
    return new Message(
        tick,
        tick(logTime) == tick ? logTime : nanos(tick),
        number(values, "file_id", 0),
        number(values, "ordinal", 0),
        logTime,
        number(values, "publish_time", logTime),
        number(values, "sequence", 0),
        channel,
        Template.rebuild(bytes, values));
  }

  private int hash(String path) {
    return ownHashes.computeIfAbsent(path, Template::hash);
  }

  private long number(Map<Integer, Object> values, String path, long absent) {
    return values.get(hash(path)) instanceof Number number ? number.longValue() : absent;
  }
}
