package dev.varve.server.cluster;

import dev.varve.kv.CorruptionException;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.server.writepath.Committer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The cluster as one server sees it. Methods that change it block, and work only on the leader.
///
/// @threads safe
public interface Cluster {
  /// The server's table of published messages. Its puts are replicated but not stored.
  String MESSAGES = "messages";

  /// Returns the cluster's shards. The other methods concern shard 0 or the whole cluster.
  Sharding sharding();

  /// Returns the replication to or from a second site.
  Sites sites();

  /// Returns the backups and the recovery of single shards.
  ShardBackups backups();

  /// Returns what serves SQL while another node leads, or null if only the leader serves it.
  default @Nullable Following following() {
    return null;
  }

  /// Returns the committer of shard 0.
  Committer committer();

  /// Returns whether the shard may evaluate writes and linearizable reads in this committer term.
  boolean leads(long term);

  /// Returns the client address of the leader, or null unless it is another, reachable node.
  @Nullable String remoteLeader();

  /// Returns whether the local data is within the staleness bound.
  boolean isFresh();

  /// Returns whether this node can lack space only because of its own bound. No other node would
  /// then take the writes to its shards either.
  default boolean isBoundByQuota() {
    return false;
  }

  /// Returns whether one of this node's replicas has too little memory for more data.
  default boolean isShortOfMemory() {
    return false;
  }

  /// Returns the last known state of all replicas.
  List<ReplicaStatus> replicas();

  /// Sets the receiver of the values that other nodes put into [#MESSAGES].
  void onMessages(Consumer<List<byte[]>> receiver);

  /// Reports that a read found a corrupt file. The node stops to be rebuilt, if the others can
  /// continue.
  void reportCorruption(CorruptionException cause);

  /// Creates a plain keyspace on all replicas, unless it exists.
  void createKeyspace(String name, KeyspaceOptions options);

  /// Switches this node's stores to the current master key, and returns its id. Blocks.
  String rotateKey();

  /// Replaces the key that authenticates the nodes of both sites, and returns its id. Works on any
  /// node.
  String rotateClusterKey();

  /// Makes a learner a voter. A node is named by its id or client address.
  void promote(String node);

  /// Removes a node permanently.
  void remove(String node);

  /// Makes a voter the leader of a shard. It stays that until the next rebalancing.
  void transferLeadership(String node, int shard);

  /// Returns the checksum of each replica of a shard at one log index.
  Checksums checksums(int shard);

  /// The result of comparing replicas.
  ///
  /// @param byAddress empty text for a replica that did not answer
  record Checksums(long index, Map<String, String> byAddress) {}
}
