package dev.varve.server.cluster;

/// The state of one shard's replica on one node.
///
/// @param id the node's id, as eight hexadecimal digits
/// @param role `leader`, `follower` or `learner`
/// @param state `online`, `syncing`, `stopping`, `unreachable`, or `forming` while a new cluster
///   awaits its nodes
/// @param applied the index of the last applied log entry
/// @param lag committed log entries that were not applied when the replica last reported
/// @param snapshotReceived bytes received of the snapshot being installed
/// @param snapshotBytes the size of that snapshot, or 0
/// @param problem what an operator should know about the node, or empty
public record ReplicaStatus(
    int shard,
    String id,
    String host,
    int port,
    int peerPort,
    boolean self,
    String role,
    String state,
    long term,
    long applied,
    long lag,
    long snapshotReceived,
    long snapshotBytes,
    String problem) {

  /// Returns the address for clients.
  public String address() {
    return Addresses.join(host, port);
  }

  public boolean isLeader() {
    return role.equals("leader");
  }

  public boolean isOnline() {
    return state.equals("online");
  }

  public boolean isReachable() {
    return !state.equals("unreachable");
  }
}
