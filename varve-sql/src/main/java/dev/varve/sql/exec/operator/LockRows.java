package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Rel;
import org.jspecify.annotations.Nullable;

/// Locks the table rows that each row comes from, and drops the rows that `SKIP LOCKED` leaves out
/// or whose latest values no longer qualify. It locks no more rows than its consumer expects, and
/// after those one at a time.
final class LockRows extends Operator.Pipe {
  private final TargetLocks locks;
  private final Correlation current;
  private final Environment.Slot[] columns;
  private final Batch out;
  private @Nullable Batch batch;
  private int at;
  private long expected;

  LockRows(
      Environment environment,
      OperatorBuilder.Node input,
      Rel.Lock lock,
      @Nullable RowRecheck recheck) {
    super(input.operator(), input.operator().types);
    locks = new TargetLocks(environment, lock, recheck, input.layout());
    current = new Correlation(environment, input.layout(), input.layout());
    columns = environment.slots(input.layout());
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    locks.open();
    expected = expectedRows;
    batch = null;
    super.open(expectedRows);
  }

  @Override
  public @Nullable Batch next() {
    out.clear();
    while (out.size == 0) {
      if (batch == null || at == batch.size) {
        batch = input.next();
        at = 0;
      }
      if (batch == null) {
        return null;
      }
      for (; at < batch.size && out.size < Math.max(1, expected); at++) {
        current.bind(batch, at);
        if (locks.lockPublished()) {
          out.appendValues(Environment.read(columns));
        }
      }
    }
    expected -= out.size;
    return out;
  }

  @Override
  public void close() {
    super.close();
    locks.close();
  }
}
