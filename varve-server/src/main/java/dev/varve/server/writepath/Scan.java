package dev.varve.server.writepath;

import dev.varve.kv.ByteSlice;

/// An ordered scan of a [Table], positioned before its first entry.
///
/// The table may be written during the scan. Whether the scan sees writes ahead of its position is
/// unspecified.
///
/// @lifetime must be closed before the command returns
public interface Scan extends AutoCloseable {
  /// Moves to the next entry and returns whether there is one.
  boolean next();

  /// Returns the current key.
  byte[] key();

  /// Returns the current value.
  byte[] value();

  /// Returns the current key without copying it, valid until the scan moves.
  default ByteSlice borrowKey() {
    return new ByteSlice().wrap(key());
  }

  /// Returns the current value without copying it, valid until the scan moves.
  default ByteSlice borrowValue() {
    return new ByteSlice().wrap(value());
  }

  @Override
  void close();
}
