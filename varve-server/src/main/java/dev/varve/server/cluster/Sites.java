package dev.varve.server.cluster;

import java.util.List;

/// Replication between this cluster and a second site. The methods work on any node.
///
/// @threads safe; all but [#lastStatus] block
public interface Sites {
  /// Returns the status that this node learned last.
  SiteStatus lastStatus();

  /// Returns the current status, or the last one if the cluster has no leader.
  SiteStatus status();

  /// Makes this cluster the standby of another.
  ///
  /// @param peers the peer addresses of one or more of the primary's nodes
  /// @param discard whether this cluster's data may be replaced
  void follow(List<String> peers, boolean discard);

  /// Exchanges the roles of this standby and its primary without losing a write.
  void switchOver();

  /// Makes this site the primary without the other's consent.
  void failOver();

  /// Ends the pairing, and makes this cluster accept writes.
  void detach();
}
