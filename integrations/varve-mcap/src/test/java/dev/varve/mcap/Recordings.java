package dev.varve.mcap;

import dev.varve.mcap.file.ChunkCompression;
import dev.varve.mcap.file.McapReader;
import dev.varve.mcap.file.McapRecord;
import dev.varve.mcap.file.McapWriter;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Assertions;

/// Helpers for tests of recordings.
final class Recordings {
  /// Writes the body of a recording.
  interface Script {
    void write(McapWriter writer) throws IOException;
  }

  private Recordings() {}

  static byte[] record(Script script) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    McapWriter writer = new McapWriter(out, "ros2", ChunkCompression.ZSTD);
    script.write(writer);
    writer.finish();
    return out.toByteArray();
  }

  static List<McapRecord> read(Path file) throws IOException {
    return read(file, Assertions::fail);
  }

  static List<McapRecord> read(Path file, Consumer<String> problems) throws IOException {
    List<McapRecord> records = new ArrayList<>();
    try (McapReader reader = new McapReader(file, problems)) {
      for (McapRecord record; (record = reader.next()) != null; ) {
        records.add(record);
      }
    }
    return records;
  }

  /// Returns each message with its channel and schema, without ids, in file order.
  static List<String> messages(Path file) throws IOException {
    Map<Long, String> schemas = new HashMap<>();
    Map<Long, String> channels = new HashMap<>();
    List<String> messages = new ArrayList<>();
    for (McapRecord record : read(file)) {
      switch (record.kind()) {
        case SCHEMA -> schemas.put(record.number("id"), text(record, 1));
        case CHANNEL ->
            channels.put(
                record.number("id"),
                text(record, 2) + Objects.hashCode(schemas.get(record.number("schema_id"))));
        case MESSAGE -> messages.add(text(record, 1) + channels.get(record.number("channel_id")));
        default -> {}
      }
    }
    return messages;
  }

  static String text(McapRecord record, int firstField) {
    return Arrays.deepToString(record.values().stream().skip(firstField).toArray());
  }

  static Path export(Database database, McapExport.Selection selection, Path file)
      throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      McapExport.run(database, selection, out, _ -> true);
    }
    return file;
  }

  static String query(Database database, String sql) {
    try (Session session = database.session()) {
      return session.execute(sql).toList().toString();
    }
  }
}
