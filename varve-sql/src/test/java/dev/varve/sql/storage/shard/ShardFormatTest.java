package dev.varve.sql.storage.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.Varve;
import dev.varve.format.FormatPage;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Session;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.CounterChange;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.storage.row.Keys;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The stored records of distributed tables match their format page.
class ShardFormatTest {
  private final FormatPage page = FormatPage.read("sql-shards");

  @Test
  void a_slot_map() {
    BitSet slots = new BitSet();
    slots.set(0, 256);
    byte[] encoded = SlotMap.INITIAL.moving(slots, 3).encoded;
    page.require("map", encoded);
    SlotMap read = SlotMap.decode(encoded);
    assertEquals(List.of(3, 0), List.of(read.shardOf(255), read.shardOf(256)));
    encoded[0] = 2;
    assertThrows(UsageException.class, () -> SlotMap.decode(encoded));
  }

  @Test
  void an_intent() {
    try (Store store = Varve.inMemory()) {
      Storage storage = () -> store;
      Keyspace rows = storage.keyspace("lsm");
      WriteBatch batch =
          new WriteBatch()
              .put(rows, new byte[] {'a'}, new byte[] {'b'})
              .delete(rows, new byte[] {'c'});
      Tick id = new Tick(7, 9);
      Map.of(
              "intent",
              new StoredIntent(id, List.of(new CounterChange(5, -1, 3, 0)), List.of(), batch),
              "load",
              new StoredIntent(
                  id, List.of(), List.of(new StoredIntent.Run(rows, 4, 1000)), new WriteBatch()))
          .forEach((name, intent) -> {
            page.require(name, intent.encode());
            page.require(name, StoredIntent.decode(storage, intent.encode()).encode());
          });
      assertThrows(UsageException.class, () -> StoredIntent.decode(storage, new byte[] {3}));
    }
  }

  /// Shard 0 names the last transaction that has committed on each data shard.
  @ParameterizedTest
  @CsvSource({"9, true", "8, false"})
  void an_unnumbered_intent_follows_its_decision(long lastCommitted, boolean applied) {
    byte[] intent = HexFormat.of().parseHex("010e1201066c736d0202610262030263");
    page.require("unnumbered", intent);
    try (TestShards shards = new TestShards(2)) {
      shards.session().execute("CREATE TABLE t (k int) DISTRIBUTE BY (k)").close();
      shards.awaitIntents(1);
      Keyspace decisions = shards.store(0).keyspace(SlotMap.KEYSPACE);
      Keyspace intents = shards.store(1).keyspace(SlotMap.KEYSPACE);
      Keyspace rows = shards.store(1).keyspace("lsm");
      shards.depose(1);
      shards.depose(0);
      decisions.put(
          new byte[] {'d', 2}, new Tick(7, lastCommitted).writeTo(new MessageWriter()).toBytes());
      intents.put(new byte[] {'i'}, intent);
      shards.elect(0);
      shards.elect(1);

      assertEquals(applied, rows.contains(new byte[] {'a'}));
      assertEquals(List.of(), intents.entries(KeyRange.prefix(new byte[] {'i'}), 1));
      assertEquals(List.of(), decisions.entries(KeyRange.prefix(new byte[] {'d'}), 1));
      shards.session().execute("INSERT INTO t SELECT generate_series(1, 20)").close();
    }
  }

  @Test
  void the_keys_of_a_contiguous_table() {
    try (TestShards shards = new TestShards(1)) {
      Session session = shards.session();
      for (String sql :
          List.of(
              "CREATE TABLE t (k int, n boolean) DISTRIBUTE BY (k)",
              "CREATE INDEX ON t (n)",
              "INSERT INTO t VALUES (1, NULL)")) {
        session.execute(sql).close();
      }
      page.require(
          "bands",
          shards.store(0).keyspace("btree").entries(KeyRange.all(), 2).stream()
              .map(entry -> entry.key())
              .reduce(Keys::concat)
              .orElseThrow());
    }
  }
}
