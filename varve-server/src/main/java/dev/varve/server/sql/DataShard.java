package dev.varve.server.sql;

import dev.varve.kv.Store;
import dev.varve.server.writepath.Committer;
import dev.varve.sql.session.Database;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.shard.ShardHost;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The rows of distributed tables in this node's replica of a data shard. They are open while the
/// node leads the shard, and each term gets a new [Database].
///
/// @threads safe
final class DataShard {
  private static final System.Logger LOG = System.getLogger(DataShard.class.getName());
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(2);

  private record Open(ReplicatedStorage storage, Database database, ShardHost host) {}

  private final ShardedTables node;
  private final int id;
  private final Store store;
  private final Committer committer;
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private final LongAdder requests = new LongAdder();
  private volatile @Nullable Open open;

  /// The storage that is open or waits for the decision on an intent.
  private volatile @Nullable ReplicatedStorage latest;

  private volatile boolean wanted;
  private volatile boolean closed;
  private volatile long requestsPerSecond;
  private long windowStart = System.nanoTime();
  private String lastFailure = "";

  DataShard(ShardedTables node, int id, Store store, Committer committer) {
    this.node = node;
    this.id = id;
    this.store = store;
    this.committer = committer;
  }

  /// Returns the reply to the coordinator, or null if the tables are not open.
  @Nullable CompletableFuture<byte[]> answer(byte[] request) {
    Open current = open;
    if (current != null && current.storage.isCurrent()) {
      requests.increment();
      return current.host.answer(request);
    }
    wanted = true;
    refreshLater();
    return null;
  }

  long requestsPerSecond() {
    return requestsPerSecond;
  }

  /// Does the periodic work without blocking.
  void tick() {
    Open current = open;
    if (current == null ? leads() : !current.storage.isCurrent()) {
      refreshLater();
    }
    long nanos = System.nanoTime() - windowStart;
    if (nanos >= WINDOW_NANOS) {
      requestsPerSecond = Math.round(requests.sumThenReset() * 1e9 / nanos);
      windowStart += nanos;
      if (current != null) {
        current.host.sweep();
      }
    }
  }

  private boolean leads() {
    return node.mayRun(id, committer.term());
  }

  private void refreshLater() {
    if (!closed && refreshing.compareAndSet(false, true)) {
      var _ =
          CompletableFuture.runAsync(this::refresh, node.workers)
              .whenComplete((_, _) -> refreshing.set(false));
    }
  }

  /// Existing tables are opened without a request, so that time series expire and intents end.
  private synchronized void refresh() {
    try {
      closeStale();
      if (open == null && !closed && (wanted || store.layers().contains(Storage.LAYER))) {
        ReplicatedStorage storage = new ReplicatedStorage(node, id, store, committer);
        latest = storage;
        if (storage.isCurrent() && !closed) {
          Database.recoverShard(storage);
          Database database = Database.through(storage);
          database.restrictFiles(null);
          open = new Open(storage, database, database.hostShard());
        }
      }
    } catch (RuntimeException e) {
      if (leads() && !closed && !lastFailure.equals(e.toString())) {
        lastFailure = e.toString();
        LOG.log(System.Logger.Level.WARNING, "Cannot open the SQL tables of shard " + id, e);
      }
    }
  }

  private synchronized void closeStale() {
    Open old = open;
    if (old != null && (closed || !old.storage.isCurrent())) {
      open = null;
      try (var _ = old.database) {
        old.host.close();
      }
    }
  }

  /// Ends all use of the store.
  void close() {
    closed = true;
    ReplicatedStorage storage = latest;
    if (storage != null) {
      storage.resign();
    }
    closeStale();
  }
}
