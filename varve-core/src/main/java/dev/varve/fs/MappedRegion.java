package dev.varve.fs;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// A memory-mapped file. Writes to [#segment] are immediately visible to other processes and
/// survive a process kill; they are durable once forced.
///
/// An access throws [InternalError] on an I/O error or if the file was truncated.
///
/// @threads safe; the caller coordinates overlapping writes
/// @lifetime the segment may be used until [#close]; later use throws [IllegalStateException]
public interface MappedRegion extends AutoCloseable {
  /// The file's bytes; read-only for [MapMode#READ_ONLY].
  MemorySegment segment();

  /// Makes the bytes from `from` inclusive to `to` exclusive durable.
  ///
  /// @throws IOException if that failed; the bytes' durability is then unknown
  void force(long from, long to) throws IOException;

  /// Like [#force] followed by [#close], but may be cheaper. Use it after the last write.
  ///
  /// @throws IOException if that failed; the bytes' durability is then unknown
  default void forceAndClose(long from, long to) throws IOException {
    force(from, to);
    close();
  }

  /// Ends the mapping, without forcing anything.
  @Override
  void close() throws IOException;
}
