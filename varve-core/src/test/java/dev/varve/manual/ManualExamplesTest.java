package dev.varve.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Change;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Commit;
import dev.varve.kv.Counter;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Resolution;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.Transaction;
import dev.varve.kv.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual's snippets of the byte API.
final class ManualExamplesTest {
  private final byte[] key = bytes("key");
  private final byte[] value = bytes("value");
  @TempDir Path temporary;
  private Store store;
  private Keyspace users;

  @BeforeEach
  void open() {
    store = Varve.open(temporary.resolve("store"));
    users = store.keyspace("users");
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void put_and_get() {
    Path directory = temporary.resolve("other");
    byte[] name;
    try (Store store = Varve.open(directory)) {
      Keyspace users = store.keyspace("users");
      users.put(bytes("ada"), bytes("Ada Lovelace")); // durable on return
      name = users.get(bytes("ada")); // null if missing
    }
    assertArrayEquals(bytes("Ada Lovelace"), name);
  }

  @Test
  void batch_and_snapshot() {
    Keyspace invitations = store.keyspace("invitations");
    invitations.put(key, value);
    long added;
    try (Snapshot before = store.snapshot()) {
      store.write(new WriteBatch().put(users, key, value).delete(invitations, key));
      added = users.count() - users.at(before).count();
    }
    assertEquals(1, added);
    assertTrue(invitations.isEmpty());
  }

  @Test
  void engine_switch() {
    Keyspace visits = store.keyspace("visits", KeyspaceOptions.of(EngineKind.HASH));
    store.switchEngine(visits, EngineKind.BTREE);
    assertEquals(EngineKind.BTREE, visits.options().engine());
  }

  @Test
  void transfer() {
    Keyspace accounts = store.keyspace("accounts");
    byte[] from = bytes("from");
    byte[] to = bytes("to");
    accounts.increment(from, 25);
    accounts.increment(to, 1);
    store.transact(
        Isolation.SERIALIZABLE,
        tx -> {
          long balance = Counter.decode(tx.get(accounts, from));
          if (balance < 10) {
            throw new IllegalStateException("insufficient funds");
          }
          tx.put(accounts, from, Counter.encode(balance - 10));
          tx.put(accounts, to, Counter.encode(Counter.decode(tx.get(accounts, to)) + 10));
          return null;
        });
    assertEquals(15, accounts.counter(from).get());
    assertEquals(11, accounts.counter(to).get());
  }

  @Test
  void two_phase_commit() {
    try (Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
      tx.put(users, key, value).prepare("order-17");
    }
    Resolution outcome = store.commitPrepared("order-17");
    assertEquals(Resolution.COMMITTED, outcome);
    assertArrayEquals(value, users.get(key));
  }

  @Test
  void explicit_sync() {
    users.put(key, value, Durability.NONE);
    store.sync(); // makes all earlier commits durable
    assertEquals(store.stats().visibleThrough(), store.stats().durableThrough());
  }

  @Test
  void backup_and_restore() {
    Path backups = temporary.resolve("backups");
    Path restored = temporary.resolve("restored");
    users.put(key, value);
    store.backup(backups);
    Varve.restore(backups, restored, new RestorePoint.Newest(), ProgressListener.NONE);
    try (Store copy = Varve.open(restored)) {
      assertArrayEquals(value, copy.keyspace("users").get(key));
    }
  }

  @Test
  void named_snapshot() {
    users.put(key, value);
    byte[] old;
    store.createSnapshot("before-migration");
    users.clear();
    try (Snapshot snapshot = store.snapshot("before-migration")) {
      old = users.at(snapshot).get(key);
    }
    assertArrayEquals(value, old);
  }

  @Test
  void change_feed() {
    users.put(key, value);
    List<Change> changes = new ArrayList<>();
    try (ChangeFeed feed = store.changes(FeedOptions.after(0).withConsumer("indexer"))) {
      for (Commit commit = feed.poll(); commit != null; commit = feed.poll()) {
        changes.addAll(commit.changes());
        feed.acknowledge(commit.sequence());
      }
    }
    assertArrayEquals(key, ((Change.Put) changes.getLast()).key());
  }

  @Test
  void options() {
    StoreOptions options = StoreOptions.defaults().with("memory", "64MiB");
    KeyspaceOptions tree = KeyspaceOptions.of(EngineKind.BTREE).withOrder(128);
    assertEquals(ByteSize.ofMebibytes(64), options.memory());
    assertEquals(128, tree.btree().order());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
