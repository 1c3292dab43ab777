package dev.varve.cluster.site;

import java.util.List;
import java.util.Map;

/// A site's durable state, stored in its first shard.
///
/// @param id names this site and the numbering of its logs; 0 until it is first paired
/// @param cut the last cut that a standby committed
/// @param bases after a switchover, the new primary's log indexes at which both sites were equal
/// @param divergedAt the time after which a forced failover may have lost writes
record State(
    long id, Role role, long epoch, Peer peer, Cut cut, Map<Integer, Long> bases, long divergedAt) {
  static final State INITIAL = new State(0, Role.PRIMARY, 0, Peer.NONE, Cut.NONE, Map.of(), 0);

  enum Role {
    /// Accepts writes.
    PRIMARY("primary"),
    /// A primary that has stopped writing for a switchover.
    HANDING_OVER("handing-over"),
    /// A primary that was replaced. It may hold writes that the other site lacks.
    FENCED("fenced"),
    STANDBY("standby"),
    /// A standby that fetches the last writes of a switchover.
    SWITCHING("taking-over"),
    /// Applies the last committed cut, and then becomes a primary.
    PROMOTING("taking-over");

    final String text;

    Role(String text) {
      this.text = text;
    }

    boolean follows() {
      return this == STANDBY || this == SWITCHING;
    }
  }

  /// How to reach a site.
  ///
  /// @param nodes its peer addresses
  /// @param clients its client addresses
  record Peer(long id, List<String> nodes, List<String> clients) {
    static final Peer NONE = new Peer(0, List.of(), List.of());
  }

  /// A consistent state of the primary that this site has received completely.
  ///
  /// @param indexes the primary's log index for each shard
  /// @param limits for each shard, the number after its last staged chunk that belongs to the cut
  /// @param asOf when the cut was requested, or 0 if this site has no state of its primary
  record Cut(Map<Integer, Long> indexes, Map<Integer, Long> limits, long asOf) {
    static final Cut NONE = new Cut(Map.of(), Map.of(), 0);
  }

  boolean isPaired() {
    return peer.id != 0;
  }

  /// Returns whether this site has replaced `other` as the primary.
  boolean outranks(State other) {
    return (role == Role.PRIMARY || role == Role.PROMOTING)
        && (epoch > other.epoch || (epoch == other.epoch && id > other.id));
  }

  State with(Role changed, long newEpoch) {
    return new State(id, changed, newEpoch, peer, cut, bases, divergedAt);
  }

  State with(Peer changed) {
    return new State(id, role, epoch, changed, cut, bases, divergedAt);
  }

  State with(Cut changed) {
    return new State(id, role, epoch, peer, changed, bases, divergedAt);
  }

  State withBases(Map<Integer, Long> changed) {
    return new State(id, role, epoch, peer, cut, changed, divergedAt);
  }

  State withDivergence(long time) {
    return new State(id, role, epoch, peer, cut, bases, time);
  }

  State withId(long changed) {
    return new State(changed, role, epoch, peer, cut, bases, divergedAt);
  }
}
