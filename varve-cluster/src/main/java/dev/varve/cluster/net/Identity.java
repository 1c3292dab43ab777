package dev.varve.cluster.net;

import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Knows which cluster this node belongs to, and decides whether a peer belongs to the same one.
///
/// Cluster ids decide if both nodes have one. Otherwise the member tables do: node ids are random
/// and stay in the table for good, so the tables of one cluster always share its founder.
///
/// @threads safe
public final class Identity {
  /// The version of the protocol between nodes. Raise it with any change of a message.
  public static final int PROTOCOL = 5;

  /// Why a peer is not treated as a member.
  ///
  /// @param reason completes a sentence that begins with the peer
  /// @param lasting whether an operator has to act
  record Refusal(String reason, boolean lasting) {}

  private static final Refusal UNDECIDED =
      new Refusal("and this node do not both know their cluster yet", false);

  private final Consumer<UUID> save;
  private volatile Hello own;

  /// @param saved the id that an earlier run passed to `save`, if any
  /// @param save stores the cluster's id durably, before it is used
  public Identity(@Nullable UUID saved, Consumer<UUID> save) {
    this.save = save;
    own = new Hello(PROTOCOL, saved, List.of());
  }

  /// Returns the cluster's id, or null if it is unknown or not assigned yet.
  public @Nullable UUID cluster() {
    return own.cluster();
  }

  /// Returns whether the node has been told to join, and knows nothing about its cluster yet.
  public boolean isBlank() {
    return own.isBlank();
  }

  /// Records what the node's replica says. A replica that lags takes nothing away.
  public synchronized void update(@Nullable UUID cluster, List<Integer> members) {
    if (cluster != null && !cluster.equals(own.cluster())) {
      save.accept(cluster);
    }
    own =
        new Hello(
            PROTOCOL,
            cluster == null ? own.cluster() : cluster,
            members.isEmpty() ? own.members() : List.copyOf(members));
  }

  Hello own() {
    return own;
  }

  /// Lets a joining node adopt the cluster of a peer that it called. Callers teach it nothing,
  /// since they may remember its address from another cluster.
  synchronized void learnFrom(Hello called) {
    if (own.isBlank() && called.protocol() == PROTOCOL) {
      update(called.cluster(), called.members());
    }
  }

  /// Returns why a peer is not a member of this cluster, or null if it is.
  @Nullable Refusal check(Hello peer, boolean peerCalled) {
    if (peer.protocol() != PROTOCOL) {
      return checkProtocol(peer);
    }
    Hello self = own;
    if (self.cluster() != null && peer.cluster() != null) {
      return self.cluster().equals(peer.cluster()) ? null : foreign(peer);
    }
    if (!self.members().isEmpty() && !peer.members().isEmpty()) {
      return Collections.disjoint(self.members(), peer.members()) ? foreign(peer) : null;
    }
    // A joining caller compares this node's answer with what it has learned by then.
    if (peerCalled && peer.isBlank() && !self.isBlank()) {
      return null;
    }
    return UNDECIDED;
  }

  /// Returns why no message may pass to or from a node of any cluster, or null.
  static @Nullable Refusal checkProtocol(Hello peer) {
    if (peer.protocol() == PROTOCOL) {
      return null;
    }
    return new Refusal(
        peer.protocol() < PROTOCOL
            ? "runs an older release of Varve; stop it, and start it with this node's release"
            : "runs a newer release of Varve; stop this node, and start it with that release",
        true);
  }

  private static Refusal foreign(Hello peer) {
    return new Refusal(
        "belongs to another cluster" + (peer.cluster() == null ? "" : " (" + peer.cluster() + ")"),
        true);
  }
}
