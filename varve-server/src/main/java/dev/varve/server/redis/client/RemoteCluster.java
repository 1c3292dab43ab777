package dev.varve.server.redis.client;

import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Administers a cluster through one node. Only [#replicas], [#layout] and [#rotateClusterKey] work
/// on a follower.
///
/// @threads one at a time
public final class RemoteCluster implements AutoCloseable {
  private final Requests requests;

  /// Takes ownership of `client` and logs in, as [RemoteStore#over] does.
  public RemoteCluster(RespClient client, @Nullable String user, String password) {
    requests = Requests.logIn(client, user, password);
  }

  /// See [Cluster#replicas].
  public List<ReplicaStatus> replicas() {
    return List.of(requests.json(ReplicaStatus[].class, "CLUSTER", "STATUS"));
  }

  /// See [dev.varve.server.cluster.Sharding#layout].
  public LayoutStatus layout() {
    return requests.json(LayoutStatus.class, "CLUSTER", "LAYOUT");
  }

  /// See [dev.varve.server.cluster.Sharding#rebalance].
  public List<String> rebalance(int shards, int replicas, boolean dryRun) {
    List<Object> words = new ArrayList<>(List.of("CLUSTER", "REBALANCE"));
    words.addAll(shards == 0 ? List.of() : List.of("SHARDS", shards));
    words.addAll(replicas == 0 ? List.of() : List.of("REPLICAS", replicas));
    words.addAll(dryRun ? List.of("DRYRUN") : List.of());
    return Requests.items(requests.call(words.toArray())).stream().map(Requests::text).toList();
  }

  /// See [dev.varve.server.cluster.Sharding#migrate].
  public void migrate(int first, int last, int shard) {
    requests.call("CLUSTER", "MIGRATE", first, last, shard);
  }

  /// See [dev.varve.server.cluster.Sharding#cancelMigrations].
  public void cancelMigrations() {
    requests.call("CLUSTER", "CANCEL");
  }

  /// See [dev.varve.server.cluster.Sharding#limitMigrations].
  public void limitMigrations(long bytesPerSecond) {
    requests.call("CLUSTER", "MIGRATIONRATE", bytesPerSecond);
  }

  /// See [Cluster#promote].
  public void promote(String node) {
    requests.call("CLUSTER", "PROMOTE", node);
  }

  /// See [Cluster#remove].
  public void remove(String node) {
    requests.call("CLUSTER", "FORGET", node);
  }

  /// See [Cluster#transferLeadership].
  public void transferLeadership(String node, int shard) {
    requests.call("CLUSTER", "TRANSFER", node, shard);
  }

  /// See [Cluster#rotateClusterKey].
  public String rotateClusterKey() {
    return Requests.text(requests.call("CLUSTER", "ROTATEKEY"));
  }

  /// See [Cluster#checksums].
  public Cluster.Checksums checksums(int shard) {
    List<Reply> reply = Requests.items(requests.call("CLUSTER", "CHECKSUMS", shard));
    List<Reply> pairs = Requests.items(reply.get(1));
    Map<String, String> sums = new TreeMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      sums.put(Requests.text(pairs.get(i)), Requests.text(pairs.get(i + 1)));
    }
    return new Cluster.Checksums(Requests.number(reply.getFirst()), sums);
  }

  /// Returns the commands for backups of the shards, on the same connection.
  public RemoteBackups backups() {
    return new RemoteBackups(requests);
  }

  /// Returns the commands for a second site, on the same connection.
  public RemoteSites sites() {
    return new RemoteSites(requests);
  }

  @Override
  public void close() {
    requests.client().close();
  }
}
