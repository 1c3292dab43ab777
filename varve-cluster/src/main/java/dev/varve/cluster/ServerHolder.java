package dev.varve.cluster;

import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.cluster.Request;
import dev.varve.server.redis.partition.Image;
import dev.varve.server.writepath.Committer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the node's server on the current stores of its replicas. Installing a snapshot replaces a
/// store; that of shard 0 restarts the server.
///
/// @threads safe
final class ServerHolder {
  private record Opened(Store store, Committer committer) {}

  private final Map<Integer, Opened> shards = new HashMap<>();
  private volatile @Nullable VarveServer server;

  @Nullable VarveServer server() {
    return server;
  }

  synchronized void start(Supplier<VarveServer> starter) {
    VarveServer started = starter.get();
    server = started;
    shards.forEach(
        (id, each) -> await(started, started.partitions().attach(id, each.store, each.committer)));
  }

  synchronized void stop() {
    VarveServer current = server;
    server = null;
    if (current != null) {
      current.close();
    }
  }

  synchronized void attach(int shard, Store store, Committer committer) {
    new Image(store, shard).close(); // Entries need the tables even while there is no server.
    shards.put(shard, new Opened(store, committer));
    VarveServer current = server;
    if (current != null) {
      await(current, current.partitions().attach(shard, store, committer));
    }
  }

  synchronized void detach(int shard) {
    VarveServer current = server;
    if (shards.remove(shard) != null && current != null) {
      await(current, current.partitions().detach(shard));
    }
  }

  /// A server that is stopping may never run the task, but uses no store once it is closed.
  private static void await(VarveServer current, CompletableFuture<?> task) {
    while (!task.isDone() && current.isRunning() && !current.hasFailed()) {
      LockSupport.parkNanos(1_000_000);
    }
    if (task.isDone()) {
      var _ = Request.await(task);
    } else {
      current.close();
    }
  }
}
