package dev.varve.engine;

import dev.varve.kv.ByteSlice;

/// An engine's cursor over one snapshot: a [dev.varve.kv.Cursor] without checks. Callers use
/// ordered operations only on ordered engines, and read key and value only when positioned.
///
/// @threads one at a time
/// @lifetime until [#close], and as long as its snapshot is pinned
public interface EngineCursor extends AutoCloseable {
  /// Moves to the first entry of the range; returns whether there is one.
  boolean seekToFirst();

  /// Moves to the last entry of the range; returns whether there is one.
  boolean seekToLast();

  /// Moves to the first entry of the range at `key` or after; returns whether there is one.
  boolean seek(byte[] key);

  /// Moves to the last entry of the range at `key` or before; returns whether there is one.
  boolean seekForPrevious(byte[] key);

  /// Moves on; returns whether there is an entry.
  boolean next();

  /// Moves back; returns whether there is an entry.
  boolean previous();

  /// A copy of the key.
  byte[] key();

  /// A copy of the value.
  byte[] value();

  /// Returns how many bytes the value has.
  long valueSize();

  /// Points `slice` at the key, which stays valid until the cursor moves, and returns it.
  default ByteSlice borrowKey(ByteSlice slice) {
    return slice.wrap(key());
  }

  /// Points `slice` at the value, which stays valid until the cursor moves, and returns it.
  default ByteSlice borrowValue(ByteSlice slice) {
    return slice.wrap(value());
  }

  /// Releases the cursor. A second call does nothing.
  @Override
  default void close() {}
}
