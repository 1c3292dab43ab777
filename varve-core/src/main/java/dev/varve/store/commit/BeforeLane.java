package dev.varve.store.commit;

import dev.varve.engine.Engine;
import dev.varve.engine.WritePlan;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.VarveException;
import dev.varve.store.state.KeyspaceState;
import org.jspecify.annotations.Nullable;

/// What a writer has engines do before he takes a lane, so that no other writer waits for it.
///
/// @threads stateless
public final class BeforeLane {
  /** Of a longer commit the first leaves might be evicted again before the last ones are read. */
  private static final int FETCHED_MAX = 256;

  /// A large budget allows more, up to a quarter of it in leaves.
  private static final int BUDGET_PER_FETCH = 64 << 10;

  private BeforeLane() {}

  /// As [Engine#plan].
  public static @Nullable WritePlan plan(
      StoreCore store, KeyspaceState keyspace, byte[] key, int valueLength) {
    try {
      return keyspace.engine().plan(key, valueLength);
    } catch (VarveException e) {
      rethrowIfInUse(store, keyspace, e);
      return null;
    }
  }

  /// As [Engine#fetch].
  public static void fetch(
      StoreCore store, KeyspaceState keyspace, byte[] key, int offset, int length) {
    try {
      keyspace.engine().fetch(key, offset, length);
    } catch (VarveException e) {
      rethrowIfInUse(store, keyspace, e);
    }
  }

  /// Like [Engine#fetchRange].
  private static void fetchRange(StoreCore store, KeyspaceState keyspace, KeyRange range) {
    try {
      keyspace.engine().fetchRange(range);
    } catch (VarveException e) {
      rethrowIfInUse(store, keyspace, e);
    }
  }

  /// As [Engine#fetch], for the first mutations of a commit and all its range deletes.
  public static void fetch(StoreCore store, MutationWriter writer) {
    if (!store.keyspaceTable().prepares()) {
      return;
    }
    MutationReader m =
        new MutationReader().reset(writer.array(), MutationWriter.HEADROOM_BYTES, writer.end());
    long most = Math.max(FETCHED_MAX, store.budget().bytesMax() / BUDGET_PER_FETCH);
    for (int i = 0; m.next(); i++) {
      if (i >= most && m.kind() != MutationReader.Kind.DELETE_RANGE) {
        continue;
      }
      KeyspaceState keyspace = store.keyspaceTable().find(m.keyspace());
      if (keyspace != null
          && (m.kind() == MutationReader.Kind.PUT || m.kind() == MutationReader.Kind.DELETE)) {
        fetch(store, keyspace, m.array(), m.keyOffset(), m.keyLength());
      } else if (keyspace != null && m.kind() == MutationReader.Kind.DELETE_RANGE) {
        fetchRange(store, keyspace, m.range());
      }
    }
  }

  /** Without a lane an engine may be closed at any time: the commit finds out what became of it. */
  private static void rethrowIfInUse(StoreCore store, KeyspaceState keyspace, VarveException e) {
    store.pipeline().requireUsable();
    if (!keyspace.isSucceeded() && !keyspace.isDropped()) {
      throw e;
    }
  }
}
