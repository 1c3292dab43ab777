package dev.varve.server.redis.session;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Store;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Handler;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.redis.partition.Host;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.redis.transaction.Coordinator;
import dev.varve.server.redis.transaction.WholeShards;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import dev.varve.server.sql.ShardedTables;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.Shard;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The shards of which a cluster's node has a replica.
///
/// @threads the public methods are safe; the rest is for the shard's thread
public final class Partitions implements Host {
  private static final long CACHE_BYTES_MAX = 64 << 20;

  public final Partition first;
  public final Coordinator coordinator;
  private final RedisService service;
  private final Sharding sharding;
  private final Map<Integer, Partition> byId = new ConcurrentHashMap<>();
  private final long commandBytes;
  private final Map<Partition, Capacity> capacities = new HashMap<>();
  private final Map<Partition, Dispatcher> dispatchers = new HashMap<>();
  private boolean waking;

  Partitions(RedisService service, Cluster cluster, Committer committer, long commandBytes) {
    this.service = service;
    this.sharding = cluster.sharding();
    this.commandBytes = commandBytes;
    first = open(0, service.store(), service.shard, committer);
    coordinator = new Coordinator(sharding, first);
  }

  private Partition open(int id, Store store, Shard shard, Committer committer) {
    Partition partition = new Partition(id, store, shard, committer, this, commandBytes / 4 * 3);
    capacities.put(partition, new Capacity(service, shard, partition.databases()));
    dispatchers.put(partition, new Dispatcher(service, new Lookups(service.accesses)));
    byId.put(id, partition);
    return partition;
  }

  /// Starts serving a replica.
  public CompletableFuture<?> attach(int id, Store store, Committer committer) {
    service.sql.sharded().attach(id, store, committer);
    return CompletableFuture.runAsync(
        () -> {
          long cacheBytes = Math.min(CACHE_BYTES_MAX, store.options().memory().bytes() / 96);
          Shard shard = service.shard.sibling(store, committer, cacheBytes, commandBytes);
          shard.enter();
          var _ = open(id, store, shard, committer);
        },
        service.shard);
  }

  /// Ends all use of a replica's store.
  public CompletableFuture<?> detach(int id) {
    service.sql.sharded().detach(id);
    return CompletableFuture.runAsync(
        () -> {
          Partition partition = byId.remove(id);
          if (partition != null) {
            capacities.remove(partition);
            dispatchers.remove(partition);
            partition.close();
            partition.shard().detach();
          }
        },
        service.shard);
  }

  /// Answers a [Request] from any node.
  public CompletableFuture<byte[]> handle(byte[] request) {
    Packet.Reader in = new Packet.Reader(request);
    Request kind = Request.read(in);
    int id = in.integer();
    if (kind == Request.SQL) {
      return service.sql.sharded().answer(id, in.bytes());
    }
    Partition partition = byId.get(id);
    return partition == null || service.server.stopRequest().isDone()
        ? CompletableFuture.completedFuture(Request.retry("a shard's leader changed"))
        : partition.handle(kind, in, request.length);
  }

  /// Returns what this node reports about a shard that it leads, or null.
  public Partition.@Nullable Summary summary(int id) {
    Partition partition = byId.get(id);
    Partition.Summary keys = partition == null ? null : partition.summary();
    return keys == null
        ? null
        : new Partition.Summary(
            keys.keys(),
            keys.commandsPerSecond() + service.sql.sharded().requestsPerSecond(id),
            keys.hotKeys(),
            keys.unfinished());
  }

  /// Returns this node's part in the distributed tables.
  public ShardedTables tables() {
    return service.sql.sharded();
  }

  /// Returns a future that completes when a shard's commands so far have committed or failed.
  public CompletableFuture<?> whenSettled(int id) {
    return byId.getOrDefault(id, first).shard().call(() -> true).exceptionally(_ -> false);
  }

  /// Returns the operations on all shards.
  public WholeShards whole() {
    return new WholeShards(coordinator);
  }

  @Nullable Partition get(int id) {
    return byId.get(id);
  }

  Capacity capacity(Partition partition) {
    return requireNonNull(capacities.get(partition));
  }

  /// Returns the dispatcher of a shard's own evaluator.
  Dispatcher dispatcher(Partition partition) {
    return requireNonNull(dispatchers.get(partition));
  }

  Collection<Partition> all() {
    return byId.values();
  }

  public List<Partition> led() {
    return all().stream().filter(Partition::leads).toList();
  }

  /// Returns whether keys may be in other shards than the first.
  public boolean isSharded() {
    return sharding.isSharded();
  }

  long cacheBytes() {
    return all().stream()
        .filter(each -> each != first)
        .mapToLong(each -> each.shard().view().cacheBytes())
        .sum();
  }

  @Override
  public Sharding sharding() {
    return sharding;
  }

  @Override
  public ServerConfig config() {
    return service.config();
  }

  @Override
  public @Nullable Handler handler(Args args) {
    CommandTable.Entry entry = service.commands.find(args);
    return entry != null && entry.command().handler() instanceof Handler handler ? handler : null;
  }

  @Override
  public Reply publish(Args args) {
    Reply receivers =
        service.pubSub.publish(
            service, args.is(0, "publish") ? PubSub.Kind.CHANNEL : PubSub.Kind.SHARD, args);
    service.pubSub.deliverPublished();
    return receivers;
  }

  @Override
  public Reply errorReply(Throwable failure) {
    return service.dispatcher.errorReply(failure);
  }

  @Override
  public void keysReleased() {
    assert service.shard.ownsAll();
    Routing routing = requireNonNull(service.routing);
    routing.resumeHeld();
    if (!waking && service.stats().blockedClients.get() > 0) {
      waking = true;
      service.shard.execute(() -> {
        waking = false;
        service.blocking.serveDeferred();
      });
    }
  }

  @Override
  public KeyListener listener(Shard shard) {
    return new KeyChanges(service, shard);
  }

  @Override
  public void makeRoom(Partition partition) {
    if (service.config().number(Setting.MAXMEMORY) > 0
        && partition.leads()
        && sharding.writeRefusal() == null) {
      var _ = capacity(partition).makeRoom();
    }
  }

  @Override
  public void admit(Partition partition, Args args) {
    Command<?> command = requireNonNull(service.commands.find(args)).command();
    capacity(partition).check(command);
    service.lookups.observe(partition.databases(), command, true);
  }

  @Override
  public boolean canAddData(Args args) {
    var entry = service.commands.find(args);
    return entry == null || entry.command().has(Flag.DENYOOM);
  }

  @Override
  public void slotsMoved() {
    service.tracking.invalidateAll(null);
  }
}
