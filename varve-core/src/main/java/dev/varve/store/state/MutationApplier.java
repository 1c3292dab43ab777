package dev.varve.store.state;

import dev.varve.engine.CommitMemory;
import dev.varve.engine.KeyBatch;
import dev.varve.engine.WritePlan;
import dev.varve.kv.MutationReader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies the mutations of commits to keyspaces.
///
/// @threads whoever has the turn
public final class MutationApplier {
  /** Applies the mutations that make and end keyspaces. */
  public interface CatalogChanges {
    /** Applies the mutation that `mutation` stands on. */
    void apply(long sequence, MutationReader mutation);
  }

  /** Shorter commits and runs of keys are not prefetched. */
  public static final int PREFETCH_AFTER = 4;

  /** How many mutations are applied without prefetching after it was of no use. */
  private static final int PREFETCH_PAUSE = 512;

  private final KeyBatch keys = new KeyBatch();
  private final KeyspaceTable keyspaces;
  private final CatalogChanges catalogChanges;
  private final List<KeyspaceState> touched = new ArrayList<>();

  public MutationApplier(KeyspaceTable keyspaces, CatalogChanges catalogChanges) {
    this.keyspaces = keyspaces;
    this.catalogChanges = catalogChanges;
  }

  /// Applies a whole commit.
  ///
  /// @param plan of its only mutation, or null
  /// @throws IllegalStateException when it is not what a store commits
  public void apply(long sequence, MutationReader mutations, @Nullable WritePlan plan) {
    int untilPrefetch = PREFETCH_AFTER;
    KeyspaceState keyspace = null;
    while (mutations.next()) {
      switch (mutations.kind()) {
        case CREATE_KEYSPACE, DROP_KEYSPACE -> {
          catalogChanges.apply(sequence, mutations);
          keyspace = null;
        }
        case PUT, DELETE, DELETE_RANGE, INGEST -> {
          if (keyspace == null || keyspace.id() != mutations.keyspace()) {
            keyspace = keyspaces.find(mutations.keyspace());
          }
          if (keyspace == null) {
            throw new IllegalStateException("there is no keyspace " + mutations.keyspace());
          }
          apply(sequence, keyspace, mutations, plan);
          if (--untilPrefetch == 0) {
            untilPrefetch = prefetch(keyspace, mutations);
          }
        }
      }
    }
    if (mutations.problem() != null) {
      throw new IllegalStateException(mutations.problem());
    }
    finish(sequence);
  }

  /// Prefetches for the following mutations, and returns after how many to call it again.
  public int prefetch(KeyspaceState keyspace, MutationReader mutations) {
    int count = keys.gather(mutations);
    boolean useful = count >= PREFETCH_AFTER && keyspace.engine().prefetch(keys);
    keys.clear();
    return useful ? count : PREFETCH_PAUSE;
  }

  /// Applies one mutation of a commit to its keyspace.
  public void apply(long sequence, KeyspaceState keyspace, MutationReader mutation) {
    apply(sequence, keyspace, mutation, null);
  }

  private void apply(
      long sequence, KeyspaceState keyspace, MutationReader mutation, @Nullable WritePlan plan) {
    if (keyspace.apply(sequence, mutation, plan)) {
      touched.add(keyspace);
    }
  }

  /// Whether the engines find room for each of these mutations in memory that they hold already.
  public boolean hasRoom(MutationReader mutations) {
    while (mutations.next()) {
      KeyspaceState keyspace = keyspaces.find(mutations.keyspace());
      if (keyspace != null
          && mutations.kind() == MutationReader.Kind.PUT
          && !keyspace.engine().hasRoom((long) mutations.keyLength() + mutations.valueLength())) {
        return false;
      }
    }
    return true;
  }

  /// Returns the size of the puts to in-memory engines.
  public long residentBytes(MutationReader mutations) {
    long bytes = 0;
    while (mutations.next()) {
      KeyspaceState keyspace = keyspaces.find(mutations.keyspace());
      if (keyspace != null
          && mutations.kind() == MutationReader.Kind.PUT
          && keyspace.options().engine().isResident()) {
        bytes += (long) mutations.keyLength() + mutations.valueLength();
      }
    }
    return bytes;
  }

  /// Whether [#prepare] may have something to do.
  public boolean prepares() {
    return keyspaces.prepares();
  }

  /// Has the engines bring into memory what applying these mutations needs.
  ///
  /// @throws dev.varve.kv.VarveException when that cannot be read, or is too much
  public void prepare(MutationReader mutations, @Nullable WritePlan plan, long storeBytes) {
    // Not made for a put that has its plan, which most have.
    CommitMemory memory = null;
    while (mutations.next()) {
      KeyspaceState keyspace = keyspaces.find(mutations.keyspace());
      if (keyspace != null && keyspace.prepares() && !keyspace.isPreparedBy(plan)) {
        memory = memory == null ? new CommitMemory(storeBytes) : memory;
        keyspace.prepare(mutations, memory);
      }
    }
  }

  /// Has every engine give back what it can. Whoever calls has all lanes.
  public void reclaim() {
    for (KeyspaceState keyspace : keyspaces.all()) {
      keyspace.reclaim();
    }
  }

  /// Ends a commit.
  public void finish(long sequence) {
    for (int i = 0; i < touched.size(); i++) {
      touched.get(i).finish(sequence);
    }
    touched.clear();
  }
}
