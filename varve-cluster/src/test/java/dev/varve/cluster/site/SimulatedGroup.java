package dev.varve.cluster.site;

import dev.varve.cluster.task.SimulatedTasks;
import dev.varve.kv.Change;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.simulation.Node;
import dev.varve.simulation.ReplicatedLog;
import dev.varve.simulation.Simulation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The replicas of one shard of a site, on a simulated log.
final class SimulatedGroup {
  final ReplicatedLog<List<Change>> log;

  /// The result of all committed entries.
  final MapData truth = new MapData();

  /// Entries up to this index are truncated, so a standby that needs them must copy the data.
  long truncated;

  private final int id;
  private final Map<Node, Shard> replicas = new HashMap<>();
  private final Runnable onCommit;

  SimulatedGroup(Simulation run, int id, List<Node> nodes, Runnable onCommit) {
    this.id = id;
    this.onCommit = onCommit;
    log =
        new ReplicatedLog<>(
            run,
            nodes,
            node -> {
              Copy copy = new Copy(node);
              replicas.put(node, copy);
              return copy;
            });
  }

  Shard on(Node node) {
    return replicas.get(node);
  }

  /// Follows the contract of the real proposer for terms and foreign entries.
  private final class Copy implements Shard, ReplicatedLog.Machine<List<Change>> {
    private final Node node;
    private final MapData data = new MapData();
    private long epoch;
    private boolean awaitsForeign;

    Copy(Node node) {
      this.node = node;
    }

    @Override
    public void apply(long index, List<Change> entry) {
      data.apply(index, entry);
      if (index > truth.applied()) {
        truth.apply(index, entry);
        onCommit.run();
      }
    }

    @Override
    public void lead(long term) {
      epoch++;
      var _ = log.propose(node, List.of());
    }

    @Override
    public int id() {
      return id;
    }

    @Override
    public Data data() {
      return data;
    }

    @Override
    public long term() {
      return epoch;
    }

    @Override
    public long raftTerm() {
      return log.leadingTerm(node);
    }

    @Override
    public boolean leads() {
      return raftTerm() != 0;
    }

    @Override
    public boolean leads(long term) {
      return leads() && term == epoch;
    }

    @Override
    public boolean isFresh() {
      return data.applied() == truth.applied();
    }

    @Override
    public void requireDiskSpace() {}

    @Override
    public CompletableFuture<Long> propose(long term, List<Change> changes) {
      if (!leads(term) || awaitsForeign) {
        return CompletableFuture.failedFuture(new NotCommittedException("the term is over"));
      }
      return SimulatedTasks.asProposal(
          changes.isEmpty() ? log.confirm(node) : log.propose(node, changes));
    }

    @Override
    public CompletableFuture<Long> proposeForeign(long term, List<Change> changes) {
      CompletableFuture<Long> result = propose(term, changes);
      if (result.isDone()) {
        return result;
      }
      awaitsForeign = true;
      return result.whenComplete((_, _) -> {
        awaitsForeign = false;
        epoch++;
      });
    }

    @Override
    public @Nullable List<Change> entry(long index) {
      return index <= truncated || index > data.applied()
          ? null
          : log.committed().get((int) index - 1);
    }
  }
}
