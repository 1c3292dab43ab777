package dev.varve.mcap;

import static dev.varve.mcap.Bags.cdr;
import static dev.varve.mcap.Bags.chunk;
import static dev.varve.mcap.Bags.connection;
import static dev.varve.mcap.Bags.db3;
import static dev.varve.mcap.Bags.join;
import static dev.varve.mcap.Bags.little;
import static dev.varve.mcap.Bags.message;
import static dev.varve.mcap.Bags.sized;
import static dev.varve.mcap.Bags.start;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.Zstd;
import dev.varve.kv.UsageException;
import dev.varve.mcap.file.RecordSource;
import dev.varve.sql.session.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Imports bags of ROS 1 and ROS 2, whole and damaged.
class BagImportTest {
  private static final List<String> COMPRESSIONS = List.of("none", "bz2", "lz4");
  private static final String INT32 = "std_msgs/msg/Int32";
  private static final byte[] COUNTER = connection("/t", "a/Count", "int32 n");

  private final Database database = Database.inMemory();
  @TempDir Path temporary;

  @AfterEach
  void close() {
    database.close();
  }

  private McapImport.Report load(Path file) throws IOException {
    return McapImport.run(database, file, _ -> true);
  }

  private McapImport.Report load(byte[]... parts) throws IOException {
    return load(Files.write(temporary.resolve("in"), join(parts)));
  }

  private String query(String sql) {
    return Recordings.query(database, sql);
  }

  private static byte[] count(int n) {
    return message(n, little(n, 4));
  }

  @Test
  @Tag("slow")
  void decodes_ros1_messages_without_padding() throws IOException {
    String definition =
        """
        Header header
        byte b
        string LABEL=a # b
        Empty e
        float64[] xs
        duration d
        MSG: std_msgs/Header
        time stamp
        string frame_id
        MSG: a/Empty
        """;
    byte[] data =
        join(
            little(-1, 4),
            little(5, 4),
            sized("map".getBytes(UTF_8)),
            little(-2, 1),
            little(1, 4),
            little(Double.doubleToLongBits(1.5), 8),
            little(0, 4),
            little(-3, 4));
    var report =
        load(
            start(true),
            connection("/t", "a/B", definition),
            message(2, data),
            message(3, join(data, data)));
    assertEquals("the message is longer than its definition", report.topics().getFirst().reason());
    assertEquals(
        "[[2000000007, 4294967295, map, -2, {1.5}, -3]]",
        query(
            "SELECT log_time, header_stamp_sec, header_frame_id, b, xs, d_nanosec FROM t LIMIT 1"));
  }

  @Test
  void empty_types_cannot_multiply_without_bound() throws IOException {
    StringBuilder definition = new StringBuilder();
    for (int i = 0; i < 30; i++) {
      definition.append("T%1$d a\nT%1$d b\nT%1$d c\nMSG: a/T%1$d\n".formatted(i));
    }
    var report =
        load(start(true), connection("/t", "a/B", definition.toString()), message(1, new byte[0]));
    assertEquals("the message has too many empty parts", report.topics().getFirst().reason());
  }

  @Test
  void reads_an_unfinished_ros1_bag_up_to_its_last_message() throws IOException {
    for (String method : COMPRESSIONS) {
      byte[] open = chunk(method, false, count(2), count(3));
      var report =
          load(
              start(false),
              chunk(method, true, COUNTER, count(1)),
              Arrays.copyOf(open, open.length - 2));
      assertTrue(report.cutOff());
      assertEquals(List.of(), report.problems());
      assertEquals(method.equals("none") ? 2 : 3, report.added(), method);
    }
  }

  @Test
  void skips_a_corrupt_chunk_and_finds_its_connection_in_the_index() throws IOException {
    for (String method : List.of("bz2", "lz4")) {
      byte[] first = chunk(method, true, COUNTER, count(1));
      first[first.length - 20] ^= 1;
      var report = load(start(true), first, chunk(method, true, count(2)), COUNTER);
      assertFalse(report.cutOff());
      assertEquals(1, report.problems().size());
      assertEquals(1, report.added());
    }
  }

  @Test
  void names_the_bags_that_it_cannot_read() {
    byte[] encrypted = start(true, Bags.field("encryptor", "rosbag/AesCbcEncryptor"));
    assertTrue(
        assertThrows(UsageException.class, () -> load(encrypted)).getMessage().contains("decrypt"));
    byte[] old = "#ROSBAG V1.2\n".getBytes(UTF_8);
    assertTrue(assertThrows(UsageException.class, () -> load(old)).getMessage().contains("2.0"));
  }

  @Test
  @Tag("slow")
  void imports_a_split_and_compressed_ros2_bag() throws Exception {
    Path bag = Files.createDirectory(temporary.resolve("bag"));
    db3(bag.resolve("run_10.db3"), "a/msg/Own", "int32 data", List.of(Zstd.compress(cdr(3))));
    Path old = db3(temporary.resolve("old"), INT32, null, List.of(cdr(1), cdr(2)));
    Files.write(bag.resolve("run_9.db3.zstd"), Zstd.compress(Files.readAllBytes(old)));
    Files.writeString(
        bag.resolve("metadata.yaml"),
        """
        rosbag2_bagfile_information:
          relative_file_paths:
            - bag/run_9.db3
            - "run_10.db3"
            - run_11.db3
          topics_with_message_count:
            - message_count: 3
        """);
    var report = load(bag);
    assertEquals(List.of("metadata.yaml lists run_11.db3, which is missing"), report.problems());
    assertEquals(3, report.added());
    assertEquals("[[1], [2], [3]]", query("SELECT data FROM t ORDER BY file_id, ts"));
    assertEquals(0, load(old).added());

    Path copy = Recordings.export(database, McapExport.Selection.ALL, temporary.resolve("out"));
    assertEquals(3, load(Zstd.compress(Files.readAllBytes(copy))).added());
    assertEquals("[[12]]", query("SELECT sum(data) FROM t"));
  }

  @Test
  @Tag("slow")
  void keeps_messages_of_unknown_types_and_bad_compression_as_bytes() throws Exception {
    var unknown = load(db3(temporary.resolve("a"), "a/msg/Own", null, List.of(cdr(1))));
    assertTrue(unknown.topics().getFirst().reason().endsWith("definition of the type a/msg/Own"));
    byte[] huge = Zstd.compress(new byte[(64 << 20) + 1], 1);
    var packed =
        load(db3(temporary.resolve("b"), INT32, null, List.of(Arrays.copyOf(huge, 9), huge)));
    assertEquals(2, packed.topics().getFirst().undecoded());
    assertEquals("[[" + huge.length + "]]", query("SELECT max(length(raw)) FROM t"));
  }

  @Test
  void reads_a_db3_that_is_cut_off_or_has_a_pending_log() throws Exception {
    List<byte[]> messages = IntStream.range(0, 600).mapToObj(Bags::cdr).toList();
    byte[] whole = Files.readAllBytes(db3(temporary.resolve("a"), INT32, null, messages));
    var report = load(Arrays.copyOf(whole, whole.length - 4096));
    assertTrue(report.cutOff() && report.added() > 200, report.toString());
    assertEquals(List.of(), report.problems());
    for (int n = 1; n <= 2; n++) {
      Path file = temporary.resolve("live" + n);
      try (Connection writer = DriverManager.getConnection("jdbc:sqlite:" + file)) {
        writer.createStatement().executeQuery("PRAGMA journal_mode = WAL").close();
        Bags.fill(writer, INT32, null, List.of(cdr(n)));
        assertEquals(1, load(file).added());
      }
    }
  }

  @Test
  @Tag("slow")
  void mutated_bags_fail_only_with_a_report() throws Exception {
    Random random = new Random(Long.getLong("seed", 1));
    int rounds = Integer.getInteger("rounds", 40);
    for (String method : COMPRESSIONS) {
      byte[] closed = chunk(method, true, COUNTER, count(1));
      fuzz(random, rounds, join(start(true), closed, COUNTER));
      fuzz(random, rounds, join(start(false), closed, chunk(method, false, count(2))));
    }
    List<byte[]> messages = IntStream.range(0, 300).mapToObj(Bags::cdr).toList();
    fuzz(
        random,
        rounds,
        Files.readAllBytes(db3(temporary.resolve("a"), INT32, "int32 n", messages)));
  }

  private void fuzz(Random random, int rounds, byte[] valid) throws IOException {
    for (int round = 0; round < rounds; round++) {
      byte[] bytes =
          Arrays.copyOf(valid, round % 4 == 0 ? random.nextInt(1, valid.length) : valid.length);
      for (int n = random.nextInt(3 + bytes.length / 1000); n >= 0; n--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      Path file = Files.write(temporary.resolve("mutated"), bytes);
      RecordingFormat format = RecordingFormat.of(file);
      try (RecordSource source = format == null ? null : format.open(file, "mutated", _ -> {})) {
        for (int records = 0; source != null && source.next() != null; records++) {
          assertTrue(records < 10_000);
        }
      } catch (UsageException e) {
        assertTrue(e.getMessage().contains("another format"), e.toString());
      }
    }
  }
}
