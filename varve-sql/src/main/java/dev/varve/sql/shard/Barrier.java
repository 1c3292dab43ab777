package dev.varve.sql.shard;

import dev.varve.sql.txn.LockMode;
import java.util.BitSet;

/// A lock on the leader of shard 0 that conflicts with some [claims][Claim]: that of a move on its
/// slots, or a strong one on a table.
public record Barrier(BitSet slots, int table, LockMode mode) {
  /// Returns the barrier of a move.
  public static Barrier of(BitSet slots) {
    return new Barrier(slots, 0, LockMode.EXCLUSIVE);
  }

  /// Returns the barrier of a table lock.
  public static Barrier of(int table, LockMode mode) {
    return new Barrier(new BitSet(), table, mode);
  }

  /// Reads the result of [#writeTo].
  public static Barrier read(MessageReader in) {
    return new Barrier(BitSet.valueOf(in.bytes()), in.integer(), in.choice(LockMode.class));
  }

  /// Appends this barrier, and returns `out`.
  public MessageWriter writeTo(MessageWriter out) {
    return out.bytes(slots.toByteArray()).number(table).choice(mode);
  }

  /// Returns whether it conflicts with a claim.
  public boolean excludes(Claim claim) {
    LockMode claimed = claim.tables().get(table);
    return claimed != null
        ? mode.conflictsWith(claimed)
        : !claim.isEmpty() && slots.get(claim.slot());
  }
}
