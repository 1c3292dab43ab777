package dev.varve.kv;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A named map from keys to values with its own engine. The keyspaces of a store share one log and
/// one commit order.
///
/// Each write is one commit at the store's [Durability]. In addition to the exceptions of
/// [KeyspaceView], writes throw [LimitException] for a value over 1 GiB or an exhausted memory
/// budget, [DiskFullException] if the log cannot grow, and [StoreFailedException] once the store
/// has failed.
///
/// @threads safe
/// @lifetime as long as its store is open and it is not dropped; it needs no closing
public interface Keyspace extends KeyspaceView {
  /// Returns the name.
  String name();

  /// Returns the id in the store's catalog. Ids are never reused.
  int id();

  /// Returns the options.
  KeyspaceOptions options();

  /// Opens a feed of future changes to keys in `range`.
  ///
  /// @see Store#changes(FeedOptions) for past changes and several keyspaces
  ChangeFeed watch(KeyRange range);

  /// Sets the value of `key`.
  void put(byte[] key, byte[] value);

  /// Sets the value of `key`, at the given durability.
  void put(byte[] key, byte[] value, Durability durability);

  /// Like [#put(byte\[\], byte\[\])], from memory of any kind.
  default void put(MemorySegment key, MemorySegment value) {
    put(key.toArray(ValueLayout.JAVA_BYTE), value.toArray(ValueLayout.JAVA_BYTE));
  }

  /// Like [#put(byte\[\], byte\[\])], from the remaining bytes of buffers, which are left as they
  /// were.
  default void put(ByteBuffer key, ByteBuffer value) {
    put(MemorySegment.ofBuffer(key), MemorySegment.ofBuffer(value));
  }

  /// Deletes `key`. Deleting a missing key is not an error.
  void delete(byte[] key);

  /// Deletes `key`, at the given durability.
  void delete(byte[] key, Durability durability);

  /// Sets the value of `key` and returns the previous value, or null.
  byte @Nullable [] getAndPut(byte[] key, byte[] value);

  /// Deletes `key` and returns the previous value, or null.
  byte @Nullable [] remove(byte[] key);

  /// Sets the value of `key` if it has none. Returns the value it has already, or null when it was
  /// set.
  byte @Nullable [] putIfAbsent(byte[] key, byte[] value);

  /// Sets the value of `key` if it has one. Returns the previous value, or null when there was none
  /// and nothing was set.
  byte @Nullable [] replace(byte[] key, byte[] value);

  /// Sets the value of `key` to `updated` if it equals `expected`. Null stands for absent on either
  /// side: with `expected` null it creates, with `updated` null it deletes.
  SwapResult compareAndSet(byte[] key, byte @Nullable [] expected, byte @Nullable [] updated);

  /// Atomically replaces the value of `key` with the result of `function` and returns it. Null
  /// means absent, as argument and as result. The function runs without locks and is retried after
  /// a concurrent write.
  byte @Nullable [] update(byte[] key, UnaryOperator<byte @Nullable []> function);

  /// Like [#update], but returns the previous value.
  default byte @Nullable [] getAndUpdate(byte[] key, UnaryOperator<byte @Nullable []> function) {
    byte @Nullable [] current = get(key);
    while (true) {
      byte @Nullable [] updated = function.apply(current == null ? null : current.clone());
      switch (compareAndSet(key, current, updated)) {
        case SwapResult.Swapped swapped -> {
          return swapped.previous();
        }
        case SwapResult.Refused refused -> current = refused.current();
      }
    }
  }

  /// Adds `delta` to the counter at `key` and returns its new value; as [Counter#increment(long)].
  ///
  /// @throws UsageException if the value at `key` is not 8 bytes long
  /// @throws LimitException if the sum does not fit in 64 bits; nothing was changed
  long increment(byte[] key, long delta);

  /// Returns a handle to the counter at `key`, which need not exist.
  Counter counter(byte[] key);

  /// Removes the entry with the smallest key and returns it, or null when there is none. Needs an
  /// ordered engine.
  default @Nullable Entry popFirst() {
    return popFirst(KeyRange.all());
  }

  /// Removes the entry with the smallest key in `range` and returns it, or null when there is none.
  /// Needs an ordered engine.
  @Nullable Entry popFirst(KeyRange range);

  /// Removes the entry with the greatest key and returns it, or null when there is none. Needs an
  /// ordered engine.
  default @Nullable Entry popLast() {
    return popLast(KeyRange.all());
  }

  /// Removes the entry with the greatest key in `range` and returns it, or null when there is none.
  /// Needs an ordered engine.
  @Nullable Entry popLast(KeyRange range);

  /// Deletes every key in `range` in one commit, blocking the store's other writers meanwhile. A
  /// range other than [KeyRange#all] requires an ordered engine.
  ///
  /// @throws LimitException if a bound exceeds the key size limit
  void deleteRange(KeyRange range);

  /// Has a `BTREE` keyspace [switch][Store#switchEngine] to an LSM tree in the background, once it
  /// outgrows the memory budget. The request lasts until the store closes. It has no effect on
  /// other engines, on a store that is read-only or in memory, or without
  /// [StoreOptions#engineMoves].
  ///
  /// @param randomAccess returns the disjoint ranges that must fit in the cache. Data that is only
  ///   appended and scanned may be left out. It is called on a background thread
  /// @throws UsageException if `lsm` names another engine
  default void moveWhenOutgrown(KeyspaceOptions lsm, Supplier<List<KeyRange>> randomAccess) {
    moveWhenOutgrown(lsm, randomAccess, KeyRange.all());
  }

  /// Likewise, if only the long values of one range should cause a move by their number. Each value
  /// above the blob threshold takes memory in a B+Tree, even when it is not cached.
  default void moveWhenOutgrown(
      KeyspaceOptions lsm, Supplier<List<KeyRange>> randomAccess, KeyRange longValues) {}

  /// Returns the move that is running or waiting.
  default Optional<EngineMove> engineMove() {
    return Optional.empty();
  }

  /// Deletes every key in one commit.
  default void clear() {
    deleteRange(KeyRange.all());
  }

  /// Starts a [BulkLoad], which adds many entries in one commit.
  BulkLoad bulkLoad();

  /// Starts a [SortedRun], which a batch can add to this keyspace.
  ///
  /// @throws UsageException if the engine keeps its entries in memory
  default SortedRun newRun() {
    throw new UsageException("keyspace '" + name() + "' does not support sorted runs");
  }

  /// The keyspace as it was when `snapshot` was taken, to be read until the snapshot is closed.
  ///
  /// @throws UsageException if the snapshot is another store's, or older than the keyspace
  KeyspaceView at(Snapshot snapshot);

  /// Returns whether a key's latest value was written after an open snapshot, even if it is an
  /// equal one, or whether the snapshot's value has been deleted. For a named snapshot, and after
  /// several switches of the engine, it compares the values.
  default boolean isChangedSince(byte[] key, Snapshot snapshot) {
    return !Arrays.equals(get(key), at(snapshot).get(key));
  }

  /// Makes an `LSM` keyspace flush its memtable at this size, if that is less than its options
  /// allow. A caller that knows its data to be small can save memory this way, at the cost of more
  /// flushes. It then also flushes after 600,000 writes, which keeps recovery short. The limit is
  /// not saved, is at least 64 KiB, and has no effect on other engines.
  default void limitWriteBuffer(ByteSize size) {}

  /// Returns the current statistics.
  KeyspaceStats stats();
}
