package dev.varve.server.datatype;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares a sorted set that has a journal with a sorted list.
class JournalTest {
  private static final byte[] KEY = {'z'};

  private record Member(double score, String name) {}

  private static final Comparator<Member> ORDER =
      Comparator.comparingDouble(Member::score).thenComparing(Member::name);

  private final MemoryShard shard = new MemoryShard();
  private final List<Member> model = new ArrayList<>();
  private final Map<String, Member> byName = new HashMap<>();

  @ParameterizedTest
  @ValueSource(strings = {"random", "rising", "equal", "long"})
  void matches_a_list_through_rollbacks_replays_and_idle_periods(String shape) {
    Random random = new Random(shape.hashCode());
    Databases follower = new Databases(shard, shard, 4 << 20);
    int journaled = 0;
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
        shard.databases().applyJournals(shard.now);
      }
      if (step % 5 == 0) {
        assertMatches(shard.databases(), random, 10);
      }
      if (step % 37 == 0) {
        assertMatches(follower, random, 10);
      }
      if (step % 301 == 0) {
        assertMatches(new Databases(shard, shard, 4 << 20), random, 10_000);
      }
      journaled += hasJournal() ? 1 : 0;
    }
    assertTrue(journaled > 6000, "steps with a journal: " + journaled);

    shard.now += 10_000;
    shard.changedKeys.clear();
    shard.settle();
    assertFalse(hasJournal());
    assertTrue(shard.changedKeys.isEmpty());
    assertEquals(0, shard.databases().journalBytes());
    assertMatches(shard.databases(), random, 10_000);

    // Only the record and the two entries of the last member's score are left.
    removeRange(1, model.size());
    assertEquals(3, shard.settle());
  }

  @Test
  void follower_that_saw_an_undone_change_replays_the_journal() {
    Random random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      put("m" + i, random.nextInt(1000));
    }
    Databases follower = new Databases(shard, shard, 4 << 20);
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
  void journal_follows_a_renamed_or_copied_set() {
    Random random = new Random(3);
    for (int i = 0; i < 1000; i++) {
      put("m" + i, random.nextInt(1000));
    }
    assertTrue(hasJournal());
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
  void journal_needs_the_upgraded_format_and_stays_within_its_limit() {
    Random random = new Random(4);
    shard.databases().upgradeOnlyIf(() -> false);
    shard.databases().limitJournals(1 << 20, 4096);
    for (int i = 0; i < 2000; i++) {
      put("m" + i, random.nextInt(1000));
    }
    assertFalse(hasJournal());
    assertFalse(shard.databases().storage.isUpgraded());

    shard.databases().upgradeOnlyIf(() -> true);
    for (int i = 0; i < 2000; i++) {
      put("m" + i, random.nextInt(1000));
      assertTrue(shard.databases().journalBytes() < 20_000);
    }
    assertTrue(hasJournal());
    assertTrue(shard.databases().storage.isUpgraded());
    assertMatches(shard.databases(), random, 10_000);
  }

  @Test
  void cleanup_that_may_run_on_a_full_disk_leaves_journals_alone() {
    Random random = new Random(5);
    for (int i = 0; i < 1000; i++) {
      put("m" + i, random.nextInt(1000));
    }
    shard.now += 10_000;
    shard.writtenBytes = 0;
    assertFalse(shard.databases().maintain(shard.now));
    assertEquals(0, shard.writtenBytes);
    assertTrue(hasJournal());
  }

  private boolean hasJournal() {
    return shard.databases().get(0).entry(KEY).packed(Type.ZSET).tag() == SortedTree.JOURNAL_TAG;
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
    List<Member> found = set.range(from, to, reverse).stream().map(JournalTest::member).toList();
    assertEquals(model.subList(from, to), reverse ? found.reversed() : found);
    Member last = model.get(to - 1);
    assertEquals(last, member(set.get(to - 1)));
    assertEquals(to - 1, set.rank(last.score, last.name.getBytes(ISO_8859_1)));
  }

  private static Member member(Scored scored) {
    return new Member(scored.score(), new String(scored.member(), ISO_8859_1));
  }
}
