package dev.varve.compatibility;

import static dev.varve.compatibility.SqlClient.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.cli.Main;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.sql.session.Database;
import dev.varve.sync.Sync;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The fixture of recorded tables: a device that has stored two rounds of MQTT messages and lines
/// of InfluxDB's protocol, and has synced the first round to its base.
///
/// [#CONTINUED] holds what the release itself returned for a third round.
final class Recording {
  static final String FILE = "recording.zip.xz";
  static final String CONTINUED = "continued.txt";

  private static final List<String> TABLES = List.of("arm_state", "heat");
  private static final List<String> PAYLOADS =
      List.of(
          """
          {"t":17000000#1,"pose":{"x":#.5,"Frame Id":"map"},"A+":1,"A-":2,"ok":true,"r":[1,#]}\
          """,
          """
          {"t":17000000#2,"topic":"own","order":9007199254740993,"tags":["a",{"b":#}]}\
          """);
  private static final String LINE = "heat,Joint=elbow deg=4#.5,n=#i,ok=true,s=\"a\" 17000000#3";

  private static final int PUBLISH_AT_LEAST_ONCE = 0x32;
  private static final int PUBACK = 0x40;

  private Recording() {}

  static void write(Release release, Path scratch) throws Exception {
    // A recorder stores its directory's path, which must say nothing about this machine.
    Path neutral = Files.createDirectory(Path.of("/tmp/varve-recording"));
    try {
      writeIn(neutral.resolve("fixture"), neutral.resolve("copy"));
      Release.copy(neutral.resolve("fixture"), scratch);
    } finally {
      try (Stream<Path> files = Files.walk(neutral)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
    release.pack(FILE, scratch);
  }

  private static void writeIn(Path fixture, Path copy) throws Exception {
    receive(fixture, 1);
    try (Standalone base = serve(fixture)) {
      run(base.database(), "CREATE USER fleet PASSWORD 'fixture'");
      run(base.database(), "SELECT sync_grant('fleet', 'robot', 'arm_state', 'heat')");
    }
    sync(fixture);
    String session = receive(fixture, 2);

    Release.copy(fixture, copy);
    List<String> continued = continueIn(copy);
    // A store that knows its place gives each copy a new session.
    int first = continued.getFirst().equals(session) ? 0 : 1;
    Files.write(fixture.resolve(CONTINUED), continued.subList(first, continued.size()));
  }

  /// Records and syncs a third round. Returns the name of the MQTT session, and each stored value.
  static List<String> continueIn(Path directory) throws Exception {
    List<String> lines = new ArrayList<>(List.of(receive(directory, 3)));
    lines.addAll(sync(directory));
    return lines;
  }

  private static Standalone serve(Path directory) {
    return new Standalone(Varve.open(directory.resolve(Fleet.BASE), Standalone.OPTIONS));
  }

  private static List<String> sync(Path directory) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Standalone base = serve(directory);
        Database device = Fleet.open(directory.resolve(Followers.DEVICE));
        Sync sync =
            Fleet.syncTo(base).as("robot").table(TABLES.toArray(String[]::new)).open(device)) {
      sync.once();
      for (String table : TABLES) {
        String query =
            """
            SELECT '#', ts, key, value, count(*) FROM %s whole, json_each_text(to_json(whole))
            WHERE key <> 'sync_id' GROUP BY ts, key, value ORDER BY ts, key\
            """
                .formatted(table);
        values.addAll(run(device, query.replace("#", "device")));
        values.addAll(run(base.database(), query.replace("#", "base")));
      }
    }
    return values;
  }

  private static String receive(Path directory, int round) throws Exception {
    Path device = directory.resolve(Followers.DEVICE);
    try (Store store = Varve.open(device, Standalone.OPTIONS);
        VarveServer server = VarveServer.start(store, Deployment.config().with("http-port", "0"));
        HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      String url = "http://127.0.0.1:" + server.httpPort().orElseThrow() + "/write?precision=s";
      var line = HttpRequest.BodyPublishers.ofString(LINE.replace("#", "" + round));
      var request = HttpRequest.newBuilder(URI.create(url)).POST(line).build();
      assertEquals(204, client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
    }

    Interruption stop = new Interruption();
    try (ServerSocket broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      broker.setSoTimeout((int) Waits.LIMIT.toMillis());
      String url = "mqtt://127.0.0.1:" + broker.getLocalPort();
      List<String> words =
          List.of("-d", device.toString(), "record", url, "--topic=arm/State", "--time-field=t");
      var recorder = CompletableFuture.supplyAsync(() -> varve(words, stop));
      try (Socket client = broker.accept()) {
        client.setSoTimeout(broker.getSoTimeout());
        return publish(client, round);
      } finally {
        stop.ask();
        assertEquals(0, recorder.join());
      }
    }
  }

  /// Runs the command without input or output, and returns its exit code.
  private static int varve(List<String> words, Interruption interruption) {
    OutputStream none = OutputStream.nullOutputStream();
    Streams streams =
        new Streams(
            InputStream.nullInputStream(),
            none,
            none,
            false,
            false,
            false,
            Streams.WIDTH,
            Map.of());
    return Main.run(words, streams, interruption);
  }

  /// Acts as an MQTT 5 broker with a backlog, in packets of under 128 bytes, and returns the
  /// client's identifier.
  private static String publish(Socket client, int round) throws IOException {
    DataInputStream in = new DataInputStream(client.getInputStream());
    DataOutputStream out = new DataOutputStream(client.getOutputStream());
    // CONNECT has fixed fields, properties and the identifier. CONNACK turns off the keep-alive.
    in.skipNBytes(12);
    in.skipNBytes(in.readByte());
    String identifier = in.readUTF();
    out.write(new byte[] {0x20, 6, 1, 0, 3, 0x13, 0, 0});

    String topic = "arm/State";
    for (int i = 0; i < PAYLOADS.size(); i++) {
      String payload = PAYLOADS.get(i).replace("#", "" + round);
      out.write(PUBLISH_AT_LEAST_ONCE);
      out.write(5 + topic.length() + payload.length());
      out.writeUTF(topic);
      out.writeShort(i + 1);
      out.write(0);
      out.writeBytes(payload);
      for (int kind = 0; kind != PUBACK; in.skipNBytes(in.readByte())) {
        kind = in.readByte();
      }
    }
    return identifier;
  }
}
