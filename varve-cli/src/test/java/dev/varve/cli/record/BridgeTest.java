package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.FreePorts;
import dev.varve.cli.Ran;
import dev.varve.cli.Running;
import dev.varve.cli.Transcript;
import dev.varve.kv.Store;
import dev.varve.mcap.file.McapReader;
import dev.varve.mcap.file.McapRecord;
import dev.varve.mcap.file.RecordKind;
import dev.varve.mcap.sparkplug.EdgeNodes;
import dev.varve.sql.type.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `varve record ws://...`, against servers that follow the protocols' specifications.
@Timeout(300)
final class BridgeTest {
  private static final String VECTOR =
      "{'op':'advertise','channels':[{'id':%d,'topic':'%s','encoding':'cdr',"
          + "'schemaName':'geometry_msgs/msg/Vector3','schema':'','schemaEncoding':'ros2idl'}]}";
  private static final String IMAGE =
      "{'op':'advertise','channels':[{'id':8,'topic':'/other','encoding':'json'},"
          + "{'id':9,'topic':'/arm/Image','encoding':'cdr','schemaName':'a/msg/Image',"
          + "'schema':'float32 gain\\nuint8[] data'}]}";

  @TempDir Path directory;

  private Running varve(String line) {
    List<String> arguments = new ArrayList<>(List.of("-d", directory.toString(), "--json"));
    arguments.addAll(List.of(line.split(" ", -1)));
    return new Running(Map.of(), arguments);
  }

  private List<String> rows(String sql) {
    Ran ran = Ran.varve("-d", directory.toString(), "sql", "--csv", sql);
    assertEquals(0, ran.code(), ran::toString);
    return ran.lines().stream().skip(1).toList();
  }

  private static ByteBuffer cdr(int subscription, long second, int bytes) {
    return ByteBuffer.allocate(17 + bytes)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put((byte) 1)
        .putInt(subscription)
        .putLong(second * 1_000_000_000)
        .put(new byte[] {0, 1, 0, 0});
  }

  private static byte[] vector(int subscription, long second) {
    return cdr(subscription, second, 24).putDouble(1).putDouble(2).putDouble(9.81).array();
  }

  /// A stamp, two empty frame names, and 85 doubles that start with the position.
  private static byte[] odometry(long second, double x) {
    return cdr(1, second, 24 + 85 * 8).putLong(0).putLong(1).putLong(1).putDouble(x).array();
  }

  @Test
  @Tag("slow")
  void foxglove_messages_are_decoded_and_counted_across_a_reconnection() throws Exception {
    try (FakeBridge bridge = new FakeBridge("foxglove.sdk.v1");
        Running recorder = varve("record " + bridge.url() + " --topic /imu --topic arm/+")) {
      bridge.accept();
      bridge.send(VECTOR.formatted(7, "/imu"));
      bridge.await("{\"id\":1,\"channelId\":7}");
      bridge.send(IMAGE);
      bridge.await("{\"id\":2,\"channelId\":9}");
      bridge.send(vector(1, 10));
      bridge.send(cdr(1, 11, 3).array());
      bridge.send(cdr(2, 12, 8 + 300_000).putFloat(0.5f).putInt(300_000).array());
      bridge.send(cdr(2, 13, 32 << 20).array());
      bridge.send("{'op':'unadvertise','channelIds':[7]}");
      bridge.send(vector(1, 14));
      bridge.send("{'op':");
      bridge.send(VECTOR.formatted(20, "/arm/first"));
      bridge.await("\"channelId\":20");
      bridge.disconnect();

      bridge.accept();
      bridge.send(VECTOR.formatted(3, "/imu"));
      bridge.await("{\"id\":1,\"channelId\":3}");
      bridge.send(vector(1, 15));
      bridge.send(VECTOR.formatted(21, "/arm/last"));
      bridge.await("\"channelId\":21");
      Ran ran = recorder.stop();
      assertEquals(0, ran.code(), ran::toString);
      assertEquals(List.of("{\"stored\":4,\"undecoded\":1,\"dropped\":3}"), ran.lines());
    }
    assertEquals(
        List.of("10,/imu,9.81,", "11,/imu,,7", "15,/imu,9.81,"),
        rows("SELECT extract(epoch FROM ts)::int, topic, z, length(raw) FROM imu ORDER BY ts"));
    assertEquals(
        List.of("0.5,real,300000"),
        rows("SELECT gain, pg_typeof(gain), length(data) FROM arm_image"));
  }

  @Test
  @Tag("slow")
  void rosbridge_is_asked_for_topics_inside_the_server() throws Exception {
    rows("CREATE TABLE log (ts TIMESTAMPTZ, level INT CHECK (level < 9)) TIMESERIES(ts)");
    try (FakeBridge bridge = new FakeBridge(null);
        Running server =
            varve(
                "serve --port 0 --http-port off --record-topic /arm/# --record-table log"
                    + " --record-max-size 3MiB --record-time-field header.stamp --record "
                    + bridge.url())) {
      bridge.accept();
      bridge.await("/rosapi/topics");
      String list = "{'op':'service_response','result':true,'values':{'topics':%s,'types':%s}}";
      bridge.send(list.formatted("['/leg','/arm/a/b']", "['x/msg/Y','x/msg/Z']"));
      assertTrue(bridge.await("subscribe").endsWith("\"/arm/a/b\",\"type\":\"x/msg/Z\"}"));
      String message =
          "{'op':'publish','topic':'/arm/a/b','msg':{'header':{'stamp':{'sec':60,'nanosec':"
              + "500000000}},'level':%d,'note':'é😀','ranges':[1,null]}}";
      bridge.send(message.formatted(2));
      bridge.send(message.formatted(10));
      bridge.send(list.formatted("['/arm/a/b','/arm/c']", "['x/msg/Z','x/msg/Z']"));
      assertTrue(bridge.await("subscribe").contains("/arm/c"));
      Ran ran = server.stop();
      assertEquals("{\"stored\":1,\"undecoded\":0,\"dropped\":1}", ran.lines().getLast());
    }
    assertEquals(
        List.of("60.5,2,é😀,1"),
        rows("SELECT extract(epoch FROM ts)::float, level, note, (ranges ->> 0)::int FROM log"));
    String options = rows("SELECT reloptions FROM pg_class WHERE relname = 'log'").getFirst();
    assertTrue(options.contains("max_size=3"), options);
  }

  @Test
  @Tag("slow")
  void the_robot_tutorial_runs_from_the_recording_to_the_fleet_query() throws Exception {
    try (Transcript tutorial = new Transcript("tutorials/robot.md", "robot", directory)) {
      try (FakeBridge bridge = new FakeBridge("foxglove.websocket.v1");
          Running _ = tutorial.startRecorder(bridge.url())) {
        bridge.accept();
        bridge.send(
            VECTOR
                .formatted(1, "/odom")
                .replace("geometry_msgs/msg/Vector3", "nav_msgs/msg/Odometry"));
        bridge.await("\"channelId\":1");
        for (int second = 1; second <= 3; second++) {
          bridge.send(odometry(second, second * 0.25));
        }
        bridge.send(VECTOR.formatted(2, "/camera/left"));
        bridge.await("\"channelId\":2");
      }
      tutorial.check();
    }
  }

  @Test
  @Tag("slow")
  void a_running_base_exports_the_clip_around_a_match_of_each_device(@TempDir Path others)
      throws Exception {
    int port = FreePorts.next();
    int pgPort = FreePorts.next();
    try (Running _ = varve("serve --http-port off --port " + port + " --pg-port " + pgPort)) {
      for (String name : List.of("r1", "r2")) {
        String store = others.resolve(name).toString();
        try (FakeBridge bridge = new FakeBridge("foxglove.sdk.v1");
            Running _ =
                new Running(
                    Map.of(),
                    List.of(
                        "-d", store, "record", bridge.url(), "--topic=#", "--latched=/origin"))) {
          bridge.accept();
          bridge.send(VECTOR.formatted(1, "/origin"));
          bridge.send(VECTOR.formatted(2, "/imu"));
          for (int second = 0; second < 30; second++) {
            bridge.send(vector(second == 0 ? 1 : 2, second));
          }
          bridge.send(VECTOR.formatted(3, "/last"));
          bridge.await("\"channelId\":3");
        }
        assertEquals(
            0,
            Ran.varve("-d", store, "sql", "SELECT pin_range(to_timestamp(5), to_timestamp(6))")
                .code());
        assertEquals(
            0,
            Ran.varve(
                    "-d",
                    store,
                    "sync",
                    "--once",
                    "--table=*",
                    "--as=" + name,
                    "--to=postgresql://default@127.0.0.1:" + pgPort)
                .code());
      }
      assertEquals("{/imu=2, /origin=1}", clip(port, others, "--pinned", "--device=r2"));
      assertEquals(
          "{/r1/imu=7, /r1/origin=1, /r2/imu=7, /r2/origin=1}",
          clip(
              port,
              others,
              "--after=1s",
              "--query=SELECT device, ts FROM imu WHERE ts = to_timestamp(10 * right(device,"
                  + " 1)::int)"));
    }
  }

  /// Returns the number of messages of each topic.
  private static String clip(int port, Path folder, String option, String other)
      throws IOException {
    Path file = folder.resolve("clip.mcap");
    Files.deleteIfExists(file);
    Ran ran = Ran.varve("--server", "127.0.0.1:" + port, "export", file.toString(), option, other);
    assertEquals(0, ran.code(), ran::toString);
    Map<Long, String> topics = new HashMap<>();
    Map<String, Integer> counts = new TreeMap<>();
    try (McapReader reader = new McapReader(file, Assertions::fail)) {
      for (McapRecord record; (record = reader.next()) != null; ) {
        if (record.kind() == RecordKind.CHANNEL) {
          topics.put(record.number("id"), record.text("topic"));
        } else if (record.kind() == RecordKind.MESSAGE) {
          assertArrayEquals(Arrays.copyOfRange(vector(0, 0), 13, 41), record.bytes("data"));
          counts.merge(topics.get(record.number("channel_id")), 1, Integer::sum);
        }
      }
    }
    return counts.toString();
  }

  @Test
  void invalid_options_are_rejected_before_a_store_is_created() {
    Path store = directory.resolve("new");
    for (String line :
        List.of(
            "record mqtt://127.0.0.1:1",
            "record http://u:hidden@127.0.0.1:1 --topic a",
            "record mqtt://u:hidden@127.0.0.1:1/a --topic a",
            "record mqtt://u:hidden^@127.0.0.1:1 --topic a",
            "record mqtt://127.0.0.1:1 --topic a/#/b",
            "record mqtt://127.0.0.1:1 --topic a --max-size 1KiB",
            "record mqtt://127.0.0.1:1 --topic a --mqtt-version 4",
            "record mqtt://127.0.0.1:1 --topic a --tls-ca ca.pem",
            "record mqtt://127.0.0.1:1 --topic a --binary --time-field t",
            "record ws://127.0.0.1:1 --topic a --client-id c",
            "record ws://127.0.0.1:1 --topic /a/*",
            "serve --record-topic a",
            "serve --record mqtt://127.0.0.1:1")) {
      Ran ran =
          Ran.varve(
              Stream.concat(Stream.of("-d", store.toString()), Stream.of(line.split(" ", -1)))
                  .toArray(String[]::new));
      assertEquals(2, ran.code(), line + ran);
      assertFalse(ran.err().contains("hidden") || Files.exists(store), line + ran);
    }
  }

  @Test
  @Tag("slow")
  void mutated_frames_throw_nothing() throws Exception {
    List<String> frames =
        List.of(
            VECTOR.formatted(1, "/a"),
            IMAGE,
            "{'op':'advertise','channels':[{'id':4,'topic':'p','encoding':'protobuf',"
                + "'schemaName':'a.B','schema':'CgUKAWEiAA=='},[],1]}",
            "{'op':'unadvertise','channelIds':[1,9,4]}",
            "{'op':'publish','topic':'/a','msg':{'t':1e3,'t_sec':1e99,'t_nanosec':2,'c':'\\ud800'}}",
            "{'op':'service_response','values':{'topics':['/a',null],'types':[1,{}]}}",
            "{'op':'fragment','id':1,'num':0,'total':1,'data':'{}'}",
            "['op']");
    Random random = new Random(1);
    Tally tally = new Tally();
    Readings readings = new Readings("t", 1 << 20, new EdgeNodes(0, 0, _ -> true), tally);
    int decoded = 0;
    for (int round = 0; round < 1000; round++) {
      Inbox inbox = new Inbox(1L << 30, 1L << 30, Assertions::fail, tally);
      Subscription all = subscription("ws://127.0.0.1", "#");
      Bridge bridge =
          random.nextBoolean()
              ? new Foxglove(all, _ -> {}, inbox, tally)
              : new Rosbridge(all, _ -> {}, inbox, tally);
      for (String frame : frames) {
        bridge.text(
            inbox
                .newFrame()
                .add(ByteBuffer.wrap(mutate(frame.replace('\'', '"').getBytes(UTF_8), random))));
        bridge.binary(
            inbox
                .newFrame()
                .add(ByteBuffer.wrap(mutate(vector(1 + random.nextInt(4), 1), random))));
      }
      inbox.close();
      decoded += inbox.take().stream().map(each -> readings.of("t", each)).toList().size();
    }
    assertTrue(decoded > 100 && tally.counts().dropped() > 100 && tally.counts().undecoded() > 100);
  }

  @Test
  @Tag("slow")
  void a_message_that_always_fails_its_commit_is_dropped_alone() throws Exception {
    rows(
        """
        CREATE TABLE a (ts TIMESTAMPTZ, n FLOAT8) TIMESERIES(ts);
        CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS
          $$ BEGIN IF NEW.n = 2 THEN RAISE SQLSTATE 'XX000'; END IF; RETURN NEW; END $$;
        CREATE TRIGGER fail BEFORE INSERT ON a FOR EACH ROW EXECUTE FUNCTION fail()
        """);
    try (Store store = Varve.open(directory);
        FakeBridge bridge = new FakeBridge(null);
        Recorder recorder = new Recorder(store, null, subscription(bridge.url(), "a"))) {
      recorder.start();
      bridge.accept();
      for (int n = 1; n <= 3; n++) {
        bridge.send("{'op':'publish','topic':'/a','msg':{'n':" + n + "}}");
      }
      while (recorder.counts().stored() < 2 && recorder.failure() == null) {
        Thread.sleep(20);
      }
      assertEquals(new Recorder.Counts(3, 2, 0, 1), recorder.counts());
    }
  }

  static Subscription subscription(String url, String... topics) {
    return new Subscription(
        URI.create(url),
        List.of(topics),
        null,
        null,
        null,
        false,
        null,
        null,
        null,
        true,
        null,
        false,
        List.of(),
        null,
        null,
        true);
  }

  @Test
  void rosbridge_never_has_two_subscriptions_to_a_topic() throws Exception {
    Tally tally = new Tally();
    Inbox inbox = new Inbox(1L << 30, 1L << 30, Assertions::fail, tally);
    Subscription named = subscription("ws://127.0.0.1", "a", "/a", "/b");
    List<String> requests = new ArrayList<>();
    Bridge bridge =
        new Rosbridge(
            named,
            text -> {
              Json request = Json.verbatim(text);
              requests.add(Members.text(request, "op") + Members.text(request, "topic"));
            },
            inbox,
            tally);
    bridge.tick();
    String list =
        "{'op':'service_response','result':true,'values':{'topics':['/a'],'types':['x']}}";
    bridge.text(inbox.newFrame().add(ByteBuffer.wrap(list.replace('\'', '"').getBytes(UTF_8))));
    for (int i = 0; i < 6; i++) {
      bridge.tick();
    }
    requests.removeIf("call_service"::equals);
    assertEquals(
        "[subscribe/a, subscribe/b, unsubscribe/b, subscribe/b, unsubscribe/b, subscribe/b]",
        requests.toString());
  }

  private static byte[] mutate(byte[] bytes, Random random) {
    for (int left = random.nextInt(3); left > 0; left--) {
      bytes[random.nextInt(bytes.length)] =
          random.nextBoolean() ? bytes[random.nextInt(bytes.length)] : (byte) random.nextInt();
    }
    return bytes;
  }
}
