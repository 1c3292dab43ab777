package dev.varve.mcap.sparkplug;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.CodedOutputStream;
import dev.varve.mcap.message.DecodeException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

final class EdgeNodesTest {
  private static final int NAME = 1;
  private static final int ALIAS = 2;
  private static final int TIME = 3;
  private static final int TYPE = 4;
  private static final int INT = 10;
  private static final int LONG = 11;
  private static final int DOUBLE = 13;
  private static final int BYTES = 16;
  private static final long SECOND = 1_000_000_000;
  private static final String UNKNOWN = "no valid birth of its node or device has arrived";
  private static final List<String> REBIRTH = List.of("spBv1.0/g/NCMD/n");

  private EdgeNodes nodes = new EdgeNodes(1 << 20, 1 << 24, _ -> true);

  /// Encodes pairs of a field's number and its value.
  private static byte[] message(Object... pairs) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      for (int i = 0; i < pairs.length; i += 2) {
        int field = (Integer) pairs[i];
        switch (pairs[i + 1]) {
          case Double value -> out.writeDouble(field, value);
          case Number value -> out.writeUInt64(field, value.longValue());
          case String value -> out.writeString(field, value);
          case Object value -> out.writeByteArray(field, (byte[]) value);
        }
      }
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static byte[] payload(int sequence, byte[]... metrics) {
    List<Object> pairs = new ArrayList<>(sequence < 0 ? List.of() : List.of(3, sequence));
    for (byte[] metric : metrics) {
      Collections.addAll(pairs, 2, metric);
    }
    return message(pairs.toArray());
  }

  private static byte[] session(int number) {
    return message(NAME, "bdSeq", TYPE, 4, LONG, number);
  }

  private static byte[] definition(String name, int alias) {
    return message(NAME, name, ALIAS, alias, TYPE, 10);
  }

  /// Returns the samples without `seq`, or why there are none.
  private String send(String type, byte[] payload) {
    Topic topic = Topic.parse("spBv1.0/g/" + type + (type.startsWith("D") ? "/n/d" : "/n"));
    try {
      List<String> samples = new ArrayList<>();
      for (Sample sample : nodes.accept(topic, ByteBuffer.wrap(payload))) {
        sample.values().remove("seq");
        samples.add((sample.millis() == null ? "" : sample.millis() + ":") + sample.values());
      }
      return String.join(" ", samples);
    } catch (DecodeException e) {
      return e.getMessage();
    }
  }

  private String data(String type, int sequence) {
    return send(type, payload(sequence, message(ALIAS, 1, DOUBLE, 1.5)));
  }

  @Test
  void a_gap_forgets_the_aliases_of_a_node_and_its_devices_until_their_births() {
    send("NBIRTH", payload(254, definition("a", 1)));
    send("DBIRTH", payload(255, definition("b", 1)));
    assertEquals("{/a=1.5}", data("NDATA", 0));
    assertEquals("{/b=1.5}", data("DDATA", 1));
    assertEquals("{/b=1.5}", data("DCMD", -1));
    assertEquals(List.of(), nodes.takeRebirths(0));
    assertEquals(UNKNOWN, data("NDATA", 3));
    assertEquals(UNKNOWN, data("DDATA", 4));
    assertEquals("{/c=2.0}", send("NDATA", payload(5, message(NAME, "c", DOUBLE, 2.0))));
    assertEquals(UNKNOWN, send("NDATA", payload(6, message(NAME, "c", INT, 255))));
    assertEquals(REBIRTH, nodes.takeRebirths(0));
    send("NBIRTH", payload(0, definition("z", 1)));
    assertEquals("{/z=1.5}", data("NDATA", 1));
    assertEquals(UNKNOWN, data("DDATA", 2));
  }

  @Test
  void only_the_death_of_the_current_session_forgets_it() {
    send("NBIRTH", payload(0, session(5), definition("a", 1)));
    send("DBIRTH", payload(1, definition("b", 1)));
    send("NDEATH", payload(-1, session(4)));
    send("DDEATH", payload(2));
    assertEquals(UNKNOWN, data("DDATA", 3));
    assertEquals("{/a=1.5}", data("NDATA", 4));
    send("NDEATH", payload(-1, session(5)));
    assertEquals(UNKNOWN, data("NDATA", 5));
  }

  @Test
  void an_unreadable_birth_or_a_lost_connection_forgets_the_aliases() {
    send("NBIRTH", payload(0, definition("a", 1)));
    send("NBIRTH", new byte[] {0x12, 9});
    assertEquals(UNKNOWN, data("NDATA", 1));
    send("NBIRTH", payload(0, definition("a", 1)));
    nodes.forgetAll();
    assertEquals(UNKNOWN, data("NDATA", 1));
    send("NBIRTH", payload(0, definition("a", 1), definition("b", 1)));
    assertEquals("its birth does not define all of its metrics", data("NDATA", 1));
  }

  @Test
  void a_receiver_of_one_device_takes_other_devices_for_no_gap() {
    nodes = new EdgeNodes(1 << 20, 1 << 20, filter -> filter.endsWith("/d"));
    send("DBIRTH", payload(1, definition("a", 1)));
    assertEquals("{/a=1.5}", data("DDATA", 9));
  }

  @Test
  void requests_for_births_get_rarer_while_they_do_not_help() {
    List<Integer> seconds = new ArrayList<>();
    for (int second = 0; second < 20; second++) {
      data("NDATA", second);
      if (nodes.takeRebirths(second * SECOND).equals(REBIRTH)) {
        seconds.add(second);
      }
    }
    assertEquals(List.of(0, 1, 3, 7, 15), seconds);
    assertEquals(
        "7:{/Node Control/Rebirth=true, timestamp=7}", send("NCMD", EdgeNodes.rebirthCommand(7)));
  }

  @Test
  void no_value_gets_another_name_whichever_messages_are_lost() {
    Random random = new Random(1);
    List<String> names = new ArrayList<>(List.of("a", "b", "c"));
    int decoded = 0;
    for (int session = 0; session < 200; session++) {
      Collections.shuffle(names, random);
      // Losing all from a session's middle to the same number in the next needs a lost connection.
      if (random.nextInt(3) > 0) {
        send("NDEATH", payload(-1, session(session - 1)));
      } else {
        nodes.forgetAll();
      }
      for (int sequence = 0; sequence < 8; sequence++) {
        if (random.nextInt(8) == 0) {
          continue;
        } else if (sequence == 0) {
          send("NBIRTH", payload(0, session(session), definition(names.getFirst(), 1)));
          continue;
        }
        String result = data("NDATA", sequence);
        if (!result.equals(UNKNOWN)) {
          assertEquals("{/" + names.getFirst() + "=1.5}", result);
          decoded++;
        }
      }
    }
    assertTrue(decoded > 400);
  }

  @Test
  void each_sample_keeps_its_time_and_no_value_replaces_another() {
    send("NBIRTH", payload(0, definition("a", 1), definition("b", 2)));
    assertEquals(
        "10:{/a=1.0, /b=3.0} 10:{/a=4.0} 20:{/a=2.0} {/b=5.0}",
        send(
            "NDATA",
            payload(
                1,
                message(ALIAS, 1, TIME, 10, DOUBLE, 1.0),
                message(ALIAS, 1, TIME, 20, DOUBLE, 2.0),
                message(ALIAS, 2, TIME, 10, DOUBLE, 3.0),
                message(ALIAS, 1, TIME, 10, DOUBLE, 4.0),
                message(ALIAS, 2, DOUBLE, 5.0),
                message(ALIAS, 1, 7, 1, DOUBLE, 0.0))));
  }

  @Test
  void arrays_and_templates_take_their_types_from_the_birth() {
    Map.of(
            "22 e97b", "{-23,123}",
            "23 d08a", "{-30000}",
            "28 49fb55c4", "{3293969225}",
            "29 ffffffffffffffff", "{18446744073709551615}",
            "30 0000c03f", "{1.5}",
            "31 000000000000f8bf", "{-1.5}",
            "32 0300000060", "{f,t,t}",
            "33 410000686900", "{A,\"\",hi}",
            "34 e803000000000000", "{1000}")
        .forEach((given, expected) -> {
          send(
              "NBIRTH",
              payload(
                  0, message(NAME, "a", ALIAS, 1, TYPE, Integer.valueOf(given.substring(0, 2)))));
          byte[] bytes = HexFormat.of().parseHex(given.substring(3));
          assertEquals(
              "{/a=" + expected + "}", send("NDATA", payload(1, message(ALIAS, 1, BYTES, bytes))));
        });
    send(
        "NBIRTH",
        payload(0, message(NAME, "t", ALIAS, 1, 18, payload(-1, message(NAME, "m", TYPE, 2)))));
    assertEquals(
        "9:{/t/m=-2}",
        send(
            "NDATA",
            payload(
                1, message(ALIAS, 1, TIME, 9, 18, payload(-1, message(NAME, "m", INT, 0xfffe))))));
  }

  private static byte[] compressed(String algorithm, byte[] inner) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try (OutputStream out =
        algorithm.equals("GZIP") ? new GZIPOutputStream(body) : new DeflaterOutputStream(body)) {
      out.write(inner);
    }
    return message(
        2,
        message(NAME, "algorithm", 15, algorithm),
        4,
        "SPBV1.0_COMPRESSED",
        5,
        body.toByteArray());
  }

  @Test
  void large_and_compressed_births_are_decoded_within_the_limits() throws IOException {
    byte[] birth =
        payload(
            0,
            IntStream.range(0, 5000)
                .mapToObj(i -> definition("m" + i, 5000 - i))
                .toArray(byte[][]::new));
    for (String algorithm : List.of("GZIP", "DEFLATE")) {
      nodes.forgetAll();
      send("NBIRTH", compressed(algorithm, birth));
      assertEquals("{/m4999=1.5}", data("NDATA", 1));
    }
    assertEquals(
        "its values exceed 1048576 bytes", send("NDATA", compressed("GZIP", new byte[2 << 20])));
    assertEquals(
        "it has over 16384 metrics", send("NDATA", "\22\0".repeat(20_000).getBytes(UTF_8)));
    nodes = new EdgeNodes(1 << 20, 10_000, _ -> true);
    send("NBIRTH", birth);
    assertEquals(UNKNOWN, data("NDATA", 1));
  }

  @Test
  void mutated_payloads_throw_nothing_else() throws IOException {
    byte[] plain =
        payload(
            0,
            message(NAME, "a", ALIAS, 1, TIME, 5, TYPE, 32, BYTES, new byte[] {3, 0, 0, 0, 1}),
            message(NAME, "t", 18, payload(-1, message(NAME, "m", TYPE, 24, BYTES, new byte[8]))));
    List<byte[]> seeds = List.of(plain, compressed("GZIP", plain), compressed("DEFLATE", plain));
    Random random = new Random(1);
    int decoded = 0;
    for (int round = 0; round < 3000; round++) {
      byte[] payload = seeds.get(round % 3).clone();
      payload[random.nextInt(payload.length)] =
          (byte) random.nextInt(random.nextBoolean() ? 40 : 256);
      decoded += send(round % 2 == 0 ? "NBIRTH" : "DDATA", payload).contains("/t/m") ? 1 : 0;
    }
    assertTrue(decoded > 100 && decoded < 2900);
  }
}
