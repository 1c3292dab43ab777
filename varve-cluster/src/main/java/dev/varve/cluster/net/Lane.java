package dev.varve.cluster.net;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Message;

/// A kind of traffic. Each has its own connection to a peer, so that it never queues behind
/// another.
public enum Lane {
  /// Heartbeats, votes, read checks and reports. These are small, and have fixed time limits.
  CONTROL,
  /// Log entries, and the probes that must stay in order with them.
  LOG,
  /// The files of snapshots.
  SNAPSHOT,
  /// Transactions, migrations and other calls within the cluster.
  CALLS,
  /// Calls to another site. Only this lane may lead to another cluster.
  SITE;

  static Lane of(Message raftRequest) {
    return switch (raftRequest) {
      case RpcRequests.AppendEntriesRequest append
          when append.hasData() || append.getEntriesCount() > 0 ->
          LOG;
      case RpcRequests.GetFileRequest _ -> SNAPSHOT;
      default -> CONTROL;
    };
  }
}
