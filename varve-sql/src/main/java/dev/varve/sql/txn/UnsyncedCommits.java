package dev.varve.sql.txn;

import dev.varve.kv.KeyRange;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// The commits that are visible but may not be durable yet, and the keys that they wrote.
///
/// A server must not reveal such a commit. A reader waits only for the commits that it may have
/// seen, and seldom for another. Its keys are looked up by their hash, and its ranges are compared
/// with the written keys.
///
/// @threads [#starting] and [#applied] under the commit lock; the rest is safe
public final class UnsyncedCommits {
  private static final int SLOTS = 1 << 12;

  /// The most keys that are compared with one range.
  private static final int COMPARED_MAX = 512;

  /// @param keys null if it counts as having written every key
  private record Writes(long number, @Nullable List<byte[]> keys) {
    int size() {
      return keys == null ? 1 : keys.size();
    }

    boolean overlap(KeyRange range) {
      if (keys == null) {
        return true;
      }
      for (int i = 0; i < keys.size(); i++) {
        if (range.contains(keys.get(i))) {
          return true;
        }
      }
      return false;
    }
  }

  private record Commit(Writes writes, CompletableFuture<Void> durable) {}

  /// A commit with more writes counts as having written every key.
  private final int keysMax;

  private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();
  private final AtomicLongArray lastByKey = new AtomicLongArray(SLOTS);

  /// The commit between [#starting] and [#applied], if any.
  private volatile @Nullable Writes current;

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
      current = new Writes(number, null);
      return;
    }
    List<byte[]> keys = new ArrayList<>(written.size());
    for (int i = 0; i < written.size(); i++) {
      keys.add(written.get(i).key);
      lastByKey.set(slot(keys.getLast()), number);
    }
    current = new Writes(number, keys);
  }

  /// Records a commit that has become visible.
  public void applied(long number, CompletableFuture<Void> durable) {
    while (!commits.isEmpty() && commits.element().durable.state() == Future.State.SUCCESS) {
      commits.remove();
    }
    if (durable.state() != Future.State.SUCCESS) {
      Writes writes = current;
      if (writes == null || writes.number != number) {
        writes = new Writes(number, null);
      }
      commits.add(new Commit(writes, durable));
    }
    current = null;
  }

  /// Returns the last commit that may have written a key.
  public long lastWriter(byte[] key) {
    return lastByKey.get(slot(key));
  }

  /// Returns the last commit that may have written a key in a range and may not be durable, or 0.
  ///
  /// @param bound the last commit that has written to the range's space
  public long lastWriter(KeyRange range, long bound) {
    // A commit enters the queue before it stops being the current one, so this order misses none.
    Writes newest = current;
    if (newest != null && newest.number <= bound && newest.overlap(range)) {
      return newest.number;
    }
    long found = 0;
    int compared = 0;
    for (Commit commit : commits) {
      Writes writes = commit.writes;
      compared += writes.size();
      if (writes.number > bound) {
        break;
      } else if (compared > COMPARED_MAX) {
        return bound;
      } else if (commit.durable.state() != Future.State.SUCCESS && writes.overlap(range)) {
        found = writes.number;
      }
    }
    return found;
  }

  /// Waits until the applied commits up to this number are durable.
  public void await(long number) {
    for (Commit commit : commits) {
      if (commit.writes.number > number) {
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
