package dev.varve.store;

import dev.varve.kv.Durability;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Limits;
import dev.varve.kv.MutationWriter;
import dev.varve.store.commit.BeforeLane;
import dev.varve.store.commit.CommitPipeline;
import dev.varve.store.commit.KeysHeld;
import dev.varve.txn.ReadGuards;
import org.jspecify.annotations.Nullable;

/// One atomic read and write of an entry, found by its key or at an end of a range.
///
/// An engine on disk is read before the lanes are taken, and the read is validated under them.
///
/// @threads one at a time
final class ReadModifyWrite {
  /** What a commit of unknown size counts for at the write throttle. */
  private static final long THROTTLED_BYTES = 128;

  /** A read that was overtaken this often is repeated under the lanes, so that it cannot starve. */
  private static final int UNLOCKED_READS = 3;

  /// Decides what to commit.
  interface Decision {
    /// Adds mutations, if any, given the current entry or null. Runs while all lanes are held.
    void decide(@Nullable Entry current, MutationWriter writer);
  }

  private final StoreKeyspace keyspace;
  private final CommitPipeline pipeline;
  private final Durability durability;

  /** Null if the entry is the first or last of `range`. */
  private final byte @Nullable [] key;

  private final KeyRange range;
  private final boolean first;
  private @Nullable Entry current;
  private long sequence;

  private ReadModifyWrite(
      StoreKeyspace keyspace, byte @Nullable [] key, KeyRange range, boolean first) {
    this.keyspace = keyspace;
    this.pipeline = keyspace.store().pipeline();
    this.durability = keyspace.store().options().durability();
    this.key = key;
    this.range = range;
    this.first = first;
  }

  static ReadModifyWrite ofKey(StoreKeyspace keyspace, byte[] key) {
    Limits.checkKey(key);
    return new ReadModifyWrite(keyspace, key, KeyRange.all(), true);
  }

  static ReadModifyWrite ofEnd(StoreKeyspace keyspace, KeyRange range, boolean first) {
    return new ReadModifyWrite(keyspace, null, range, first);
  }

  /// Commits what `decision` writes and returns the entry that it was given.
  @Nullable Entry run(boolean freesSpace, Decision decision) {
    try {
      commit(freesSpace, decision);
    } catch (KeysHeld held) {
      pipeline.again(held, () -> commit(freesSpace, decision));
    }
    pipeline.awaitDurable(sequence, durability);
    return current;
  }

  private void commit(boolean freesSpace, Decision decision) {
    pipeline.awaitRoom(keyspace.keyspace().engine(), THROTTLED_BYTES, !freesSpace);
    if (keyspace.options().engine().isResident() || !commitGuarded(freesSpace, decision)) {
      pipeline.lockAll();
      try {
        read();
        write(freesSpace, decision);
      } finally {
        pipeline.unlockAll();
      }
    }
  }

  private boolean commitGuarded(boolean freesSpace, Decision decision) {
    int id = keyspace.id();
    ReadGuards guards = pipeline.guards();
    try (ReadGuards.Guard guard = key == null ? guards.lockRange(id) : guards.lockKey(id, key)) {
      for (int attempt = 0; attempt < UNLOCKED_READS; attempt++) {
        guard.watch(id, key == null ? range : KeyRange.closed(key, key));
        read();
        byte[] written = current == null ? key : current.key();
        if (written != null) {
          BeforeLane.fetch(keyspace.store(), keyspace.keyspace(), written, 0, written.length);
        }
        pipeline.lockAll();
        try {
          if (guard.validate(readRange())) {
            keyspace.requireReadable();
            write(freesSpace, decision);
            return true;
          }
        } finally {
          pipeline.unlockAll();
        }
      }
    }
    return false;
  }

  private void read() {
    if (key == null) {
      current = first ? keyspace.first(range) : keyspace.last(range);
    } else {
      byte[] value = keyspace.get(key);
      current = value == null ? null : new Entry(key, value);
    }
  }

  /**
   * Writes beyond the entry that was found at an end, such as those of a producer, are harmless.
   */
  private KeyRange readRange() {
    if (key != null || current == null) {
      return range;
    }
    return first ? KeyRange.atMost(current.key()) : KeyRange.atLeast(current.key());
  }

  private void write(boolean freesSpace, Decision decision) {
    MutationWriter writer = pipeline.scratch(0);
    decision.decide(current, writer);
    if (writer.count() > 0) {
      sequence = pipeline.commit(0, writer, durability, freesSpace);
    }
  }
}
