package dev.varve.sql.storage;

import dev.varve.sql.txn.LockOwner;
import dev.varve.sql.txn.LockWaits;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps slots from moving while transactions change their rows. One move runs at a time.
///
/// @threads safe
final class SlotLocks {
  private final LockWaits waits;
  private final Map<SqlTransaction, BitSet> writers = new HashMap<>();
  private @Nullable SqlTransaction mover;
  private BitSet moving = new BitSet();

  SlotLocks(LockWaits waits) {
    this.waits = waits;
  }

  /// Waits for a move of the slots, unless that move is waiting for this transaction.
  synchronized void share(SqlTransaction writer, BitSet slots) {
    BitSet held = writers.computeIfAbsent(writer, _ -> new BitSet());
    Supplier<List<LockOwner>> blockers =
        () ->
            mover == null || mover == writer || !moving.intersects(slots) || moving.intersects(held)
                ? List.of()
                : List.of(mover.interrupts);
    if (!blockers.get().isEmpty()) {
      waits.await(writer.interrupts, this, System.nanoTime(), blockers);
    }
    held.or(slots);
  }

  /// Waits until no other transaction writes the slots, and keeps further ones out.
  synchronized void exclude(SqlTransaction transaction, BitSet slots) {
    mover = transaction;
    moving = slots;
    waits.await(
        transaction.interrupts,
        this,
        System.nanoTime(),
        () ->
            writers.entrySet().stream()
                .filter(each -> each.getKey() != transaction && each.getValue().intersects(slots))
                .<LockOwner>map(each -> each.getKey().interrupts)
                .toList());
  }

  synchronized void release(SqlTransaction transaction) {
    writers.remove(transaction);
    if (mover != null) {
      mover = mover == transaction ? null : mover;
      notifyAll();
    }
  }
}
