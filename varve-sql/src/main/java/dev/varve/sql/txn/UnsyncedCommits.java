package dev.varve.sql.txn;

import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;

/// The commits that are visible but may not be durable yet, and the keys that they wrote.
///
/// A server must not reveal such a commit. Keys are hashed, so a reader waits only for the commits
/// that it may have seen, and seldom for another.
///
/// @threads [#starting] and [#applied] under the commit lock; the rest is safe
public final class UnsyncedCommits {
  private static final int SLOTS = 1 << 12;

  private record Commit(long number, CompletableFuture<Void> durable) {}

  /// A commit with more writes counts as having written every key.
  private final int keysMax;

  private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();
  private final AtomicLongArray lastByKey = new AtomicLongArray(SLOTS);

  /// The last commit on which any statement may depend.
  public volatile long lastBulk;

  /// The last commit that may be visible.
  public volatile long last;

  public UnsyncedCommits(Tuning tuning) {
    keysMax = tuning.get(Threshold.BULK_WRITES);
  }

  private static int slot(byte[] key) {
    return (Arrays.hashCode(key) * 0x9E3779B9) >>> 20;
  }

  /// Records a commit before it becomes visible.
  public void starting(long number, List<WriteSet.Node> written, boolean isBulk) {
    last = number;
    if (isBulk || written.size() > keysMax) {
      lastBulk = number;
      return;
    }
    for (int i = 0; i < written.size(); i++) {
      lastByKey.set(slot(written.get(i).key), number);
    }
  }

  /// Records a commit that has become visible.
  public void applied(long number, CompletableFuture<Void> durable) {
    while (!commits.isEmpty() && commits.element().durable.state() == Future.State.SUCCESS) {
      commits.remove();
    }
    if (durable.state() != Future.State.SUCCESS) {
      commits.add(new Commit(number, durable));
    }
  }

  /// Returns the last commit that may have written a key.
  public long lastWriter(byte[] key) {
    return lastByKey.get(slot(key));
  }

  /// Waits until the applied commits up to this number are durable.
  public void await(long number) {
    for (Commit commit : commits) {
      if (commit.number > number) {
        return;
      }
      try {
        commit.durable.join();
      } catch (CompletionException e) {
        throw new SqlException(
            SqlState.IO_ERROR, "the data that was read may not be durable: " + e.getMessage(), e);
      }
    }
  }
}
