package dev.varve.server.redis.partition;

import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.server.datatype.Slots;
import dev.varve.server.reply.Packet;
import dev.varve.server.writepath.Table;
import dev.varve.server.writepath.View;
import java.util.BitSet;

/// The slots that a shard owns and its role in the latest migration. They are stored with its data,
/// so they change in the order of its log.
public final class Ownership {
  private static final byte[] KEY = {'s'};

  /// What the shard does with the slots from `first` to `last`.
  enum Role {
    NONE,
    SENDING,
    /// The shard still owns the slots, but admits no command for them.
    FENCED,
    RECEIVING
  }

  /// @param attempt increases with every attempt at any migration
  record Move(long attempt, Role role, int first, int last) {
    boolean covers(int slot) {
      return slot >= first && slot <= last;
    }

    Move as(Role changed) {
      return new Move(attempt, changed, first, last);
    }
  }

  private final Table table;
  private final int shard;
  private BitSet slots = new BitSet();
  private Move move = new Move(0, Role.NONE, 0, 0);

  public Ownership(View view, int shard) {
    this.table = view.table("slots", KeyspaceOptions.of(EngineKind.RBTREE));
    this.shard = shard;
    load();
  }

  void load() {
    byte[] stored = table.get(KEY);
    if (stored == null) {
      slots = new BitSet();
      slots.set(0, shard == 0 ? Slots.COUNT : 0);
      move = new Move(0, Role.NONE, 0, 0);
    } else {
      Packet.Reader in = new Packet.Reader(stored);
      move = new Move(in.number(), Role.values()[in.code()], in.integer(), in.integer());
      slots = BitSet.valueOf(in.bytes());
    }
  }

  Move move() {
    return move;
  }

  BitSet slots() {
    return (BitSet) slots.clone();
  }

  public boolean serves(int slot) {
    return slots.get(slot) && !(move.role == Role.FENCED && move.covers(slot));
  }

  void save(Move next) {
    save(next, slots);
  }

  @SuppressWarnings("EnumOrdinal")
  void save(Move next, BitSet owned) {
    table.put(
        KEY,
        new Packet()
            .number(next.attempt)
            .code(next.role.ordinal())
            .integer(next.first)
            .integer(next.last)
            .bytes(owned.toByteArray())
            .toBytes());
    move = next;
    slots = owned;
  }

  /// Returns the table to its initial state.
  void clear() {
    table.delete(KEY);
  }
}
