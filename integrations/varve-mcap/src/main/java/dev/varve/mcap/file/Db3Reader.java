package dev.varve.mcap.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteLimits;

/// Reads a ROS 2 bag in SQLite's format, in one transaction. The file is never modified.
///
/// @threads one at a time
public final class Db3Reader implements RecordSource {
  /// The start of any SQLite database.
  public static final String MAGIC = "SQLite format 3\0";

  private static final int MESSAGE_BYTES_MAX = 64 << 20;
  private static final int TOPICS_MAX = 65_535;
  private static final String MESSAGES =
      "SELECT id, topic_id, timestamp, length(data), CASE WHEN length(data) <= "
          + MESSAGE_BYTES_MAX
          + " THEN data END FROM messages ORDER BY id";

  // Offsets in the database's header.
  private static final int PAGE_SIZE = 16;
  private static final int WRITE_VERSION = 18;
  private static final int PAGE_COUNT = 28;

  private final Connection connection;
  private final Consumer<String> problems;
  private final Queue<McapRecord> ready = new ArrayDeque<>();
  private final long size;
  private final boolean cutOff;
  private @Nullable ResultSet topics;
  private @Nullable ResultSet messages;
  private Set<String> topicColumns = Set.of();
  private boolean hasDefinitions;
  private boolean ended;
  private long position;

  /// Opens a file for which [#isBag] holds.
  ///
  /// @param problems receives a sentence for each corrupt part
  public Db3Reader(Path file, Consumer<String> problems) throws IOException {
    this.problems = problems;
    size = Files.size(file);
    ByteBuffer header = header(file);
    long pageSize = header.getChar(PAGE_SIZE) == 1 ? 65_536 : header.getChar(PAGE_SIZE);
    cutOff = log(file) == null && size < pageSize * header.getInt(PAGE_COUNT);
    try {
      connection = connect(file);
    } catch (SQLException e) {
      throw new IOException("SQLite cannot read " + file + ": " + e.getMessage(), e);
    }
    ready.add(new McapRecord(RecordKind.HEADER, List.of("ros2", "")));
  }

  /// Returns whether a SQLite database has the tables of a bag.
  public static boolean isBag(Path file) throws IOException {
    try (Connection connection = connect(file)) {
      return columns(connection, "topics")
              .containsAll(List.of("id", "name", "type", "serialization_format"))
          && columns(connection, "messages")
              .containsAll(List.of("id", "topic_id", "timestamp", "data"));
    } catch (SQLException e) {
      if (e.getErrorCode() == SQLiteErrorCode.SQLITE_BUSY.code) {
        throw new IOException(file + " is locked; stop the program that writes it", e);
      }
      return false;
    }
  }

  /// Returns the database's write-ahead log if that has content, as after a recorder was killed.
  public static @Nullable Path log(Path file) throws IOException {
    if (SqliteMemory.isNeededFor(file)) {
      return null;
    }
    Path log = Path.of(file.toRealPath() + "-wal");
    return Files.isRegularFile(log) && Files.size(log) > 0 ? log : null;
  }

  private static ByteBuffer header(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(100), 100));
    }
  }

  private static Connection open(Path file) throws IOException, SQLException {
    // Opening a database in WAL mode would otherwise create files in its directory.
    boolean immutable = header(file).get(WRITE_VERSION) == 2 && log(file) == null;
    SQLiteConfig config = new SQLiteConfig();
    config.setReadOnly(true);
    return config.createConnection(
        "jdbc:sqlite:" + file.toRealPath().toUri() + (immutable ? "?immutable=1" : "?mode=ro"));
  }

  private static Connection connect(Path file) throws IOException, SQLException {
    Connection connection = SqliteMemory.isNeededFor(file) ? SqliteMemory.copyOf(file) : open(file);
    try (Statement statement = connection.createStatement()) {
      connection
          .unwrap(SQLiteConnection.class)
          .setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, McapReader.RECORD_BYTES_MAX);
      // This makes SQLite open a file that is shorter than its header says.
      statement.execute("PRAGMA writable_schema = ON");
      statement.execute("PRAGMA trusted_schema = OFF");
      statement.execute("PRAGMA cell_size_check = ON");
      statement.execute("BEGIN");
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /// Returns the stored columns of an ordinary table. A view could yield rows without end.
  private static Set<String> columns(Connection connection, String table) throws SQLException {
    Set<String> names = new HashSet<>();
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT c.name FROM pragma_table_list t, pragma_table_xinfo(t.name) c"
                + " WHERE t.name = ? AND t.type = 'table' AND c.hidden = 0")) {
      query.setString(1, table);
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          names.add(rows.getString(1));
        }
      }
    }
    return names;
  }

  @Override
  public boolean isCutOff() {
    return cutOff;
  }

  @Override
  public long position() {
    return Math.min(position, size);
  }

  @Override
  public @Nullable McapRecord next() {
    try {
      while (ready.isEmpty() && !ended) {
        advance();
      }
    } catch (SQLException e) {
      ended = true;
      if (!cutOff || e.getErrorCode() != SQLiteErrorCode.SQLITE_CORRUPT.code) {
        problems.accept("SQLite cannot read the rest of the bag: " + e.getMessage());
      }
    }
    return ready.poll();
  }

  private void advance() throws SQLException {
    if (topics == null) {
      topicColumns = columns(connection, "topics");
      hasDefinitions =
          columns(connection, "message_definitions")
              .containsAll(List.of("topic_type", "encoding", "encoded_message_definition"));
      topics =
          connection.createStatement().executeQuery("SELECT * FROM topics LIMIT " + TOPICS_MAX);
    }
    if (messages == null && topics.next()) {
      topic(topics);
    } else {
      if (messages == null) {
        messages = connection.createStatement().executeQuery(MESSAGES);
      }
      ended = !message(messages);
    }
  }

  private void topic(ResultSet row) throws SQLException {
    long id = row.getLong("id");
    String type = text(row, "type");
    Map<String, String> metadata = new TreeMap<>();
    if (topicColumns.contains("offered_qos_profiles")) {
      metadata.put("offered_qos_profiles", text(row, "offered_qos_profiles"));
    }
    ready.add(schema(id, type));
    ready.add(
        new McapRecord(
            RecordKind.CHANNEL,
            List.of(id, id, text(row, "name"), text(row, "serialization_format"), metadata)));
  }

  /// Bags from before ROS 2 Iron have no definitions.
  private McapRecord schema(long id, String type) throws SQLException {
    String encoding = "";
    String definition = "";
    if (hasDefinitions) {
      try (PreparedStatement query =
          connection.prepareStatement("SELECT * FROM message_definitions WHERE topic_type = ?")) {
        query.setString(1, type);
        try (ResultSet row = query.executeQuery()) {
          if (row.next()) {
            encoding = text(row, "encoding");
            definition = text(row, "encoded_message_definition");
          }
        }
      }
    }
    return new McapRecord(
        RecordKind.SCHEMA, List.of(id, type, encoding, definition.getBytes(UTF_8)));
  }

  private static String text(ResultSet row, String column) throws SQLException {
    return Objects.requireNonNullElse(row.getString(column), "");
  }

  private boolean message(ResultSet rows) throws SQLException {
    if (!rows.next()) {
      return false;
    }
    long length = rows.getLong(4);
    position += length + 32;
    if (length > MESSAGE_BYTES_MAX) {
      problems.accept("skipped message " + rows.getLong(1) + ": it exceeds the limit of 64 MiB");
    } else {
      long time = rows.getLong(3);
      byte[] data = Objects.requireNonNullElse(rows.getBytes(5), new byte[0]);
      ready.add(new McapRecord(RecordKind.MESSAGE, List.of(rows.getLong(2), 0L, time, time, data)));
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
