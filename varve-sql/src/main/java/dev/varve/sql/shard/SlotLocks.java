package dev.varve.sql.shard;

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
public final class SlotLocks {
  private final LockWaits waits;
  private final Map<LockOwner, BitSet> writers = new HashMap<>();
  private @Nullable LockOwner mover;
  private BitSet moving = new BitSet();

  public SlotLocks(LockWaits waits) {
    this.waits = waits;
  }

  /// Waits for a move of the slots, unless that move is waiting for this transaction.
  public synchronized void share(LockOwner writer, BitSet slots) {
    BitSet held = writers.computeIfAbsent(writer, _ -> new BitSet());
    Supplier<List<LockOwner>> blockers =
        () ->
            mover == null || mover == writer || !moving.intersects(slots) || moving.intersects(held)
                ? List.of()
                : List.of(mover);
    if (!blockers.get().isEmpty()) {
      waits.await(writer, this, System.nanoTime(), blockers);
    }
    held.or(slots);
  }

  /// Waits until no other transaction writes the slots, and keeps further ones out.
  public synchronized void exclude(LockOwner session, BitSet slots) {
    mover = session;
    moving = slots;
    waits.await(
        session,
        this,
        System.nanoTime(),
        () ->
            writers.entrySet().stream()
                .filter(each -> each.getKey() != session && each.getValue().intersects(slots))
                .map(Map.Entry::getKey)
                .toList());
  }

  /// Releases the slots of a transaction that has ended.
  public synchronized void release(LockOwner session) {
    writers.remove(session);
    if (mover != null) {
      mover = mover == session ? null : mover;
      notifyAll();
    }
  }
}
