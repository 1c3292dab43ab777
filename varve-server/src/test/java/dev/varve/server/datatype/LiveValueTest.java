package dev.varve.server.datatype;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares values that have a change log with simple models.
class LiveValueTest {
  private static final byte[] KEY = {'z'};

  private record Member(double score, String name) {}

  private static final Comparator<Member> ORDER =
      Comparator.comparingDouble(Member::score).thenComparing(Member::name);

  private final MemoryShard shard = new MemoryShard();
  private final List<Member> model = new ArrayList<>();
  private final Map<String, Member> byName = new HashMap<>();

  @ParameterizedTest
  @ValueSource(strings = {"random", "rising", "equal", "long"})
  @Tag("slow")
  void matches_a_list_through_rollbacks_replays_and_idle_periods(String shape) {
    Random random = new Random(shape.hashCode());
    Databases follower = new Databases(shard, new DataUpgrade(), shard, 4 << 20);
    int logged = 0;
    for (int step = 0; step < 9000; step++) {
      String name = "m" + random.nextInt(3000);
      name += shape.equals("long") ? "x".repeat(Math.floorMod(name.hashCode(), 600)) : "";
      long score =
          switch (shape) {
            case "rising" -> step;
            case "equal" -> 7;
            default -> random.nextInt(-500, 500);
          };
      int choice = random.nextInt(1000);
      if (choice < 10) {
        shard.run("zadd z " + score + " " + name + " 3 other");
        shard.discardLastCommand();
      } else if (choice < 12 && step > 4000) {
        int from = random.nextInt(model.size());
        removeRange(from, Math.min(model.size() - 1, from + random.nextInt(300)));
      } else if (choice < 60 && model.size() > 1) {
        removeRange(0, 1);
      } else if (choice < 200) {
        assertEquals(remove(name) ? "1" : "0", shard.run("zrem z " + name));
      } else {
        put(name, score);
      }
      if (step % 2500 == 2499) {
        shard.now += 10_000;
        shard.databases().writeBack(shard.now);
      }
      if (step % 5 == 0) {
        assertMatches(shard.databases(), random, 10);
      }
      if (step % 37 == 0) {
        assertMatches(follower, random, 10);
      }
      if (step % 301 == 0) {
        assertMatches(new Databases(shard, new DataUpgrade(), shard, 4 << 20), random, 10_000);
      }
      logged += hasLog() ? 1 : 0;
    }
    assertTrue(logged > 6000, "steps with a log: " + logged);

    shard.now += 10_000;
    shard.changedKeys.clear();
    shard.settle();
    assertFalse(hasLog());
    assertTrue(shard.changedKeys.isEmpty());
    assertEquals(0, shard.databases().liveBytes());
    assertMatches(shard.databases(), random, 10_000);

    // Only the record and the two entries of the last member's score are left.
    removeRange(1, model.size());
    assertEquals(3, shard.settle());
  }

  @Test
  void follower_that_saw_an_undone_change_replays_the_log() {
    Random random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      put("m" + i, random.nextInt(1000));
    }
    Databases follower = new Databases(shard, new DataUpgrade(), shard, 4 << 20);
    for (int i = 0; i < 40; i++) {
      shard.run("zadd z 5 lost" + "x".repeat(i % 3));
      follower.begin(shard.now);
      assertEquals(model.size() + 1, open(follower).countBelow(5000, true));
      shard.discardLastCommand();
      for (int more = 0; more <= i % 2; more++) {
        put("k" + (100 + 2 * i + more), 6);
      }
      assertMatches(follower, random, 10_000);
    }
  }

  @Test
  @Tag("slow")
  void change_to_a_large_set_writes_less_than_half_a_page() {
    Random random = new Random(2);
    for (int i = 0; i < 30_000; i++) {
      shard.call("zadd z " + random.nextInt() + " member:" + i % 20_000);
    }
    shard.writtenBytes = 0;
    for (int i = 0; i < 10_000; i++) {
      shard.call("zadd z " + random.nextInt() + " member:" + random.nextInt(20_000));
    }
    long each = shard.writtenBytes / 10_000;
    assertTrue(each < Tuning.STANDARD.get(Threshold.PAGE_BYTES) / 2, each + " bytes per change");
  }

  @Test
  void log_follows_a_renamed_or_copied_set() {
    Random random = new Random(3);
    for (int i = 0; i < 1000; i++) {
      put("m" + i, random.nextInt(1000));
    }
    assertTrue(hasLog());
    String members = shard.run("zrange z 0 -1 withscores");
    shard.run("copy z copied");
    shard.run("rename z renamed");
    shard.run("zadd copied 1 extra");
    shard.now += 10_000;
    shard.settle();
    assertEquals(members, shard.run("zrange renamed 0 -1 withscores"));
    shard.run("zrem copied extra");
    assertEquals(members, shard.run("zrange copied 0 -1 withscores"));
    shard.run("del renamed copied");
    assertEquals(0, shard.settle());
  }

  @Test
  void log_stays_within_its_limit() {
    Random random = new Random(4);
    shard.databases().limitLiveValues(1 << 20, 15_000);
    for (int i = 0; i < 2000; i++) {
      put("m" + i, random.nextInt(1000));
      assertTrue(shard.databases().liveBytes() < 20_000);
    }
    assertTrue(hasLog());
    assertMatches(shard.databases(), random, 10_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {6_000, 20_000})
  void pages_without_memory_survive_rollbacks_and_reach_a_follower(int heapBytes) {
    Random random = new Random(heapBytes);
    shard.databases().limitLiveValues(1 << 20, heapBytes);
    Databases follower = new Databases(shard, new DataUpgrade(), shard, 4 << 20);
    follower.limitLiveValues(1 << 20, heapBytes);
    for (int i = 0; i < 1500; i++) {
      put("member" + random.nextInt(1200), random.nextInt(1000));
      for (int undone = random.nextInt(30); undone < 3; undone++) {
        shard.run("zadd z 1 lost " + random.nextInt(1000) + " member" + random.nextInt(1200));
        shard.discardLastCommand();
      }
      assertMatches(i % 2 == 0 ? follower : shard.databases(), random, 10);
    }
    assertTrue(hasLog());
    assertMatches(follower, random, 10_000);
    assertMatches(shard.databases(), random, 10_000);
  }

  @Test
  void cleanup_that_may_run_on_a_full_disk_leaves_logs_alone() {
    Random random = new Random(5);
    for (int i = 0; i < 1000; i++) {
      put("m" + i, random.nextInt(1000));
    }
    shard.now += 10_000;
    shard.writtenBytes = 0;
    assertFalse(shard.databases().maintain(shard.now));
    assertEquals(0, shard.writtenBytes);
    assertTrue(hasLog());
  }

  @ParameterizedTest
  @CsvSource({
    "rpush z #-#-#-#, lpop z, lset z 40 #, lrange z 0 -1",
    "lpush z #-#-#-#, ltrim z 0 -3, lmove z z left right, lrange z 0 -1",
    "xadd z * f #-#-#, xtrim z maxlen 400, xreadgroup group g c count 2 streams z >, xinfo stream z"
        + " full count 0",
    "setbit z # 1, append z #, setrange z 2040 #-#-#, get z",
    "pfadd z # #a #b #c #d #e, pfadd z #, expire z 1000, get z",
    "hsetex z ex # fields 1 f# v, hdel z f#, hpersist z fields 1 f#, dump z"
  })
  @Tag("slow")
  void other_types_match_values_without_a_log(
      String grow, String shrink, String change, String read) {
    MemoryShard plain = new MemoryShard(MemoryShard.WITHOUT_LOGS);
    if (grow.startsWith("xadd")) {
      List.of(shard, plain).forEach(each -> each.run("xgroup create z g 0 mkstream"));
    }
    Random random = new Random(6);
    for (int step = 0; step < 2500; step++) {
      String line =
          List.of(grow, grow, grow, shrink, change)
              .get(random.nextInt(5))
              .replace("#", "" + random.nextInt(1000, 400_000));
      String reply = shard.run(line);
      if (random.nextInt(40) == 0) {
        shard.discardLastCommand();
      } else {
        assertEquals(plain.run(line), reply, line);
      }
      if (step % 250 == 0) {
        assertEquals(plain.run(read), shard.run(read));
      }
    }
    assertTrue(hasLog());
    assertTrue(shard.writtenBytes < plain.writtenBytes);
    shard.now += 10_000;
    plain.now = shard.now;
    assertEquals(plain.run(read), shard.run(read));
    shard.now += 10_000;
    plain.now = shard.now;
    shard.settle();
    assertFalse(hasLog());
    assertEquals(plain.run(read), shard.run(read));
  }

  @Test
  @Tag("slow")
  void most_discarded_commands_are_undone_without_a_replay() {
    Random random = new Random(9);
    for (int i = 0; i < 5000; i++) {
      put("m" + i, random.nextInt());
    }
    int replays = 0;
    for (int i = 0; i < 200; i++) {
      for (int repeats = 0; repeats < 2; repeats++) {
        shard.run("zadd z " + random.nextInt() + " m" + i);
        shard.discardLastCommand();
        shard.reads = 0;
        assertMatches(shard.databases(), random, 10);
        // Reloading the databases' counters takes 19 reads.
        replays += shard.reads > 30 ? 1 : 0;
      }
      put("m" + i, random.nextInt());
    }
    assertTrue(0 < replays && replays < 200, replays + " replays");
    assertMatches(shard.databases(), random, 10_000);
  }

  @Test
  void damaged_edits_are_rejected_without_large_allocations() {
    Random random = new Random(7);
    int rejected = 0;
    for (int i = 0; i < 5000; i++) {
      byte[] bytes = new byte[random.nextInt(40)];
      random.nextBytes(bytes);
      try {
        int read = 0;
        for (Edits.Reader edit = new Edits.Reader(ByteBuffer.wrap(bytes)); edit.next(); ) {
          read += edit.encoded().remaining();
        }
        assertEquals(bytes.length, read);
      } catch (IllegalStateException e) {
        assertTrue(e.getMessage().contains("invalid edit"));
        rejected++;
      }
    }
    assertTrue(rejected > 0);
  }

  @Test
  @Tag("slow")
  void a_journal_is_read_and_changed_while_the_upgrade_removes_it() {
    Random random = new Random(8);
    for (int i = 0; i < 1500; i++) {
      put("m" + i, random.nextInt(1000));
    }
    shard.now += 10_000;
    shard.settle();
    DataUpgradeTest.moveChangesToJournal(shard, "z", 800, random);
    int step = 0;
    for (; DataUpgradeTest.hasJournal(shard, "z"); step++) {
      assertMatches(shard.databases(), random, 20);
      put("m" + random.nextInt(2000), random.nextInt(1000));
      if (step % 10 == 0) {
        assertMatches(new Databases(shard, new DataUpgrade(), shard, 4 << 20), random, 10_000);
        shard.run("zremrangebyrank z 700 800");
        shard.discardLastCommand();
        int from = random.nextInt(model.size() - 10);
        removeRange(from, from + 10);
        assertTrue(shard.writeBack());
      }
    }
    assertTrue(step > 100, step + " steps");
    assertTrue(hasLog());
    assertMatches(shard.databases(), random, 10_000);
    removeRange(1, model.size());
    shard.now += 10_000;
    assertEquals(3, shard.settle());
  }

  private boolean hasLog() {
    return shard.databases().get(0).entry(KEY).parts().log() != null;
  }

  private void put(String name, long score) {
    assertEquals(remove(name) ? "0" : "1", shard.run("zadd z " + score + " " + name));
    Member member = new Member((double) score, name);
    byName.put(name, member);
    model.add(~Collections.binarySearch(model, member, ORDER), member);
  }

  private boolean remove(String name) {
    Member old = byName.remove(name);
    if (old != null) {
      model.remove(Collections.binarySearch(model, old, ORDER));
    }
    return old != null;
  }

  private void removeRange(int from, int to) {
    if (from < to) {
      assertEquals("" + (to - from), shard.run("zremrangebyrank z " + from + " " + (to - 1)));
      List.copyOf(model.subList(from, to)).forEach(member -> remove(member.name));
    }
  }

  private static SortedSetValue open(Databases databases) {
    return new SortedSetValue(databases.get(0).entry(KEY));
  }

  private void assertMatches(Databases databases, Random random, int length) {
    databases.begin(shard.now);
    SortedSetValue set = open(databases);
    assertEquals(model.size(), set.size());
    if (model.isEmpty()) {
      return;
    }
    int from = Math.clamp(random.nextInt(-length, model.size()), 0, model.size() - 1);
    int to = Math.min(model.size(), from + length);
    boolean reverse = random.nextBoolean();
    List<Member> found = set.range(from, to, reverse).stream().map(LiveValueTest::member).toList();
    assertEquals(model.subList(from, to), reverse ? found.reversed() : found);
    Member last = model.get(to - 1);
    assertEquals(last, member(set.get(to - 1)));
    assertEquals(to - 1, set.rank(last.score, last.name.getBytes(ISO_8859_1)));
  }

  private static Member member(Scored scored) {
    return new Member(scored.score(), new String(scored.member(), ISO_8859_1));
  }
}
