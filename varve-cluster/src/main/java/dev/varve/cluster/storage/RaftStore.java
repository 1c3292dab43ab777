package dev.varve.cluster.storage;

import dev.varve.kv.BlockCompression;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A node's id, and the logs and votes of all its groups, which share syncs.
///
/// @threads safe
public final class RaftStore implements AutoCloseable {
  private static final byte[] NODE_ID = {'i'};
  private static final StoreOptions OPTIONS =
      StoreOptions.defaults()
          .withDurability(Durability.GROUP)
          .withSegment(ByteSize.ofMebibytes(8))
          .withCheckpointAfter(ByteSize.ofMebibytes(32));

  final Store store;
  final Keyspace entries;
  final Keyspace state;
  private final Consumer<Throwable> halt;

  /// Opens or creates the store. `halt` is called after a storage error, before JRaft learns of it.
  public RaftStore(Disk disk, Path directory, Consumer<Throwable> halt) {
    this.halt = halt;
    store =
        disk.store(directory).options(Quota.withSmallLog(OPTIONS, disk.options().disk())).open();
    try {
      Disk.verify(store, directory);
      entries =
          store.keyspace(
              "entries", KeyspaceOptions.of(EngineKind.LSM).withCompression(BlockCompression.NONE));
      state = store.keyspace("state", KeyspaceOptions.of(EngineKind.RBTREE));
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /// Returns the node's id, or 0 if it has none.
  public int nodeId() {
    return (int) Disk.number(state.get(NODE_ID), 0);
  }

  /// Stores and returns a new random id.
  public int assignNodeId() {
    state.put(NODE_ID, Disk.bytes(new SecureRandom().nextInt(1, Integer.MAX_VALUE)));
    return nodeId();
  }

  /// Returns the latest seat that this node had in each data shard; negative if it was given up.
  public Map<Integer, Integer> seats() {
    Map<Integer, Integer> seats = new TreeMap<>();
    for (Entry entry : state.entries(KeyRange.prefix(new byte[] {'s'}), Integer.MAX_VALUE)) {
      seats.put(ByteBuffer.wrap(entry.key()).getInt(1), (int) Disk.number(entry.value(), 0));
    }
    return seats;
  }

  /// Records a seat durably.
  public void saveSeat(int shard, int seat) {
    write(new WriteBatch().put(state, key('s', shard, 0), Disk.bytes(seat)));
  }

  /// Commits durably and returns true, or halts the node and throws.
  boolean write(WriteBatch batch) {
    return guarded(
        () -> {
          Overdraft.write(store, batch, Durability.GROUP);
          return true;
        });
  }

  <T> T guarded(Supplier<T> access) {
    try {
      return access.get();
    } catch (RuntimeException | Error e) {
      halt.accept(e);
      throw e;
    }
  }

  static byte[] key(char kind, int group, long index) {
    return ByteBuffer.allocate(1 + Integer.BYTES + Long.BYTES)
        .put((byte) kind)
        .putInt(group)
        .putLong(index)
        .array();
  }

  /// As [Store#rotateKey()].
  public String rotateKey() {
    return store.rotateKey();
  }

  @Override
  public void close() {
    store.close();
  }
}
