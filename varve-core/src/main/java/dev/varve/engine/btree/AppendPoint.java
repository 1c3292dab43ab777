package dev.varve.engine.btree;

import dev.varve.base.Bytes;
import dev.varve.kv.MutationReader;
import org.jspecify.annotations.Nullable;

/// Remembers the leaf at whose end a commit is adding keys, so that the next needs no search.
///
/// @threads the writer
final class AppendPoint {
  /** Finding the leaf's bound pays only after this many appends in a row. */
  private static final int RUN_MIN = 4;

  private final Tree tree;

  private @Nullable LeafEntries entries;
  private byte @Nullable [] high;
  private long shape;
  private int run;

  AppendPoint(Tree tree) {
    this.tree = tree;
  }

  /// Notes a put that has added the last key of some entries, or with null any other put.
  void note(@Nullable LeafEntries appended, MutationReader put) {
    run = appended == null ? 0 : run + 1;
    entries = run < RUN_MIN ? null : appended;
    if (entries != null) {
      shape = tree.shape();
      Tree.Place place = new Tree.Place();
      tree.place(put.key(), place);
      high = place.high();
    }
  }

  /// Returns the entries if the put's key goes at their end and it fits, else null.

  @Nullable LeafEntries find(MutationReader put) {
    LeafEntries in = entries;
    byte[] key = put.array();
    int offset = put.keyOffset();
    int length = put.keyLength();
    return in != null
            && !in.isStale()
            && tree.hasShape(shape)
            && in.hasSlot()
            && in.isAfterAll(key, offset, length)
            && in.hasRoom(LeafRecord.bytes(false, length - in.prefix().length, put.valueLength()))
            && (high == null || Bytes.compare(key, offset, length, high, 0, high.length) < 0)
        ? in
        : null;
  }

  /// Returns whether the last few puts were appends.
  boolean isActive() {
    return entries != null;
  }

  /// Ends a commit.
  void forget() {
    entries = null;
    run = 0;
  }
}
