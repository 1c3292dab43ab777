package dev.varve.server.writepath;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.tuning.Marks;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ReadCacheTest {
  @Test
  @Tag("slow")
  void never_returns_an_outdated_value_and_keeps_its_limit() {
    ReadCache cache = new ReadCache(512 << 10, new Marks());
    Map<String, byte[]> model = new HashMap<>();
    Random random = new Random(1);
    int hits = 0;
    for (int step = 0; step < 100_000; step++) {
      int owner = 1 + random.nextInt(2);
      byte[] key = key(random.nextInt(3000));
      String name = owner + new String(key, UTF_8);
      byte[] expected = model.getOrDefault(name, Overlay.ABSENT);
      cache.prefetch(owner, new byte[][] {key}, 1);
      byte[] cached = cache.get(owner, key, KeyHash.of(key));
      if (cached == null) {
        cache.add(owner, key, KeyHash.of(key), expected);
      } else {
        hits++;
        assertArrayEquals(expected, cached);
        assertEquals(expected == Overlay.ABSENT, cached == Overlay.ABSENT);
      }
      if (random.nextBoolean()) {
        byte[] value = new byte[random.nextInt(random.nextInt(50) == 0 ? 3000 : 200)];
        random.nextBytes(value);
        model.put(name, random.nextInt(10) == 0 ? Overlay.ABSENT : value);
        cache.update(owner, key, KeyHash.of(key), model.get(name));
      }
    }
    assertTrue(hits > 30_000, hits + " hits");
    assertTrue(cache.bytes() <= (512 + 64) << 10);
  }

  @Test
  void grows_with_its_entries_but_not_with_their_replacements() {
    ReadCache cache = new ReadCache(256 << 20, new Marks());
    for (int round = 0; round < 400; round++) {
      for (int i = 0; i < 500; i++) {
        byte[] key = key(i);
        if (cache.get(1, key, KeyHash.of(key)) == null) {
          cache.add(1, key, KeyHash.of(key), new byte[0]);
        }
        cache.update(1, key, KeyHash.of(key), new byte[round]);
      }
    }
    assertTrue(cache.bytes() < 2 << 20, cache.bytes() + " bytes");

    for (int i = 0; i < 50_000; i++) {
      cache.add(2, key(i), KeyHash.of(key(i)), new byte[100]);
    }
    int hits = 0;
    for (int i = 0; i < 50_000; i++) {
      hits += cache.get(2, key(i), KeyHash.of(key(i))) == null ? 0 : 1;
    }
    assertTrue(hits > 45_000, hits + " hits");
    assertTrue(cache.bytes() < 10 << 20, cache.bytes() + " bytes");
  }

  private static byte[] key(int number) {
    return ("key:" + number).getBytes(UTF_8);
  }
}
