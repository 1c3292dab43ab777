package dev.varve.cluster;

import static java.util.Objects.requireNonNull;

import dev.varve.cluster.control.Controller;
import dev.varve.cluster.control.Movers;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.net.Lane;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.site.Site;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.task.Threads;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.Request;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.redis.transaction.WholeShards;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.sql.ShardedTables;
import dev.varve.server.writepath.NotCommittedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Answers the server's questions about shards, and routes its requests to their leaders.
///
/// @threads safe
final class ShardService implements Sharding {
  static final String REQUEST = "shard";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// They are part of every report.
  private static final int WAITS_MAX = 16;

  final Controller controller;
  final Movers mover;
  final Site site;
  final StaleSeats staleSeats;
  private final Status status;
  private final Replicas replicas;
  private final Network network;
  private final ServerHolder holder;
  private final Consumer<String> onStep;
  private final Disk disk;
  private final NodeDirectory directory;

  ShardService(
      Status status,
      Membership membership,
      Duration replaceAfter,
      Network network,
      ServerHolder holder,
      Consumer<String> onStep,
      Disk disk,
      NodeDirectory directory) {
    this.status = status;
    this.replicas = status.replicas();

    this.network = network;
    this.holder = holder;
    this.onStep = onStep;
    this.disk = disk;
    this.directory = directory;
    staleSeats = new StaleSeats(status, network.limits());
    ControlHost host = new ControlHost(status, membership, this);
    Threads threads = new Threads("varve-mover-");
    controller = new Controller(host, threads, replaceAfter);
    mover = new Movers(controller, host, threads);
    site = new Site(new SiteHost(status, this, network, new Threads("varve-site-")));
  }

  /// Passes a request to the local server.
  CompletableFuture<byte[]> handle(byte[] request) {
    VarveServer server = holder.server();
    return server == null
        ? CompletableFuture.completedFuture(Request.retry("a node is starting"))
        : server.partitions().handle(request);
  }

  /// Returns the indexes of a [#cut(Function)]. Blocks.
  Map<Integer, Long> cut() {
    return cut(indexes -> indexes);
  }

  /// See [WholeShards#cut(Function)]. Blocks.
  <T> T cut(Function<Map<Integer, Long>, T> whileLocked) {
    return wholeShards().cut(whileLocked);
  }

  WholeShards wholeShards() {
    VarveServer server = holder.server();
    if (server == null) {
      throw new NotCommittedException("the node is starting");
    }
    return server.partitions().whole();
  }

  @Override
  public boolean isSharded() {
    return !controller.layout().shards().isEmpty();
  }

  @Override
  public long history() {
    return status.replicas().first().data().restoration() == null
        ? 0
        : requireNonNull(status.formation().id()).getMostSignificantBits();
  }

  @Override
  public int shardOf(int slot) {
    return controller.layout().shardOf(slot);
  }

  @Override
  public List<LayoutStatus.Range> slots() {
    return controller.layout().slots();
  }

  @Override
  public List<Integer> shards() {
    return Stream.concat(
            Stream.of(0),
            controller.layout().shards().stream()
                .filter(shard -> shard.founder() == 0 || shard.isRestoring())
                .map(Layout.Shard::id))
        .toList();
  }

  @Override
  public boolean isDeleted(int shard) {
    return controller.layout().hasDeleted(shard);
  }

  @Override
  public boolean isLeaving(int shard) {
    return controller.layout().isLeaving(shard);
  }

  /// Returns nothing while the server starts.
  Optional<ShardedTables> tables() {
    return Optional.ofNullable(holder.server()).map(server -> server.partitions().tables());
  }

  @Override
  public boolean leads(int shard, long term) {
    Replica replica = replicas.get(shard);
    return replica != null && replica.leads(term) && !staleSeats.includes(replica);
  }

  @Override
  public @Nullable String remoteLeader(int shard) {
    return status.peers().remoteLeader(shard).map(node -> node.address().toString()).orElse(null);
  }

  @Override
  public boolean isFresh(int shard) {
    Replica replica = replicas.get(shard);
    return replica != null && replica.isFreshForClient() && !staleSeats.includes(replica);
  }

  @Override
  public long appliedIndex(int shard) {
    return requireNonNull(replicas.get(shard)).data().applied();
  }

  @Override
  public CompletableFuture<byte[]> send(int shard, byte[] request) {
    Replica local = replicas.get(shard);
    if (local != null && local.leads()) {
      return network.limit(handle(request), TIMEOUT);
    }
    return status
        .peers()
        .remoteLeader(shard)
        .map(leader -> network.call(leader.peerAddress(), lane(request), REQUEST, request, TIMEOUT))
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new NotCommittedException("shard " + shard + " has no leader")));
  }

  /// A participant gives a transaction up if its heartbeats wait behind its data.
  private static Lane lane(byte[] request) {
    return Request.read(new Packet.Reader(request)) == Request.HEARTBEAT
        ? Lane.CONTROL
        : Lane.CALLS;
  }

  @Override
  public @Nullable String writeRefusal() {
    String forming = status.formation().refusal();
    return forming == null ? site.writeRefusal() : forming;
  }

  @Override
  public boolean isSealed(int shard) {
    Replica replica = replicas.get(shard);
    return replica != null && site.isSealed(replica);
  }

  @Override
  public void reached(String step) {
    onStep.accept(step);
  }

  @Override
  public LayoutStatus layout() {
    return status.describe(mover::copied);
  }

  /// Returns what the migrations that this node drives are waiting for.
  List<LayoutStatus.Wait> waits() {
    return mover.waits().stream().limit(WAITS_MAX).toList();
  }

  private void requireWritable() {
    String error = writeRefusal();
    if (error != null) {
      throw new CommandException(error);
    }
  }

  @Override
  public List<String> rebalance(int shards, int voters, boolean dryRun) {
    requireWritable();
    return controller.rebalance(shards, voters, dryRun);
  }

  @Override
  public void migrate(int first, int last, int shard) {
    requireWritable();
    controller.migrate(first, last, shard);
  }

  @Override
  public void cancelMigrations() {
    requireWritable();
    controller.cancelMigrations();
  }

  @Override
  public void limitMigrations(long bytesPerSecond) {
    controller.edit(draft -> draft.bytesPerSecond = bytesPerSecond);
  }

  @Override
  public <T> T withCopyOfFirstShard(Function<Store, T> use) {
    return Merger.withCopy(disk, directory, replicas.first().data().store(), use);
  }
}
