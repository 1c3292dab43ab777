package dev.varve.cluster.site;

import dev.varve.cluster.net.Address;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.task.Tasks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// What a [Site] needs from its own cluster.
///
/// @threads safe
public interface Host {
  /// The shard that holds the cluster's metadata. Every node has a replica of it.
  int FIRST = 0;

  /// Returns this node's replica of a shard, if it has one.
  @Nullable Shard replica(int shard);

  /// Returns the peer address of a shard's leader, if that is known and another node.
  @Nullable Address leader(int shard);

  List<Member> members();

  Tasks tasks();

  /// Calls a node of this site or of the other. The request arrives at most once.
  CompletableFuture<byte[]> call(Address node, boolean isMember, byte[] request, Duration limit);

  /// Starts to answer [#call]. The handler also learns whether the caller belongs to this cluster.
  void listen(BiFunction<byte[], Boolean, CompletableFuture<byte[]>> handler);

  /// Returns the ids of all shards, including the first.
  Set<Integer> shards();

  /// Returns a log index for each shard, such that together they form a consistent state.
  Map<Integer, Long> cut();

  /// Creates the shards that are missing, without slots. Works on the first shard's leader.
  void createShards(Set<Integer> shards);

  /// Takes over another site's layout, except for the placement of replicas. Works on the first
  /// shard's leader.
  void adoptLayout(Layout layout);

  /// Reports a step of a change of role, at which the fault harness may end the process.
  void reached(String step);
}
