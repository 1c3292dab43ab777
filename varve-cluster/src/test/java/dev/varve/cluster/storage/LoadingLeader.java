package dev.varve.cluster.storage;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Change;
import dev.varve.kv.Codecs;
import dev.varve.kv.Keyspace;
import dev.varve.kv.SortedRun;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.Storage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A shard's store that commits each entry at once, and keeps its log.
public final class LoadingLeader implements AutoCloseable {
  public final ShardStore data = open(new MemoryFileSystem());
  public final List<List<Change>> log = new ArrayList<>();
  public final Keyspace rows;

  public LoadingLeader(String engine) {
    rows = data.store().layerKeyspace(Storage.LAYER, engine, Storage.options(engine));
  }

  public static ShardStore open(dev.varve.fs.FileSystem files) {
    StoreOptions options =
        StoreOptions.defaults()
            .withMemory(ByteSize.ofMebibytes(4))
            .withSegment(ByteSize.ofKibibytes(128));
    return new ShardStore(
        Varve.builder(Path.of("/shard")).fileSystem(files).options(options).open());
  }

  public static String checksum(ShardStore data) {
    return data.checksum(Runnable::run).join();
  }

  public CompletableFuture<?> commit(WriteBatch batch) {
    log.add(EntryCodec.decode(EntryCodec.encode(OutgoingRun.entryOf(batch))));
    data.apply(log.size(), log.getLast());
    return CompletableFuture.completedFuture(true);
  }

  /// Writes a run with every second key of a range. Its first value is larger than a chunk.
  public SortedRun run(long from, long to) {
    SortedRun run = new OutgoingRun(data, rows, this::commit);
    for (long key = from; key < to; key += 2) {
      run.append(
          Codecs.LONG.encode(key),
          Arrays.copyOf(Codecs.LONG.encode(-key), key == from ? 40_000 : 100));
    }
    run.sync();
    return run;
  }

  /// Commits two runs around a stored key, with a change between their own keys, and then deletes
  /// one of those.
  public void load() {
    commit(new WriteBatch().put(rows, Codecs.LONG.encode(5L), new byte[1])).join();
    try (SortedRun first = run(0, 1000);
        SortedRun second = run(1000, 1100)) {
      commit(
              new WriteBatch()
                  .adopt(first)
                  .adopt(second)
                  .put(rows, Codecs.LONG.encode(7L), new byte[2]))
          .join();
    }
    commit(new WriteBatch().delete(rows, Codecs.LONG.encode(8L))).join();
  }

  /// Applies an entry as a follower does.
  public static void follow(ShardStore data, List<Change> entry) {
    data.apply(data.applied() + 1, entry);
    for (Change change : entry) {
      if (change instanceof Change.Put put && put.keyspace().equals(ReplicatedRuns.CHUNKS)) {
        data.runs().received(put);
      }
    }
  }

  @Override
  public void close() {
    data.close();
  }
}
