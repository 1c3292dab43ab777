package dev.varve.cluster;

import dev.varve.cluster.control.Host;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.Quota;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.Request;
import dev.varve.server.reply.Packet;
import dev.varve.server.sql.RowSteps;
import dev.varve.server.sql.ShardedTables;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.sql.storage.remote.SlotMap;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/// Connects the controller and the movers to this node's replicas and peers.
record ControlHost(Status status, Membership membership, ShardService sharding) implements Host {
  private Replica first() {
    return status.replicas().first();
  }

  @Override
  public Layout layout() {
    return first().data().layout();
  }

  @Override
  public boolean leads() {
    return first().leads();
  }

  @Override
  public long leadingTerm() {
    long term = first().committer().term();
    if (!first().leads(term)) {
      throw new NotCommittedException("this node is not the leader");
    }
    return term;
  }

  @Override
  public void save(long term, Layout layout) {
    var _ = ClusterService.await(first().propose(term, List.of(ShardStore.save(layout))));
  }

  @Override
  public List<Member> members() {
    return status.peers().members();
  }

  @Override
  public void remove(Member node) {
    var _ = ClusterService.await(membership.setGoal(node.with(Member.Goal.REMOVED)));
  }

  @Override
  public boolean isReachable(Member node) {
    return status.peers().isReachable(node);
  }

  @Override
  public Quota quota(Member node) {
    return status.peers().lastHeard(node).map(heard -> heard.report().quota()).orElse(Quota.NONE);
  }

  @Override
  public Optional<Group> group(int shard) {
    return status.lead(shard).map(lead -> new Group(lead.voters(), lead.gone()));
  }

  @Override
  public LayoutStatus.ShardLoad load(int shard) {
    return status.load(shard);
  }

  @Override
  public boolean isFormed() {
    return status.formation().problem() == null;
  }

  @Override
  public boolean isWritable() {
    return sharding.writeRefusal() == null;
  }

  @Override
  public boolean mayHoldRows(int shard) {
    return sharding.tables().map(tables -> tables.uses(shard)).orElse(true);
  }

  @Override
  public Optional<SlotMap> rows() {
    return sharding.tables().map(ShardedTables::places);
  }

  @Override
  public boolean hasSqlClients() {
    return sharding.tables().filter(ShardedTables::hasClients).isPresent();
  }

  @Override
  public RowSteps moveRows(BitSet slots, int to) {
    return sharding
        .tables()
        .orElseThrow(() -> new NotCommittedException("the node is starting"))
        .migrate(slots, to);
  }

  @Override
  public CompletableFuture<Packet.Reader> send(Packet request) {
    try {
      return Request.send(sharding, request);
    } catch (RejectedExecutionException e) {
      throw new NotCommittedException("the node is stopping");
    }
  }

  @Override
  public void reached(String step) {
    sharding.reached(step);
  }
}
