package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.type.ColumnVector;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Asserts that an operator and its consumer keep the contract of [Operator]. Plans contain it only
/// if assertions are on.
final class CheckedOperator extends Operator.Transparent {
  static final boolean ENABLED = CheckedOperator.class.desiredAssertionStatus();

  /// The checked operators of one plan instance, including the copies of its threads.
  static final class Plan {
    private final Set<CheckedOperator> open = ConcurrentHashMap.newKeySet();

    /// An exhausted stack or heap can also stop the code that closes operators.
    private volatile boolean exhausted;

    Operator check(Operator operator) {
      return operator instanceof CheckedOperator ? operator : new CheckedOperator(operator, this);
    }

    boolean isClosed() {
      assert exhausted || open.isEmpty() : "not closed: " + open;
      return true;
    }
  }

  private enum State {
    CLOSED,
    UNREAD,
    READING,
    ENDED,
    DIVIDED
  }

  private final Plan plan;
  private final AtomicReference<@Nullable Thread> caller = new AtomicReference<>();
  private State state = State.CLOSED;
  private boolean @Nullable [] deferred;
  private int lastSize;

  private CheckedOperator(Operator input, Plan plan) {
    super(input);
    this.plan = plan;
  }

  private <T extends @Nullable Object> T alone(Supplier<T> call) {
    Thread other = caller.compareAndExchange(null, Thread.currentThread());
    assert plan.exhausted || other == null || other == Thread.currentThread()
        : this + " is in use by " + other;
    try {
      return call.get();
    } catch (VirtualMachineError e) {
      plan.exhausted = true;
      throw e;
    } finally {
      caller.set(other);
    }
  }

  private void runAlone(Runnable call) {
    var _ =
        alone(
            () -> {
              call.run();
              return true;
            });
  }

  @Override
  public void open(long expectedRows) {
    assert state == State.CLOSED : "opened twice: " + this;
    state = State.UNREAD;
    deferred = null;
    plan.open.add(this);
    runAlone(() -> input.open(expectedRows));
  }

  @Override
  @Nullable Division divide() {
    assert state == State.UNREAD : "divided too early or too late: " + this;
    Division division = this.<@Nullable Division>alone(input::divide);
    state = division == null ? state : State.DIVIDED;
    return Division.above(division, (_, copy) -> plan.check(copy));
  }

  @Override
  boolean defer(boolean[] late) {
    assert state == State.UNREAD : "deferred too early or too late: " + this;
    assert late.length == types.size() : late.length + " marks for " + this;
    boolean agreed = alone(() -> input.defer(late));
    deferred = agreed ? late : null;
    return agreed;
  }

  @Override
  public @Nullable Batch next() {
    assert state != State.CLOSED && state != State.DIVIDED : "read from " + this;
    Batch batch = this.<@Nullable Batch>alone(input::next);
    if (batch == null) {
      state = State.ENDED;
      return null;
    }
    assert state != State.ENDED : "rows after the end of " + this;
    assert batch.size >= 1 && batch.size <= Batch.MAX_ROWS : batch.size + " rows from " + this;
    assert batch.columns.length == types.size() : batch.columns.length + " columns from " + this;
    for (int column = 0; column < types.size(); column++) {
      if (deferred == null || !deferred[column]) {
        check(column, batch.columns[column], batch.size);
      }
    }
    state = State.READING;
    lastSize = batch.size;
    return batch;
  }

  @Override
  void fill(int column, int[] rows, int count, ColumnVector into) {
    assert state == State.READING && deferred != null && deferred[column]
        : "column " + column + " is not deferred in " + this;
    assert Batch.isSelection(rows, count, lastSize) : "invalid selection for " + this;
    runAlone(() -> input.fill(column, rows, count, into));
    check(column, into, count);
  }

  private void check(int column, ColumnVector vector, int rows) {
    assert vector.type.kind() == types.get(column).kind()
            && vector.layout == types.get(column).layout()
        : "column " + column + " of " + this + " has the type " + vector.type;
    String defect = vector.findDefect(rows);
    assert defect == null : "column " + column + " of " + this + ": " + defect;
  }

  @Override
  public void close() {
    state = State.CLOSED;
    plan.open.remove(this);
    runAlone(input::close);
  }

  @Override
  public String toString() {
    return input.getClass().getSimpleName() + types + " (" + state + ")";
  }
}
