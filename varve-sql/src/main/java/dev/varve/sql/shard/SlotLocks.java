package dev.varve.sql.shard;

import dev.varve.sql.txn.LockOwner;
import dev.varve.sql.txn.LockWaits;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Keeps slots from moving while transactions change their rows. Writers and moves take turns in
/// order of arrival, so overlapping moves cannot starve a writer of many slots.
///
/// @threads safe
public final class SlotLocks {
  /// @param earlier the open transactions that had asked for one of the slots before
  private record Move(LockOwner session, BitSet slots, List<LockOwner> earlier) {
    boolean blocks(LockOwner writer, BitSet wanted) {
      return session != writer && slots.intersects(wanted) && !earlier.contains(writer);
    }
  }

  private final LockWaits waits;
  private final Map<LockOwner, BitSet> writers = new HashMap<>();
  private final List<Move> moves = new ArrayList<>();

  public SlotLocks(LockWaits waits) {
    this.waits = waits;
  }

  /// Waits for the moves of the slots, except for those that are waiting for this transaction.
  public synchronized void share(LockOwner writer, BitSet slots) {
    writers.computeIfAbsent(writer, _ -> new BitSet()).or(slots);
    if (!moves.isEmpty() && !blockers(writer, slots).isEmpty()) {
      waits.await(writer, this, System.nanoTime(), () -> blockers(writer, slots));
    }
  }

  private List<LockOwner> blockers(LockOwner writer, BitSet slots) {
    return moves.stream().filter(move -> move.blocks(writer, slots)).map(Move::session).toList();
  }

  /// Waits until no other transaction writes the slots, and keeps further ones out.
  public synchronized void exclude(LockOwner session, BitSet slots) {
    await(session, slots, slots);
  }

  /// Waits for the transactions that write the slots now, and lets others in meanwhile.
  public synchronized void awaitWriters(LockOwner session, BitSet slots) {
    await(session, slots, new BitSet());
  }

  private void await(LockOwner session, BitSet slots, BitSet blocked) {
    List<LockOwner> earlier = new ArrayList<>();
    writers.forEach(
        (writer, asked) -> {
          if (writer != session && asked.intersects(slots)) {
            earlier.add(writer);
          }
        });
    moves.add(new Move(session, blocked, earlier));
    waits.await(session, this, System.nanoTime(), () -> List.copyOf(earlier));
  }

  /// Releases the slots of a transaction that has ended.
  public synchronized void release(LockOwner session) {
    writers.remove(session);
    if (!moves.isEmpty()) {
      moves.removeIf(move -> move.session == session);
      moves.forEach(move -> move.earlier.remove(session));
      notifyAll();
    }
  }
}
