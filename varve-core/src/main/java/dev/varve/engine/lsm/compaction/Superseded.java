package dev.varve.engine.lsm.compaction;

import java.io.IOException;

/// The entries that a job may drop because of writes that are not among its inputs.
///
/// @threads one at a time
public interface Superseded extends AutoCloseable {
  /// No entry.
  Superseded NOTHING = (_, _, _, _) -> false;

  /// Returns whether no reader can see this revision of a key, now or after a crash.
  ///
  /// @throws IOException if an I/O error occurs
  boolean includes(byte[] array, int offset, int length, long sequence) throws IOException;

  @Override
  default void close() throws IOException {}
}
