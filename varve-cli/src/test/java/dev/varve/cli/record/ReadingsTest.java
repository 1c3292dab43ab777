package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.mcap.sparkplug.EdgeNodes;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.ingest.Origin;
import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.SeriesWriter;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.Cancellation;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class ReadingsTest {
  private static final Feed FEED =
      new Feed(new Channel("", "json", "", "", "", Map.of()).stored(), Feed.JSON);

  private final Tally tally = new Tally();

  private static Message message(String json, Runnable acknowledgement) {
    byte[] payload = json.replace('\'', '"').getBytes(ISO_8859_1);
    return new Message(
        "1/Arm", Instant.EPOCH, ByteBuffer.wrap(payload), () -> {}, FEED, acknowledgement);
  }

  private Reading read(String timeField, String json) {
    return new Readings(timeField, 1 << 20, new EdgeNodes(1 << 20, 1 << 20, _ -> true), tally)
        .of("t", message(json, null))
        .getFirst();
  }

  @Test
  void json_numbers_are_floats_unless_that_would_change_an_integer() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      new SeriesWriter(session, Origin.RECORDER, "", Cancellation::never)
          .write(
              List.of(
                  read(
                      null,
                      "{'a':{'B':21},'a_b':9007199254740993,'topic':18446744073709551615,'order':true}"),
                  read(null, "1.5")));
      assertEquals(
          "[[1/Arm, 21.0, 9007199254740993, 18446744073709551615, true, null], [1/Arm, null, null,"
              + " null, null, 1.5]]",
          session
              .execute("SELECT topic, a_b, a_b_2, topic_2, order_, value FROM t")
              .toList()
              .toString());
    }
    assertEquals("_1_arm", Origin.RECORDER.name("1/Arm"));
    assertEquals("温度", Origin.RECORDER.name("/温度"));
  }

  @Test
  void other_payloads_are_kept_and_counted() {
    List<String> payloads =
        List.of("", "\1\2", "{'a':1} 2", "'\u00ff'", "{'a':1e999}", "{'a':" + "[".repeat(9999));
    for (String payload : payloads) {
      assertArrayEquals(
          message(payload, null).payload.array(), (byte[]) read(null, payload).fields().get("raw"));
    }
    assertEquals(payloads.size(), tally.counts().undecoded());
  }

  @Test
  void a_time_field_has_any_common_unit() {
    for (String time :
        List.of(
            "1780000000.25",
            "1780000000250",
            "1780000000250000",
            "1780000000250000000",
            "'2026-05-28T22:26:40.25+02:00'",
            "'2026-05-28 22:26:40.25+0200'",
            "'2026-05-28 22:26:40.25 +02'",
            "'"
                + LocalDateTime.ofInstant(
                    Instant.ofEpochMilli(1780000000250L), ZoneId.systemDefault())
                + "'")) {
      Reading reading = read("At", "{'at':" + time + "}");
      assertEquals(Instant.ofEpochMilli(1780000000250L), reading.time(), time);
      assertEquals(Set.of("topic", "_message", "log_time"), reading.fields().keySet());
    }
    for (String time : List.of("1e300", "'soon'", "true", "null")) {
      assertEquals(Instant.EPOCH, read("at", "{'at':" + time + "}").time());
    }
    assertEquals(4, tally.counts().undecoded());
  }

  @Test
  @Timeout(120)
  void a_full_inbox_holds_the_source_back_and_drops_only_while_stalled() throws Exception {
    Inbox inbox = new Inbox(32 * 1024, 1 << 20, Assertions::fail, tally);
    inbox.stall(true);
    inbox.put(message("x".repeat(1024), null));
    inbox.put(message("dropped", null));
    Thread source =
        Thread.ofPlatform()
            .start(() -> {
              try {
                inbox.put(message("kept", () -> {}));
              } catch (InterruptedException e) {
                throw new AssertionError(e);
              }
            });
    while (source.getState() != Thread.State.WAITING) {
      assertTrue(source.isAlive());
      Thread.sleep(1);
    }
    assertEquals(1024, inbox.take().getFirst().payload.limit());
    source.join();
    assertEquals(4, inbox.take().getFirst().payload.limit());
    assertEquals(1, tally.counts().dropped());
  }

  private static String decoded(Reading reading) {
    return reading.fields().entrySet().stream()
        .filter(each -> each.getKey().matches("|/.*"))
        .map(Object::toString)
        .collect(Collectors.joining(" "));
  }

  @Test
  void text_and_the_json_of_small_devices_are_decoded() {
    Map.of(
            "ON",
            "=ON",
            "[info] up\0",
            "=[info] up",
            "-nan",
            "=NaN",
            "{'a':NaN,'b':1e-2}\0",
            "/a=NaN /b=0.01",
            "{'nan':'inf','r':[-inf,1],'x':INF}",
            "/nan=inf /r=[\"-Infinity\",1] /x=Infinity")
        .forEach((payload, fields) -> assertEquals(fields, decoded(read(null, payload))));
    assertEquals(0, tally.counts().undecoded());
  }

  @Test
  void a_decoder_that_fails_leaves_the_bytes() {
    Feed broken =
        new Feed(
            FEED.channel(),
            _ -> {
              throw new IllegalStateException();
            });
    Message message =
        new Message("t", Instant.EPOCH, ByteBuffer.allocate(1), () -> {}, broken, null);
    List<Reading> rows =
        new Readings(null, 9, new EdgeNodes(9, 9, _ -> true), tally).of("t", message);
    assertArrayEquals(new byte[1], (byte[]) rows.getFirst().fields().get("raw"));
    assertEquals(1, tally.counts().undecoded());
  }

  private static Message sparkplug(String type, byte[] payload) {
    return new Message(
        "spBv1.0/g/" + type + "/n", Instant.EPOCH, ByteBuffer.wrap(payload), () -> {}, FEED, null);
  }

  @Test
  void sparkplug_aliases_are_resolved_until_a_loss_and_mutations_throw_nothing() {
    // The metrics T, an Int16 with the alias 1, and On, a Boolean with the alias 2.
    byte[] birth =
        HexFormat.of()
            .parseHex("0801" + "12090a0154100120025005" + "120a0a024f6e1002200b7001" + "1800");
    byte[] data = HexFormat.of().parseHex("0802" + "1206100150feff03" + "120410027000" + "1801");
    Readings readings =
        new Readings("timestamp", 1 << 20, new EdgeNodes(1 << 20, 1 << 20, _ -> true), tally);
    Message overheard = sparkplug("NBIRTH", birth);
    overheard.overheard = true;
    assertEquals(List.of(), readings.of("t", overheard));
    assertEquals("/T=-2 /On=false", decoded(readings.of("t", sparkplug("NDATA", data)).getFirst()));
    var _ = readings.of("t", overheard);
    Message late = sparkplug("NDATA", data);
    late.afterLoss = true;
    Reading undecoded = readings.of("t", late).getFirst();
    assertEquals("", decoded(undecoded));
    assertArrayEquals(data, (byte[]) undecoded.fields().get("raw"));
    assertEquals(1, tally.counts().undecoded());
    Random random = new Random(1);
    for (int round = 0; round < 3000; round++) {
      byte[] payload =
          (round % 3 == 0
                  ? "{\"a\\\"\":[nan,-inf],\"timestamp\":1}\0".getBytes(ISO_8859_1)
                  : round % 3 == 1 ? birth : data)
              .clone();
      payload[random.nextInt(payload.length)] = (byte) random.nextInt();
      assertTrue(
          readings
              .of(
                  "t",
                  new Message(
                      round % 3 == 0 ? "t" : "spBv1.0/g/NDATA/n",
                      Instant.EPOCH,
                      ByteBuffer.wrap(payload),
                      () -> {},
                      FEED,
                      null))
              .getFirst()
              .fields()
              .containsKey(Reading.MESSAGE));
    }
  }
}
