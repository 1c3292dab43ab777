package dev.varve.mcap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.UsageException;
import dev.varve.mcap.file.RecordKind;
import dev.varve.mcap.message.JsonDecoder;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.ingest.Cutter;
import dev.varve.sql.ingest.Origin;
import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.SeriesWriter;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.Cancellation;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rebuilds messages from their columns, and cuts clips.
class ReplayTest {
  private static final long SECOND = 1_000_000_000;
  private static final String DEFINITION =
"""
bool b
uint64 u
float32[] r
string[2] s
P[] p
uint8[] d
int8[] g
===
MSG: a/P
int16 n
float64[2] x
string s\
""";

  @AutoClose private final Database database = Database.inMemory();
  private final Random random = new Random(Samples.seed());
  @TempDir Path directory;

  private String query(String sql) {
    return Recordings.query(database, sql);
  }

  private Path load(Recordings.Script script) throws IOException {
    Path file = Files.write(directory.resolve("in.mcap"), Recordings.record(script));
    try (Session session = database.session()) {
      var _ = McapImport.runIn(session, file, "in", true, _ -> true);
    }
    return file;
  }

  private Path export(McapExport.Selection selection) throws IOException {
    return Recordings.export(database, selection, directory.resolve("out.mcap"));
  }

  /// Starts from random bytes, which stay in the padding and in many values.
  private byte[] cdr(int bytes, int cells) {
    byte[] all = new byte[400 + bytes + cells];
    random.nextBytes(all);
    boolean big = random.nextBoolean();
    ByteBuffer out =
        ByteBuffer.wrap(all)
            .putShort((short) (big ? 0 : 1))
            .position(4)
            .slice()
            .order(big ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
    IntFunction<ByteBuffer> align = size -> out.position((out.position() + size - 1) & -size);
    Runnable text =
        () -> {
          int length = random.nextInt(5);
          align.apply(4).putInt(length + 1);
          for (int i = 0; i < length; i++) {
            out.put((byte) "a\"\0\u00ff\\b".charAt(random.nextInt(6)));
          }
          out.put((byte) 0);
        };
    out.put((byte) random.nextInt(3))
        .position(16)
        .putInt(5)
        .putFloat(-0f)
        .putInt(0xffc00001)
        .putFloat(Float.NaN)
        .putFloat(Float.MIN_VALUE)
        .putInt(random.nextInt());
    text.run();
    text.run();
    int points = random.nextInt(3);
    align.apply(4).putInt(points);
    for (int i = 0; i < points; i++) {
      align.apply(2).putShort((short) -i);
      align.apply(8).putLong(random.nextLong()).putDouble(i == 0 ? -0.0 : Double.NEGATIVE_INFINITY);
      text.run();
    }
    for (int length : new int[] {bytes, cells}) {
      align.apply(4).putInt(length);
      out.position(out.position() + length);
    }
    return Arrays.copyOf(all, 4 + out.position() + random.nextInt(4));
  }

  private String json(int depth) {
    List<String> scalars =
        List.of(
            "1",
            "-0",
            "21.0",
            "1.50",
            "1e3",
            "0.1234567890123456789",
            "NaN",
            "true",
            "null",
            "\"é\"",
            "\"\\u00e9\\/\"",
            "\"\\ud800\"",
            "[1, \"a,b\"]",
            "[1, {\"k\": 2}]",
            "[]");
    if (depth == 0 || random.nextInt(3) == 0) {
      return scalars.get(random.nextInt(scalars.size()));
    }
    StringJoiner object = new StringJoiner(random.nextBoolean() ? "," : " ,\n", "{", "}");
    for (int left = random.nextInt(4); left > 0; left--) {
      object.add(
          "\"" + List.of("a", "A", "raw", "").get(random.nextInt(4)) + "\": " + json(depth - 1));
    }
    return object.toString();
  }

  @Test
  void random_messages_come_back_byte_for_byte() throws IOException {
    Path file =
        load(w -> {
          int ros =
              w.channel(
                  w.schema("a/msg/T", "ros2msg", DEFINITION.getBytes(UTF_8)),
                  "/ros",
                  "cdr",
                  Map.of());
          int json = w.channel(0, "/json", "json", Map.of());
          for (int i = 0; i < 300; i++) {
            w.message(
                ros, i, i / 50 * 700L, i, cdr(i == 7 ? 1_100_000 : i, i == 9 ? 70_000 : i % 3));
            byte[] text = json(2).getBytes(UTF_8);
            text[random.nextInt(text.length)] ^= (byte) (i % 9 == 0 ? random.nextInt() : 0);
            w.message(json, i, i / 50 * 700L, i, text);
          }
        });
    query("ALTER TABLE ros RENAME r TO ranges");
    assertEquals(Recordings.messages(file), Recordings.messages(export(McapExport.Selection.ALL)));
    assertEquals(
        "[[0, true, real[]]]",
        query(
            "SELECT count(raw), max(length(_message)) < 250, min(pg_typeof(ranges)::text) FROM"
                + " ros"));

    query("UPDATE ros SET d = 'longer' WHERE sequence = 1");
    query(
        "UPDATE ros SET _message = set_byte(_message, 9 + sequence::int % 40, sequence::int % 256)"
            + " WHERE sequence > 99");
    assertThrows(UsageException.class, () -> export(McapExport.Selection.ALL));
    var report =
        McapExport.run(
            database,
            McapExport.Selection.ALL.withPartial(true),
            OutputStream.nullOutputStream(),
            _ -> true);
    assertEquals(600, report.messages() + report.skipped().get("ros"));
  }

  @Test
  void a_declared_column_that_rounds_and_a_full_table_lose_nothing() throws Exception {
    query(
        IntStream.range(0, 1014)
            .mapToObj(i -> ", c" + i + " INT")
            .collect(
                Collectors.joining("", "CREATE TABLE t (at BIGINT, x REAL", ") TIMESERIES(at)")));
    byte[] message = "{\"x\":0.123456789012,\"more\":\"y\"}".getBytes(UTF_8);
    Cutter holes =
        new Cutter(
            ByteBuffer.wrap(message), new Channel("/t", "json", "", "", "", Map.of()).stored());
    Map<String, Object> fields = new LinkedHashMap<>();
    new JsonDecoder(true).decode(holes).forEach((field, value) -> fields.put(field.path(), value));
    holes.addTo(fields);
    try (Session session = database.session()) {
      assertEquals(
          1,
          new SeriesWriter(session, Origin.RECORDER, "", Cancellation::never)
              .write(List.of(new Reading("t", Instant.EPOCH, fields)))
              .partial()
              .size());
    }
    assertEquals("0:" + new String(message, UTF_8), texts(McapExport.Selection.ALL));
  }

  private String texts(McapExport.Selection selection) throws IOException {
    return Recordings.read(export(selection)).stream()
        .filter(each -> each.kind() == RecordKind.MESSAGE)
        .map(each -> each.number("log_time") / SECOND + ":" + new String(each.bytes("data"), UTF_8))
        .collect(Collectors.joining(" "));
  }

  @Test
  void clips_of_a_range_a_pin_or_a_query_have_the_latched_messages() throws IOException {
    var _ =
        load(w -> {
          int map = w.channel(0, "/map", "json", Map.of("latching", "1"));
          int frames =
              w.channel(
                  w.schema("tf2_msgs/msg/TFMessage", "jsonschema", new byte[0]),
                  "/tf_static",
                  "json",
                  Map.of(Channel.QOS, "- depth: 1\n  durability: 1"));
          int scan = w.channel(0, "/scan", "json", Map.of(Channel.QOS, "- durability: volatile"));
          for (int i = 0; i < 40; i++) {
            w.message(
                i < 2 ? frames : i % 10 == 2 ? map : scan,
                0,
                i * SECOND,
                0,
                Integer.toString(i).getBytes(UTF_8));
          }
        });
    assertEquals(
        "15:0 15:1 15:12 15:15",
        texts(
            McapExport.Selection.of(
                Instant.ofEpochSecond(15), Instant.ofEpochSecond(16), Set.of())));
    assertEquals(
        "4:0 4:1 4:2 4:4 5:5 6:6 34:32 34:34 35:35",
        texts(
            new McapExport.Selection(
                Instant.MIN,
                Instant.MAX,
                Set.of(),
                Set.of(),
                false,
                "SELECT ts FROM scan WHERE value IN (5, 35, 6) ORDER BY value % 2",
                Duration.ofSeconds(1),
                Duration.ZERO,
                false)));
    query("SELECT pin_range(to_timestamp(38), 'infinity')");
    assertEquals(
        "38:32 38:38 39:39",
        texts(
            new McapExport.Selection(
                Instant.MIN,
                Instant.MAX,
                Set.of("map", "/scan"),
                Set.of(),
                true,
                null,
                Duration.ZERO,
                Duration.ZERO,
                false)));
  }

  @Test
  void a_table_of_the_last_release_keeps_its_columns() throws IOException {
    var _ = load(w -> w.channel(0, "/t", "cdr", Map.of()));
    query("DROP TABLE t");
    query(
        "CREATE TABLE t (ts TIMESTAMPTZ, log_time BIGINT, file_id BIGINT, ordinal BIGINT,"
            + " channel_id BIGINT, sequence BIGINT, publish_time BIGINT, raw BYTEA, PRIMARY KEY"
            + " (ts, log_time, file_id, ordinal))");
    Path file =
        load(w ->
            w.message(
                w.channel(
                    w.schema("a/msg/T", "ros2msg", "int8[2] r".getBytes(UTF_8)),
                    "/t",
                    "cdr",
                    Map.of("latching", "1")),
                1,
                2,
                3,
                new byte[] {0, 1, 0, 0, -1, 5}));
    assertEquals("[[[-1,5], 6]]", query("SELECT r, length(raw) FROM t"));
    assertEquals(Recordings.messages(file), Recordings.messages(export(McapExport.Selection.ALL)));
    assertTrue(
        texts(McapExport.Selection.of(Instant.ofEpochSecond(9), Instant.MAX, Set.of()))
            .startsWith("9:"));
  }
}
