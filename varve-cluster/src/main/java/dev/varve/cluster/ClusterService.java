package dev.varve.cluster;

import dev.varve.Varve;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Change;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.reply.CommandException;
import dev.varve.server.shard.Committer;
import dev.varve.server.shard.NotCommittedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Answers the server's questions about the cluster and carries out its administrative commands.
///
/// @threads safe
final class ClusterService implements Cluster {
  private static final String CHECKSUM = "checksum ";
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration CHECKSUM_TIMEOUT = Duration.ofHours(12);

  private final Replica replica;
  private final Committer committer;
  private final Network network;
  private final Peers peers;
  private final Membership membership;
  private volatile @Nullable CorruptionException corruption;
  private volatile Consumer<List<byte[]>> receiver = _ -> {};

  ClusterService(
      Replica replica, Committer committer, Network network, Peers peers, Membership membership) {
    this.replica = replica;
    this.committer = committer;
    this.network = network;
    this.peers = peers;
    this.membership = membership;
  }

  /// Answers a peer. The answer to an unknown question is empty.
  String answer(String question) {
    if (question.startsWith(Peers.REPORT)) {
      return peers.answer(
          question.substring(Peers.REPORT.length()),
          member -> membership.hasReached(member.with(Member.Goal.REMOVED)));
    }
    String prefix = CHECKSUM + replica.shard() + " ";
    return question.startsWith(prefix)
        ? checksum(Long.parseLong(question.substring(prefix.length())))
        : "";
  }

  @Override
  public Committer committer() {
    return committer;
  }

  @Override
  public boolean leads(long term) {
    return replica.leads(term);
  }

  @Override
  public @Nullable String remoteLeader() {
    return peers.remoteLeader().map(member -> member.address().toString()).orElse(null);
  }

  @Override
  public boolean isFresh() {
    return replica.isFresh();
  }

  @Override
  public List<ReplicaStatus> replicas() {
    return peers.statuses();
  }

  @Override
  public void onMessages(Consumer<List<byte[]>> changed) {
    receiver = changed;
  }

  void deliver(List<byte[]> messages) {
    receiver.accept(messages);
  }

  @Override
  public void reportCorruption(CorruptionException cause) {
    corruption = cause;
  }

  /// Throws a reported corruption, unless the cluster needs this node for its majority.
  void checkCorruption() {
    CorruptionException found = corruption;
    if (found != null && membership.survivesWithout(replica.self())) {
      throw found;
    }
  }

  @Override
  public void createKeyspace(String name, KeyspaceOptions options) {
    // An invalid name or a missing codec must fail here, not on every replica.
    try (Store trial =
        Varve.inMemory(StoreOptions.defaults().withSegment(ByteSize.ofBytes(64 << 10)))) {
      var _ = trial.keyspace(name, options);
    }
    var _ = replicate(new Change.CreateKeyspace(name, options));
  }

  @Override
  public void promote(String node) {
    change(find(node).with(Member.Goal.VOTER));
  }

  @Override
  public void remove(String node) {
    change(find(node).with(Member.Goal.REMOVED));
  }

  private void change(Member member) {
    var _ = await(membership.setGoal(member));
    if (!Waits.until(PATIENCE, () -> membership.hasReached(member) || !replica.leads())) {
      throw CommandException.error(
          "the change is recorded, and completes when the nodes are online; see 'varve cluster"
              + " status'");
    }
  }

  @Override
  public void transferLeadership(String node) {
    Member successor = find(node);
    if (!replica.configuration().contains(successor.peerId()) || !peers.isOnline(successor)) {
      throw new UsageException(node + " is not an online voter");
    }
    if (successor.id() != replica.self().id() && !replica.handOver(successor.peerId())) {
      throw CommandException.error(node + " did not take over in time");
    }
  }

  private Member find(String node) {
    return peers.members().stream()
        .filter(
            member ->
                node.equals(member.address().toString())
                    || node.matches("(" + member.name() + "){1,5}"))
        .findFirst()
        .orElseThrow(
            () ->
                new UsageException(
                    "no member has the id or address '" + node + "'; see 'varve cluster status'"));
  }

  @Override
  public Checksums checksums() {
    long index = replicate(new Change.DeleteRange(ShardStore.CHECKSUM, KeyRange.all()));
    Map<String, String> sums = new TreeMap<>();
    for (Member member : peers.members()) {
      sums.put(
          member.address().toString(),
          member.id() == replica.self().id()
              ? checksum(index)
              : network
                  .ask(
                      member.peerAddress(),
                      CHECKSUM + replica.shard() + " " + index,
                      CHECKSUM_TIMEOUT)
                  .exceptionally(_ -> "")
                  .join());
    }
    return new Checksums(index, sums);
  }

  private String checksum(long index) {
    Waits.until(PATIENCE, () -> replica.checksumAt(index) != null);
    CompletableFuture<String> sum = replica.checksumAt(index);
    return sum == null
        ? ""
        : sum.exceptionally(
                error -> {
                  if (error.getCause() instanceof CorruptionException cause) {
                    reportCorruption(cause);
                  }
                  return "";
                })
            .join();
  }

  private long replicate(Change change) {
    return await(replica.propose(committer.term(), List.of(change)));
  }

  private static <T> T await(CompletableFuture<T> commit) {
    try {
      return commit.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof NotCommittedException certain
          ? certain
          : new CommandException(
              "UNCERTAIN the command may or may not have taken effect: leadership was lost");
    }
  }
}
