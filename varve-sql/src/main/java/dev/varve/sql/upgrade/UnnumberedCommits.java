package dev.varve.sql.upgrade;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.remote.Decisions;
import dev.varve.sql.storage.remote.SlotMap;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/// Converts the intents and decisions of release 0.2.0, which name a transaction instead of a
/// commit.
///
/// The commit gets the negated number of its transaction, which no other commit of the generation
/// has. Each shard finds that id by itself, so shards can be converted in any order.
final class UnnumberedCommits {
  private static final byte INTENT = 'i';
  private static final byte DECISION = 'd';
  private static final int INTENT_FORMAT = 2;

  private UnnumberedCommits() {}

  /// Converts the records of one shard in one batch.
  static void convert(Storage storage) {
    Keyspace records =
        storage.store().findLayerKeyspace(Storage.LAYER, SlotMap.KEYSPACE).orElse(null);
    if (records == null) {
      return;
    }
    WriteBatch batch = new WriteBatch().markFreesSpace();
    convertIntent(records, batch);
    convertDecisions(records, batch);
    if (batch.size() > 0) {
      storage.commit(batch, true).join();
    }
  }

  private static Tick commitOf(Tick transaction) {
    return new Tick(transaction.generation(), -transaction.number());
  }

  /// A data shard has at most one such intent. It lacks the list of counters.
  private static void convertIntent(Keyspace records, WriteBatch batch) {
    byte[] key = {INTENT};
    byte[] stored = records.get(key);
    if (stored == null) {
      return;
    }
    MessageReader in = new MessageReader(stored);
    MessageWriter head = new MessageWriter().code(in.code());
    Tick transaction = Tick.read(in);
    byte[] changes = Arrays.copyOfRange(stored, transaction.writeTo(head).size(), stored.length);
    Tick id = commitOf(transaction);
    batch.delete(records, key);
    batch.put(
        records,
        id.writeTo(new MessageWriter().code(INTENT)).toBytes(),
        id.writeTo(new MessageWriter().code(INTENT_FORMAT)).number(0).raw(changes).toBytes());
  }

  /// Shard 0 has the last transaction that committed on each data shard.
  private static void convertDecisions(Keyspace records, WriteBatch batch) {
    Map<Tick, BitSet> shards = new TreeMap<>();
    for (var entry : records.entries(KeyRange.prefix(new byte[] {DECISION}), Integer.MAX_VALUE)) {
      MessageReader key = new MessageReader(entry.key());
      var _ = key.code();
      Tick id = commitOf(Tick.read(new MessageReader(entry.value())));
      shards.computeIfAbsent(id, _ -> new BitSet()).set(key.integer());
      batch.delete(records, entry.key());
    }
    shards.forEach((id, writers) -> batch.put(records, Decisions.key(id), writers.toByteArray()));
  }
}
