package dev.varve.sql.storage.shard;

import dev.varve.kv.Change;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.DeputySession;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.shard.DeputyLink;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.FollowedLog;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A copy of shard 0 that applies its log only when it has to, and so is behind as often as
/// possible.
final class TestFollower implements Storage, DeputyLink {
  final Queue<List<Change>> entries = new ConcurrentLinkedQueue<>();
  final Database database;
  volatile Runnable afterCatchUp = () -> {};
  volatile boolean current = true;
  private final TestShards shards;
  private final Store store;
  private FollowedLog log;

  TestFollower(TestShards shards, Store store) {
    this.shards = shards;
    this.store = store;
    database = Database.through(this);
  }

  /// A session that moves to the leader as the server's do.
  final class Client implements AutoCloseable {
    private Session session = ToolSession.open(database);
    boolean moved;

    Client() {
      catchUp();
      new DeputySession(session).enable(true);
    }

    String run(String sql) {
      try {
        return rows(session, sql);
      } catch (SqlException e) {
        if (moved || e.state() != SqlState.READ_ONLY_SQL_TRANSACTION) {
          throw e;
        }
        move();
        return run(sql);
      }
    }

    void move() {
      DeputySession here = new DeputySession(session);
      byte[] transaction = here.canMove() ? here.describe() : null;
      here.moved();
      session.close();
      session = shards.session();
      moved = true;
      if (transaction != null) {
        new DeputySession(session).resume(transaction);
      }
    }

    @Override
    public void close() {
      session.close();
    }
  }

  /// Returns a statement's rows, or else its count.
  static String rows(Session session, String sql) {
    try (SqlResult result = session.execute(sql)) {
      StringJoiner rows = new StringJoiner(" ");
      for (Object[] row = result.next(); row != null; row = result.next()) {
        rows.add(Arrays.toString(row));
      }
      return result.returnsRows() ? rows.toString() : "" + result.updateCount();
    }
  }

  @Override
  public synchronized void catchUp() {
    for (List<Change> entry = entries.poll(); entry != null; entry = entries.poll()) {
      WriteBatch batch = new WriteBatch();
      for (Change change : entry) {
        Keyspace target = keyspace(change.keyspace().replaceAll(".*:", ""));
        switch (change) {
          case Change.Put put -> batch.put(target, put.key(), put.value());
          case Change.Delete delete -> batch.delete(target, delete.key());
          default -> batch.deleteRange(target, ((Change.DeleteRange) change).range());
        }
      }
      log.apply(entry, () -> store.write(batch));
    }
    afterCatchUp.run();
  }

  @Override
  public CompletableFuture<byte[]> send(int shard, byte[] request) {
    return shards.deliver(shard, request);
  }

  @Override
  public boolean isCurrent() {
    return current;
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
  public DeputyLink deputyLink() {
    return this;
  }

  @Override
  public void follow(FollowedLog opened) {
    log = opened;
  }

  @Override
  public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
    throw new AssertionError("a follower has written to its copy");
  }

  void close() {
    database.close();
    store.close();
  }
}
