package dev.varve.server.writepath;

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

  /// Returns at least the first `count` bytes of the current value, or all of a shorter one.
  default byte[] valueStart(int count) {
    return value();
  }

  @Override
  void close();
}
