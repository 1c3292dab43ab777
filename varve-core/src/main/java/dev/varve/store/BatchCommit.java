package dev.varve.store;

import dev.varve.kv.Durability;
import dev.varve.kv.Keyspace;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import dev.varve.store.commit.BeforeLane;
import dev.varve.store.commit.CommitPipeline;
import dev.varve.store.commit.KeysHeld;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.LayerName;
import java.util.List;
import java.util.Objects;

/// Validates a caller's batch and commits it.
///
/// @threads stateless
final class BatchCommit {
  private BatchCommit() {}

  /// Makes the batch visible without waiting for a sync.
  ///
  /// @return its sequence number, or 0 if it is empty
  static long commit(StoreCore store, WriteBatch batch, Durability durability) {
    try {
      return tryCommit(store, batch, durability);
    } catch (KeysHeld held) {
      return Objects.requireNonNull(
          store.pipeline().<Long>again(held, () -> tryCommit(store, batch, durability)));
    }
  }

  private static long tryCommit(StoreCore store, WriteBatch batch, Durability durability) {
    MutationWriter encoded = MutationWriter.of(batch);
    CommitPipeline pipeline = store.pipeline();
    for (Keyspace keyspace : batch.keyspaces()) {
      pipeline.awaitRoom(
          own(store, keyspace).keyspace().engine(),
          batch.byteSize(),
          !batch.freesSpace(),
          batch.defersThrottling());
    }
    if (mayRead(store, batch)) {
      BeforeLane.fetch(store, encoded);
    }
    if (!batch.runs().isEmpty()) {
      return adopt(store, batch, encoded, durability);
    }
    int lane = pipeline.lock();
    try {
      requireOpen(store, batch);
      boolean onlyDeletes = validate(store, batch, pipeline.reader(lane, encoded));
      // The encoding decides, not the batch's flag: a caller may have written to it directly.
      boolean freesSpace = batch.isOnlyDeletes() ? onlyDeletes : batch.freesSpace();
      return batch.isEmpty() ? 0 : pipeline.commit(lane, encoded, durability, freesSpace);
    } finally {
      pipeline.unlock(lane);
    }
  }

  /// See [dev.varve.kv.Store#throttle].
  static void throttle(StoreCore store, WriteBatch batch) {
    List<Keyspace> keyspaces = batch.keyspaces();
    for (int i = 0; i < keyspaces.size(); i++) {
      if (keyspaces.get(i) instanceof StoreKeyspace own) {
        store.pipeline().throttle(own.keyspace().engine(), batch.byteSize());
      }
    }
  }

  /// Returns whether applying a batch may need data that is not in memory.
  static boolean mayRead(StoreCore store, WriteBatch batch) {
    List<Keyspace> keyspaces = batch.keyspaces();
    for (int i = 0; i < keyspaces.size(); i++) {
      if (own(store, keyspaces.get(i)).keyspace().engine().fetches()) {
        return true;
      }
    }
    return false;
  }

  private static long adopt(
      StoreCore store, WriteBatch batch, MutationWriter encoded, Durability durability) {
    Adoption adoption = new Adoption(store, batch.runs(), encoded);
    store.pipeline().lockAll();
    try {
      requireOpen(store, batch);
      boolean _ = validate(store, batch, store.pipeline().reader(0, encoded));
      return adoption.commit(durability, batch.freesSpace());
    } finally {
      store.pipeline().unlockAll();
    }
  }

  static void checkRuns(StoreCore store, WriteBatch batch) {
    Adoption adoption = new Adoption(store, batch.runs(), MutationWriter.of(batch));
    store.pipeline().lockAll();
    try {
      requireOpen(store, batch);
      adoption.checkWithMargin();
    } finally {
      store.pipeline().unlockAll();
    }
  }

  private static void requireOpen(StoreCore store, WriteBatch batch) {
    store.pipeline().requireUsable();
    for (Keyspace keyspace : batch.keyspaces()) {
      own(store, keyspace).requireReadable();
    }
  }

  private static StoreKeyspace own(StoreCore store, Keyspace keyspace) {
    if (keyspace instanceof StoreKeyspace own && own.store() == store) {
      return own;
    }
    store.pipeline().requireUsable();
    throw new UsageException("the batch names a keyspace of another store");
  }

  /**
   * Rejects mutations that recovery could not replay, and returns whether all are deletes. The
   * caller holds a lane, so no keyspace can be dropped before the commit.
   */
  private static boolean validate(StoreCore store, WriteBatch batch, MutationReader reader) {
    boolean onlyDeletes = true;
    KeyspaceState keyspace = null;
    while (reader.next()) {
      switch (reader.kind()) {
        case PUT -> onlyDeletes = false;
        case DELETE -> {}
        case DELETE_RANGE -> {
          if (reader.range().isEmpty()) {
            throw invalid("it deletes an empty range");
          }
        }
        case CREATE_KEYSPACE, DROP_KEYSPACE, INGEST ->
            throw invalid("it contains " + reader.kind());
      }
      if (keyspace == null || keyspace.id() != reader.keyspace()) {
        keyspace = store.keyspaceTable().find(reader.keyspace());
        if (keyspace == null || !mayWrite(batch, keyspace)) {
          throw invalid("keyspace " + reader.keyspace() + " does not exist");
        }
      }
    }
    if (reader.problem() != null) {
      throw invalid(reader.problem());
    }
    return onlyDeletes;
  }

  /**
   * An internal keyspace can be written only through a handle, which salvage has and users lack.
   */
  private static boolean mayWrite(WriteBatch batch, KeyspaceState keyspace) {
    return LayerName.holdsData(keyspace.name())
        || batch.keyspaces().stream().anyMatch(each -> each.id() == keyspace.id());
  }

  private static UsageException invalid(String problem) {
    return new UsageException(
        "invalid batch, nothing was written: " + problem + ". Do not modify its encoding");
  }
}
