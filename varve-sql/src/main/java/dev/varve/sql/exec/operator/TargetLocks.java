package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.StatementWrites;
import dev.varve.sql.storage.write.RowLocks;
import dev.varve.sql.txn.RowChanged;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Takes the locks of a locking clause on the table rows that the row in the slots comes from.
public final class TargetLocks {

  private final Environment environment;
  private final List<Rel.LockTarget> targets;
  private final Environment.Slot[] keys;
  private final RowLocks[] locks;
  private final @Nullable RowRecheck recheck;

  /// @param published the columns that the caller puts in the slots
  public TargetLocks(
      Environment environment, Rel.Lock lock, @Nullable RowRecheck recheck, List<Var> published) {
    this.environment = environment;
    this.recheck = recheck != null && recheck.suits(published) ? recheck : null;
    targets = lock.targets();
    keys = environment.slots(lock.keys().stream().map(Var.class::cast).toList());
    locks = new RowLocks[keys.length];
  }

  /// Locks the tables.
  public void open() {
    for (int i = 0; i < locks.length; i++) {
      Rel.LockTarget target = targets.get(i);
      locks[i] =
          new RowLocks(
              environment.statement(), target.scan().table(), target.strength(), target.policy());
    }
  }

  /// Locks the row, and publishes its latest values if it has changed. Returns false if `SKIP
  /// LOCKED` leaves it out, or if those values no longer qualify.
  public boolean lockPublished() {
    StatementContext context = environment.statement();
    StatementWrites.OnChange enclosing = context.writes().onChange;
    @Nullable RowChanged[] changes = null;
    context.writes().onChange =
        recheck == null ? StatementWrites.OnChange.RESTART : StatementWrites.OnChange.REPORT;
    try {
      for (int i = 0; i < keys.length; i++) {
        try {
          if (keys[i].value instanceof byte[] key && !locks[i].lock(key)) {
            return false;
          }
        } catch (RowChanged change) {
          changes = changes == null ? new RowChanged[keys.length] : changes;
          changes[i] = change;
        }
      }
    } finally {
      context.writes().onChange = enclosing;
    }
    return changes == null || qualifies(requireNonNull(recheck), changes);
  }

  private boolean qualifies(RowRecheck test, @Nullable RowChanged[] changes) {
    for (int i = 0; i < changes.length; i++) {
      RowChanged change = changes[i];
      if (change != null) {
        test.replace(targets.get(i).scan(), change);
      }
    }
    return test.holds();
  }

  /// Forgets the transaction, which a cached plan must not keep. The locks stay.
  public void close() {
    Arrays.fill(locks, null);
  }
}
