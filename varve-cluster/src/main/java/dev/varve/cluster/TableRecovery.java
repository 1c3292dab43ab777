package dev.varve.cluster;

import dev.varve.cluster.backup.Loader;
import dev.varve.cluster.backup.Manifest;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.ReplicatedRuns;
import dev.varve.kv.Keyspace;
import dev.varve.kv.SortedRun;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.sql.session.ShardRecovery;
import dev.varve.sql.storage.Storage;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs a [ShardRecovery] with temporary stores on the node's disk.
///
/// @threads one at a time
final class TableRecovery implements ShardRecovery.Copier {
  private static final String SQL_KEYSPACES = "varve:layer:" + Storage.LAYER + ":";

  /// The backup that the shard was loaded from.
  record Origin(Loader loader, Manifest manifest) {}

  private final Disk disk;
  private final Path scratch;
  private int stores;

  /// @param scratch a directory that this class creates and deletes
  TableRecovery(Disk disk, Path scratch) {
    this.disk = disk;
    this.scratch = scratch;
  }

  /// See [ShardRecovery#run].
  ///
  /// @param origin null if the shard is a surviving replica
  List<String> run(Store target, int shard, Store first, @Nullable Origin origin) {
    Disk.access(scratch, () -> disk.fileSystem().createDirectories(scratch));
    try {
      return new ShardRecovery(target, shard, this)
          .run(first, origin == null ? null : (other, use) -> load(origin, other, use));
    } finally {
      Disk.delete(scratch);
    }
  }

  @Override
  public void withCopy(Store source, Consumer<Store> use) {
    lend(source::checkpoint, use);
  }

  @Override
  public SortedRun reopenRun(Store copy, Keyspace keyspace, long id) {
    return ReplicatedRuns.rebuild(copy, keyspace, id);
  }

  private void load(Origin origin, int shard, Consumer<Store> use) {
    Manifest.Part part =
        origin
            .manifest
            .part(shard)
            .orElseThrow(() -> new UsageException("the backup lacks shard " + shard));
    lend(
        _ -> {},
        store -> {
          origin.loader.load(
              part,
              store,
              (name, _, _) -> name.startsWith(SQL_KEYSPACES) || name.equals(ReplicatedRuns.CHUNKS));
          use.accept(store);
        });
  }

  private void lend(Consumer<Path> create, Consumer<Store> use) {
    Path directory = scratch.resolve(Integer.toString(stores++));
    create.accept(directory);
    try (Store store = disk.store(directory).options(disk.options()).open()) {
      use.accept(store);
    }
    Disk.delete(directory);
  }
}
