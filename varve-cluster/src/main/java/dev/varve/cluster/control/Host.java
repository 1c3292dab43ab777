package dev.varve.cluster.control;

import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.Quota;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.reply.Packet;
import dev.varve.server.sql.RowSteps;
import dev.varve.sql.storage.remote.SlotMap;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// What the [Controller] and the [Movers] need from their node. Anything that it says about other
/// nodes may be out of date.
///
/// @threads safe
public interface Host {
  /// The seats of a shard's Raft group.
  ///
  /// @param gone those that are out of the committed configuration for good
  record Group(List<Integer> voters, List<Integer> gone) {}

  /// Returns the layout in this node's replica of shard 0.
  Layout layout();

  /// Returns whether this node believes that it leads shard 0.
  boolean leads();

  /// Returns the committer term in which this node leads shard 0, or throws
  /// [dev.varve.server.writepath.NotCommittedException].
  long leadingTerm();

  /// Replicates a layout that was decided in a term. Blocks until it is applied or the term is
  /// over.
  void save(long term, Layout layout);

  /// Returns the nodes that are not removed.
  List<Member> members();

  /// Removes a node that has no seat. Blocks.
  void remove(Member node);

  boolean isReachable(Member node);

  Quota quota(Member node);

  /// Returns what a shard's leader reports, if it has one.
  Optional<Group> group(int shard);

  LayoutStatus.ShardLoad load(int shard);

  /// Returns whether the nodes of a new or restored cluster have arrived.
  boolean isFormed();

  /// Returns whether the cluster accepts writes, which a standby site does not.
  boolean isWritable();

  /// Returns whether a data shard may still be needed for SQL rows.
  boolean mayHoldRows(int shard);

  /// Returns where the rows are, unless the cluster has never had distributed tables.
  Optional<SlotMap> rows();

  /// Returns whether a SQL session has worked lately.
  boolean hasSqlClients();

  /// Returns the steps that bring the rows of some slots to a shard. Without slots, they take the
  /// tables from that shard.
  RowSteps moveRows(BitSet slots, int to);

  /// See [dev.varve.server.cluster.Request#send]. A request arrives at most once.
  CompletableFuture<Packet.Reader> send(Packet request);

  /// Reports a step of a migration, at which a test may inject a fault.
  void reached(String step);
}
