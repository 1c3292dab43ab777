package dev.varve.cluster;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.alipay.sofa.jraft.entity.PeerId;
import dev.varve.cluster.group.FreeSpace;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.Lane;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.Quota;
import dev.varve.server.reply.Packet;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Exchanges reports with the other nodes. They drive routing, status and joining; safety does not
/// depend on them. Each answer also says where the logs end, which bounds the replicas' staleness.
/// Reports also replace the heartbeats of idle groups.
///
/// @threads safe
final class Peers {
  static final String REPORT = "report";
  private static final System.Logger LOG = System.getLogger(Peers.class.getName());
  private static final byte[] REMOVED = {};
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// An unchanged report is repeated after this time.
  private static final long REPEAT_NANOS = TIMEOUT.toNanos() / 4;

  /// A report, and the applied indexes of this node's replicas when it arrived.
  record Heard(Report report, long expiresAt, Map<Integer, Long> appliedHere) {
    boolean isRecent() {
      return System.nanoTime() - expiresAt < 0;
    }
  }

  /// The node that leads a shard, and its report on it.
  record Leader(Member node, Report.Group group) {
    Optional<Report.Lead> lead() {
      return Optional.ofNullable(group.lead());
    }
  }

  private final Replicas replicas;
  private final Member self;
  private final Network network;
  private final Map<Integer, Heard> heard = new ConcurrentHashMap<>();

  /// The peers that were logged as unreachable, each with the reason if it was refused.
  private final Map<Address, String> unreachable = new ConcurrentHashMap<>();

  /// The addresses at which a second copy of a running node was logged.
  private final Set<Address> copies = ConcurrentHashMap.newKeySet();

  private volatile boolean removed;

  // Only for [#exchange]: the last report that went to all peers.
  private @Nullable Report sent;
  private long sentAt;

  Peers(Replicas replicas, Network network) {
    this.replicas = replicas;
    this.self = replicas.first().self();
    this.network = network;
    note(
        new Report(
            self, "", List.of(), false, false, Report.RELEASE, List.of(), Quota.NONE, List.of()));
  }

  /// Reports to `known` and to every node heard of, which leads a joining node to the leader. The
  /// future completes when all have answered or failed.
  CompletableFuture<?> exchange(Report own, List<Address> known) {
    note(own);
    Set<Address> targets = new HashSet<>(known);
    for (Report report : recent()) {
      targets.add(report.member().peerAddress());
      if (!report.leader().isEmpty()) {
        targets.add(Address.parse(report.leader()));
      }
    }
    targets.remove(self.peerAddress());
    if (own.equals(sent) && System.nanoTime() - sentAt < REPEAT_NANOS) {
      targets.removeIf(network::reaches);
    } else {
      sent = own;
      sentAt = System.nanoTime();
    }
    if (targets.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    byte[] request = own.toBytes(logEnds());
    long askedAt = System.nanoTime();
    return CompletableFuture.allOf(
        targets.stream()
            .map(target ->
                network
                    .call(target, Lane.CONTROL, REPORT, request, TIMEOUT)
                    .thenAccept(answer -> answered(target, answer, askedAt))
                    .exceptionally(error -> {
                      failed(target, error);
                      return null;
                    }))
            .toArray(CompletableFuture<?>[]::new));
  }

  /// Returns the current peer address of the leader that this node follows in shard 0, or empty
  /// text.
  String followedAddress() {
    PeerId leader = replicas.first().leader();
    return leader == null ? "" : network.addressOf(leader).toString();
  }

  private void failed(Address peer, Throwable error) {
    if (network.isUndecided(peer)) {
      return;
    }
    String refusal = requireNonNullElse(network.refusal(peer), "");
    String logged = unreachable.put(peer, refusal);
    if (!refusal.isEmpty() && !refusal.equals(logged)) {
      LOG.log(System.Logger.Level.WARNING, "Refusing the node at " + peer + ", which " + refusal);
    } else if (logged == null) {
      LOG.log(System.Logger.Level.WARNING, "Cannot reach " + peer + ": " + explain(error));
    }
  }

  static String explain(Throwable error) {
    if (error instanceof SSLException) {
      return "TLS failed; check the peer port and the cluster key";
    }
    return error.getCause() == null
        ? String.valueOf(error.getMessage())
        : explain(requireNonNull(error.getCause()));
  }

  private void answered(Address peer, byte[] answer, long askedAt) {
    if (unreachable.remove(peer) != null) {
      LOG.log(System.Logger.Level.INFO, "Reached " + peer);
    }
    if (answer.length == 0) {
      removed = true;
      return;
    }
    Packet.Reader in = new Packet.Reader(answer);
    Report report = Report.parse(in);
    if (receive(report)) {
      readLogEnds(in, (local, end) -> local.logEnded(end.id(), end.index(), askedAt));
    }
    if (!report.member().peerAddress().equals(peer)
        && recent().stream().anyMatch(other -> other.member().peerAddress().equals(peer))) {
      // The name belongs to one node, but a stale DNS record led to another.
      network.disconnect(peer);
    }
  }

  /// Takes a peer's report, unless that node is also running at another address. The first of the
  /// two stays the member. Returns whether the report was taken.
  private boolean receive(Report report) {
    Member node = report.member();
    Heard last = heard.get(node.id());
    if (last != null
        && !last.report.member().peerAddress().equals(node.peerAddress())
        && isReachable(node)) {
      if (copies.add(node.peerAddress())) {
        LOG.log(
            System.Logger.Level.WARNING,
            "Ignoring %s for as long as its node %s also runs at %s"
                .formatted(node.peerAddress(), node.name(), last.report.member().peerAddress()));
      }
    } else if (node.id() != self.id()) {
      note(report);
      network.locate(node.peerId(), node.peerAddress());
      report
          .groups()
          .forEach(group -> network.locate(node.seated(group.id()).peerId(), node.peerAddress()));
      return true;
    }
    return false;
  }

  /// Takes a peer's report and returns the response. A removed node must keep voting until the
  /// configuration without it is committed, and only the leader knows when that is.
  byte[] answer(byte[] request) {
    Packet.Reader in = new Packet.Reader(request);
    Report report = Report.parse(in);
    Report own = requireNonNull(heard.get(self.id())).report;
    if (own.group(0)
        .map(Report.Group::lead)
        .filter(lead -> lead.gone().contains(report.member().id()))
        .isPresent()) {
      return REMOVED;
    }
    if (receive(report)) {
      // The age of a request is unknown, so it proves nothing about staleness.
      readLogEnds(in, (_, _) -> {});
    }
    return own.toBytes(logEnds());
  }

  private List<Report.LogEnd> logEnds() {
    return replicas.all().stream()
        .map(each ->
            new Report.LogEnd(each.shard(), each.self().id(), each.logEnd(), each.quietTerm()))
        .toList();
  }

  private void readLogEnds(Packet.Reader in, BiConsumer<Replica, Report.LogEnd> action) {
    for (Report.LogEnd end : Report.LogEnd.parse(in)) {
      Replica local = replicas.get(end.shard());
      if (local != null) {
        local.heard(end.id(), end.quietTerm(), end.index());
        action.accept(local, end);
      }
    }
  }

  private void note(Report report) {
    Map<Integer, Long> applied = new HashMap<>();
    replicas.all().forEach(replica -> applied.put(replica.shard(), replica.data().applied()));
    heard.put(
        report.member().id(),
        new Heard(
            report, System.nanoTime() + network.limits().stretch(TIMEOUT).toNanos(), applied));
  }

  /// Returns whether the cluster has removed this node.
  boolean isRemoved() {
    return removed;
  }

  /// Returns the recent reports of the other nodes.
  List<Report> recent() {
    return heard.values().stream()
        .filter(Heard::isRecent)
        .map(Heard::report)
        .filter(report -> report.member().id() != self.id())
        .toList();
  }

  Optional<Heard> lastHeard(Member node) {
    return Optional.ofNullable(heard.get(node.id()));
  }

  boolean isReachable(Member node) {
    Heard last = heard.get(node.id());
    return node.id() == self.id()
        || (last != null && last.isRecent() && network.reaches(last.report.member().peerAddress()));
  }

  /// Returns a node's latest report, if it is reachable.
  Optional<Report> current(Member node) {
    return lastHeard(node).filter(_ -> isReachable(node)).map(Heard::report);
  }

  /// Returns whether the node of a member, in any shard, is low on disk space. One at its [Quota]
  /// is not, since it stops the writes of its shards whichever node leads them.
  boolean isDiskLow(Member member) {
    return reportsOf(member).anyMatch(report -> report.diskLow() && !report.quota().isReached());
  }

  /// Returns whether the node of a member, in any shard, is reachable and not stopping.
  boolean isStaying(Member member) {
    return reportsOf(member).anyMatch(report -> !report.stopping());
  }

  private Stream<Report> reportsOf(Member member) {
    return heard.values().stream()
        .map(Heard::report)
        .filter(report ->
            report.member().origin().equals(member.origin())
                && report.groups().stream().anyMatch(group -> group.id() == member.id())
                && isReachable(report.member()));
  }

  /// Returns what an operator should know about a node, or empty text.
  String problem(Member node) {
    String refusal = network.refusal(node.peerAddress());
    if (refusal != null) {
      return "the node at this address " + refusal;
    }
    return current(node).filter(Report::diskLow).isPresent() ? "the node " + FreeSpace.PROBLEM : "";
  }

  /// Returns the report of a shard's member, if its node is reachable and runs it.
  Optional<Report.Group> replica(int shard, Member member) {
    return heard.values().stream()
        .map(Heard::report)
        .filter(report -> isReachable(report.member()))
        .flatMap(report -> report.group(shard).stream())
        .filter(group -> group.id() == member.id())
        .findFirst();
  }

  boolean isOnline(int shard, Member member) {
    return replica(shard, member).filter(Report.Group::fresh).isPresent();
  }

  /// Returns the nodes that are not removed.
  List<Member> members() {
    return replicas.first().data().members().stream()
        .filter(member -> !member.isRemoved())
        .toList();
  }

  /// Returns a shard's leader, unless it is unknown or unreachable. A local replica knows best.
  Optional<Leader> leader(int shard) {
    Replica local = replicas.get(shard);
    PeerId followed = local == null ? null : local.leader();
    boolean leads = local != null && local.leads();
    Leader best = null;
    for (Heard each : heard.values()) {
      Member node = each.report.member();
      Report.Group group = each.report.group(shard).orElse(null);
      if (group == null
          || leads != (node.id() == self.id())
          || !isReachable(node)
          || (shard != 0 && replicas.first().data().layout().isVacated(shard, group.id()))) {
        continue;
      }
      if (leads || (followed != null && followed.getIdx() == group.id())) {
        return Optional.of(new Leader(node, group));
      }
      if (shard != 0
          && followed == null
          && group.lead() != null
          && (best == null || group.term() > best.group.term())) {
        best = new Leader(node, group);
      }
    }
    return Optional.ofNullable(best);
  }

  /// Returns a shard's leader, unless it is this node, unknown or unreachable.
  Optional<Member> remoteLeader(int shard) {
    return leader(shard).map(Leader::node).filter(node -> node.id() != self.id());
  }
}
