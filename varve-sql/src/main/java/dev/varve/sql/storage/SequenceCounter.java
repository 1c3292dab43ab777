package dev.varve.sql.storage;

import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.function.SequenceAccess.Position;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// The position of one sequence, shared by all transactions.
///
/// Every change of the position is a step. A stored record *covers* a step if the sequence, once
/// recovered from it, cannot repeat the step's value. A record of a later position covers several.
///
/// @threads safe; a thread that holds its monitor takes no other
public final class SequenceCounter {
  private static final int AHEAD_MIN = 32;
  private static final int AHEAD_MAX = 4096;
  private static final long BUSY_NANOS = 1_000_000_000;

  /// A position to store, and the last step that it covers.
  record Stored(SequenceCounter counter, long last, boolean called, long step) {}

  private Sequence sequence;
  private long last;
  private boolean called;
  private long steps;

  /// The last step that any record may cover, that an applied one covers, and that a synced one
  /// covers.
  private long promised;

  private long written;
  private long durable;
  private long ahead = AHEAD_MIN;
  private long reservedAt;

  SequenceCounter(Sequence sequence, long last, boolean called, long step) {
    this.sequence = sequence;
    this.last = last;
    this.called = called;
    steps = step;
    written = step;
  }

  /// Continues from a record, if it is later than the one that the counter started from.
  synchronized void recover(Stored record) {
    if (record.step() > steps) {
      last = record.last();
      called = record.called();
      steps = record.step();
      written = steps;
    }
  }

  synchronized Sequence sequence() {
    return sequence;
  }

  public synchronized Position position() {
    return new Position(last, called);
  }

  /// Values reserved under other options may not be the ones that follow now.
  @SuppressWarnings("ReferenceEquality") // An unchanged definition keeps its instance.
  private void use(Sequence current) {
    if (sequence != current) {
      sequence = current;
      jump();
    }
  }

  /// Makes a step that no record covers.
  synchronized void jump() {
    steps = Math.max(steps, promised) + 1;
  }

  /// Returns how many values follow `last` before the limit, as an unsigned number.
  private long remaining() {
    return sequence.increment() > 0
        ? last >= sequence.max()
            ? 0
            : Long.divideUnsigned(sequence.max() - last, sequence.increment())
        : last <= sequence.min()
            ? 0
            : Long.divideUnsigned(last - sequence.min(), -sequence.increment());
  }

  synchronized long next(Sequence current) {
    use(current);
    boolean up = current.increment() > 0;
    if (called && remaining() == 0) {
      if (!current.cycle()) {
        throw new SqlException(
            SqlState.SEQUENCE_GENERATOR_LIMIT_EXCEEDED,
            "nextval: reached %s value of sequence %s (%d)"
                .formatted(
                    up ? "maximum" : "minimum",
                    Names.quote(current.name()),
                    up ? current.max() : current.min()));
      }
      last = up ? current.min() : current.max();
    } else if (called) {
      last += current.increment();
    }
    called = true;
    steps++;
    return last;
  }

  synchronized void set(Sequence current, long value, boolean wasCalled) {
    sequence = current;
    last = value;
    called = wasCalled;
    jump();
  }

  /// Returns whether a sequence at a position has yet to pass a value.
  public static boolean isAhead(Sequence sequence, Position position, long value) {
    return value == position.last()
        ? !position.called()
        : (value > position.last()) == (sequence.increment() > 0);
  }

  /// Makes a sequence continue after a value, or end if the value is beyond its limit.
  synchronized void raise(Sequence current, long value) {
    long limited =
        current.increment() > 0 ? Math.min(value, current.max()) : Math.max(value, current.min());
    if (isAhead(current, position(), limited)) {
      set(current, limited, true);
    }
  }

  synchronized boolean isDurable() {
    return steps <= durable;
  }

  /// Returns the exact position, or null if a record covers it already.
  synchronized @Nullable Stored unwritten() {
    return steps <= written ? null : new Stored(this, last, called, steps);
  }

  /// Like [#unwritten], but further on. The distance grows while the sequence is busy, and stays a
  /// small share of the values that are left, because a crash loses them.
  synchronized @Nullable Stored reserve() {
    if (steps <= written) {
      return null;
    }
    long now = System.nanoTime();
    ahead = now - reservedAt < BUSY_NANOS ? Math.min(2 * ahead, AHEAD_MAX) : AHEAD_MIN;
    reservedAt = now;
    long left = remaining() < 0 ? Long.MAX_VALUE : remaining();
    long count =
        Math.min(
            left,
            Math.max(
                Math.min(sequence.cache(), Integer.MAX_VALUE),
                Math.min(ahead, AHEAD_MIN + left / 1024)));
    promised = Math.max(promised, steps + count);
    return new Stored(this, last + count * sequence.increment(), true, steps + count);
  }

  /// Gives up the reserved values, and returns whether there were any.
  synchronized boolean release() {
    boolean reserved = written > steps;
    if (reserved) {
      jump();
    }
    return reserved;
  }

  synchronized void written(long step) {
    written = step;
  }

  synchronized long written() {
    return written;
  }

  synchronized void durable(long step) {
    durable = Math.max(durable, step);
  }
}
