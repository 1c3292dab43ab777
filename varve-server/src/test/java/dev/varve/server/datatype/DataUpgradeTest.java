package dev.varve.server.datatype;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import dev.varve.server.command.Args;
import dev.varve.server.compat.ReplyText;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.LocalCommitter;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Converts the journals of sorted sets. A batch is atomic and never splits a command, so a power
/// cut leaves the tables as they were before or after one of the upgrade's commands.
class DataUpgradeTest {
  private static final Tuning SMALL_STEPS =
      new Tuning(Map.of(Threshold.CLEANUP_STEP, 8), Set.of(Shortcut.CHANGE_LOG));

  /// In the order of their stored keys.
  private static final List<String> SETS = List.of("b", "c", "a");

  private final MemoryShard shard = new MemoryShard(SMALL_STEPS);
  private List<String> members = List.of();
  private int entries;

  @BeforeEach
  void writeJournals() {
    for (int i = 0; i < 300; i++) {
      for (String key : SETS) {
        shard.run("zadd " + key + " " + i % 70 + " " + key + i);
      }
      shard.run("set plain" + i % 40 + " v");
    }
    members = members();
    entries = shard.settle();
    Random random = new Random(1);
    SETS.forEach(key -> moveChangesToJournal(shard, key, 100, random));
  }

  @Test
  void a_power_cut_before_or_after_any_command_loses_nothing() {
    int commands = 0;
    for (boolean more = true; more; commands++) {
      var _ = shard.writeBack();
      shard.discardLastCommand();
      shard.reopen();
      assertEquals(members, members());
      shard.writtenBytes = 0;
      more = shard.writeBack();
      assertTrue(shard.writtenBytes < 32 << 10, shard.writtenBytes + " bytes");
      shard.reopen();
      assertEquals(members, members());
    }
    assertTrue(commands > 12, commands + " commands");
    assertConverted(SETS);
    assertEquals(entries, shard.settle());
  }

  @Test
  @Tag("slow")
  void a_server_finishes_the_upgrade_after_a_power_cut_at_any_commit() {
    MemoryFileSystem disk = new MemoryFileSystem();
    Store store = open(disk);
    for (String name : List.of("keys", "parts", "state")) {
      EngineKind engine = name.equals("state") ? EngineKind.RBTREE : EngineKind.LSM;
      Keyspace table = store.layerKeyspace("redis", name, KeyspaceOptions.of(engine));
      shard.tables.get(name).forEach(table::put);
    }
    List<MemoryFileSystem> cuts = new CopyOnWriteArrayList<>();
    Committer cutting =
        new Committer() {
          private final Committer local = new LocalCommitter(store);

          @Override
          public long term() {
            return 0;
          }

          @Override
          public CompletableFuture<?> commit(long term, WriteBatch batch) {
            CompletableFuture<?> done = local.commit(term, batch);
            cuts.add(disk.crash(new CrashImage(cuts.size(), CrashImage.Mode.TORN_SECTORS)));
            return done;
          }

          @Override
          public CompletableFuture<?> readBarrier(long term, boolean plainKeyspaces) {
            return local.readBarrier(term, plainKeyspaces);
          }

          @Override
          public boolean appliesImmediately() {
            return local.appliesImmediately();
          }
        };
    assertServerConverts(store, cutting);
    assertTrue(cuts.size() > 12, cuts.size() + " commits");
    for (MemoryFileSystem cut : cuts) {
      Store restarted = open(cut);
      assertServerConverts(restarted, new LocalCommitter(restarted));
    }
  }

  private static Store open(MemoryFileSystem disk) {
    return Varve.builder(Path.of("/store")).fileSystem(disk).open();
  }

  private void assertServerConverts(Store store, Committer committer) {
    List<String> ordered = SETS.stream().map(key -> shard.run("zrange " + key + " 0 -1")).toList();
    try (TestServer server = new TestServer(store, committer, SMALL_STEPS, "http-port=off")) {
      TestClient client = server.connect();
      Supplier<List<String>> served =
          () ->
              SETS.stream()
                  .map(key -> Args.of("zrange", key, "0", "-1"))
                  .map(command -> ReplyText.of(client.resp.call(command)))
                  .toList();
      assertEquals(ordered, served.get());
      Keyspace state = store.findLayerKeyspace("redis", "state").orElseThrow();
      TestServer.await(() -> state.get(new byte[] {'h'})[7] == RawData.VERSION);
      assertEquals(ordered, served.get());
      for (var entry :
          store.findLayerKeyspace("redis", "keys").orElseThrow().entries(KeyRange.all(), 100)) {
        assertEquals(0, RawData.sortedSetTag(entry.value()));
      }
    }
  }

  @Test
  void reading_writes_nothing_and_converted_data_is_not_read_again() {
    shard.writes = 0;
    assertEquals(members, members());
    assertEquals(0, shard.writes);
    assertTrue(shard.databases().liveBytes() > 0);

    shard.settle();
    shard.reopen();
    shard.writes = 0;
    shard.scans = 0;
    assertFalse(shard.writeBack());
    assertEquals(List.of(0L, 0L), List.of(shard.writes, shard.scans));
  }

  @Test
  void a_set_that_is_renamed_behind_the_step_is_converted() {
    while (hasJournal(shard, "c")) {
      assertTrue(shard.writeBack());
    }
    assertTrue(hasJournal(shard, "a"));
    shard.run("rename a b");
    shard.settle();
    assertConverted(List.of("b", "c"));
    assertEquals(members.getLast(), shard.run("zrange b 0 -1 withscores"));
  }

  @Test
  void the_step_waits_for_a_transaction_in_doubt_and_converts_what_that_commits() {
    Effects prepared = Effects.record(shard.databases(), () -> shard.run("zadd c 1000 last"));
    shard.discardLastCommand();
    shard.databases().reserve(key -> key.length == 1 && key[0] == 'c');
    shard.settle();
    assertFalse(hasJournal(shard, "b"));
    assertTrue(hasJournal(shard, "c"));

    prepared.applyTo(shard.databases());
    shard.databases().reserve(_ -> false);
    shard.settle();
    assertConverted(SETS);
    assertEquals("1", shard.run("zrem c last"));
    assertEquals(members, members());
  }

  @Test
  void a_shard_that_receives_journals_with_its_slots_converts_them() {
    MemoryShard target = new MemoryShard(SMALL_STEPS);
    try (SlotCopy copy = new SlotCopy(shard.databases(), 0, Slots.COUNT - 1)) {
      do {
        SlotCopy.receive(target.databases(), copy.page(4096));
      } while (!copy.isCurrent());
    }
    assertTrue(hasJournal(target, "a"));
    shard.copyFrom(target);
    shard.settle();
    assertConverted(SETS);
    assertEquals(members, members());
  }

  @Test
  void expired_and_flushed_sets_do_not_hold_up_the_step() {
    shard.run("pexpire b 1");
    shard.run("move c 1");
    shard.databases().flush(1);
    shard.now += 2;
    for (int commands = 0; shard.writeBack(); commands++) {
      assertTrue(commands < 50);
    }
    assertConverted(List.of("a"));
  }

  @Test
  void data_of_the_first_version_needs_no_scan() {
    shard.settle();
    shard.databases().raw.saveVersion(1);
    shard.scans = 0;
    assertFalse(shard.writeBack());
    assertEquals(0, shard.scans);
    assertConverted(SETS);
  }

  private List<String> members() {
    return SETS.stream().map(key -> shard.run("zrange " + key + " 0 -1 withscores")).toList();
  }

  private void assertConverted(List<String> keys) {
    shard.reopen();
    keys.forEach(key -> assertFalse(hasJournal(shard, key), key));
    assertEquals(RawData.VERSION, shard.databases().raw.version());
    assertNull(shard.tables.get("state").get(new byte[] {'u'}));
  }

  static boolean hasJournal(MemoryShard shard, String key) {
    return shard.databases().get(0).entry(key.getBytes(UTF_8)).packed(Type.ZSET).tag() == 1;
  }

  /// Changes the tree, and writes a journal that reverses those changes, as release 0.2.0 did.
  static void moveChangesToJournal(MemoryShard shard, String key, int changes, Random random) {
    Entry entry = shard.databases().get(0).entry(key.getBytes(UTF_8));
    Parts parts = entry.parts();
    Packed body = entry.packed(Type.ZSET);
    PageTree tree = new PageTree(parts, new Packed(body.get(0)), true);
    long size = tree.size();
    long journal = parts.newNumber();
    long chunk = 3;
    ByteArrayOutputStream tail = new ByteArrayOutputStream();
    for (int i = 0; i < changes; i++) {
      byte[] item = tree.get(random.nextLong(tree.size()));
      boolean added = random.nextBoolean();
      if (added) {
        tree.remove(item);
      } else {
        item = ByteBuffer.allocate(item.length + 4).put(item).putInt(i).array();
        tree.add(item);
      }
      tail.write(added ? 1 : 0);
      tail.writeBytes(ByteBuffer.allocate(4 + item.length).putInt(item.length).put(item).array());
      if (tail.size() >= 512) {
        parts.put(journal, Bytes.ofLongs(chunk++), tail.toByteArray());
        tail.reset();
      }
    }
    byte[] root = Bytes.ofLongs(parts.putPage(parts.newNumber(), tree.root()).number, size);
    byte[] position = Bytes.ofLongs(journal, 3, chunk, 77);
    entry.save(Type.ZSET, Packed.of(1, root, body.get(1), position, tail.toByteArray()).bytes());
    shard.databases().raw.saveVersion(2);
  }
}
