package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.RowChanged;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.write.RowLocks;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Locks the table rows that each row comes from, and drops the rows that `SKIP LOCKED` leaves out
/// or whose latest values no longer qualify. It locks no more rows than its consumer expects, and
/// after those one at a time.
final class LockRows extends Operator.Pipe {
  private final Environment environment;
  private final List<Rel.LockTarget> targets;
  private final int[] keys;
  private final RowLocks[] locks;
  private final Batch out;
  private final List<Var> layout;
  private final @Nullable RowRecheck recheck;
  private @Nullable Batch batch;
  private int at;
  private long expected;

  LockRows(
      Environment environment,
      OperatorBuilder.Node input,
      Rel.Lock lock,
      @Nullable RowRecheck recheck) {
    super(input.operator(), input.operator().types);
    this.environment = environment;
    targets = lock.targets();
    layout = input.layout();
    this.recheck = recheck != null && recheck.suits(layout) ? recheck : null;
    keys = lock.keys().stream().mapToInt(input.layout()::indexOf).toArray();
    locks = new RowLocks[keys.length];
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    for (int i = 0; i < locks.length; i++) {
      Rel.LockTarget target = targets.get(i);
      locks[i] =
          new RowLocks(
              environment.statement(), target.scan().table(), target.strength(), target.policy());
    }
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
        lock(batch, at);
      }
    }
    expected -= out.size;
    return out;
  }

  private void lock(Batch rows, int row) {
    StatementContext context = environment.statement();
    StatementContext.OnChange enclosing = context.onChange;
    @Nullable RowChanged[] changes = null;
    context.onChange =
        recheck == null ? StatementContext.OnChange.RESTART : StatementContext.OnChange.REPORT;
    try {
      for (int i = 0; i < keys.length; i++) {
        try {
          if (rows.columns[keys[i]].get(row) instanceof byte[] key && !locks[i].lock(key)) {
            return;
          }
        } catch (RowChanged change) {
          changes = changes == null ? new RowChanged[keys.length] : changes;
          changes[i] = change;
        }
      }
    } finally {
      context.onChange = enclosing;
    }
    if (changes == null) {
      out.appendRow(rows, row);
    } else {
      appendLatest(Objects.requireNonNull(recheck), changes, rows, row);
    }
  }

  private void appendLatest(RowRecheck test, @Nullable RowChanged[] changes, Batch rows, int row) {
    new Correlation(environment, layout, layout).bind(rows, row);
    for (int i = 0; i < changes.length; i++) {
      RowChanged change = changes[i];
      if (change != null) {
        test.replace(targets.get(i).scan(), change);
      }
    }
    if (test.holds()) {
      out.appendValues(layout.stream().map(column -> environment.slot(column).value).toArray());
    }
  }

  @Override
  public void close() {
    super.close();
    // A cached plan must not keep the transaction.
    Arrays.fill(locks, null);
  }
}
