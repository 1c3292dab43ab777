package dev.varve.server.sql;

import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.Request;
import dev.varve.sql.shard.DeputyLink;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.FollowedLog;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// This node's copy of the tables, for reading while it does not lead or its site is a standby.
///
/// @threads safe
final class FollowerStorage implements Storage, DeputyLink {

  private final Store store;
  private final Cluster cluster;
  private final LogTap tap;
  private volatile @Nullable FollowedLog log;

  FollowerStorage(Store store, Cluster cluster, LogTap tap) {
    this.store = store;
    this.cluster = cluster;
    this.tap = tap;
  }

  @Override
  public void follow(FollowedLog opened) {
    log = opened;
    tap.direct(opened);
  }

  /// Notes that the database has closed.
  void end() {
    log = null;
    tap.direct(null);
  }

  /// Returns whether the open database can still serve statements.
  @Override
  public boolean isCurrent() {
    FollowedLog current = log;
    return current != null
        && !current.hasEnded()
        && !ReplicatedStorage.mayRun(cluster, cluster.committer().term());
  }

  void closeDropped() {
    FollowedLog current = log;
    if (current != null) {
      current.closeDropped();
    }
  }

  @Override
  public void requireReadable() {
    if (!tap.isReadable()) {
      throw new SqlException(
          SqlState.CANNOT_CONNECT_NOW, "this standby is applying a full copy; try again later");
    }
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
  public ShardRole role() {
    return ShardRole.FOLLOWER;
  }

  @Override
  public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
    throw new SqlException(SqlState.READ_ONLY_SQL_TRANSACTION, "only the leader can write");
  }

  /// Returns whether there are data shards, and this site can write.
  boolean allowsDeputies() {
    return cluster.sharding().isSharded() && cluster.sharding().writeRefusal() == null;
  }

  @Override
  public DeputyLink deputyLink() {
    return this;
  }

  @Override
  public CompletableFuture<byte[]> send(int shard, byte[] request) {
    return Request.sendSql(cluster.sharding(), shard, request);
  }

  @Override
  public void catchUp() {
    if (!tap.catchUp(SqlService.CATCH_UP_MILLIS)) {
      throw ShardRole.needsLeader();
    }
  }

  /// Bounds the age of the server's users, which no permit covers.
  void catchUpIfStale() {
    if (!cluster.isFresh()) {
      catchUp();
    }
  }
}
