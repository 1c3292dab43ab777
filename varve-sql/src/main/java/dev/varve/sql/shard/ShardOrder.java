package dev.varve.sql.shard;

import dev.varve.sql.txn.LockOwner;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Orders the commits and cuts on data shards. Conflicting turns are granted in order of arrival. A
/// holder must not wait for a row or table lock.
///
/// @threads safe
public final class ShardOrder {
  private static final long POLL_MILLIS = 20;

  /// What a turn is for.
  public enum Kind {
    /// Takes snapshots, between which nothing may commit.
    CUT,
    /// Commits on one shard.
    ONE_PHASE,
    /// Commits on several shards, and holds only key locks there.
    KEYED,
    /// Holds the commit locks of several shards, so it could deadlock with any other intent.
    TWO_PHASE,
    /// Validates reads, which must stay valid until the commit.
    EXCLUSIVE;

    boolean conflictsWith(Kind other) {
      return this == EXCLUSIVE
          || other == EXCLUSIVE
          || (this == CUT) != (other == CUT)
          || (this == TWO_PHASE && other != ONE_PHASE)
          || (this != ONE_PHASE && other == TWO_PHASE);
    }
  }

  /// A granted or waiting turn.
  public final class Turn implements AutoCloseable {
    private final Kind kind;
    private final BitSet shards;

    /// Completes under the order's monitor.
    public final CompletableFuture<Boolean> granted = new CompletableFuture<>();

    private Turn(Kind kind, BitSet shards) {
      this.kind = kind;
      this.shards = shards;
    }

    @Override
    public void close() {
      synchronized (ShardOrder.this) {
        turns.remove(this);
        turns.forEach(ShardOrder.this::grantIfFree);
      }
    }
  }

  private final Set<Turn> turns = new LinkedHashSet<>();

  /// Queues for a turn on some shards.
  public synchronized Turn request(Kind kind, BitSet shards) {
    Turn turn = new Turn(kind, shards);
    turns.add(turn);
    grantIfFree(turn);
    return turn;
  }

  private void grantIfFree(Turn turn) {
    if (!turn.granted.isDone() && !isBlocked(turn)) {
      turn.granted.complete(true);
      notifyAll();
    }
  }

  /// Waits for a turn on some shards.
  public synchronized Turn take(Kind kind, BitSet shards, LockOwner session) {
    Turn turn = request(kind, shards);
    try {
      while (!turn.granted.isDone()) {
        session.check();
        wait(POLL_MILLIS);
      }
      return turn;
    } catch (InterruptedException e) {
      turn.close();
      throw interrupted(e);
    } catch (RuntimeException e) {
      turn.close();
      throw e;
    }
  }

  /// Restores the interrupt, and returns the error of a wait that it has ended.
  public static SqlException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new SqlException(
        SqlState.QUERY_CANCELED, "interrupted while waiting for a shard", cause);
  }

  private boolean isBlocked(Turn turn) {
    for (Turn earlier : turns) {
      if (earlier == turn) {
        break;
      }
      if (earlier.kind.conflictsWith(turn.kind) && earlier.shards.intersects(turn.shards)) {
        return true;
      }
    }
    return false;
  }
}
