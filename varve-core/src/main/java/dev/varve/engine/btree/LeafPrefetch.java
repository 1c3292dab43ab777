package dev.varve.engine.btree;

import dev.varve.base.Prefetch;
import dev.varve.engine.KeyBatch;
import dev.varve.kv.MutationReader;
import org.jspecify.annotations.Nullable;

/// Finds the leaves of a batch's next keys and brings them into the processor's cache. Each step is
/// done for all keys before the next one, so their cache misses overlap.
///
/// @threads the writer
/// @lifetime the leaves found are valid until [#clear]
final class LeafPrefetch {
  private static final @Nullable LeafEntries[] NONE = {};

  private final Tree tree;
  private final int[] keyOffsets = new int[KeyBatch.KEYS_MAX];
  private @Nullable LeafEntries[] leaves = NONE;
  private int next;

  LeafPrefetch(Tree tree) {
    this.tree = tree;
  }

  /// Finds and prefetches the leaves of the keys.
  void run(KeyBatch keys) {
    // New arrays, because references stored in old ones would cost a write barrier each.
    @Nullable LeafEntries[] found = new LeafEntries[keys.count()];
    long[] @Nullable [] words = new long[found.length][];
    for (int i = 0; i < found.length; i++) {
      keyOffsets[i] = keys.offset(i);
      Inner above = tree.above(keys.array(), keys.offset(i), keys.length(i));
      if (above != null) {
        int index = above.childFor(keys.array(), keys.offset(i), keys.length(i));
        found[i] = above.notedEntries(index);
        words[i] = above.notedWords(index);
      }
    }
    Prefetch.words(words);
    touch(found);
    leaves = found;
    next = 0;
  }

  private static void touch(@Nullable LeafEntries[] found) {
    long sum = 0;
    for (LeafEntries entries : found) {
      sum += entries == null ? 0 : entries.capacity();
    }
    Prefetch.keep(sum);
    for (LeafEntries entries : found) {
      if (entries != null) {
        entries.prefetchEnd();
      }
    }
  }

  /// Returns the current entries of a mutation's leaf if they were prefetched, else null. Mutations
  /// must be passed in order.
  @Nullable LeafEntries take(MutationReader mutation) {
    if (next >= leaves.length || keyOffsets[next] != mutation.keyOffset()) {
      return null;
    }
    LeafEntries entries = leaves[next++];
    return entries == null || entries.isStale() ? null : entries;
  }

  /// Forgets the leaves. Must be called at the end of a commit, and when a leaf's range shrinks
  /// although its entries stay current.
  void clear() {
    if (leaves != NONE) {
      leaves = NONE;
    }
  }
}
