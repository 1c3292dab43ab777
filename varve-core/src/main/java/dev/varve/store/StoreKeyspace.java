package dev.varve.store;

import dev.varve.engine.Engine;
import dev.varve.engine.WritePlan;
import dev.varve.fs.NoSpaceException;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Counter;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineMove;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Limits;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Snapshot;
import dev.varve.kv.SortedRun;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.SwapResult;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import dev.varve.store.commit.BeforeLane;
import dev.varve.store.commit.CommitPipeline;
import dev.varve.store.commit.KeysHeld;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.Moments;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A keyspace of an open store.
///
/// @threads safe
final class StoreKeyspace extends EngineView implements Keyspace {
  private final OpenStore owner;
  private final StoreCore store;

  /** As it was when it was asked for last: its engine may have been switched since. */
  private volatile KeyspaceState state;

  private final int id;

  /// @param owner what the user opened; as long as a keyspace is in use it is not forgotten
  StoreKeyspace(OpenStore owner, KeyspaceState state) {
    this.owner = owner;
    this.store = owner.core();
    this.state = state;
    this.id = state.id();
  }

  @Override
  StoreCore store() {
    return store;
  }

  @Override
  public ChangeFeed watch(KeyRange range) {
    requireReadable();
    StoreFeed.Filter filter = new StoreFeed.Filter(Set.of(name()), range);
    return StoreFeed.fromNow(store, last -> StoreFeed.open(owner, filter, null, last));
  }

  OpenStore owner() {
    return owner;
  }

  @Override
  KeyspaceState keyspace() {
    KeyspaceState known = state;
    if (known.isSucceeded()) {
      known = known.latest();
      state = known;
    }
    return known;
  }

  @Override
  long sequence() {
    return Engine.LATEST;
  }

  @Override
  Moments.Pin pin() {
    return store.moments().pin();
  }

  @Override
  void requireReadable() {
    store.requireReadable(keyspace());
  }

  @Override
  public String name() {
    return keyspace().name();
  }

  @Override
  public int id() {
    return id;
  }

  @Override
  public KeyspaceOptions options() {
    return keyspace().options();
  }

  @Override
  public void put(byte[] key, byte[] value) {
    put(key, value, store.options().durability());
  }

  @Override
  public void put(byte[] key, byte[] value, Durability durability) {
    Limits.checkKey(key);
    Limits.checkValue(value);
    try {
      tryWrite(key, value, durability);
    } catch (KeysHeld held) {
      store.pipeline().again(held, () -> tryWrite(key, value, durability));
    }
  }

  /** Puts a value, or deletes where that is null. */
  private void tryWrite(byte[] key, byte @Nullable [] value, Durability durability) {
    CommitPipeline pipeline = store.pipeline();
    long bytes = key.length + (value == null ? 0L : value.length);
    pipeline.awaitRoom(keyspace().engine(), bytes, value != null);
    WritePlan plan =
        BeforeLane.plan(store, keyspace(), key, value == null ? WritePlan.DELETE : value.length);
    long sequence;
    int lane = pipeline.lock(plan != null && !CommitPipeline.isSynced(durability));
    try {
      requireReadable();
      MutationWriter writer = pipeline.scratch(lane);
      if (value == null) {
        writer.delete(id, key);
      } else {
        writer.put(id, key, value);
      }
      sequence = pipeline.commit(lane, writer, durability, value == null, plan);
    } finally {
      pipeline.unlock(lane);
    }
    pipeline.awaitDurable(sequence, durability);
  }

  @Override
  public void delete(byte[] key) {
    delete(key, store.options().durability());
  }

  @Override
  public void delete(byte[] key, Durability durability) {
    Limits.checkKey(key);
    try {
      tryWrite(key, null, durability);
    } catch (KeysHeld held) {
      store.pipeline().again(held, () -> tryWrite(key, null, durability));
    }
  }

  /** Puts `value`, or deletes if it is null, if the current value passes. Returns that value. */
  private byte @Nullable [] writeIf(
      byte[] key, byte @Nullable [] value, Predicate<byte @Nullable []> condition) {
    if (value != null) {
      Limits.checkValue(value);
    }
    ReadModifyWrite.Decision decision =
        (current, writer) -> {
          if (!condition.test(valueOf(current))) {
            return;
          }
          if (value != null) {
            writer.put(id, key, value);
          } else if (current != null) {
            writer.delete(id, key);
          }
        };
    return valueOf(ReadModifyWrite.ofKey(this, key).run(value == null, decision));
  }

  private static byte @Nullable [] valueOf(@Nullable Entry entry) {
    return entry == null ? null : entry.value();
  }

  @Override
  public byte @Nullable [] remove(byte[] key) {
    return writeIf(key, null, _ -> true);
  }

  @Override
  public byte @Nullable [] getAndPut(byte[] key, byte[] value) {
    return writeIf(key, Objects.requireNonNull(value), _ -> true);
  }

  @Override
  public byte @Nullable [] putIfAbsent(byte[] key, byte[] value) {
    return writeIf(key, Objects.requireNonNull(value), Objects::isNull);
  }

  @Override
  public byte @Nullable [] replace(byte[] key, byte[] value) {
    return writeIf(key, Objects.requireNonNull(value), Objects::nonNull);
  }

  @Override
  public SwapResult compareAndSet(
      byte[] key, byte @Nullable [] expected, byte @Nullable [] updated) {
    byte @Nullable [] current = writeIf(key, updated, value -> Arrays.equals(value, expected));
    return Arrays.equals(current, expected)
        ? new SwapResult.Swapped(current, updated)
        : new SwapResult.Refused(current, updated);
  }

  @Override
  public byte @Nullable [] update(byte[] key, UnaryOperator<byte @Nullable []> function) {
    byte @Nullable [] current = get(key);
    while (true) {
      byte @Nullable [] updated = function.apply(current == null ? null : current.clone());
      switch (compareAndSet(key, current, updated)) {
        case SwapResult.Swapped swapped -> {
          return swapped.updated();
        }
        case SwapResult.Refused refused -> current = refused.current();
      }
    }
  }

  @Override
  public long increment(byte[] key, long delta) {
    Limits.checkKey(key);
    return count(key, current -> StoreCounter.sum(current, delta), false);
  }

  @Override
  public Counter counter(byte[] key) {
    return new StoreCounter(this, key);
  }

  /// Changes the counter at a key, which is within the limits.
  ///
  /// @param answersPrevious whether what it was is answered, rather than what it is now
  long count(byte[] key, StoreCounter.Change change, boolean answersPrevious) {
    long[] result = new long[1];
    ReadModifyWrite.Decision decision =
        (entry, writer) -> {
          long current = entry == null ? 0 : Counter.decode(entry.value());
          long updated = change.of(current);
          if (updated != current) {
            writer.put(id, key, Counter.encode(updated));
          }
          result[0] = answersPrevious ? current : updated;
        };
    ReadModifyWrite.ofKey(this, key).run(false, decision);
    return result[0];
  }

  @Override
  public @Nullable Entry popFirst(KeyRange range) {
    return pop(range, true);
  }

  @Override
  public @Nullable Entry popLast(KeyRange range) {
    return pop(range, false);
  }

  private @Nullable Entry pop(KeyRange range, boolean first) {
    requireOrder(first ? "popFirst" : "popLast");
    ReadModifyWrite.Decision decision =
        (entry, writer) -> {
          if (entry != null) {
            writer.delete(id, entry.key());
          }
        };
    return ReadModifyWrite.ofEnd(this, range, first).run(true, decision);
  }

  @Override
  public void deleteRange(KeyRange range) {
    if (!range.isAll()) {
      requireOrder("deleteRange of a range");
    }
    if (range.isEmpty()) {
      return;
    }
    owner.write(new WriteBatch().deleteRange(this, range));
  }

  @Override
  public BulkLoad bulkLoad() {
    store.pipeline().requireUsable();
    requireReadable();
    return new StoreBulkLoad(this);
  }

  @Override
  public void moveWhenOutgrown(
      KeyspaceOptions lsm, Supplier<List<KeyRange>> randomAccess, KeyRange longValues) {
    requireReadable();
    store.moves().request(keyspace(), lsm, randomAccess, longValues);
  }

  @Override
  public Optional<EngineMove> engineMove() {
    return store.moves().of(keyspace());
  }

  @Override
  public SortedRun newRun() {
    store.pipeline().requireUsable();
    requireReadable();
    return new StoreRun(this);
  }

  @Override
  public boolean isChangedSince(byte[] key, Snapshot snapshot) {
    Limits.checkKey(key);
    requireReadable();
    KeyspaceState now = keyspace();
    long seen =
        snapshot instanceof StoreSnapshot open ? open.sequence() : snapshot.sequenceNumber();
    KeyspaceState then = now.at(seen);
    if (!(snapshot instanceof StoreSnapshot own)
        || own.store() != store
        || (then != now && then != now.at(now.since() - 1))) {
      return Keyspace.super.isChangedSince(key, snapshot);
    }
    own.requireOpen();
    long revision;
    try {
      revision = now.engine().revision(key);
      // A switch has given the copied entries new numbers. The snapshot keeps the old engine open.
      if (then != now && revision >= 0 && revision < now.since()) {
        revision = then.engine().revision(key);
      }
    } catch (RuntimeException e) {
      requireReadable();
      if (now.isSucceeded()) {
        return isChangedSince(key, snapshot);
      }
      throw e;
    }
    own.requireOpen();
    if (now.isSucceeded()) {
      return isChangedSince(key, snapshot);
    }
    return revision >= 0 ? revision > seen : seen >= now.createdAt() && at(snapshot).contains(key);
  }

  @Override
  public KeyspaceView at(Snapshot snapshot) {
    if (snapshot instanceof StoredSnapshot stored && stored.store() == store) {
      return stored.view(this);
    }
    if (!(snapshot instanceof StoreSnapshot own) || own.store() != store) {
      throw new UsageException("the snapshot belongs to another store");
    }
    if (own.sequence() < keyspace().createdAt()) {
      throw new UsageException(
          "the keyspace '" + name() + "' was created after the snapshot; take a new one");
    }
    return new SnapshotView(this, own);
  }

  @Override
  public void limitWriteBuffer(ByteSize size) {
    requireReadable();
    keyspace().engine().limitWriteBuffer(Math.max(64 << 10, size.bytes()));
  }

  @Override
  public KeyspaceStats stats() {
    requireReadable();
    return keyspace().stats();
  }

  @Override
  public String toString() {
    return "keyspace " + id + " (" + options().engine() + ")";
  }

  /// As [dev.varve.kv.Store#compact(Keyspace, KeyRange, ProgressListener)].
  void compact(KeyRange range, ProgressListener listener) {
    CommitPipeline pipeline = store.pipeline();
    pipeline.requireUsable();
    store.disk().relieve();
    pipeline.lockLanes();
    try {
      keyspace().engine().prepareFlush();
    } finally {
      pipeline.unlockAll();
    }
    try {
      keyspace().engine().compact(range, listener);
    } catch (CancellationException e) {
      requireReadable();
      throw e;
    } catch (NoSpaceException e) {
      pipeline.requireUsable();
      throw new DiskFullException(
          "the disk is too full to compact keyspace '"
              + keyspace().name()
              + "', and nothing is lost; delete data or free disk space",
          e);
    } catch (IOException e) {
      pipeline.requireUsable();
      throw new StoreIoException(
          "the files of keyspace '" + keyspace().name() + "' cannot be compacted", e);
    }
  }
}
