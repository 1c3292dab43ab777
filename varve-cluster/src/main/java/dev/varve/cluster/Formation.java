package dev.varve.cluster;

import dev.varve.cluster.group.Gate;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.net.Identity;
import dev.varve.cluster.storage.Charter;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.Restoration;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.cluster.upgrade.CharterUpgrade;
import dev.varve.kv.Change;
import dev.varve.server.reply.CommandException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Maintains the cluster's [Charter], and keeps clients out of a new cluster until it has formed.
///
/// @threads one calls [#tick]; the rest is safe
final class Formation implements Gate {
  private static final System.Logger LOG = System.getLogger(Formation.class.getName());

  /// Why a restore is not advancing, or empty. Only the leader knows.
  volatile String obstacle = "";

  private final Replica first;
  private final Identity identity;
  private CompletableFuture<?> update = CompletableFuture.completedFuture(true);

  Formation(Replica first, Identity identity) {
    this.first = first;
    this.identity = identity;
    publish();
  }

  /// Returns the cluster's id, or null if it is unknown or not assigned yet.
  @Nullable UUID id() {
    return identity.cluster();
  }

  /// Does the periodic work. `voters` is the size of shard 0's configuration.
  void tick(int voters) {
    publish();
    // A leader has applied all earlier entries, so it sees a charter if one was ever committed.
    long term = first.committer().term();
    if (!update.isDone() || !first.leads(term)) {
      return;
    }
    Charter charter = first.data().charter();
    Charter raised = CharterUpgrade.of(charter);
    if (raised != null) {
      save(
          term,
          raised,
          "The cluster has been upgraded to version %s. Its id is %s"
              .formatted(raised.version(), raised.id()));
    } else if (charter != null
        && charter.awaitedVoters() > 0
        && voters >= charter.awaitedVoters()
        && !isRestoring()) {
      save(term, new Charter(charter.version(), charter.id(), 0), "The cluster has formed");
    }
  }

  private void save(long term, Charter charter, String event) {
    update =
        first
            .propose(term, List.of(ShardStore.save(charter)))
            .thenRun(() -> LOG.log(System.Logger.Level.INFO, event));
  }

  private void publish() {
    ShardStore data = first.data();
    Charter charter = data.charter();
    identity.update(
        charter == null ? null : charter.id(), data.members().stream().map(Member::id).toList());
  }

  private boolean isRestoring() {
    Restoration origin = first.data().restoration();
    return origin != null && origin.pending();
  }

  /// Returns why the cluster serves no client yet, or null if it has formed.
  @Nullable String problem() {
    Charter charter = first.data().charter();
    if (charter == null || charter.awaitedVoters() == 0) {
      return null;
    }
    String problem = obstacle;
    return isRestoring()
        ? "the cluster is being restored onto %s nodes%s"
            .formatted(charter.awaitedVoters(), problem.isEmpty() ? "" : ": " + problem)
        : "the cluster is forming, and waits until " + charter.awaitedVoters() + " nodes vote";
  }

  /// Returns the error for a client's command, or null if the cluster has formed.
  @Nullable String refusal() {
    String problem = problem();
    return problem == null ? null : "CLUSTERDOWN the command had no effect: " + problem;
  }

  @Override
  public void checkWrite(Replica replica, List<Change> changes) {
    if (problem() != null && !changes.stream().allMatch(ShardStore::isMetadata)) {
      checkRead(replica);
    }
  }

  @Override
  public void checkRead(Replica replica) {
    String refusal = refusal();
    if (refusal != null) {
      throw new CommandException(refusal);
    }
  }
}
