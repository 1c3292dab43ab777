package dev.varve.engine;

import dev.varve.kv.MutationReader;

/// The keys of consecutive puts and deletes of one keyspace, for [Engine#prefetch].
///
/// @threads one at a time
/// @lifetime the keys are valid until the next [#gather] or [#clear]
public final class KeyBatch {
  /// The most keys in a batch.
  public static final int KEYS_MAX = 32;

  private static final byte[] NONE = {};

  private final MutationReader reader = new MutationReader();
  private final int[] offsets = new int[KEYS_MAX];
  private final int[] lengths = new int[KEYS_MAX];
  private int count;

  /// Creates an empty batch.
  public KeyBatch() {}

  /// Collects the keys that follow the current mutation of `mutations`, without moving it. Returns
  /// their number.
  public int gather(MutationReader mutations) {
    reader.resetAfter(mutations);
    count = 0;
    while (count < KEYS_MAX
        && reader.next()
        && reader.keyspace() == mutations.keyspace()
        && (reader.kind() == MutationReader.Kind.PUT
            || reader.kind() == MutationReader.Kind.DELETE)) {
      offsets[count] = reader.keyOffset();
      lengths[count++] = reader.keyLength();
    }
    return count;
  }

  /// Drops the reference to the commit's bytes.
  public void clear() {
    reader.reset(NONE, 0, 0);
    count = 0;
  }

  /// Returns the number of keys.
  public int count() {
    return count;
  }

  /// Returns the array that holds the keys.
  public byte[] array() {
    return reader.array();
  }

  /// Returns where a key begins in [#array].
  public int offset(int index) {
    return offsets[index];
  }

  /// Returns the length of a key.
  public int length(int index) {
    return lengths[index];
  }
}
