package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.mcap.message.JsonDecoder;
import dev.varve.sql.ingest.Reading;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class ReadingsTest {
  private final Tally tally = new Tally();

  private static Message message(String json, Runnable acknowledgement) {
    byte[] payload = json.replace('\'', '"').getBytes(ISO_8859_1);
    return new Message("1/Arm", Instant.EPOCH, payload, new JsonDecoder(), acknowledgement);
  }

  private Reading read(String timeField, String json) {
    return new Readings(null, timeField, tally).of(message(json, null));
  }

  @Test
  void json_numbers_are_floats_unless_that_would_change_an_integer() {
    Map<String, Object> fields =
        Map.of(
            "topic",
            "1/Arm",
            "a_b",
            21.0,
            "a_b_2",
            9007199254740993L,
            "topic_2",
            new BigDecimal("18446744073709551615"),
            "order_",
            true);
    assertEquals(
        new Reading("_1_arm", Instant.EPOCH, fields),
        read(
            null,
            "{'a':{'B':21},'a_b':9007199254740993,'topic':18446744073709551615,'order':true}"));
    assertEquals(1.5, read(null, "1.5").fields().get("value"));
    assertEquals("温度", Readings.plain("/温度"));
  }

  @Test
  void other_payloads_are_kept_and_counted() {
    List<String> payloads = List.of("", "ON", "{'a':1} 2", "'\u00ff'", "1e999", "[".repeat(9999));
    for (String payload : payloads) {
      assertArrayEquals(
          message(payload, null).payload, (byte[]) read(null, payload).fields().get("raw"));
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
            "'2026-05-28T22:26:40.25+02:00'")) {
      Reading reading = read("At", "{'at':" + time + "}");
      assertEquals(Instant.ofEpochMilli(1780000000250L), reading.time(), time);
      assertEquals(Map.of("topic", "1/Arm"), reading.fields());
    }
    for (String time : List.of("1e300", "'soon'", "true", "null")) {
      assertEquals(Instant.EPOCH, read("at", "{'at':" + time + "}").time());
    }
    assertEquals(4, tally.counts().undecoded());
  }

  @Test
  @Timeout(120)
  void a_full_inbox_holds_the_source_back_and_drops_only_while_stalled() throws Exception {
    Inbox inbox = new Inbox(32 * 1024, 1 << 20, tally);
    inbox.put(message("x".repeat(1024), null));
    inbox.stall(true);
    inbox.put(message("dropped", null));
    Thread source =
        Thread.ofPlatform()
            .start(
                () -> {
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
    assertEquals(1024, inbox.take().getFirst().payload.length);
    source.join();
    assertEquals(4, inbox.take().getFirst().payload.length);
    assertEquals(1, tally.counts().dropped());
  }
}
