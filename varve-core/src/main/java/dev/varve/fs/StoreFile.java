package dev.varve.fs;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;

/// An open file: positional reads and writes, appends, syncs and mappings.
///
/// @threads safe; reads run concurrently. Writes need one writer at a time.
/// @lifetime until [#close]; afterwards each call throws
///   [java.nio.channels.ClosedChannelException]. Mappings live on.
public interface StoreFile extends AutoCloseable {
  /// The name it was opened by.
  Path path();

  /// Its length in bytes.
  ///
  /// @throws IOException if an I/O error occurs
  long size() throws IOException;

  /// Reads from `position` until `target` is full or the file ends; returns how many bytes were
  /// read, 0 at or past the end.
  ///
  /// @throws IOException if an I/O error occurs
  int read(long position, MemorySegment target) throws IOException;

  /// Reads exactly the bytes that fill `target`.
  ///
  /// @throws EOFException if the file ends before; it names file and position
  /// @throws IOException if an I/O error occurs
  default void readFully(long position, MemorySegment target) throws IOException {
    int count = read(position, target);
    if (count < target.byteSize()) {
      throw new EOFException(
          path() + " ends at " + (position + count) + ", within a read that starts at " + position);
    }
  }

  /// Writes all of `source` at `position`, extending the file if needed. Mappings see the bytes
  /// immediately. If a sync follows, this is cheaper than writing to a mapping, which takes a page
  /// fault after each force.
  ///
  /// @throws NoSpaceException if the disk is full; part may be written
  /// @throws IOException if an I/O error occurs; part may be written
  void write(long position, MemorySegment source) throws IOException;

  /// Writes all of `source` at the end and returns the position where it begins.
  ///
  /// @throws NoSpaceException if the disk is full; part may be written
  /// @throws IOException if an I/O error occurs; part may be written
  default long append(MemorySegment source) throws IOException {
    long position = size();
    write(position, source);
    return position;
  }

  /// Grows the file to `size` bytes with real zeros, so that space is allotted and later writes
  /// inside need none. Does nothing for a file that is as long already. Not synced.
  ///
  /// @throws NoSpaceException if the disk is full; the file may have grown in part
  /// @throws IOException if an I/O error occurs
  void preallocate(long size) throws IOException;

  /// Truncates the file to `size` bytes. A mapped file must not be truncated.
  ///
  /// @throws IOException if an I/O error occurs
  void truncate(long size) throws IOException;

  /// Makes what was written durable.
  ///
  /// @throws IOException if that failed; the bytes' durability is then unknown, and a later sync
  ///   that succeeds says nothing of them
  void sync(SyncMode mode) throws IOException;

  /// Maps the whole file, at its present length, into memory. While a mapping is in use the file
  /// must not be cut or grown.
  ///
  /// @throws IOException if an I/O error occurs
  MappedRegion map(MapMode mode) throws IOException;

  /// Returns whether short reads are cheaper from a mapping, which does not keep the file from
  /// being renamed or deleted.
  default boolean suitsMappedReads() {
    return false;
  }

  @Override
  void close() throws IOException;
}
