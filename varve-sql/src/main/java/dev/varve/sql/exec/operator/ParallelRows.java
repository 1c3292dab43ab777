package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Environment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Computes its input on several threads, and returns the rows in their original order. It only
/// passes the rows on if they cannot be divided, or if an operator above divides them.
///
/// The lanes buffer a round of pieces, which the consumer then reads. Rounds grow, so a consumer
/// that stops early wastes little. A lane whose buffer is full leaves the rest of its piece to the
/// consumer's thread.
final class ParallelRows extends Operator.Transparent {
  private static final long LANE_BUFFER_BYTES = 4 << 20;

  private static final class Piece {
    final Deque<Batch> batches = new ArrayDeque<>();
    @Nullable Operator rest;
  }

  private final Environment environment;
  private final Workspace.Account memory;
  private boolean decided;
  private @Nullable Team team;
  private @Nullable Piece[] round = {};
  private int roundStart;
  private int current;

  ParallelRows(Environment environment, Operator input) {
    super(input);
    this.environment = environment;
    memory = environment.workspace.account();
  }

  @Override
  public void open(long expectedRows) {
    super.open(expectedRows);
    decided = expectedRows != ALL_ROWS;
  }

  private @Nullable Team team() {
    if (!decided) {
      decided = true;
      team = Team.of(environment, input);
      current = 0;
    }
    return team;
  }

  @Override
  boolean defer(boolean[] late) {
    return team() == null && super.defer(late);
  }

  @Override
  public @Nullable Batch next() {
    Team lanes = team();
    if (lanes == null) {
      return input.next();
    }
    for (; current < lanes.pieces(); current++) {
      if (current == lanes.taken()) {
        runRound(lanes);
      }
      Piece piece = round[current - roundStart];
      if (piece != null && !piece.batches.isEmpty()) {
        environment.workspace.checkCancelled();
        return piece.batches.poll();
      }
      lanes.throwIfFailed(current);
      Operator rest = requireNonNull(piece).rest;
      if (rest != null) {
        Batch batch = rest.next();
        if (batch != null) {
          return batch;
        }
        rest.close();
      }
    }
    return null;
  }

  private void runRound(Team lanes) {
    roundStart = current;
    round = new Piece[Math.min(lanes.pieces() - current, Math.max(lanes.size(), 4 * current))];
    AtomicLong bytes = new AtomicLong();
    long limit = LANE_BUFFER_BYTES * lanes.size();
    lanes.run(
        current + round.length,
        (lane, rows) -> {
          Piece piece = new Piece();
          round[lane.piece - roundStart] = piece;
          for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
            long total = bytes.addAndGet(keep(batch, piece.batches));
            if (total > (roundStart == 0 ? Batch.TARGET_BYTES : limit) || !memory.resize(total)) {
              piece.rest = rows;
              return false;
            }
          }
          rows.close();
          return true;
        });
  }

  /// Buffers a copy, and returns its size.
  private long keep(Batch batch, Deque<Batch> batches) {
    Batch last = batches.peekLast();
    if (last == null || last.size + batch.size > Batch.MAX_ROWS / 4) {
      last = new Batch(types);
      batches.add(last);
    }
    return last.append(batch, 0, batch.size).bytes(last.size - batch.size, last.size);
  }

  @Override
  public void close() {
    Team lanes = team;
    team = null;
    decided = true;
    try {
      if (lanes != null) {
        round = new Piece[0];
        memory.release();
        lanes.close();
      }
    } finally {
      super.close();
    }
  }
}
