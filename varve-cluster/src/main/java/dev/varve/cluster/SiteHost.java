package dev.varve.cluster;

import dev.varve.cluster.group.Replica;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.Lane;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.site.Host;
import dev.varve.cluster.site.RaftShard;
import dev.varve.cluster.site.Shard;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.task.Tasks;
import dev.varve.server.writepath.NotCommittedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Connects replication between sites to this node's shards and layout.
record SiteHost(Status status, ShardService sharding, Network network, Tasks tasks)
    implements Host {
  private static final int CUT_ATTEMPTS = 5;
  private static final String SERVICE = "site";

  @Override
  public @Nullable Shard replica(int shard) {
    Replica replica = status.replicas().get(shard);
    return replica == null ? null : new RaftShard(replica);
  }

  @Override
  public CompletableFuture<byte[]> call(
      Address node, boolean isMember, byte[] request, Duration limit) {
    return network.call(node, isMember ? Lane.CALLS : Lane.SITE, SERVICE, request, limit);
  }

  @Override
  public void listen(BiFunction<byte[], Boolean, CompletableFuture<byte[]>> handler) {
    network.handle(SERVICE, request -> handler.apply(request, true));
    network.handleOthers(SERVICE, request -> handler.apply(request, false));
  }

  @Override
  public @Nullable Address leader(int shard) {
    return status.peers().remoteLeader(shard).map(Member::peerAddress).orElse(null);
  }

  @Override
  public List<Member> members() {
    return status.peers().members();
  }

  @Override
  public Set<Integer> shards() {
    return ids(sharding.controller.layout());
  }

  private static Set<Integer> ids(Layout layout) {
    Set<Integer> ids = new TreeSet<>(Set.of(FIRST));
    layout.shards().forEach(shard -> ids.add(shard.id()));
    return ids;
  }

  /// Locks do not stop a migration, so the layout fits the shards only if it did not change.
  @Override
  public Map<Integer, Long> cut() {
    for (int attempt = 0; attempt < CUT_ATTEMPTS; attempt++) {
      Layout before = sharding.controller.layout();
      Map<Integer, Long> cut =
          before.shards().isEmpty()
              ? Map.of(FIRST, status.replicas().first().data().applied())
              : sharding.cut();
      if (before.equals(sharding.controller.layout()) && cut.keySet().equals(ids(before))) {
        return cut;
      }
    }
    throw new NotCommittedException("the primary's shards are changing");
  }

  @Override
  public void reached(String step) {
    sharding.reached(step);
  }

  @Override
  public void createShards(Set<Integer> shards) {
    var _ = sharding.controller.edit(draft -> create(draft, shards));
  }

  private void create(Layout.Draft draft, Set<Integer> shards) {
    shards.stream()
        .filter(id -> id != FIRST && !draft.shards.containsKey(id))
        .sorted()
        .forEach(id -> sharding.controller.addShard(draft, id));
  }

  @Override
  public void adoptLayout(Layout other) {
    var _ =
        sharding.controller.edit(draft -> {
          draft.replicas = other.replicas();
          draft.bytesPerSecond = other.bytesPerSecond();
          draft.nextShard = Math.max(draft.nextShard, other.nextShard());
          // The shards reject migration attempts with ids that they have already seen.
          draft.nextId = Math.max(draft.nextId, other.nextId());
          draft.shards.keySet().retainAll(ids(other));
          create(draft, ids(other));
          draft.shards.replaceAll((id, own) ->
              new Layout.Shard(
                  id,
                  own.founder(),
                  own.leader(),
                  other.shard(id).orElseThrow().draining(),
                  own.seats()));
          draft.slots.clear();
          draft.slots.addAll(other.slots());
          draft.migrations.clear();
          draft.migrations.addAll(other.migrations());
        });
  }
}
