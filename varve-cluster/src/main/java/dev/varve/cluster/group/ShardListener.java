package dev.varve.cluster.group;

import dev.varve.kv.Store;
import dev.varve.server.writepath.Committer;
import java.util.List;

/// Receives the events of a [Replica].
public interface ShardListener {
  /// Reports the store that now holds the shard's data, and the committer of its batches.
  void opened(Store store, Committer committer);

  /// Must wait until the commands evaluated so far have their results.
  void drain();

  /// Must end all use of the store, which a snapshot is about to replace.
  void closing();

  /// Reports messages that were published on another node.
  void published(List<byte[]> messages);

  /// Reports an error after which the node must stop.
  void failed(Throwable cause);
}
