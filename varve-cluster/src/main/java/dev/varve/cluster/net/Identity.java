package dev.varve.cluster.net;

import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Knows which cluster this node belongs to, and decides whether a peer belongs to the same one.
///
/// Cluster ids decide if both nodes have one. During the upgrade from version 1, the member tables
/// do: node ids are random and stay in the table for good, so the tables of one cluster always
/// share its founder.
///
/// @threads safe
public final class Identity {
  /// The highest cluster version that this software supports.
  public static final int SUPPORTED = 4;

  /// The first cluster version with an id.
  private static final int IDENTIFIED = 2;

  /// Why a peer is not treated as a member.
  ///
  /// @param reason completes a sentence that begins with the peer
  /// @param lasting whether an operator has to act
  record Refusal(String reason, boolean lasting) {}

  private static final Refusal UNDECIDED =
      new Refusal("and this node do not both know their cluster yet", false);

  private final Consumer<UUID> save;
  private volatile Hello own;

  /// Whether this node is joining through a node of version 1, which cannot name its cluster.
  private volatile boolean joinsUnnamed;

  /// @param saved the id that an earlier run passed to `save`, if any
  /// @param save stores the cluster's id durably, before it is used
  public Identity(@Nullable UUID saved, Consumer<UUID> save) {
    this.save = save;
    own = new Hello(SUPPORTED, saved == null ? 1 : IDENTIFIED, saved, List.of());
  }

  /// Returns the cluster's id, or null if it is unknown or not assigned yet.
  public @Nullable UUID cluster() {
    return own.cluster();
  }

  /// Returns the cluster version in force, as far as this node knows.
  public int version() {
    return own.version();
  }

  /// Returns whether the node has been told to join, and knows nothing about its cluster yet.
  public boolean isBlank() {
    return own.isBlank();
  }

  /// Records what the node's replica says. A replica that lags takes nothing away.
  public synchronized void update(@Nullable UUID cluster, int version, List<Integer> members) {
    if (cluster != null && !cluster.equals(own.cluster())) {
      save.accept(cluster);
    }
    own =
        new Hello(
            SUPPORTED,
            Math.max(version, own.version()),
            cluster == null ? own.cluster() : cluster,
            members.isEmpty() ? own.members() : List.copyOf(members));
  }

  Hello own() {
    return own;
  }

  /// Lets a joining node adopt the cluster of a peer that it called. Callers teach it nothing,
  /// since they may remember its address from another cluster.
  synchronized void learnFrom(Hello called) {
    if (own.isBlank() && called.version() <= SUPPORTED) {
      joinsUnnamed |= called.equals(Hello.UNNAMED);
      update(called.cluster(), called.version(), called.members());
    }
  }

  /// Returns why a peer is not a member of this cluster, or null if it is.
  @Nullable Refusal check(Hello peer, boolean peerCalled) {
    Hello self = own;
    if (peer.supported() < self.version()) {
      return new Refusal(
          "runs a version of Varve that is too old for cluster version " + self.version(), true);
    }
    if (self.cluster() != null && peer.cluster() != null) {
      return self.cluster().equals(peer.cluster()) ? checkVersion(peer) : foreign(peer);
    }
    if (!self.members().isEmpty() && !peer.members().isEmpty()) {
      return Collections.disjoint(self.members(), peer.members())
          ? foreign(peer)
          : checkVersion(peer);
    }
    if (peer.equals(Hello.UNNAMED)) {
      return self.isBlank() && !joinsUnnamed ? UNDECIDED : null;
    }
    // A joining caller compares this node's answer with what it has learned by then.
    if (peerCalled && peer.isBlank() && !self.isBlank()) {
      return null;
    }
    return peer.version() > SUPPORTED ? checkVersion(peer) : UNDECIDED;
  }

  private static @Nullable Refusal checkVersion(Hello peer) {
    return peer.version() <= SUPPORTED
        ? null
        : new Refusal("needs cluster version " + peer.version() + "; upgrade this node", true);
  }

  private static Refusal foreign(Hello peer) {
    return new Refusal(
        "belongs to another cluster" + (peer.cluster() == null ? "" : " (" + peer.cluster() + ")"),
        true);
  }
}
