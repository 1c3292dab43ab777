package dev.varve.server.sql;

import dev.varve.kv.Change;
import dev.varve.server.cluster.Following;
import dev.varve.sql.storage.FollowedLog;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Receives every entry of shard 0, so that a read-only database can start to follow between two.
///
/// @threads safe
final class LogTap {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Following cluster;
  private @Nullable FollowedLog follower;

  LogTap(Following cluster) {
    this.cluster = cluster;
    cluster.onApply(this::apply);
  }

  private synchronized void apply(List<Change> changes, Runnable write) {
    if (follower == null) {
      write.run();
    } else {
      follower.apply(changes, write);
    }
  }

  /// Passes the later entries to this log, or to none.
  synchronized void direct(@Nullable FollowedLog log) {
    follower = log;
  }

  boolean hasLeader() {
    return cluster.leader() != null;
  }

  boolean isReadable() {
    return cluster.readRefusal() == null;
  }

  /// Waits until the copy has every commit that was acknowledged before the call, and returns
  /// whether a leader confirmed that in time.
  boolean catchUp(long timeoutMillis) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    try {
      // Readers share the future, so only a copy may time out.
      while (!cluster
          .catchUp()
          .copy()
          .orTimeout(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
          .join()) {
        if (deadline - System.nanoTime() < RETRY_NANOS) {
          return false;
        }
        LockSupport.parkNanos(RETRY_NANOS);
      }
      return true;
    } catch (CompletionException _) {
      return false;
    }
  }
}
