package dev.varve.cluster;

import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.net.Lane;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.site.Site;
import dev.varve.cluster.storage.Member;
import dev.varve.kv.UsageException;
import dev.varve.server.reply.Packet;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Replaces the cluster key on all nodes of both sites while they run.
///
/// Every node stores a step before any takes the next, so all can connect to each other wherever a
/// rotation is interrupted. The key travels in calls, and never enters the log or a backup.
///
/// @threads safe
final class KeyRotation {
  private static final String SERVICE = "key";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// No call between nodes waits longer for its answer, except for a checksum or a snapshot.
  private static final Duration GRACE = Duration.ofSeconds(10);

  /// A request carries the name of its step.
  enum Step {
    /// Changes nothing, and shows that a node can take part.
    PROBE,
    TRUST,
    SIGN,
    RETIRE;

    /// Returns a node's key after this step and the ones before it.
    ClusterKey apply(ClusterKey own, ClusterKey next) {
      return switch (this) {
        case PROBE -> own;
        case TRUST -> own.trusting(next);
        case SIGN -> own.trusting(next).signingWith(next);
        case RETIRE -> own.trusting(next).signingWith(next).retiringBefore(next);
      };
    }
  }

  /// @param site the id of the node's site, or 0 for this one
  private record Node(Address address, long site) {}

  private final NodeDirectory directory;
  private final Network network;
  private final Status status;
  private final Site site;
  private volatile ClusterKey key;

  KeyRotation(NodeDirectory directory, ClusterKey key, Network network, Status status, Site site) {
    this.directory = directory;
    this.key = key;
    this.network = network;
    this.status = status;
    this.site = site;
    network.handle(SERVICE, request -> answerLater(request, true));
    network.handleOthers(SERVICE, request -> answerLater(request, false));
  }

  ClusterKey key() {
    return key;
  }

  /// Carries out a rotation, and returns the new key's id. Blocks.
  String rotate() {
    if (!status.replicas().first().isFresh()) {
      throw new UsageException("this node is not current, and may not know all members");
    }
    ClusterKey next = ClusterKey.generateAfter(everywhere(Step.PROBE, ""));
    for (Step step : List.of(Step.TRUST, Step.SIGN, Step.RETIRE)) {
      var _ = everywhere(step, next.toPem());
    }
    return next.id();
  }

  /// Has every node take a step, and returns the highest serial number that they trust. Each names
  /// the members that it knows, so a node that has just joined either site is included.
  private BigInteger everywhere(Step step, String pem) {
    Site.Pairing pairing = site.pairing();
    Deque<Node> pending = new ArrayDeque<>();
    members().forEach(address -> pending.add(new Node(address, 0)));
    pairing
        .nodes()
        .forEach(address -> pending.add(new Node(Address.parse(address), pairing.other())));
    Set<Node> done = new HashSet<>();
    BigInteger newest = BigInteger.ZERO;
    while (!pending.isEmpty()) {
      Node node = pending.remove();
      if (done.add(node)) {
        Packet.Reader answer =
            call(node, step, new Packet().text(step.name()).number(pairing.own()).text(pem));
        newest = newest.max(new BigInteger(answer.bytes()));
        pending.addAll(answer.list(() -> new Node(Address.parse(answer.text()), node.site)));
      }
    }
    return newest;
  }

  private Packet.Reader call(Node node, Step step, Packet request) {
    try {
      return new Packet.Reader(
          node.address.equals(status.replicas().first().self().peerAddress())
              ? answer(request.toBytes(), true)
              : network
                  .call(
                      node.address,
                      node.site == 0 ? Lane.CALLS : Lane.SITE,
                      SERVICE,
                      request.toBytes(),
                      TIMEOUT)
                  .join());
    } catch (CompletionException e) {
      throw new UsageException(
          "%s: every node must be online, and %s%s failed (%s)"
              .formatted(
                  step == Step.PROBE
                      ? "the key is unchanged"
                      : "the cluster works, but the rotation must be repeated",
                  node.address,
                  node.site == 0 ? "" : " in the other site",
                  Peers.explain(e)));
    }
  }

  private List<Address> members() {
    return status.peers().members().stream().map(Member::peerAddress).toList();
  }

  private CompletableFuture<byte[]> answerLater(byte[] request, boolean fromMember) {
    return CompletableFuture.supplyAsync(
        () -> answer(request, fromMember), Thread.ofVirtual()::start);
  }

  private synchronized byte[] answer(byte[] request, boolean fromMember) {
    Packet.Reader in = new Packet.Reader(request);
    Step step = Step.valueOf(in.text());
    long caller = in.number();
    if (!fromMember && (caller == 0 || caller != site.pairing().other())) {
      throw new UsageException("its site is not paired with the caller's");
    }
    if (step != Step.PROBE) {
      take(step, ClusterKey.parse(in.text()));
    }
    Packet out = new Packet().bytes(key.newestSerial().toByteArray());
    return out.list(members(), address -> out.text(address.toString())).toBytes();
  }

  private void take(Step step, ClusterKey next) {
    ClusterKey changed = step.apply(key, next);
    directory.save(changed);
    network.use(changed);
    key = changed;
    if (step == Step.RETIRE) {
      network.renewConnections(GRACE);
    }
  }
}
