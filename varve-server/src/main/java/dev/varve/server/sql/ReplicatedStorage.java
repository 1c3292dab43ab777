package dev.varve.server.sql;

import dev.varve.kv.Change;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.SortedRun;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.Request;
import dev.varve.server.writepath.ClientLatency;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.sql.memory.SqlMemory;
import dev.varve.sql.shard.ShardLink;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Commits SQL transactions through a shard's Raft group, during one term as its leader.
///
/// A batch holds the rows and all their index data, so followers apply it without running SQL.
final class ReplicatedStorage implements Storage, ShardLink {
  private final ShardedTables node;
  private final int shard;
  private final Store store;
  private final Committer committer;
  private final long term;
  private volatile boolean ended;

  ReplicatedStorage(ShardedTables node, int shard, Store store, Committer committer) {
    this.node = node;
    this.shard = shard;
    this.store = store;
    this.committer = committer;
    term = committer.term();
  }

  @Override
  public Store store() {
    return store;
  }

  @Override
  public boolean isLocal() {
    return false;
  }

  /// Returns whether this node has led without a break. Once false, it stays false.
  @Override
  public boolean isCurrent() {
    if (!ended && !node.mayRun(shard, term)) {
      ended = true;
    }
    return !ended;
  }

  /// A standby site's tables change under it, and it must not write to them.
  static boolean mayRun(Cluster cluster, long term) {
    return cluster.leads(term) && cluster.sharding().writeRefusal() == null;
  }

  @Override
  public void resign() {
    ended = true;
  }

  @Override
  public boolean mayPipeline() {
    return true;
  }

  @Override
  public SortedRun newRun(Keyspace keyspace) {
    return committer.newRun(keyspace, this::submit);
  }

  @Override
  public long idOf(SortedRun run) {
    return committer.idOf(run);
  }

  @Override
  public SortedRun reopenRun(Keyspace keyspace, long id) {
    return committer.reopenRun(keyspace, id);
  }

  @Override
  public CompletableFuture<Void> submit(WriteBatch batch) {
    requireCurrent();
    checkMemory(batch);
    return outcome(timed(committer.commit(term, batch)));
  }

  @Override
  public CompletableFuture<Void> submitLater(WriteBatch batch) {
    requireCurrent();
    checkMemory(batch);
    return outcome(committer.commitLater(term, batch));
  }

  @Override
  public void flush() {
    committer.flush();
  }

  private CompletableFuture<Void> outcome(CompletableFuture<?> round) {
    return round.handle((_, error) -> {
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

  /// Records the wait for a round, so that migrations yield to SQL clients too.
  private CompletableFuture<?> timed(CompletableFuture<?> round) {
    ClientLatency latency = committer.latency();
    long began = System.nanoTime();
    return latency == null ? round : round.thenRun(() -> latency.record(began, System.nanoTime()));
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
          && hasPut(batch, keyspace)) {
        throw new LimitException(
            "rbtree tables may use an eighth of a node's memory budget; delete rows or use another"
                + " engine");
      }
    }
  }

  private static boolean hasPut(WriteBatch batch, Keyspace keyspace) {
    List<Change> changes = new ArrayList<>();
    batch.forEachLogged(changes::add);
    return changes.stream()
        .anyMatch(
            change -> change instanceof Change.Put && change.keyspace().equals(keyspace.name()));
  }

  @Override
  public void check(WriteBatch batch) {
    checkMemory(batch);
    committer.check(batch);
  }

  @Override
  public void commitDecided(WriteBatch batch) {
    try {
      var _ = commit(batch, false);
    } catch (LimitException _) {
      committer.commitChecked(term, batch).join();
    }
  }

  @Override
  public SqlMemory memory() {
    return node.memory;
  }

  @Override
  public ShardLink link() {
    return this;
  }

  @Override
  public int shard() {
    return shard;
  }

  @Override
  public CompletableFuture<byte[]> send(int to, byte[] request) {
    return Request.sendSql(node.sharding, to, request);
  }

  @Override
  public Executor workers() {
    return node.workers;
  }

  @Override
  public int plannedShard(int slot) {
    return node.sharding.shardOf(slot);
  }

  @Override
  public boolean isLeaving(int other) {
    return node.sharding.isLeaving(other);
  }

  @Override
  public void reached(String step) {
    node.sharding.reached(step);
  }

  @Override
  public void confirmReads() {
    requireCurrent();
    try {
      timed(committer.readBarrier(term, false)).join();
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

  @Override
  public long history() {
    return node.sharding.history();
  }
}
