package dev.varve.cluster;

import dev.varve.Varve;
import dev.varve.cluster.group.FreeSpace;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.storage.Layout;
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
import dev.varve.server.cluster.Addresses;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.Following;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.cluster.ShardBackups;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.cluster.Sites;
import dev.varve.server.reply.CommandException;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.NotCommittedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Answers the server's questions about the cluster and carries out its administrative commands.
///
/// @threads safe
final class ClusterService implements Cluster {

  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration CHECKSUM_TIMEOUT = Duration.ofHours(12);

  private final Replica replica;
  private final Committer committer;
  private final Network network;
  private final Peers peers;
  private final Membership membership;
  private final KeyRotation keys;
  private volatile @Nullable CorruptionException corruption;
  private volatile Consumer<List<byte[]>> receiver = _ -> {};

  private final Status status;
  private final Following following;
  private final ShardService sharding;
  private final ShardBackups backups;

  ClusterService(
      Status status,
      ShardService sharding,
      ShardBackups backups,
      Committer committer,
      Network network,
      Membership membership,
      KeyRotation keys) {
    this.keys = keys;
    this.replica = status.replicas().first();
    this.status = status;
    this.sharding = sharding;
    this.backups = backups;
    this.committer = committer;
    this.network = network;
    this.peers = status.peers();
    this.membership = membership;
    following = new FollowerService(replica, peers, network, sharding.site);
  }

  /// Answers a peer. The answer to an unknown question is empty.
  String answer(String question) {
    String[] words = question.split(" ", -1);
    Replica asked =
        question.matches("(checksum|compare)( \\d{1,9})( \\d{1,18})?")
            ? status.replicas().get(Integer.parseInt(words[1]))
            : null;
    if (asked == null) {
      return "";
    }
    try {
      return words.length == 3
          ? checksum(asked, Long.parseLong(words[2]))
          : Long.toString(requestChecksum(asked));
    } catch (NotCommittedException | CommandException e) {
      return "";
    }
  }

  @Override
  public Sharding sharding() {
    return sharding;
  }

  @Override
  public ShardBackups backups() {
    return backups;
  }

  @Override
  public Sites sites() {
    return sharding.site;
  }

  @Override
  public Following following() {
    return following;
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
    return sharding.remoteLeader(0);
  }

  @Override
  public boolean isFresh() {
    return replica.isFreshForClient();
  }

  @Override
  public boolean isShortOfMemory() {
    return status.replicas().all().stream().anyMatch(Replica::isShortOfMemory);
  }

  @Override
  public boolean isBoundByQuota() {
    return replica.isBoundByQuota();
  }

  @Override
  public List<ReplicaStatus> replicas() {
    return status.all();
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
    if (found != null && membership.survivesWithout(replica.self()) && hasOtherCopies()) {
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
  public String rotateKey() {
    return status.replicas().rotateKey();
  }

  @Override
  public String rotateClusterKey() {
    return keys.rotate();
  }

  @Override
  public void promote(String node) {
    change(find(node).with(Member.Goal.VOTER));
  }

  @Override
  public void remove(String node) {
    Member member = find(node).with(Member.Goal.REMOVED);
    if (!sharding.isSharded()) {
      change(member);
    } else if (membership.survivesWithout(member)) {
      sharding.controller.edit(draft -> draft.leaving.add(member.id()));
    } else {
      throw new UsageException(
          "without " + member.address() + " no majority of voters would be reachable");
    }
  }

  private void change(Member member) {
    var _ = await(membership.setGoal(member));
    if (!Waits.until(
        network.limits().stretch(PATIENCE),
        () -> membership.hasReached(member) || !replica.leads())) {
      throw CommandException.error(
          "the change is recorded, and completes when the nodes are online; see 'varve cluster"
              + " status'");
    }
  }

  private void transferFirstShard(String node) {
    Member successor = find(node);
    if (!replica.configuration().contains(successor.peerId()) || !peers.isOnline(0, successor)) {
      throw new UsageException(node + " is not an online voter");
    }
    if (peers.isDiskLow(successor) && !peers.isDiskLow(replica.self())) {
      throw new UsageException(node + " " + FreeSpace.PROBLEM + ", and would hand leadership back");
    }
    if (successor.id() != replica.self().id() && !replica.handOver(successor.peerId())) {
      throw CommandException.error(node + " did not take over in time");
    }
  }

  @Override
  public void transferLeadership(String node, int shard) {
    if (shard == 0) {
      transferFirstShard(node);
      return;
    }
    Member successor = find(node);
    // Only a leader reports the voters, and the last handover may just have ended.
    if (sharding.controller.layout().shard(shard).isPresent()
        && !Waits.until(network.limits().stretch(PATIENCE), () -> status.lead(shard).isPresent())) {
      throw new NotCommittedException("shard " + shard + " has no leader");
    }
    // Each shard's leader hands over to the layout's choice, so any other change would be undone.
    var _ =
        sharding.controller.edit(draft -> {
          Layout.Shard current = draft.shards.get(shard);
          if (current == null) {
            throw new UsageException("there is no shard " + shard);
          }
          requireSuccessor(successor, current);
          draft.put(current.withLeader(successor.id()));
        });
    if (!Waits.until(
        network.limits().stretch(PATIENCE),
        () ->
            peers
                .leader(shard)
                .filter(leader -> leader.node().id() == successor.id())
                .isPresent())) {
      throw CommandException.error(
          "the change is recorded, but "
              + node
              + " has not taken over yet; see 'varve cluster status'");
    }
  }

  private void requireSuccessor(Member node, Layout.Shard shard) {
    List<Integer> voters = status.lead(shard.id()).map(Report.Lead::voters).orElse(List.of());
    if (shard.seats().stream()
        .filter(seat -> seat.node() == node.id() && !seat.leaving() && voters.contains(seat.id()))
        .noneMatch(seat -> peers.isOnline(shard.id(), node.seated(seat.id())))) {
      throw new UsageException(node.address() + " is not an online voter of shard " + shard.id());
    }
    if (peers.isDiskLow(node)) {
      throw new UsageException(node.address() + " " + FreeSpace.PROBLEM);
    }
  }

  private Member find(String node) {
    return peers.members().stream()
        .filter(member ->
            Addresses.fromRedis(node).equals(member.address().toString())
                || node.matches("(" + member.name() + "){1,5}"))
        .findFirst()
        .orElseThrow(() ->
            new UsageException(
                "no member has the id or address '" + node + "'; see 'varve cluster status'"));
  }

  private boolean hasOtherCopies() {
    Map<Integer, List<ReplicaStatus>> voters =
        status.all().stream()
            .filter(each -> !each.role().equals("learner"))
            .collect(Collectors.groupingBy(ReplicaStatus::shard));
    return voters.entrySet().stream()
        .filter(
            shard -> shard.getKey() != 0 && shard.getValue().stream().anyMatch(ReplicaStatus::self))
        .allMatch(shard ->
            2 * shard.getValue().stream().filter(each -> !each.self() && each.isOnline()).count()
                > shard.getValue().size());
  }

  @Override
  public Checksums checksums(int shard) {
    if (!sharding.shards().contains(shard)) {
      throw new UsageException("there is no shard " + shard);
    }
    String index =
        peers.leader(shard).map(leader -> ask(leader.node(), "compare " + shard)).orElse("");
    if (index.isEmpty()) {
      throw new NotCommittedException("shard " + shard + " has no leader");
    }
    Layout.Shard seats = sharding.controller.layout().shard(shard).orElse(null);
    Map<String, String> sums = new TreeMap<>();
    for (Member member : peers.members()) {
      if (seats == null || seats.nodes().contains(member.id())) {
        sums.put(member.address().toString(), ask(member, "checksum " + shard + " " + index));
      }
    }
    return new Checksums(Long.parseLong(index), sums);
  }

  private String ask(Member node, String question) {
    return node.id() == replica.self().id()
        ? answer(question)
        : network.ask(node.peerAddress(), question, CHECKSUM_TIMEOUT).exceptionally(_ -> "").join();
  }

  private static long requestChecksum(Replica leader) {
    return await(
        leader.propose(
            leader.committer().term(),
            List.of(new Change.DeleteRange(ShardStore.CHECKSUM, KeyRange.all()))));
  }

  private String checksum(Replica asked, long index) {
    Waits.until(network.limits().stretch(PATIENCE), () -> asked.checksumAt(index) != null);
    CompletableFuture<String> sum = asked.checksumAt(index);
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

  static <T> T await(CompletableFuture<T> commit) {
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
