package dev.varve.cluster;

import dev.varve.cluster.group.Gate;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.net.Identity;
import dev.varve.cluster.storage.Charter;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.Restoration;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.Change;
import dev.varve.server.reply.CommandException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Maintains the cluster's [Charter], and keeps clients out of a new cluster until it has formed.
///
/// @threads one calls [#tick]; the rest is safe
final class Formation implements Gate {
  private static final System.Logger LOG = System.getLogger(Formation.class.getName());

  /// Why a restore is not advancing, or empty. Only the leader knows.
  volatile String obstacle = "";

  private final Replica first;
  private final Peers peers;
  private final Identity identity;
  private CompletableFuture<?> update = CompletableFuture.completedFuture(true);

  Formation(Replica first, Peers peers, Identity identity) {
    this.first = first;
    this.peers = peers;
    this.identity = identity;
    publish();
  }

  /// Returns the cluster's id, or null if it is unknown or not assigned yet.
  @Nullable UUID id() {
    return identity.cluster();
  }

  int version() {
    return identity.version();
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
    Charter raised = raise(charter, this::allSupport);
    if (raised != null) {
      save(
          term,
          raised,
          "Every node supports cluster version %s. The cluster's id is %s"
              .formatted(raised.version(), raised.id()));
    } else if (charter != null
        && charter.awaitedVoters() > 0
        && voters >= charter.awaitedVoters()
        && !isRestoring()) {
      save(term, new Charter(charter.version(), charter.id(), 0), "The cluster has formed");
    }
  }

  private boolean allSupport(int version) {
    return peers.members().stream().allMatch(node -> peers.supports(node, version));
  }

  /// Returns the charter with the highest version that all nodes support, or null if it has that.
  static @Nullable Charter raise(@Nullable Charter charter, IntPredicate allSupport) {
    int current = charter == null ? 1 : charter.version();
    for (int version = Identity.SUPPORTED; version > current; version--) {
      if (allSupport.test(version)) {
        return charter == null
            ? new Charter(version, UUID.randomUUID(), 0)
            : new Charter(version, charter.id(), charter.awaitedVoters());
      }
    }
    return null;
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
        charter == null ? null : charter.id(),
        charter == null ? 1 : charter.version(),
        data.members().stream().map(Member::id).toList());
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
