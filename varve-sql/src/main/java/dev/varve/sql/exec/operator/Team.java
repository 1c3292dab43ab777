package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Workers;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.storage.WorkerPool;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The lanes that read the pieces of a [Division]. They work only while the statement's thread is
/// in [#run], so nothing runs between the calls of a client, and the session's state stands still.
///
/// Pieces are taken in ascending order, and a failure stops only the later ones. The failure that
/// is kept is therefore the one that a single thread would have met.
final class Team implements AutoCloseable {

  private final WorkerPool pool;
  private final int pieces;
  private final List<Lane> lanes = new ArrayList<>();
  private final List<Operator> copies = new ArrayList<>();
  private final AtomicInteger next = new AtomicInteger();
  private volatile boolean paused;
  private volatile int failedPiece = Integer.MAX_VALUE;
  private @Nullable Throwable failure;

  private Team(WorkerPool pool, int pieces) {
    this.pool = pool;
    this.pieces = pieces;
  }

  /// Takes over the rows of an open operator that has not been read, or returns null if they stay
  /// with it. The caller closes the team before the operator.
  static @Nullable Team of(Environment environment, Operator input) {
    Division division = input.divide();
    if (division == null) {
      return null;
    }
    Team team = new Team(environment.statement().workers(), division.pieces());
    try {
      for (int i = 0;
          i < Math.min(division.pieces(), Workers.limit(environment.statement()));
          i++) {
        team.lanes.add(new Lane(i, environment.fork()));
        team.copies.add(division.copier().apply(team.lanes.getLast()));
      }
      return team;
    } catch (RuntimeException | Error e) {
      team.close();
      throw e;
    }
  }

  /// Returns the number of lanes.
  int size() {
    return lanes.size();
  }

  int pieces() {
    return pieces;
  }

  /// Returns the number of the first piece that no lane has taken.
  int taken() {
    return Math.min(pieces, next.get());
  }

  /// Passes all batches to an action, on any threads and in any order.
  void forEach(BiConsumer<Lane, Batch> action) {
    run(
        pieces,
        (lane, rows) -> {
          for (Batch batch; lane.piece < failedPiece && (batch = rows.next()) != null; ) {
            action.accept(lane, batch);
          }
          rows.close();
          return true;
        });
    throwIfFailed(pieces);
  }

  /// Opens the pieces below `end` and passes each to a reader, which closes it. A reader that
  /// returns false keeps its piece open, and no further one is taken in this call.
  void run(int end, BiPredicate<Lane, Operator> reader) {
    paused = false;
    pool.run(Math.min(size(), end - taken()), number -> step(number, end, reader));
  }

  private boolean step(int number, int end, BiPredicate<Lane, Operator> reader) {
    if (paused) {
      return false;
    }
    int piece = next.getAndUpdate(taken -> Math.min(end, taken + 1));
    if (piece >= end) {
      return false;
    }
    try {
      lanes.get(number).piece = piece;
      copies.get(number).open(Operator.ALL_ROWS);
      if (reader.test(lanes.get(number), copies.get(number))) {
        return true;
      }
    } catch (Throwable e) {
      fail(piece, e);
    }
    paused = true;
    return false;
  }

  private synchronized void fail(int piece, Throwable cause) {
    if (piece < failedPiece) {
      failedPiece = piece;
      failure = cause;
    }
  }

  /// Throws the failure of a piece up to this one, if any.
  synchronized void throwIfFailed(int piece) {
    if (failedPiece <= piece) {
      switch (failure) {
        case RuntimeException e -> throw e;
        case Error e -> throw e;
        case null, default -> throw new IllegalStateException(failure);
      }
    }
  }

  @Override
  public void close() {
    try {
      copies.forEach(Operator::close);
    } finally {
      lanes.forEach(lane -> lane.environment.closeFork());
    }
  }
}
