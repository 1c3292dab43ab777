package dev.varve.cluster;

import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.RaftLog;
import dev.varve.cluster.storage.RaftStore;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.cluster.storage.Snapshots;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.redis.partition.Image;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// Merges the replicas of a stopped node into one store, for recovery.
record Merger(Disk disk, NodeDirectory directory, RaftStore raft) {
  /// Passes `use` a temporary copy of shard 0.
  static <T> T withCopy(Disk disk, NodeDirectory directory, Store first, Function<Store, T> use) {
    Path copy = directory.state().resolve("merged");
    Disk.delete(copy);
    try {
      first.checkpoint(copy);
      try (Store store = disk.store(copy).options(disk.options()).open()) {
        return use.apply(store);
      }
    } finally {
      Disk.delete(copy);
    }
  }

  /// Passes `use` a temporary store with the keys of all shards.
  <T> T merge(ShardStore first, Function<Store, T> use) {
    Layout layout = first.layout();
    List<ShardStore> opened = new ArrayList<>();
    Map<Integer, Image> images = new TreeMap<>(Map.of(0, new Image(first.store(), 0)));
    try {
      for (Layout.Shard shard : layout.shards()) {
        if (raft.seats().getOrDefault(shard.id(), 0) <= 0) {
          if (layout.slotsOf(shard.id()) == 0) {
            continue;
          }
          throw new UsageException(
              "this node has no replica of shard "
                  + shard.id()
                  + "; add --shard 0, or use another node or a backup");
        }
        if (layout.slotsOf(shard.id()) > 0) {
          new Snapshots(disk, directory.shard(shard.id())).replay(new RaftLog(raft, shard.id()));
        }
        opened.add(new ShardStore(disk, directory.shard(shard.id())));
        Image.requireMergeable(opened.getLast().store(), shard.id());
        if (layout.slotsOf(shard.id()) > 0) {
          images.put(shard.id(), new Image(opened.getLast().store(), shard.id()));
        }
      }
      return withCopy(
          disk,
          directory,
          first.store(),
          merged -> {
            Image target = new Image(merged, 0);
            target.clear();
            images.forEach((id, image) -> {
              image.resolve(images);
              target.addAll(image, Layout.slotsOf(layout.slots(), id));
            });
            return use.apply(merged);
          });
    } finally {
      opened.forEach(ShardStore::close);
    }
  }
}
