package dev.varve.sql.storage.shard;

import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.shard.ShardMessage;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Asks the leader of shard 0 for permits. One request is in flight, and the next serves all
/// callers that arrive meanwhile, so the leader's work per statement falls as the load rises.
///
/// @threads safe
final class PermitRequests {
  private final ShardLink link;
  private boolean asking;
  private @Nullable CompletableFuture<byte[]> waiting;

  PermitRequests(ShardLink link) {
    this.link = link;
  }

  /// Returns a permit that is issued after this call, or no bytes if the request has failed.
  CompletableFuture<byte[]> next() {
    CompletableFuture<byte[]> reply;
    synchronized (this) {
      reply = waiting = waiting == null ? new CompletableFuture<>() : waiting;
      if (asking) {
        return reply;
      }
      asking = true;
    }
    ask();
    return reply;
  }

  private void ask() {
    CompletableFuture<byte[]> reply;
    synchronized (this) {
      reply = waiting;
      waiting = null;
      asking = reply != null;
    }
    if (reply != null) {
      var _ =
          CompletableFuture.completedFuture(
                  new MessageWriter().code(ShardMessage.PERMIT).number(link.shard()).toBytes())
              .thenCompose(request -> link.send(ShardAccess.LOCAL, request))
              .whenComplete(
                  (permit, error) -> {
                    reply.complete(error == null ? permit : ShardMessage.EMPTY);
                    ask();
                  });
    }
  }
}
