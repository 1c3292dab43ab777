package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import dev.varve.Varve;
import dev.varve.cli.FreePorts;
import dev.varve.cli.Main;
import dev.varve.cli.Ran;
import dev.varve.cli.Running;
import dev.varve.kv.Store;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Records from Mosquitto.
@Tag("acceptance")
@Timeout(600)
final class MqttTest {
  @TempDir Path directory;

  private final int brokerPort = FreePorts.next();
  private final int serverPort = FreePorts.next();
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void stopProcesses() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  private Process start(String log, List<String> command) throws IOException {
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(directory.resolve(log).toFile()))
            .start());
    return processes.getLast();
  }

  private Process startBroker(String... more) throws Exception {
    Path settings = directory.resolve("mosquitto.conf");
    Files.write(
        settings,
        List.of(
            "listener " + brokerPort + " 127.0.0.1",
            "allow_anonymous true",
            "user " + System.getProperty("user.name"),
            "max_queued_messages 0",
            "persistence true",
            "persistence_location " + directory + "/",
            "log_type all",
            String.join("\n", more)));
    long before = logged("broker.log", " running");
    Process broker = start("broker.log", List.of("mosquitto", "-c", settings.toString()));
    await(() -> logged("broker.log", " running") > before);
    return broker;
  }

  private long logged(String log, String part) throws IOException {
    Path file = directory.resolve(log);
    return Files.exists(file)
        ? Files.readAllLines(file).stream().filter(line -> line.contains(part)).count()
        : 0;
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(20);
    }
  }

  private List<String> arguments(String store, String line) {
    List<String> all = new ArrayList<>(List.of("-d", directory.resolve(store).toString()));
    all.addAll(List.of(line.formatted(serverPort, brokerPort).split(" ", -1)));
    return all;
  }

  private Process startVarve(List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    String path = System.getProperty("java.class.path");
    command.addAll(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-cp", path));
    command.add(Main.class.getName());
    command.addAll(arguments);
    return start("varve.log", command);
  }

  private void publish(String topic, MqttQos qos, List<String> payloads) {
    publish(_ -> topic, qos, payloads);
  }

  private void publish(IntFunction<String> topics, MqttQos qos, List<String> payloads) {
    Mqtt5AsyncClient client =
        MqttClient.builder()
            .serverHost("127.0.0.1")
            .serverPort(brokerPort)
            .useMqttVersion5()
            .buildAsync();
    client.connect().join();
    List<CompletableFuture<?>> sent = new ArrayList<>();
    for (String payload : payloads) {
      sent.add(
          client
              .publishWith()
              .topic(topics.apply(sent.size()))
              .qos(qos)
              .payload(payload.getBytes(UTF_8))
              .send());
    }
    sent.forEach(CompletableFuture::join);
    client.disconnect().join();
  }

  private void publishNumbers(int from, int to) {
    List<String> payloads = IntStream.range(from, to).mapToObj(n -> "{\"n\":" + n + "}").toList();
    publish(i -> "r/" + (from + i), MqttQos.AT_LEAST_ONCE, payloads);
  }

  /// Returns the row of a query, or the empty string if it fails.
  private String query(String sql) {
    Ran ran = Ran.varve("--server", "127.0.0.1:" + serverPort, "sql", "--csv", sql);
    return ran.code() == 0 ? ran.lines().getLast() : "";
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "3.1.1"})
  void no_message_is_lost_when_the_recorder_is_killed_or_the_broker_restarts(String version)
      throws Exception {
    List<String> serve =
        arguments(
            "robot",
            "serve --port %d --http-port off --record mqtt://127.0.0.1:%d --record-topic r/#"
                + " --record-table t --record-mqtt-version "
                + version);
    Process recorder = startVarve(serve);
    Process broker = startBroker();
    await(() -> logged("varve.log", "recording from") > 0);
    publishNumbers(0, 100);
    await(() -> query("SELECT count(n) FROM t").equals("100"));

    // The lock keeps the next messages from being stored, so they must not be acknowledged.
    var holder =
        CompletableFuture.supplyAsync(
            () -> query("BEGIN; LOCK TABLE t IN EXCLUSIVE MODE; SELECT pg_sleep(600)"),
            task -> new Thread(task).start());
    await(() -> query("SELECT count(*) FROM pg_locks WHERE mode = 'ExclusiveLock'").equals("1"));
    publishNumbers(100, 200);
    await(() -> query("SELECT count(*) FROM pg_locks WHERE NOT granted").equals("1"));
    recorder.destroyForcibly().waitFor();
    holder.join();
    // Mosquitto sends such a backlog at once, whatever the receive maximum.
    publishNumbers(200, 10_000);

    startVarve(serve);
    await(() -> query("SELECT count(DISTINCT n) FROM t").equals("10000"));
    publishNumbers(10_000, 10_300);
    broker.destroy();
    broker.waitFor();
    startBroker();
    publishNumbers(10_300, 10_400);
    await(() -> query("SELECT count(DISTINCT n) FROM t").equals("10400"));
  }

  @Test
  void every_acknowledged_message_reaches_the_base_when_each_process_is_killed() throws Exception {
    int pgPort = FreePorts.next();
    List<String> serve = arguments("base", "serve --port %d --http-port off --pg-port " + pgPort);
    String to = "postgresql://default@127.0.0.1:" + pgPort;
    List<String> record =
        arguments(
            "robot",
            "record mqtt://127.0.0.1:%2$d --topic r/# --table t --client-id rec --sync-as r1"
                + " --sync-table t --sync-interval-ms 20 --sync-to "
                + to);
    List<Callable<Process>> starters =
        List.of(this::startBroker, () -> startVarve(record), () -> startVarve(serve));
    List<Process> victims = new ArrayList<>();
    for (Callable<Process> starter : starters) {
      victims.add(starter.call());
    }
    for (int turn = 0; turn <= victims.size(); turn++) {
      // The killed broker forgets the session, so nothing is published until it has another.
      int connections = Math.min(turn + 1, 2);
      await(() -> logged("varve.log", "recording from") >= connections);
      int first = 1000 * turn;
      publishNumbers(first, first + 1);
      await(() -> query("SELECT max(n)::int FROM t").equals("" + first));
      if (turn < victims.size()) {
        publishNumbers(first + 1, first + 1000);
        victims.get(turn).destroyForcibly().waitFor();
        starters.get(turn).call();
      }
    }
    assertEquals("2001", query("SELECT count(DISTINCT n) FROM t WHERE n >= 1000"));
    Set<String> missing = acknowledgedTopics();
    assertTrue(missing.size() > 2000);
    List.of(query("SELECT string_agg(topic, '_') FROM t").split("_", -1)).forEach(missing::remove);
    assertEquals(Set.of(), missing);

    processes.get(processes.size() - 2).destroyForcibly().waitFor();
    Ran check =
        Ran.varve(
            arguments("robot", "sync --check --as r1 --table t --to " + to).toArray(String[]::new));
    assertEquals(0, check.code(), check::toString);
  }

  /// Returns the topics of the messages that the recorder has acknowledged, by the broker's log.
  private Set<String> acknowledgedTopics() throws IOException {
    Matcher event =
        Pattern.compile("PUBLISH to rec .*, m(\\d+), '(.*)'|PUBACK from rec \\(Mid: (\\d+)")
            .matcher(Files.readString(directory.resolve("broker.log")));
    Map<String, String> sent = new HashMap<>();
    Set<String> topics = new HashSet<>();
    while (event.find()) {
      if (event.group(3) == null) {
        sent.put(event.group(1), event.group(2));
      } else {
        topics.add(sent.get(event.group(3)));
      }
    }
    return topics;
  }

  @Test
  void each_topic_gets_a_table_that_reaches_the_base() throws Exception {
    startBroker();
    int pgPort = FreePorts.next();
    List<String> record =
        arguments(
            "robot",
            "record mqtt://127.0.0.1:%2$d --topic arm/imu --topic +/image --sync-as r1"
                + " --sync-table arm_imu --sync-interval-ms 20 --sync-to"
                + " postgresql://default@127.0.0.1:"
                + pgPort);
    try (Running _ =
            new Running(
                Map.of(),
                arguments("base", "serve --port %d --http-port off --pg-port " + pgPort));
        Running recorder = new Running(Map.of(), record)) {
      await(() -> logged("broker.log", "+/image") > 0);
      publish("arm/image", MqttQos.EXACTLY_ONCE, List.of("\0\1\2"));
      publish("arm/other", MqttQos.AT_LEAST_ONCE, List.of("1"));
      publish("arm/imu", MqttQos.AT_MOST_ONCE, List.of("{\"ax\":1}"));
      await(() -> query("SELECT count(ax) FROM arm_imu").equals("1"));
      publish("arm/imu", MqttQos.AT_LEAST_ONCE, List.of("{\"ax\":1.5,\"ok\":true}"));
      await(() -> query("SELECT min(device), sum(ax), count(ok) FROM arm_imu").equals("r1,2.5,1"));
      assertEquals(
          List.of("messages: 3 stored, 1 not fully decoded, 0 dropped"), recorder.stop().lines());
    }
    String robot = directory.resolve("robot").toString();
    Ran image = Ran.varve("-d", robot, "sql", "--csv", "SELECT encode(raw, 'hex') FROM arm_image");
    assertTrue(image.lines().contains("000102"), image::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "3.1.1"})
  void with_a_client_certificate_each_message_is_stored_once_or_counted(String version)
      throws Exception {
    String key = directory + "/key.pem";
    String certificate = directory + "/cert.pem";
    for (String line :
        List.of(
            "genrsa -traditional -out " + key,
            "req -x509 -subj /CN=robot -addext subjectAltName=IP:127.0.0.1 -key "
                + key
                + " -out "
                + certificate)) {
      assertEquals(0, start("openssl.log", List.of(("openssl " + line).split(" ", -1))).waitFor());
    }
    int tlsPort = FreePorts.next();
    int httpPort = FreePorts.next();
    startBroker(
        "listener " + tlsPort + " 127.0.0.1",
        "require_certificate true",
        "cafile " + certificate,
        "certfile " + certificate,
        "keyfile " + key);
    startVarve(
        arguments(
            "robot",
            "serve --port %d"
                + " --http-port %d --record mqtts://127.0.0.1:%d --record-topic a/+ --record-topic +/b --record-table t --record-max-total-size 99MiB --record-mqtt-version %s --record-tls-key %s --record-tls-cert %s --record-tls-ca %<s"
                    .formatted(httpPort, tlsPort, version, key, certificate)));
    await(() -> logged("varve.log", "recording from") > 0);
    publish("c/d", MqttQos.AT_LEAST_ONCE, List.of("1"));
    publish("a/b", MqttQos.AT_LEAST_ONCE, List.of("x".repeat(40 << 20), "y".repeat(2 << 20), "2"));
    await(() -> query("SELECT sum(value) FROM t").equals("2"));
    assertEquals("2," + (2 << 20), query("SELECT count(*), max(length(raw)) FROM t"));
    await(() -> {
      try (InputStream in =
          URI.create("http://127.0.0.1:" + httpPort + "/metrics").toURL().openStream()) {
        String metrics = new String(in.readAllBytes(), UTF_8);
        return Stream.of("received_total 3", "stored_total 2", "dropped_total 1")
            .allMatch(each -> metrics.contains("varve_messages_" + each));
      }
    });
  }

  @Test
  void clones_of_a_disk_image_end_up_with_separate_sessions() throws Exception {
    Path robot = directory.resolve("robot");
    String shared;
    try (Store store = Varve.open(robot)) {
      shared = new MqttSession(store, robot, List.of("r/#")).open();
    }
    startBroker();
    startVarve(
        arguments("clone", "record mqtt://127.0.0.1:%2$d --topic r/# --client-id " + shared));
    startVarve(
        arguments(
            "robot",
            "serve --port %d --http-port off --record mqtt://127.0.0.1:%d --record-topic r/#"
                + " --record-table t"));
    await(() ->
        logged("broker.log", "SUBACK to varve") > logged("broker.log", "SUBACK to " + shared));
    assertEquals(1, logged("varve.log", "starting a new session"));
    publishNumbers(0, 100);
    await(() -> query("SELECT count(DISTINCT n) FROM t").equals("100"));
  }

  /// Publishes with QoS 1 and MQTT 5, without the checks of a client library.
  private void publishRaw(String topic, String propertiesHex, String payloadHex)
      throws IOException {
    String body =
        "%04x%s0001%02x%s%s"
            .formatted(
                topic.length(),
                HexFormat.of().formatHex(topic.getBytes(UTF_8)),
                propertiesHex.length() / 2,
                propertiesHex,
                payloadHex);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), brokerPort)) {
      InputStream in = socket.getInputStream();
      for (String packet :
          List.of(
              "100e00044d5154540502000000000170", "32%02x".formatted(body.length() / 2) + body)) {
        socket.getOutputStream().write(HexFormat.of().parseHex(packet));
        var _ = in.readNBytes(in.readNBytes(2)[1]);
      }
    }
  }

  private Process serve(String options) throws Exception {
    long before = logged("varve.log", "recording from");
    Process recorder =
        startVarve(
            arguments(
                "robot",
                "serve --port %d --http-port off --record mqtt://127.0.0.1:%d " + options));
    await(() -> logged("varve.log", "recording from") > before);
    return recorder;
  }

  @Test
  void properties_that_the_client_rejects_do_not_end_the_connection() throws Exception {
    startBroker();
    serve("--record-topic t");
    // An empty response topic, and a claim that the payload is UTF-8.
    publishRaw("t", "080000", "31");
    publishRaw("t", "0101", "ff");
    publishRaw("t", "", "32");
    await(() -> query("SELECT count(*), sum(value) FROM t").equals("3,3"));
    assertEquals(0, logged("varve.log", "cannot record"));
  }

  @Test
  void a_lower_qos_is_reported() throws Exception {
    startBroker("max_qos 0");
    serve("--record-topic t");
    assertEquals(1, logged("varve.log", "grants only QoS 0 for t"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sparkplug_samples_keep_their_times_and_a_gap_asks_for_a_birth(boolean asks)
      throws Exception {
    startBroker();
    Process recorder =
        serve(
            "--record-topic spBv1.0/g/NDATA/n --record-table t"
                + (asks ? "" : " --record-no-rebirth"));
    // The Int16 T has the alias 1. It is 5 at 10 ms, and 6 at 20 ms.
    String samples = "12061001180a5005" + "1206100118145006";
    publishRaw("spBv1.0/g/NBIRTH/n", "", "12070a015410012002" + "1800");
    publishRaw("spBv1.0/g/NDATA/n", "", samples + "1801");
    publishRaw("spBv1.0/g/NDATA/n", "", samples + "1803");
    await(() -> query("SELECT count(*), count(raw), count(t) FROM t").equals("3,2,2"));
    assertEquals("6", query("SELECT t FROM t WHERE ts = '1970-01-01 00:00:00.02+00'"));
    await(() -> !asks || logged("broker.log", "'spBv1.0/g/NCMD/n'") > 0);
    recorder.destroy();
    recorder.waitFor();
    assertEquals(asks ? 1 : 0, logged("broker.log", "'spBv1.0/g/NCMD/n'"));
    assertEquals(1, logged("varve.log", "2 stored, 1 not fully decoded, 0 dropped"));

    Path bag = directory.resolve("out.mcap");
    Ran export = Ran.varve("-d", directory.resolve("robot").toString(), "export", bag.toString());
    assertTrue(export.code() == 0 && export.toString().contains("2 messages"), export::toString);
  }
}
