package dev.varve.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Ran;
import dev.varve.mcap.file.ChunkCompression;
import dev.varve.mcap.file.McapWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Imports and exports recordings on the command line.
final class RecordingCommandsTest {
  @TempDir Path temporary;

  private String path(String name) {
    return temporary.resolve(name).toString();
  }

  private String record(String name, int firstSecond, boolean finished) throws IOException {
    try (OutputStream out = Files.newOutputStream(temporary.resolve(name))) {
      McapWriter writer = new McapWriter(out, "", ChunkCompression.ZSTD);
      int odom = writer.channel(0, "/odom", "json", Map.of());
      for (int i = firstSecond; i < firstSecond + 5; i++) {
        writer.message(odom, i, i * 1_000_000_000L, 0, ("{\"x\":" + i + "}").getBytes(UTF_8));
      }
      writer.endChunk();
      if (finished) {
        writer.finish();
      }
    }
    return path(name);
  }

  private static void assertRuns(int code, String text, String... arguments) {
    Ran ran = Ran.varve(arguments);
    assertEquals(code, ran.code(), ran.toString());
    assertTrue(ran.toString().contains(text), ran.toString());
  }

  @Test
  void imports_a_split_recording_and_exports_a_range() throws IOException {
    Files.createDirectory(temporary.resolve("bag"));
    record("bag/0.mcap", 0, true);
    record("bag/1.mcap", 5, false);
    assertRuns(0, "1.mcap is cut off", "import", path("bag"), path("a"));
    Files.createFile(temporary.resolve("bag/2.mcap"));
    assertRuns(1, "5 already present", "import", path("bag"), path("a"));
    assertRuns(
        0,
        "3 messages",
        "export",
        path("a"),
        path("out.mcap"),
        "--start",
        "1970-01-01T01:00:04+01:00",
        "--end",
        "7000000000",
        "--topic",
        "/odom");
    assertRuns(0, "\"added\":3", "--json", "import", path("out.mcap"), path("b"));
    assertEquals(
        List.of("x", "4", "5", "6"),
        Ran.varve("-d", path("b"), "sql", "--csv", "SELECT x FROM odom").lines());
  }

  @Test
  void tells_a_bag_from_another_sqlite_database_also_when_compressed() throws Exception {
    Path bag = Files.createDirectory(temporary.resolve("bag"));
    Path file = temporary.resolve("run.db3");
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE TABLE topics (id, name, type, serialization_format)");
      sql.execute("INSERT INTO topics VALUES (1, '/ok', 'std_msgs/msg/Bool', 'cdr')");
      assertRuns(0, "into table topics", "import", file.toString(), path("a"));
      sql.execute(
          "CREATE TABLE messages AS SELECT 1 id, 1 topic_id, 5 timestamp, x'0001000001' data");
    }
    try (OutputStream out =
        new GZIPOutputStream(Files.newOutputStream(temporary.resolve("run.gz")))) {
      Files.copy(file, out);
    }
    assertRuns(0, "1 row into table ok", "import", path("run.gz"), path("b"));
    assertEquals(
        List.of("data", "true"),
        Ran.varve("-d", path("b"), "sql", "--csv", "SELECT data FROM ok").lines());
    assertRuns(
        0, "into table messages", "-d", path("c"), "load", "--format", "sqlite", file.toString());
    Files.move(file, bag.resolve("run_0.db3"));
    Path metadata = bag.resolve("metadata.yaml");
    Files.writeString(metadata, "relative_file_paths:\n- run_0.db3\n");
    assertRuns(0, "1 already present", "import", metadata.toString(), path("b"));
    Files.writeString(metadata, "relative_file_paths:\n- run_1.db3\n");
    assertRuns(1, "run_1.db3, which is missing", "import", bag.toString(), path("b"));
  }

  @Test
  void rejects_bad_options_and_leaves_no_file() throws IOException {
    String file = record("in.mcap", 0, true);
    String store = path("a");
    String out = path("out.mcap");
    assertRuns(2, "do not apply", "import", "--overwrite", file, store);
    assertRuns(0, "imported 5 messages", "import", file, store);
    assertRuns(2, "already exists", "export", store, file);
    assertRuns(2, "no topic", "export", store, out, "--topic", "/imu");
    assertRuns(2, "not a time", "export", store, out, "--start", "noon");
    assertRuns(2, "before the end", "export", store, out, "--start", "2", "--end", "1");
    assertRuns(2, "ends in .mcap", "export", store, path("out"), "--start", "2");
    assertFalse(Files.exists(Path.of(out)) || Files.exists(Path.of(out + ".part")));
  }
}
