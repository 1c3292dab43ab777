package dev.varve.sql.storage.remote;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Store;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.Storage;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The records in shard 0 that say which intents have committed.
public final class Decisions {
  private static final byte PREFIX = 'c';

  private Decisions() {}

  /// Returns the key of a commit's decision. Its value is the bit set of the shards with intents.
  public static byte[] key(Tick id) {
    return id.writeTo(new MessageWriter().code(PREFIX)).toBytes();
  }

  /// Returns the stored decisions with their shards.
  public static Map<Tick, BitSet> read(Store first) {
    Map<Tick, BitSet> found = new TreeMap<>();
    for (var entry :
        first
            .findLayerKeyspace(Storage.LAYER, SlotMap.KEYSPACE)
            .map(
                records -> records.entries(KeyRange.prefix(new byte[] {PREFIX}), Integer.MAX_VALUE))
            .orElse(List.of())) {
      MessageReader in = new MessageReader(entry.key());
      var _ = in.code();
      found.put(Tick.read(in), BitSet.valueOf(entry.value()));
    }
    return found;
  }
}
