package dev.varve.cluster.storage;

import static dev.varve.cluster.storage.LoadingLeader.checksum;
import static dev.varve.cluster.storage.LoadingLeader.follow;
import static dev.varve.cluster.storage.LoadingLeader.open;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.FormatPage;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Change;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.SortedRun;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.storage.Storage;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import net.jpountz.lz4.LZ4Exception;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReplicatedRunsTest {
  @ParameterizedTest
  @ValueSource(strings = {"btree", "lsm"})
  @Tag("slow")
  void a_follower_has_all_of_a_load_or_none_after_a_power_cut_at_any_step(String engine) {
    MemoryFileSystem disk = new MemoryFileSystem();
    List<MemoryFileSystem> images = new CopyOnWriteArrayList<>();
    FaultFileSystem watched =
        new FaultFileSystem(
            disk,
            operation -> {
              if (operation.kind().changes()) {
                images.add(disk.crash(new CrashImage(images.size(), CrashImage.Mode.SYNCED_ONLY)));
              }
            });
    try (LoadingLeader leader = new LoadingLeader(engine)) {
      leader.load();
      try (ShardStore follower = open(watched)) {
        images.clear();
        leader.log.forEach(entry -> {
          follow(follower, entry);
          follower.store().sync();
        });
        assertEquals(checksum(leader.data), checksum(follower));
        assertTrue(follower.runs().chunks().isEmpty());
      }
      Set<Long> counts = new HashSet<>();
      for (MemoryFileSystem image : images) {
        try (ShardStore restarted = open(image)) {
          counts.add(
              restarted.store().findLayerKeyspace("sql", engine).map(Keyspace::count).orElse(0L));
          leader.log.stream().skip(restarted.applied()).forEach(entry -> follow(restarted, entry));
          assertEquals(checksum(leader.data), checksum(restarted));
          assertTrue(restarted.store().verify().isSound());
        }
      }
      assertEquals(Set.of(0L, 1L, 552L, 551L), counts);
    }
  }

  @Test
  void a_follower_has_written_its_files_before_the_commit() {
    try (LoadingLeader leader = new LoadingLeader("btree");
        ShardStore follower = open(new MemoryFileSystem())) {
      leader.load();
      for (List<Change> entry : leader.log) {
        follow(follower, entry);
        follower
            .store()
            .write(new WriteBatch().deleteRange(follower.runs().chunks(), KeyRange.all()));
      }
      assertEquals(checksum(leader.data), checksum(follower));
    }
  }

  @Test
  void
      runs_that_interleave_with_many_keys_are_rejected_on_the_leader_and_can_be_applied_in_pieces() {
    try (LoadingLeader leader = new LoadingLeader("btree");
        SortedRun even = leader.run(0, 10_000);
        SortedRun odd = leader.run(1, 10_000)) {
      leader.data.checkRuns(OutgoingRun.entryOf(new WriteBatch().adopt(even)));
      assertThrows(
          UsageException.class,
          () ->
              leader.data.checkRuns(OutgoingRun.entryOf(new WriteBatch().adopt(even).adopt(odd))));
      leader.commit(new WriteBatch().adopt(even)).join();
      List<Change> entry = OutgoingRun.entryOf(new WriteBatch().adopt(odd));
      assertThrows(LimitException.class, () -> leader.data.checkRuns(entry));
      assertEquals(5000, leader.rows.count());
      leader.data.applyInPieces(99, entry);
      assertEquals(10_000, leader.rows.count());
      assertTrue(leader.data.runs().chunks().isEmpty());
    }
  }

  @Test
  void a_committed_load_is_applied_while_statements_hold_the_memory() {
    try (LoadingLeader leader = new LoadingLeader("btree");
        SortedRun run = leader.run(0, 1000);
        MemoryReservation statements = leader.data.store().memoryReservation()) {
      statements.reserve(4 << 20);
      leader.commit(new WriteBatch().adopt(run)).join();
      assertEquals(500, leader.rows.count());
    }
  }

  @Test
  void only_the_chunks_of_closed_runs_are_abandoned() {
    try (LoadingLeader leader = new LoadingLeader("btree");
        SortedRun open = leader.run(0, 1000)) {
      long needed = leader.data.runs().chunks().count();
      leader.run(2000, 3000).close();
      leader.data.apply(99, leader.data.runs().abandoned());
      assertEquals(needed, leader.data.runs().chunks().count());
      leader.commit(new WriteBatch().adopt(open)).join();
      assertTrue(leader.data.runs().chunks().isEmpty());
    }
  }

  @Test
  void a_run_that_an_intent_names_outlasts_its_transaction() {
    try (LoadingLeader leader = new LoadingLeader("lsm")) {
      long id;
      try (SortedRun run = leader.run(0, 1000)) {
        id = ((OutgoingRun) run).id();
      }
      Storage storage = leader.data::store;
      MessageWriter intent =
          new MessageWriter().raw(HexFormat.of().parseHex("020e120001066c736d05"));
      storage
          .keyspace("shards")
          .put(HexFormat.of().parseHex("690e12"), intent.number(id).number(500).toBytes());
      assertEquals(List.of(), leader.data.runs().abandoned());
      try (SortedRun offline = ReplicatedRuns.rebuild(storage.store(), leader.rows, id);
          SortedRun again = new OutgoingRun(leader.data, leader.rows, id)) {
        assertEquals(500, offline.entries());
        leader.commit(new WriteBatch().adopt(again)).join();
      }
      assertEquals(500, leader.rows.count());
      assertTrue(leader.data.runs().chunks().isEmpty());
    }
  }

  @Test
  void a_run_whose_chunk_was_rejected_cannot_be_adopted() {
    try (LoadingLeader leader = new LoadingLeader("btree");
        SortedRun run =
            new OutgoingRun(
                leader.data,
                leader.rows,
                _ -> {
                  throw new LimitException("no memory");
                })) {
      run.append(new byte[1], new byte[1]);
      assertThrows(LimitException.class, run::finish);
      assertThrows(StoreClosedException.class, () -> new WriteBatch().adopt(run));
    }
  }

  @Test
  void the_chunk_on_the_page_is_written_and_read_and_changed_ones_fail_cleanly()
      throws IOException {
    byte[] shown = HexFormat.of().parseHex(FormatPage.example("cluster.md", "A chunk of a run"));
    RunChunk chunk =
        new RunChunk("a", true, ByteBuffer.wrap(new byte[] {0, 0, 0, 1, 'k', 0, 0, 0, 1, 'v'}));
    assertArrayEquals(shown, chunk.encode());
    assertEquals(chunk, RunChunk.decode(shown));
    Random random = new Random(1);
    int rejected = 0;
    for (int i = 0; i < 3000; i++) {
      byte[] changed = shown.clone();
      changed[random.nextInt(changed.length)] = (byte) random.nextInt();
      try {
        RunChunk.decode(changed)
            .forEach((key, value) -> assertTrue(key.length() + value.length() <= 2));
      } catch (UsageException
          | LZ4Exception
          | IndexOutOfBoundsException
          | BufferUnderflowException
          | IllegalArgumentException _) {
        rejected++;
      }
    }
    assertTrue(rejected > 1000);
  }
}
