package dev.varve.sql.shard;

import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.HashSlots;
import java.util.Map;
import java.util.TreeMap;

/// The slot and tables of a deputy's statement or transaction, in place of the locks that it would
/// take on the leader of shard 0.
///
/// @param tables the mode of each table, by id
public record Claim(int slot, Map<Integer, LockMode> tables) {
  /// Claims nothing.
  public static final Claim NONE = new Claim(0, Map.of());

  /// Reads the result of [#writeTo].
  public static Claim read(MessageReader in) {
    int slot = in.integer();
    if (slot < 0 || slot >= HashSlots.COUNT) {
      throw MessageReader.malformed();
    }
    Map<Integer, LockMode> tables = new TreeMap<>();
    for (int left = in.integer(); left > 0; left--) {
      tables.put(in.integer(), in.choice(LockMode.class));
    }
    return new Claim(slot, tables);
  }

  /// Appends this claim, and returns `out`.
  public MessageWriter writeTo(MessageWriter out) {
    out.number(slot).number(tables.size());
    tables.forEach((table, mode) -> out.number(table).choice(mode));
    return out;
  }

  /// Returns whether it names no table.
  public boolean isEmpty() {
    return tables.isEmpty();
  }

  /// Returns what a transaction holds after a statement. As on the leader, reading holds nothing.
  public Claim with(Claim statement) {
    Map<Integer, LockMode> held = new TreeMap<>(tables);
    statement.tables.forEach(
        (table, mode) -> {
          if (mode != LockMode.ACCESS_SHARE) {
            held.merge(table, mode, (a, b) -> a.compareTo(b) < 0 ? b : a);
          }
        });
    return new Claim(isEmpty() ? statement.slot : slot, held);
  }
}
