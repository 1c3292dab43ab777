package dev.varve.server.cluster;

import dev.varve.kv.Change;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// What a node needs to serve SQL without leading shard 0: its own copy, and a way to the leader.
///
/// @threads safe; no method blocks
public interface Following {
  /// Answers calls. Links to the same node are equal.
  interface Link {
    /// Returns the answer to a request. If the result fails, the request may have been served.
    CompletableFuture<byte[]> call(byte[] request);
  }

  /// Returns a link to the leader, or null unless it is another, reachable node.
  @Nullable Link leader();

  /// Sets what answers the calls of other nodes. It must not block.
  void serve(Link handler);

  /// Returns whether this node has applied every entry that was committed before the call. The
  /// result is false if no leader could confirm that.
  CompletableFuture<Boolean> catchUp();

  /// Returns why the local copy must not be read, or null.
  @Nullable String readRefusal();

  /// Sets what receives the changes of each entry, and the write that it must run to apply them.
  void onApply(BiConsumer<List<Change>, Runnable> applier);
}
