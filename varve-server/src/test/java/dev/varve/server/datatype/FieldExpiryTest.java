package dev.varve.server.datatype;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.compat.ReplyText;
import dev.varve.server.reply.Reply;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares hashes whose fields expire with a model, and the count of stored bytes with the tables.
class FieldExpiryTest {
  private record Field(String value, long time) {}

  private final MemoryShard shard = new MemoryShard();
  private final Map<String, Field> model = new TreeMap<>();

  private List<String> items(String command) {
    return ((Reply.Array) shard.call(command))
        .items().stream()
            .map(item -> new String(ReplyText.bytes((Reply.Bulk) item), UTF_8))
            .sorted()
            .toList();
  }

  private long storedBytes() {
    return Stream.of("keys", "parts")
        .flatMap(name ->
            shard.tables.get(name).entrySet().stream()
                .filter(each -> name.equals("keys") || Bytes.longAt(each.getKey(), 0) != 0))
        .mapToLong(each -> each.getKey().length + each.getValue().length)
        .sum();
  }

  private void change(Random random, String name) {
    Field old = model.get(name);
    long time = shard.now + 1 + random.nextInt(random.nextBoolean() ? 20 : 2000);
    switch (random.nextInt(12)) {
      case 0 -> {
        assertEquals(old == null ? "1" : "0", shard.run("hset h " + name + " 1"));
        model.put(name, new Field("1", 0));
      }
      case 1 -> assertEquals(model.remove(name) == null ? "0" : "1", shard.run("hdel h " + name));
      case 2, 3 -> {
        assertEquals(
            old == null ? "[-2]" : "[1]", shard.run("hpexpireat h " + time + " fields 1 " + name));
        model.computeIfPresent(name, (_, field) -> new Field(field.value, time));
      }
      case 4 -> {
        shard.run("hpersist h fields 1 " + name);
        model.computeIfPresent(name, (_, field) -> new Field(field.value, 0));
      }
      case 5 ->
          model.put(
              name, new Field(shard.run("hincrby h " + name + " 0"), old == null ? 0 : old.time));
      case 6 -> {
        shard.run("copy h other replace");
        shard.run("del h");
        shard.run("rename other h");
      }
      default -> {
        shard.run("hsetex h pxat " + time + " fields 1 " + name + " 2");
        model.put(name, new Field("2", time));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "40, 1", "40, 200", "400, 1"})
  @Tag("slow")
  void hash_follows_the_model_with_and_without_cleanup(int names, int nameLength) {
    Random random = new Random(names + nameLength);
    Evictor evictor = shard.databases().evictor();
    for (int step = 0; step < 1500; step++) {
      shard.now += random.nextInt(200) == 0 ? 1500 : random.nextInt(2);
      model.values().removeIf(field -> field.time != 0 && field.time < shard.now);
      String name = "f".repeat(nameLength) + random.nextInt(names);
      change(random, name);
      if (step == 500) {
        assertFalse(evictor.measure());
      }
      if (random.nextInt(100) == 0) {
        shard.settle();
      }
      Field field = model.get(name);
      assertEquals(
          "[" + (field == null ? -2 : field.time == 0 ? -1 : field.time) + "]",
          shard.run("hpexpiretime h fields 1 " + name));
      assertEquals("" + model.size(), shard.run("hlen h"));
      assertEquals(model.isEmpty() ? "0" : "1", shard.run("exists h"));
      if (step % 25 == 0) {
        assertEquals(List.copyOf(model.keySet()), items("hkeys h"));
        assertEquals(List.copyOf(model.keySet()), items("hrandfield h 1000"));
        assertEquals(step < 500 ? 0 : storedBytes(), evictor.storedBytes());
      }
    }
    model.keySet().forEach(name -> shard.run("hpexpire h 1 fields 1 " + name));
    shard.now += 5000;
    assertEquals(0, shard.settle());
    assertEquals(0, evictor.storedBytes());
  }

  @Test
  void many_fields_expire_in_small_steps() {
    shard.run("hset h kept 1");
    IntStream.range(0, 2000).forEach(i -> shard.run("hsetex h px 1 fields 1 f" + i + " v"));
    shard.now += 2;
    shard.writes = 0;
    assertTrue(shard.databases().maintain(shard.now));
    assertTrue(shard.writes < 2000, shard.writes + " writes");
    shard.settle();
    assertEquals(2000, shard.databases().expiredFields());
    assertEquals(List.of("kept"), items("hkeys h"));
    assertEquals(0, shard.tables.get("expiry").size());
  }

  @Test
  void count_is_exact_although_writes_interleave_with_its_scan() {
    Random random = new Random(1);
    IntStream.range(0, 9000)
        .forEach(i -> shard.run(i % 2 == 0 ? "mset a" + i + " 1 b" + i + " 2" : "sadd s " + i));
    Evictor evictor = shard.databases().evictor();
    int steps = 0;
    for (; evictor.measure(); steps++) {
      for (int i = 0; i < 100; i++) {
        shard.run(
            List.of("append a# x", "del b#", "srem s #", "sadd s #")
                .get(i % 4)
                .replace("#", "" + random.nextInt(9000)));
      }
      shard.run("set undone v");
      shard.discardLastCommand();
      shard.databases().begin(shard.now);
    }
    assertTrue(steps > 2);
    assertEquals(storedBytes(), evictor.storedBytes());
    shard.run("flushall");
    assertEquals(0, evictor.storedBytes());
  }
}
