package dev.varve.server.datatype;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.compat.ReplyText;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The bytes that commands read and write on a long string.
class LongStringTest {
  private static final String VALUE = "0123456789".repeat(300_000);

  private final MemoryShard shard = new MemoryShard();

  private long cost(String commands) {
    shard.readBytes = shard.writtenBytes = 0;
    for (String command : commands.split(";", -1)) {
      String reply = shard.run(command);
      assertTrue(!reply.startsWith("-") || command.startsWith("incr"), command + reply);
    }
    return shard.readBytes + shard.writtenBytes;
  }

  private String get(String key) {
    return new String(ReplyText.bytes(shard.call("get " + key)), ISO_8859_1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "expire k 100;ttl k;pexpiretime k;persist k",
        "type k;exists k;strlen k;touch k;object encoding k;memory usage k",
        "scan 0;keys *;randomkey",
        "rename k other;move other 1",
        "setnx k v;set k v ifeq w;delifeq k w",
        "set k v",
        "del k"
      })
  void commands_on_the_key_do_not_touch_the_value(String commands) {
    shard.run("set k " + VALUE);
    long cost = cost(commands);
    assertTrue(cost < 1000, commands + ": " + cost);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "getrange k 2000000 2000010",
        "getbit k 9000000",
        "bitcount k 5 9",
        "setrange k 2000000 x",
        "setbit k 9000000 1",
        "append k x",
        "incr k"
      })
  void commands_on_a_range_touch_one_block(String command) {
    shard.run("set k " + VALUE);
    long cost = cost(command);
    assertTrue(cost < 4 * Blocks.BYTES, command + ": " + cost);
  }

  @Test
  void a_long_string_in_its_record_is_read_and_moves_with_its_first_change() {
    MemoryShard inline =
        new MemoryShard(
            new Tuning(Map.of(Threshold.INLINE_STRING_BYTES, Integer.MAX_VALUE), Set.of()));
    inline.run("set k " + VALUE);
    inline.run("set renamed " + VALUE);
    inline.run("expire k 50");
    assertTrue(inline.tables.get("parts").isEmpty());

    shard.copyFrom(inline);
    assertEquals(VALUE, get("k"));
    cost("expire k 100;rename renamed other");
    assertFalse(shard.tables.get("parts").isEmpty());
    assertTrue(cost("ttl k;persist k;strlen other") < 1000);
    shard.settle();
    assertEquals(VALUE, get("k"));
    assertEquals(VALUE, get("other"));
  }

  @Test
  @Tag("slow")
  void random_writes_match_a_model_and_leave_no_parts() {
    Random random = new Random(1);
    StringBuilder model = new StringBuilder();
    for (int i = 0; i < 600; i++) {
      int length = random.nextBoolean() ? 1 + random.nextInt(5000) : near(random);
      String data = VALUE.substring(i, i + length);
      if (i % 5 == 0 || random.nextInt(4) == 0) {
        shard.run("set k " + data);
        model = new StringBuilder(data);
      } else {
        int offset = random.nextInt(3) == 0 ? model.length() : near(random);
        shard.run("setrange k " + offset + " " + data);
        model.setLength(Math.max(model.length(), offset + length));
        model.replace(offset, offset + length, data);
      }
      assertEquals(model.toString(), get("k"), "step " + i);
      int from = random.nextInt(model.length());
      int to = Math.min(model.length(), from + near(random));
      assertEquals(
          model.substring(from, to),
          new String(
              ReplyText.bytes(shard.call("getrange k " + from + " " + (to - 1))), ISO_8859_1));
      shard.settle();
      assertEquals(storedBytes() + "", shard.run("memory usage k"), "step " + i);
    }
    shard.run("del k");
    assertEquals(0, shard.settle());
  }

  private long storedBytes() {
    long[] total = {0};
    shard.tables.get("keys").forEach((key, value) -> total[0] += key.length + value.length);
    shard.tables.get("parts").forEach((key, value) -> total[0] += key.length + value.length);
    return total[0];
  }

  /// Returns a size that is often at the edge of a block.
  private static int near(Random random) {
    return random.nextBoolean()
        ? random.nextInt(1, 5) * Blocks.BYTES + random.nextInt(-1, 2)
        : random.nextInt(1, 5 * Blocks.BYTES);
  }
}
