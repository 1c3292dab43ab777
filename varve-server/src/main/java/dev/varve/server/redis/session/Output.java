package dev.varve.server.redis.session;

import dev.varve.server.command.Errors;
import dev.varve.server.command.Listing;
import dev.varve.server.redis.wire.ReplyEncoder;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.CommitFailure;
import dev.varve.server.writepath.Shard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Consecutive replies of one session that wait for the same batch.
public final class Output {
  /// What happens to a reply if its batch fails.
  public enum OnFailure {
    KEEP,
    REPLACE,
    DROP
  }

  /// Null if the replies depend on no batch.
  final @Nullable Shard shard;

  final long batch;
  final OnFailure onFailure;
  long bytes;
  boolean last;
  volatile boolean ready;

  /// Set if this is a page of a streamed reply.
  @Nullable Streaming streaming;

  /// Set if this is the first such page.
  @Nullable Listing opens;

  private final boolean resp3;
  private final List<Reply> replies = new ArrayList<>();

  Output(@Nullable Shard shard, OnFailure onFailure, boolean resp3) {
    this.shard = shard;
    this.batch = shard == null ? 0 : shard.batchNumber();
    this.onFailure = onFailure;
    this.resp3 = resp3;
  }

  /// Returns whether a reply that waits for the open batch of `source` can be added.
  boolean accepts(@Nullable Shard source) {
    return source == shard && (source == null ? !ready : batch == source.batchNumber());
  }

  public List<Reply> replies() {
    return replies;
  }

  boolean resp3() {
    return resp3;
  }

  /// Encodes the replies and drops them.
  public void moveTo(ReplyEncoder encoder) {
    if (opens != null) {
      encoder.open(opens, resp3);
    }
    for (Reply reply : replies) {
      encoder.encode(reply, resp3);
    }
    encoder.flush();
    replies.clear();
  }

  /// Returns whether the connection closes after these replies.
  public boolean isLast() {
    return last;
  }

  void fail(CommitFailure failure) {
    switch (onFailure) {
      case KEEP -> {}
      case REPLACE -> Collections.fill(replies, Errors.reply(failure));
      case DROP -> replies.clear();
    }
  }
}
