package dev.varve.sql.storage.shard;

import dev.varve.sql.shard.ApplyOrder;
import dev.varve.sql.shard.Barrier;
import dev.varve.sql.shard.Claim;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.txn.LockOwner;
import dev.varve.sql.txn.LockWaits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// The claims of the deputies' open transactions on a data shard.
///
/// @threads safe
final class Claims {
  private final ApplyOrder<?> order;
  private final LockWaits waits;
  private final Map<LockOwner, Claim> held = new ConcurrentHashMap<>();

  /// For each table, the horizon at a deputy's last commit to it.
  private final Map<Integer, Tick> outdated = new HashMap<>();

  Claims(ApplyOrder<?> order, LockWaits waits) {
    this.order = order;
    this.waits = waits;
  }

  Claim of(LockOwner session) {
    return held.getOrDefault(session, Claim.NONE);
  }

  /// Adds a statement's claim, unless its permit is void and so may lack a barrier.
  synchronized boolean add(LockOwner session, Claim statement, Tick permit) {
    if (!order.permits(permit)) {
      return false;
    }
    held.put(session, of(session).with(statement));
    return true;
  }

  synchronized void release(LockOwner session, boolean mayHaveCommitted) {
    if (mayHaveCommitted) {
      of(session).tables().keySet().forEach(table -> outdated.put(table, order.horizon()));
    }
    held.remove(session);
    waits.released(session);
    notifyAll();
  }

  /// Waits until no claim conflicts with a barrier that was raised before a tick. Returns the
  /// number of the last snapshot that may lack a deputy's commit to its table.
  synchronized long await(LockOwner waiter, Barrier barrier, Tick raised, boolean wait) {
    var _ = order.revoke(raised);
    Supplier<List<LockOwner>> holders =
        () -> held.keySet().stream().filter(each -> barrier.excludes(of(each))).toList();
    if (!wait && !holders.get().isEmpty()) {
      throw LockWaits.notAvailable("a table");
    }
    waits.await(waiter, this, System.nanoTime(), holders);
    Tick last = outdated.getOrDefault(barrier.table(), Tick.ZERO);
    return last.generation() == raised.generation() ? last.number() : 0;
  }
}
