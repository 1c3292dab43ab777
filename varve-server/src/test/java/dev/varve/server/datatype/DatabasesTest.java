package dev.varve.server.datatype;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.UsageException;
import dev.varve.server.command.Args;
import dev.varve.server.command.Flag;
import dev.varve.server.compat.CommandGenerator;
import dev.varve.server.compat.ReplyText;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Expiry, cleanup, scans, limits and the store accesses of commands.
class DatabasesTest {
  private MemoryShard shard = new MemoryShard();

  private void repeat(int count, String command) {
    for (int i = 1; i <= count; i++) {
      assertFalse(shard.run(command.replace("#", "" + i)).startsWith("-"), command);
    }
  }

  private void expect(String reply, String command) {
    assertEquals(reply, shard.run(command), command);
  }

  @ParameterizedTest
  @MethodSource("dev.varve.server.compat.CommandGenerator#sections")
  @Tag("slow")
  void random_commands_change_only_declared_keys_and_leak_nothing(String section)
      throws IOException {
    CommandGenerator generator = new CommandGenerator(section, 1);
    for (int i = 0; i < 1000; i++) {
      Args args = Args.of(generator.next());
      shard.writes = 0;
      shard.call(args);
      shard
          .find(args)
          .ifPresent(command -> {
            assertTrue(command.has(Flag.WRITE) || shard.writes == 0, command.name());
            List<String> writable =
                command.keys().find(args).stream()
                    .filter(use -> use.access().name().contains("WRITE"))
                    .map(use -> args.text(use.index()))
                    .toList();
            assertTrue(writable.containsAll(shard.changedKeys), command.name());
          });
      if (i % 7 == 0) {
        shard.discardLastCommand();
      } else if (i % 50 == 0) {
        shard.settle();
      }
    }
    shard.selected = 9;
    shard.run("set survivor 1");
    IntStream.range(0, 9).forEach(shard.databases()::flush);
    assertEquals(1, shard.settle());
  }

  @Test
  void expired_keys_read_as_missing_before_they_are_removed() {
    repeat(2000, "set k# v px 1500");
    repeat(500, "hset h f# v");
    expect("1", "pexpire h 1500");
    expect("2", "ttl h");
    expect("1", "persist k1");
    expect("1", "expire k2 10");
    shard.now += 1501;
    expect("2", "exists k1 k2 k3 h");
    expect("['k1']", "keys k1*");
    expect("1", "rpush h fresh");
    expect("-1", "ttl h");
    assertEquals(4, shard.settle());
    expect("3", "dbsize");
    expect("8499", "pttl k2");
  }

  @Test
  void expiry_follows_rename_swap_and_a_clock_that_steps_back() {
    shard.run("set late v ex 1000");
    shard.settle();
    shard.now -= 60_000;
    shard.run("set early v px 1");
    shard.now += 2;
    assertEquals(2, shard.settle());
    shard.run("rename late other");
    shard.run("swapdb 0 5");
    shard.now += 2_000_000;
    assertEquals(0, shard.settle());
  }

  @ParameterizedTest
  @CsvSource({
    "hset k # v, hget k 7;hset k new v;hdel k 9;hrandfield k",
    "sadd k #, sismember k 7;spop k;srandmember k",
    "rpush k #, lindex k 9000;lset k 9000 x;lpush k x;rpop k",
    "zadd k # #, zrank k 9000;zincrby k 5000 7;zrandmember k;zpopmin k;zcount k 5"
        + " 19000;zrangebyscore k 0 inf limit 9000 1",
    "xadd k # f v, xrange k 9000 9000;xdel k 9000;xadd k * f v;xgroup create k g 0;xreadgroup group"
        + " g c count 1 streams k >;xack k g 1",
    "setbit k #00 1, getbit k 900000;setbit k 900001 1;append k x;strlen k"
  })
  @Tag("slow")
  void large_values_need_few_accesses(String fill, String commands) {
    repeat(20_000, fill);
    for (String command : (commands + ";expire k 100;rename k other;del other").split(";", -1)) {
      shard.reads = shard.writes = shard.writtenBytes = shard.scans = 0;
      repeat(1, command);
      assertTrue(
          shard.scans == 0 && shard.reads <= 12 && shard.writes <= 9 && shard.writtenBytes < 12_000,
          command + List.of(shard.scans, shard.reads, shard.writes, shard.writtenBytes));
    }
    assertEquals(0, shard.settle());
  }

  @ParameterizedTest
  @CsvSource({
    "set # v, del #, scan",
    "set {tag}# v, del {tag}#, scan",
    "sadd k #, srem k #, sscan k",
    "hset k # v, hdel k #, hscan k",
    "zadd k 0 #, zrem k #, zscan k"
  })
  void scan_returns_everything_that_exists_throughout(String add, String remove, String scan) {
    repeat(1000, add);
    Set<Integer> unseen = new HashSet<>(IntStream.rangeClosed(1, 1000).boxed().toList());
    Random random = new Random(1);
    String cursor = "0";
    do {
      List<Reply> page = ReplyText.items(shard.call(scan + " " + cursor));
      cursor = new String(ReplyText.bytes(page.getFirst()), UTF_8);
      assertTrue(ReplyText.items(page.get(1)).size() <= 20);
      ReplyText.each(page.get(1))
          .forEach(name -> unseen.remove(Integer.valueOf("0" + name.replaceAll("\\D", ""))));
      for (int victim : random.ints(5, 1, 1000).toArray()) {
        shard.run(remove.replace("#", "" + victim));
        unseen.remove(victim);
      }
      shard.run(add.replace("#", "" + random.nextInt(2000, 9000)));
    } while (!cursor.equals("0"));
    assertEquals(Set.of(), unseen);
  }

  @ParameterizedTest
  @CsvSource({
    "sadd k #, srandmember k, 200",
    "hset k # v, hrandfield k, 200",
    "zadd k # #, zrandmember k, 200",
    "set # v, randomkey, 20",
    "set {tag}# v, randomkey, 50"
  })
  void random_picks_reach_every_element(String add, String pick, int size) {
    repeat(size, add);
    assertEquals(
        size, Stream.generate(() -> shard.run(pick)).limit(500_000).distinct().limit(size).count());
  }

  @Test
  void pops_return_each_member_once() {
    repeat(700, "sadd k #");
    assertEquals(
        700,
        Stream.generate(() -> ReplyText.each(shard.call("spop k 7")))
            .limit(100)
            .flatMap(List::stream)
            .distinct()
            .count());
    assertEquals(0, shard.settle());
  }

  @Test
  void approximate_trimming_removes_whole_blocks() {
    repeat(450, "xadd k # f v");
    expect("100", "xtrim k maxlen ~ 10 limit 150");
    expect("200", "xtrim k minid ~ 390");
    expect("150", "xtrim k maxlen ~ 0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get sparse",
        "bitop not x sparse",
        "lrange list 0 -1",
        "copy list x",
        "dump list",
        "srandmember set -9223372036854775807",
        "hrandfield hash -9223372036854770000",
        "lcs text text"
      })
  @Tag("slow")
  void oversized_results_are_rejected(String command) {
    expect("0", "setbit sparse 4294967295 1");
    repeat(50, "rpush list " + "x".repeat(100_000));
    shard.run("sadd set a");
    shard.run("hset hash a 1");
    shard.run("setrange text 9000 x");
    assertTrue(shard.run(command).startsWith("-OOM"));
    expect("5", "dbsize");
  }

  @Test
  void keys_have_a_length_limit_but_members_do_not() {
    String longest = "k".repeat(Database.KEY_BYTES_MAX);
    expect("+OK", "set " + longest + " v ex 5");
    expect("-ERR key is longer than 65000 bytes", "rename " + longest + " x" + longest);
    repeat(3, "zadd z 1 " + longest + longest + "#");
    expect("1", "zrank z " + longest + longest + "2");
  }

  @Test
  void scan_finds_the_empty_key_and_infixes_and_bounds_matching() {
    shard.call(Args.of("set", "", "v"));
    expect("['0', ['']]", "scan 0");
    shard.run("mset there 1 " + "a".repeat(60_000) + " 2");
    expect("['0', ['there']]", "scan 0 match *he*");
    expect("[]", "keys " + "a*".repeat(500) + "b");
    assertTrue(
        shard.run("keys *" + "a".repeat(30_000) + "b").startsWith("-ERR pattern is too long"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-2", "2147483647", "9223372036854775807"})
  void bad_key_counts_are_rejected(String count) {
    Args args = Args.of("zinterstore", "out", count, "a", "b");
    assertTrue(shard.find(args).orElseThrow().keys().find(args).size() <= 3);
    assertTrue(shard.call(args) instanceof Reply.Failure);
  }

  /// A step over the shard's write limit would fail each time that it is retried.
  @Test
  void maintenance_steps_stay_small_with_long_keys() {
    for (shard.selected = 0; shard.selected < Databases.COUNT; shard.selected++) {
      repeat(10, "set " + "k".repeat(60_000) + "# v px 1");
    }
    shard.databases().flush(0);
    shard.now += 2;
    shard.writtenBytes = 0;
    assertTrue(shard.databases().maintain(shard.now));
    assertTrue(shard.writtenBytes < 500_000, "wrote " + shard.writtenBytes);
    assertEquals(0, shard.settle());
  }

  @Test
  void changed_pages_count_toward_the_memory_limit() {
    shard = new MemoryShard(MemoryShard.WITHOUT_LOGS);
    repeat(3000, "rpush k x " + "y".repeat(2000));
    assertTrue(shard.run("lrem k 0 x").startsWith("-OOM"));
    expect("6000", "llen k");

    // With a change log, the command holds only its edits.
    MemoryShard plain = shard;
    shard = new MemoryShard();
    shard.copyFrom(plain);
    expect("3000", "lrem k 0 x");
  }

  @ParameterizedTest
  @CsvSource({"1, 300, 300", "2, 140, 900", "3, 900, 5", "4, 600, 260"})
  void algebra_of_large_sets_matches_a_model(int seed, int firstSize, int secondSize) {
    Random random = new Random(seed);
    Set<String> first = randomSet("a", firstSize, random);
    Set<String> second = randomSet("b", secondSize, random);
    Set<String> common = new TreeSet<>(first);
    common.retainAll(second);
    first.removeAll(second);
    assertFalse(common.isEmpty());
    expect("" + common.size(), "sintercard 2 a b");
    expect("1", "sintercard 3 b a b limit 1");
    expect("" + common.size(), "sinterstore c b a");
    expect("" + common.size(), "srem c " + String.join(" ", common));
    expect("" + first.size(), "sdiffstore a a missing b");
    expect("" + first.size(), "srem a " + String.join(" ", first));
  }

  /// Some names are so long that they are stored under their hash.
  private Set<String> randomSet(String key, int size, Random random) {
    Set<String> names = new TreeSet<>();
    while (names.size() < size) {
      int number = random.nextInt(1000);
      names.add("x".repeat(number % 5 * 43) + number);
    }
    expect("" + size, "sadd " + key + " " + String.join(" ", names));
    return names;
  }

  @Test
  void repeated_bitop_writes_only_the_blocks_that_differ() {
    shard.run("set a " + "a".repeat(200_000));
    expect("200001", "setrange b 200000 b");
    expect("200001", "bitop or c a b");
    shard.run("setrange b 70000 \2");
    shard.writtenBytes = 0;
    expect("200001", "bitop or c a b");
    assertTrue(shard.writtenBytes < 2 * Blocks.BYTES, shard.writtenBytes + " bytes");
    expect("'" + "a".repeat(70_000) + "c" + "a".repeat(129_999) + "b'", "get c");
    expect("200000", "bitop and c a a");
    expect("'" + "a".repeat(200_000) + "'", "get c");
  }

  @Test
  void newer_format_is_rejected() {
    shard.run("set a " + "b".repeat(20_000));
    shard.tables.get("state").get(new byte[] {'h'})[7] = 5;
    assertThrows(UsageException.class, () -> new Databases(shard, new DataUpgrade(), shard, 1));
  }

  /// A different checksum means that the stored format changed and may need a new version.
  @Test
  void stored_format_is_stable() {
    shard = new MemoryShard(MemoryShard.WITHOUT_LOGS);
    for (String command :
        List.of(
            "set s# v ex #",
            "setbit b #000 1",
            "rpush l element#",
            "sadd s #",
            "hset h # v",
            "zadd z # #",
            "xadd x # f v")) {
      repeat(300, command);
    }
    Stream.of("hset small f v", "xgroup create x g 0", "xreadgroup group g c streams x >", "del s")
        .forEach(command -> repeat(1, command));
    // Versions 2 to 4 have changed none of these bytes.
    byte[] header = shard.tables.get("state").get(new byte[] {'h'});
    assertEquals(4, header[7]);
    header[7] = 1;
    CRC32C checksum = new CRC32C();
    shard
        .tables
        .values()
        .forEach(table ->
            table.forEach((key, value) -> checksum.update(Packed.of(0, key, value).bytes())));
    assertEquals(1317760700L, checksum.getValue());
  }

  @Test
  void stored_change_log_is_stable() {
    Edits edits = new Edits();
    edits.replaced(1, 2, 5, new byte[][] {{7, 8}});
    edits.added(40, 300, -1);
    edits.overwritten(0, 4, new byte[] {9});
    edits.stored(1);
    ChangeLog.Position log = new ChangeLog.Position(3, 4, 5, edits.array(), 0, edits.length());
    byte[] record = new Header(Type.LIST, 0, Header.FieldTimes.NONE, 1, 2, log).encode(new byte[0]);
    String numbers = HexFormat.of().formatHex(Bytes.ofLongs(1, 2, 3, 4, 5));
    assertEquals(
        "a2" + numbers + "00000011" + "05020301020708" + "a201ac0201" + "03040109" + "04",
        HexFormat.of().formatHex(record));
    assertEquals(
        new ChangeLog.Position(3, 4, 5, record, record.length - edits.length(), edits.length()),
        Header.of(record).log());
    assertArrayEquals(record, Header.of(record).encode(new byte[0]));
  }

  @ParameterizedTest
  @CsvSource({"123456789, 12739", "foo, 12182", "a{foo}{b}, 12182", "'', 0"})
  void slots_match_redis_cluster(String key, int slot) {
    assertEquals(slot, Slots.of(key.getBytes(UTF_8)));
  }
}
