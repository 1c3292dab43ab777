package dev.varve.mcap;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;

/// Writes ROS bags for tests.
final class Bags {
  private Bags() {}

  static byte[] join(byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  static byte[] little(long value, int bytes) {
    byte[] all = ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(value).array();
    return java.util.Arrays.copyOf(all, bytes);
  }

  static byte[] sized(byte[]... parts) {
    byte[] all = join(parts);
    return join(little(all.length, 4), all);
  }

  static byte[] field(String name, byte[] value) {
    return sized((name + "=").getBytes(UTF_8), value);
  }

  static byte[] field(String name, String value) {
    return field(name, value.getBytes(UTF_8));
  }

  private static byte[] record(int op, byte[] data, byte[]... fields) {
    return join(sized(field("op", little(op, 1)), join(fields)), sized(data));
  }

  static byte[] start(boolean indexed, byte[]... more) {
    return join(
        "#ROSBAG V2.0\n".getBytes(UTF_8),
        record(3, new byte[0], field("index_pos", little(indexed ? 13 : 0, 8)), join(more)));
  }

  static byte[] connection(String topic, String type, String definition) {
    return record(
        7,
        join(field("type", type), field("message_definition", definition)),
        field("conn", little(0, 4)),
        field("topic", topic));
  }

  static byte[] message(int second, byte[] data) {
    return record(
        2, data, field("conn", little(0, 4)), field("time", join(little(second, 4), little(7, 4))));
  }

  /// An unfinished chunk has no sizes yet.
  static byte[] chunk(String compression, boolean finished, byte[]... records) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    byte[] content = join(records);
    try (OutputStream out =
        switch (compression) {
          case "bz2" -> new BZip2CompressorOutputStream(packed, 1);
          case "lz4" ->
              new LZ4FrameOutputStream(
                  packed,
                  LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB,
                  LZ4FrameOutputStream.FLG.Bits.BLOCK_INDEPENDENCE,
                  LZ4FrameOutputStream.FLG.Bits.CONTENT_CHECKSUM);
          default -> packed;
        }) {
      out.write(content);
    }
    byte[] method = field("compression", compression);
    return finished
        ? record(5, packed.toByteArray(), method, field("size", little(content.length, 4)))
        : join(record(5, new byte[0], method, field("size", little(0, 4))), packed.toByteArray());
  }

  /// Returns a ROS 2 message with one `int32`.
  static byte[] cdr(int value) {
    return join(new byte[] {0, 1, 0, 0}, little(value, 4));
  }

  /// Writes a ROS 2 bag with the topic `/t`, and without a definition if that is null.
  static Path db3(Path file, String type, String definition, List<byte[]> messages)
      throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file)) {
      fill(connection, type, definition, messages);
    }
    return file;
  }

  static void fill(Connection connection, String type, String definition, List<byte[]> messages)
      throws SQLException {
    try (Statement sql = connection.createStatement()) {
      sql.execute("PRAGMA synchronous = OFF");
      sql.execute("BEGIN");
      sql.execute("CREATE TABLE topics (id INTEGER PRIMARY KEY, name, type, serialization_format)");
      sql.execute("INSERT INTO topics VALUES (1, '/t', '" + type + "', 'cdr')");
      if (definition != null) {
        sql.execute(
            "CREATE TABLE message_definitions AS SELECT '%s' topic_type, 'ros2msg' encoding, '%s' encoded_message_definition"
                .formatted(type, definition));
      }
      sql.execute("CREATE TABLE messages (id INTEGER PRIMARY KEY, topic_id, timestamp, data)");
      try (PreparedStatement insert =
          connection.prepareStatement("INSERT INTO messages VALUES (NULL, 1, ?, ?)")) {
        for (int i = 0; i < messages.size(); i++) {
          insert.setLong(1, 1000L * i);
          insert.setBytes(2, messages.get(i));
          insert.execute();
        }
      }
      sql.execute("COMMIT");
    }
  }
}
