package dev.varve.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.EntryCodec;
import dev.varve.cluster.storage.OutgoingRun;
import dev.varve.cluster.storage.RaftStore;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Change;
import dev.varve.kv.Codecs;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.DefaultTables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The store limits a commit by the size of the heap, so this runs in a process with a small one.
@Timeout(300)
final class LargeEntryTest {
  private static final String TREE = "varve:layer:sql:named-btree";
  private static final int ENTRIES = 40_000;
  private static final List<Proposer.Round> APPENDED = new ArrayList<>();

  private static final class Appends implements Proposer.Consensus {
    @Override
    public void append(long raftTerm, Proposer.Round round) {
      APPENDED.add(round);
    }

    @Override
    public void confirm(long raftTerm, Consumer<Boolean> result) {}
  }

  @Test
  @Tag("slow")
  void an_entry_with_too_many_leaves_is_split_unless_this_leader_evaluated_it(@TempDir Path root)
      throws IOException {
    Path log = root.resolve("log");
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx48m",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            LargeEntryTest.class.getName(),
            root.resolve("shard").toString());
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    int code = process.onExit().join().exitValue();
    assertEquals(0, code, Files.readString(log));
  }

  @Test
  void entries_and_the_log_may_exceed_a_budget_that_statements_hold_but_not_by_much(
      @TempDir Path root) {
    int budget = 4 << 20;
    StoreOptions options = StoreOptions.defaults().withMemory(ByteSize.ofBytes(budget));
    Disk disk = Disk.of(OsFileSystem.INSTANCE, options);
    try (ShardStore data = new ShardStore(disk, root);
        RaftStore raft = new RaftStore(disk, root.resolve("raft"), _ -> {});
        MemoryReservation statements = data.store().memoryReservation()) {
      data.apply(1, puts(LongStream.of(0)));
      statements.reserve(budget);
      for (long index = 2; index < 30; index++) {
        data.apply(index, puts(LongStream.range(100 * index, 100 * index + 100)));
      }
      raft.saveSeat(1, 7);
      assertEquals(Map.of(1, 7), raft.seats());
      statements.reserve(budget);
      assertThrows(LimitException.class, () -> data.apply(30, puts(LongStream.of(1))));
      assertEquals(29, data.storedIndex());
    }
  }

  @Test
  @Tag("slow")
  void a_leader_waits_for_a_move_that_starts_after_it_has_admitted_a_load(@TempDir Path root) {
    CompletableFuture<Boolean> moving = new CompletableFuture<>();
    FileSystem slow =
        new FaultFileSystem(
            OsFileSystem.INSTANCE,
            operation -> {
              if (Thread.currentThread().getName().startsWith("varve-move")
                  && operation.toString().contains(".sst")
                  && moving.complete(true)) {
                new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, 7, TimeUnit.SECONDS)
                    .join();
              }
            });
    try (ShardStore data =
        new ShardStore(Disk.of(slow, StoreOptions.defaults().with("memory", "8MiB")), root)) {
      data.apply(1, List.of(new Change.Put("varve:layer:sql:btree", new byte[] {1}, new byte[1])));
      data.store().flush();
      Keyspace rows = DefaultTables.keyspace(data.store()).orElseThrow();
      try (OutgoingRun run =
          new OutgoingRun(data, rows, _ -> CompletableFuture.completedFuture(true))) {
        for (int n = 0; !moving.isDone() && n < 30_000; n++) {
          run.append(ByteBuffer.allocate(5).put((byte) 2).putInt(n).array(), new byte[500]);
        }
        moving.orTimeout(2, TimeUnit.MINUTES).join();
        List<Change> load = OutgoingRun.entryOf(new WriteBatch().adopt(run));
        Proposer proposer = new Proposer(new Appends(), () -> null, _ -> 0, Gathering.DELAY);
        proposer.leaderStarted(1);
        proposer.apply(APPENDED.getLast(), 1, () -> {});
        var _ = proposer.propose(proposer.term(), load, 0);
        new ShardMachine(0, () -> data, null, proposer, null, () -> 0)
            .apply(2, EntryCodec.encode(load), APPENDED.getLast());
        assertEquals(1 + run.entries(), rows.count());
      }
    }
  }

  private static List<Change> puts(LongStream keys) {
    return keys.<Change>mapToObj(
            key -> new Change.Put(TREE, Codecs.LONG.encode(key), new byte[500]))
        .toList();
  }

  static void main(String[] arguments) {
    StoreOptions options = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(12));
    try (ShardStore data =
        new ShardStore(Disk.of(OsFileSystem.INSTANCE, options), Path.of(arguments[0]))) {
      for (long first = 0; first < ENTRIES; first += 500) {
        data.apply(1, puts(LongStream.range(first, first + 500).map(key -> 2 * key)));
      }
      List<Change> scattered = puts(LongStream.range(0, ENTRIES / 20).map(key -> 40 * key + 1));
      assertThrows(LimitException.class, () -> data.apply(2, scattered));

      Proposer proposer = new Proposer(new Appends(), () -> null, _ -> 0, Gathering.DELAY);
      ShardMachine machine = new ShardMachine(0, () -> data, null, proposer, null, () -> 0);
      proposer.leaderStarted(1);
      proposer.apply(APPENDED.getLast(), 1, () -> {});
      var _ = proposer.propose(proposer.term(), scattered, 0);
      ByteBuffer entry = EntryCodec.encode(scattered);
      assertThrows(LimitException.class, () -> machine.apply(2, entry, APPENDED.getLast()));
      assertEquals(ENTRIES, data.store().layerKeyspaces("sql").get("named-btree").count());

      machine.apply(2, entry, null);
      assertEquals(2, data.storedIndex());
      assertEquals(
          ENTRIES + scattered.size(),
          data.store().layerKeyspaces("sql").get("named-btree").count());
    }
  }
}
