package dev.varve.cluster;

import static java.util.Objects.requireNonNull;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.storage.Member;
import dev.varve.server.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// Exchanges reports with the other nodes. They drive status and joining; safety does not depend on
/// them.
///
/// @threads safe
final class Peers {
  static final String REPORT = "report ";

  private static final System.Logger LOG = System.getLogger(Peers.class.getName());
  private static final String REMOVED = "removed";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// A report, and this node's applied index when it arrived.
  private record Heard(Report report, long at, long appliedHere) {
    boolean isRecent() {
      return System.nanoTime() - at < TIMEOUT.toNanos();
    }
  }

  private final Replica replica;
  private final Network network;
  private final Map<Integer, Heard> heard = new ConcurrentHashMap<>();
  private final Set<Address> unreachable = ConcurrentHashMap.newKeySet();
  private volatile Configuration configuration = new Configuration();
  private volatile boolean removed;

  Peers(Replica replica, Network network) {
    this.replica = replica;
    this.network = network;
  }

  /// Reports to `known` and to every node heard of, which leads a joining node to the leader.
  void exchange(List<Address> known) {
    configuration = replica.configuration();
    Set<Address> targets = new HashSet<>(known);
    for (Report report : recent()) {
      targets.add(report.member().peerAddress());
      if (!report.leader().isEmpty()) {
        targets.add(Address.parse(report.leader()));
      }
    }
    targets.remove(replica.self().peerAddress());
    String own = REPORT + Report.of(replica).toText();
    for (Address target : targets) {
      var _ =
          network
              .ask(target, own, TIMEOUT)
              .thenAccept(answer -> answered(target, answer))
              .exceptionally(
                  error -> {
                    if (unreachable.add(target)) {
                      LOG.log(
                          System.Logger.Level.WARNING,
                          "Cannot reach " + target + ": " + explain(error));
                    }
                    return null;
                  });
    }
  }

  private static String explain(Throwable error) {
    if (error instanceof SSLException) {
      return "TLS failed; check the peer port and the cluster key";
    }
    return error.getCause() == null
        ? String.valueOf(error.getMessage())
        : explain(requireNonNull(error.getCause()));
  }

  private void answered(Address peer, String answer) {
    if (unreachable.remove(peer)) {
      LOG.log(System.Logger.Level.INFO, "Reached " + peer);
    }
    if (answer.equals(REMOVED)) {
      removed = true;
    } else {
      note(Report.parse(answer));
    }
  }

  /// Takes a peer's report and returns the response. A removed node must keep voting until the
  /// configuration without it is committed, and only the leader knows when that is.
  String answer(String text, Predicate<Member> hasLeft) {
    Report report = Report.parse(text);
    if (hasLeft.test(report.member())) {
      return REMOVED;
    }
    note(report);
    return Report.of(replica).toText();
  }

  private void note(Report report) {
    heard.put(report.member().id(), new Heard(report, System.nanoTime(), replica.data().applied()));
  }

  /// Returns whether the cluster has removed this node.
  boolean isRemoved() {
    return removed;
  }

  List<Report> recent() {
    return heard.values().stream().filter(Heard::isRecent).map(Heard::report).toList();
  }

  boolean isReachable(Member member) {
    Heard last = heard.get(member.id());
    return member.id() == replica.self().id()
        || (last != null && last.isRecent() && network.reaches(member.peerAddress()));
  }

  boolean isOnline(Member member) {
    return isReachable(member) && lastHeard(member).report.fresh();
  }

  /// Returns the members that are not removed.
  List<Member> members() {
    return replica.data().members().stream().filter(member -> !member.isRemoved()).toList();
  }

  /// Returns the leader, unless it is this node, unknown or unreachable.
  Optional<Member> remoteLeader() {
    PeerId leader = replica.leader();
    return Optional.ofNullable(leader == null ? null : heard.get(leader.getIdx()))
        .map(last -> last.report.member())
        .filter(this::isReachable);
  }

  private Heard lastHeard(Member member) {
    long applied = replica.data().applied();
    if (member.id() == replica.self().id()) {
      return new Heard(Report.of(replica), 0, applied);
    }
    return heard.getOrDefault(
        member.id(),
        new Heard(new Report(member, replica.shard(), false, 0, 0, 0, 0, ""), 0, applied));
  }

  List<ReplicaStatus> statuses() {
    Optional<Member> leader = replica.leads() ? Optional.of(replica.self()) : remoteLeader();
    Map<String, Member> shown = new TreeMap<>();
    Stream.of(members().stream(), leader.stream(), Stream.of(replica.self()))
        .flatMap(each -> each)
        .forEach(member -> shown.put(member.address().toString(), member));
    return shown.values().stream()
        .map(member -> status(member, leader.map(this::lastHeard).map(Heard::report)))
        .toList();
  }

  private ReplicaStatus status(Member member, Optional<Report> leader) {
    Heard last = lastHeard(member);
    Report report = last.report;
    boolean reachable = isReachable(member);
    long committed =
        reachable && replica.leads() ? last.appliedHere : leader.map(Report::applied).orElse(0L);
    long snapshotBytes =
        reachable && report.snapshotReceived() > 0
            ? leader.map(Report::snapshotBytes).orElse(0L)
            : 0;
    return new ReplicaStatus(
        replica.shard(),
        member.name(),
        member.address().host(),
        member.address().port(),
        member.peerPort(),
        member.id() == replica.self().id(),
        leader.filter(each -> each.member().id() == member.id()).isPresent()
            ? "leader"
            : configuration.contains(member.peerId()) ? "follower" : "learner",
        !reachable ? "unreachable" : report.fresh() ? "online" : "syncing",
        report.term(),
        report.applied(),
        Math.max(0, committed - report.applied()),
        Math.min(report.snapshotReceived(), snapshotBytes),
        snapshotBytes);
  }
}
