package dev.varve.server.sql;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Store;
import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.Vitals;
import dev.varve.sql.memory.SqlMemory;
import dev.varve.sql.monitor.PeriodicTask;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.storage.shard.RowMigration;
import dev.varve.sql.storage.shard.RowMover;
import dev.varve.sql.type.SqlException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A node's part in the distributed tables: it serves the data shards that it leads, and as the
/// coordinator it moves rows on request.
///
/// @threads safe
public final class ShardedTables implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ShardedTables.class.getName());
  private static final int TICK_MILLIS = 200;

  final Sharding sharding;
  final Executor workers;

  /// The databases of a node share one budget for their statements.
  final SqlMemory memory;

  private final Store first;
  private final SqlService service;
  private final Map<Integer, DataShard> shards = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform()
              .name("varve-sql-shards-", 0)
              .stackSize(SqlService.STACK_BYTES)
              .factory());
  private volatile boolean closed;

  ShardedTables(SqlService service, Store first, Sharding sharding) {
    this.service = service;
    this.first = first;
    this.sharding = sharding;
    workers = service.workers();
    memory = new SqlMemory(first);
  }

  void start(Vitals vitals) {
    vitals.watch(
        "varve-sql-shards",
        timer.scheduleWithFixedDelay(
            new PeriodicTask(this::tick), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS));
  }

  private void tick() {
    shards.values().forEach(DataShard::tick);
  }

  /// Returns whether a shard's leader may write in a term. A standby site's tables change under it.
  boolean mayRun(int shard, long term) {
    return sharding.leads(shard, term) && sharding.writeRefusal() == null;
  }

  /// Starts to serve a replica of a data shard.
  public void attach(int shard, Store store, Committer committer) {
    shards.put(shard, new DataShard(this, shard, store, committer));
  }

  /// Ends all use of a replica's store. Blocks.
  public void detach(int shard) {
    DataShard removed = shards.remove(shard);
    if (removed != null) {
      removed.close();
    }
  }

  /// Returns how many requests for rows a data shard gets per second.
  public long requestsPerSecond(int shard) {
    DataShard found = shards.get(shard);
    return found == null ? 0 : found.requestsPerSecond();
  }

  /// On the leader of shard 0, returns whether a data shard may still be needed for rows.
  public boolean uses(int shard) {
    RowMover mover = service.openMover();
    return mover != null ? mover.uses(shard) : first.layers().contains(Storage.LAYER);
  }

  /// Answers a [Request#SQL] from any node.
  public CompletableFuture<byte[]> answer(int shard, byte[] request) {
    DataShard data = shards.get(shard);
    CompletableFuture<byte[]> reply =
        closed
            ? null
            : shard == 0
                ? CompletableFuture.supplyAsync(() -> coordinate(request), workers)
                : data == null ? null : data.answer(request);
    return reply == null
        ? CompletableFuture.completedFuture(Request.retry("the shard's tables are not open"))
        : reply.thenApply(result -> Request.done().bytes(result).toBytes());
  }

  private byte[] coordinate(byte[] request) {
    try {
      byte[] unused = ShardCoordinator.answerIfUnused(first, request);
      return unused != null && service.isLeader()
          ? unused
          : requireNonNull(service.tables().database().coordinator()).answer(request);
    } catch (SqlException _) {
      return new byte[0];
    }
  }

  /// See [RowMover#places]. Until the tables are open, it returns the stored map.
  public @Nullable SlotMap places() {
    RowMover mover = service.openMover();
    if (mover != null) {
      return mover.places();
    }
    SlotMap stored = SlotMap.read(first);
    return stored == SlotMap.INITIAL ? null : stored;
  }

  /// See [RowMover#hasClients].
  public boolean hasClients() {
    RowMover mover = service.openMover();
    return mover != null && mover.hasClients();
  }

  /// See [RowMover#migrate].
  public RowSteps migrate(BitSet slots, int to) {
    return new Steps(slots, to);
  }

  /// Continues with the new database when the tables have been opened again.
  private final class Steps implements RowSteps {
    private final BitSet slots;
    private final int to;
    private @Nullable RowMover bound;
    private volatile @Nullable RowMigration migration;
    private String lastFailure = "";

    Steps(BitSet slots, int to) {
      this.slots = slots;
      this.to = to;
    }

    @Override
    public CompletableFuture<Long> next() {
      return next((_, _) -> true);
    }

    @Override
    public CompletableFuture<Long> next(RowMigration.Pacer pacer) {
      try {
        return CompletableFuture.supplyAsync(() -> step(pacer), workers);
      } catch (RejectedExecutionException stopping) {
        return CompletableFuture.failedFuture(stopping);
      }
    }

    @Override
    public @Nullable String waitsFor() {
      RowMigration begun = migration;
      return service.openMover() == null
          ? "the SQL tables to open"
          : begun == null ? null : begun.waitsFor();
    }

    private long step(RowMigration.Pacer pacer) {
      RowMover mover = service.openMover();
      if (mover == null) {
        throw ReplicatedStorage.deposed();
      }
      if (mover != bound) {
        bound = mover;
        migration = mover.migrate(slots, to);
      }
      try {
        return Math.max(0, requireNonNull(migration).step(pacer));
      } catch (RuntimeException | Error e) {
        boolean passing = e instanceof SqlException sql && sql.code().matches("40...|55P03|57P01");
        if (!passing && !closed && service.isLeader() && !lastFailure.equals(e.toString())) {
          lastFailure = e.toString();
          LOG.log(System.Logger.Level.WARNING, "Cannot move rows to their shard yet", e);
        }
        throw e;
      }
    }
  }

  /// Closes the data shards. The coordinator's storage must have ended, which stops a move.
  @Override
  public void close() {
    closed = true;
    timer.close();
    List.copyOf(shards.keySet()).forEach(this::detach);
  }
}
