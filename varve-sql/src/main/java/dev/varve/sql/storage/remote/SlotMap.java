package dev.varve.sql.storage.remote;

import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.HashSlots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The shard that holds the rows of each slot, and the shards that have the distributed tables.
///
/// It is stored in shard 0, and changes in the transaction that moves the rows. It therefore
/// differs from the cluster's layout while they move.
public final class SlotMap {
  private static final int FORMAT = 1;

  /// The keyspace of the map, and of the records of the commit protocol.
  public static final String KEYSPACE = "shards";

  static final byte[] KEY = {'m'};

  /// The map until one is stored, which the first distributed table causes.
  public static final SlotMap INITIAL =
      new SlotMap(List.of(0), new int[] {HashSlots.COUNT}, new int[1]);

  public final byte[] encoded;
  private final List<Integer> shards;

  /// The slot after each range, in ascending order.
  private final int[] ends;

  private final int[] owners;

  private SlotMap(List<Integer> shards, int[] ends, int[] owners) {
    this.shards = shards;
    this.ends = ends;
    this.owners = owners;
    MessageWriter out = new MessageWriter().code(FORMAT).number(shards.size());
    shards.forEach(out::number);
    out.number(ends.length);
    for (int i = 0; i < ends.length; i++) {
      out.number(ends[i]).number(owners[i]);
    }
    encoded = out.toBytes();
  }

  /// Reads the map of a replica of shard 0.
  public static SlotMap read(Store store) {
    return decode(
        store.findLayerKeyspace(Storage.LAYER, KEYSPACE).map(k -> k.get(KEY)).orElse(null));
  }

  /// Returns the next slot whose rows are in another shard, or the number of slots.
  public int endOfRange(int slot) {
    return ends[rangeOf(slot)];
  }

  /// Returns the slots whose rows a shard holds.
  public BitSet slotsOf(int shard) {
    BitSet held = new BitSet();
    for (int range = 0; range < ends.length; range++) {
      if (owners[range] == shard) {
        held.set(range == 0 ? 0 : ends[range - 1], ends[range]);
      }
    }
    return held;
  }

  public static SlotMap decode(byte @Nullable [] stored) {
    if (stored == null) {
      return INITIAL;
    }
    MessageReader in = new MessageReader(stored);
    if (in.code() != FORMAT) {
      throw new UsageException("a newer version of Varve wrote the slot map; upgrade this node");
    }
    List<Integer> shards = new ArrayList<>();
    for (int left = in.integer(); left > 0; left--) {
      shards.add(in.integer());
    }
    int[] ends = new int[in.integer()];
    int[] owners = new int[ends.length];
    for (int i = 0; i < ends.length; i++) {
      ends[i] = in.integer();
      owners[i] = in.integer();
    }
    return new SlotMap(List.copyOf(shards), ends, owners);
  }

  /// Returns the shards that have the distributed tables, in ascending order.
  public List<Integer> shards() {
    return shards;
  }

  /// Returns the shard that holds a slot's rows.
  public int shardOf(int slot) {
    return owners[rangeOf(slot)];
  }

  private int rangeOf(int slot) {
    int found = Arrays.binarySearch(ends, slot);
    return found >= 0 ? found + 1 : -found - 1;
  }

  /// Returns the shards that hold some of the slots.
  BitSet shardsOf(BitSet slots) {
    BitSet found = new BitSet();
    for (int slot = slots.nextSetBit(0); slot >= 0 && slot < HashSlots.COUNT; ) {
      int range = rangeOf(slot);
      found.set(owners[range]);
      slot = slots.nextSetBit(ends[range]);
    }
    return found;
  }

  /// Returns the data shards among [#shards].
  BitSet dataShards() {
    BitSet found = new BitSet();
    shards.forEach(found::set);
    found.clear(ShardAccess.LOCAL);
    return found;
  }

  boolean agrees(SlotMap other, BitSet slots) {
    return this == other || slots.stream().allMatch(slot -> shardOf(slot) == other.shardOf(slot));
  }

  /// Returns whether a shard has the tables but no slot.
  public boolean isVacant(int shard) {
    return shards.contains(shard) && Arrays.stream(owners).noneMatch(owner -> owner == shard);
  }

  public SlotMap moving(BitSet slots, int shard) {
    IntUnaryOperator owner = slot -> slots.get(slot) ? shard : shardOf(slot);
    BitSet edges = slots.get(1, HashSlots.COUNT);
    edges.xor(slots);
    Arrays.stream(ends).forEach(end -> edges.set(end - 1));
    int[] changed =
        edges.stream()
            .map(last -> last + 1)
            .filter(
                end -> end == HashSlots.COUNT || owner.applyAsInt(end) != owner.applyAsInt(end - 1))
            .toArray();
    return new SlotMap(
        Stream.concat(shards.stream(), Stream.of(shard)).distinct().sorted().toList(),
        changed,
        Arrays.stream(changed).map(end -> owner.applyAsInt(end - 1)).toArray());
  }

  public SlotMap without(int shard) {
    return new SlotMap(shards.stream().filter(each -> each != shard).toList(), ends, owners);
  }
}
