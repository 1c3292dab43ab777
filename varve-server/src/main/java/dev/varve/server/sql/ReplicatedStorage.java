package dev.varve.server.sql;

import dev.varve.kv.Change;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.shard.NotCommittedException;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Commits SQL transactions through the first shard's Raft group, during one term as its leader.
///
/// A batch holds the rows and all their index data, so followers apply it without running SQL.
final class ReplicatedStorage implements Storage {
  private final Store store;
  private final Cluster cluster;
  private final long term;
  private volatile boolean ended;

  ReplicatedStorage(Store store, Cluster cluster, long term) {
    this.store = store;
    this.cluster = cluster;
    this.term = term;
  }

  @Override
  public Store store() {
    return store;
  }

  @Override
  public boolean isLocal() {
    return false;
  }

  @Override
  public boolean isUpgraded() {
    return cluster.sharding().isUpgraded();
  }

  /// Returns whether this node has led without a break. Once false, it stays false.
  boolean isCurrent() {
    if (!ended && !mayRun(cluster, term)) {
      ended = true;
    }
    return !ended;
  }

  /// A standby site's tables change under it, and it must not write to them.
  static boolean mayRun(Cluster cluster, long term) {
    return cluster.leads(term) && cluster.sharding().writeRefusal() == null;
  }

  void end() {
    ended = true;
  }

  @Override
  public boolean mayPipeline() {
    return true;
  }

  @Override
  public CompletableFuture<Void> submit(WriteBatch batch) {
    requireCurrent();
    checkMemory(batch);
    return cluster
        .committer()
        .commit(term, batch)
        .handle(
            (_, error) -> {
              if (error != null) {
                throw failed(error instanceof CompletionException ? error.getCause() : error);
              }
              return null;
            });
  }

  @Override
  public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
    CompletableFuture<Void> applied = submit(batch);
    try {
      applied.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof SqlException cause ? cause : e;
    }
    return applied;
  }

  private SqlException failed(@Nullable Throwable cause) {
    ended = true;
    return cause instanceof NotCommittedException
        ? deposed()
        : new SqlException(
            SqlState.STATEMENT_COMPLETION_UNKNOWN,
            "the leader changed during the commit, which may or may not have taken effect");
  }

  /// A replica cannot reject a committed entry, so the leader keeps resident tables small.
  private void checkMemory(WriteBatch batch) {
    for (Keyspace keyspace : batch.keyspaces()) {
      if (keyspace.name().endsWith(":rbtree")
          && keyspace.stats().memoryBytes() > store.options().memory().bytes() / 8
          && batch.changes().stream()
              .anyMatch(
                  change ->
                      change instanceof Change.Put && change.keyspace().equals(keyspace.name()))) {
        throw new LimitException(
            "rbtree tables may use an eighth of a node's memory budget; delete rows or use another"
                + " engine");
      }
    }
  }

  /// Has a majority confirm that no other node had become the leader before this call.
  void confirmReads() {
    requireCurrent();
    try {
      cluster.committer().readBarrier(term, false).join();
    } catch (CompletionException _) {
      ended = true;
      throw deposed();
    }
  }

  private void requireCurrent() {
    if (!isCurrent()) {
      throw deposed();
    }
  }

  static SqlException deposed() {
    return new SqlException(
        SqlState.ADMIN_SHUTDOWN,
        "this node is no longer the leader; any open transaction was rolled back");
  }
}
