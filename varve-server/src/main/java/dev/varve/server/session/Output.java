package dev.varve.server.session;

import dev.varve.server.reply.Reply;
import dev.varve.server.shard.CommitFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Consecutive replies of one session that wait for the same batch.
public final class Output {
  /// What happens to a reply if its batch fails.
  enum OnFailure {
    KEEP,
    REPLACE,
    DROP
  }

  final long batch;
  final OnFailure onFailure;
  long bytes;
  boolean last;
  private final boolean resp3;
  private final List<Reply> replies = new ArrayList<>();

  Output(long batch, OnFailure onFailure, boolean resp3) {
    this.batch = batch;
    this.onFailure = onFailure;
    this.resp3 = resp3;
  }

  public List<Reply> replies() {
    return replies;
  }

  public boolean resp3() {
    return resp3;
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
