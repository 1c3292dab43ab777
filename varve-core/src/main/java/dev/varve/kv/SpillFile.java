package dev.varve.kv;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;

/// A temporary, append-only file on the store's file system for data that does not fit in memory.
/// It is never synced and is not part of checkpoints, backups or exports. It is encrypted if its
/// store is.
///
/// @threads one at a time
/// @lifetime until [#close] or until the store closes
public interface SpillFile extends AutoCloseable {
  /// Returns the buffered stream that appends to the file. Closing it leaves the file open.
  OutputStream output();

  /// Returns a new buffered stream that reads from the start.
  default InputStream input() {
    return input(0);
  }

  /// Returns a new buffered stream that reads from `position`. It sees everything written to
  /// [#output], flushed or not. Several streams may be open, and none needs closing.
  InputStream input(long position);

  /// Returns the number of bytes written.
  long size();

  /// Maps the file into memory, read-only. Further writes are rejected. The segment may be read by
  /// any thread until the file closes.
  ///
  /// @throws IOException if an I/O error occurs, or the store is encrypted
  default MemorySegment map() throws IOException {
    throw new UnsupportedOperationException("map");
  }

  /// Deletes the file. A second call does nothing.
  @Override
  void close();
}
