package dev.varve.backup;

import dev.varve.fs.DirectoryLock;
import dev.varve.fs.PendingFile;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// The files of one backup directory, on a disk or in object storage.
interface BackupMedium {
  /// An open file.
  interface Source extends Closeable {
    /// Fills the start of `target`, and returns less than `length` only at the end of the file.
    int read(long position, byte[] target, int length) throws IOException;
  }

  /// Returns whether the medium itself checks what is written, so that it need not be read back.
  boolean checksWrites();

  /// Creates the directory if it is missing.
  void createDirectory() throws IOException;

  /// Keeps other users from reading the backups, where that is up to Varve.
  default void makePrivate() throws IOException {}

  DirectoryLock lock() throws IOException;

  List<String> list() throws IOException;

  boolean exists(String name) throws IOException;

  /// Returns the length of a file that was not appended to.
  long size(String name) throws IOException;

  /// Returns whether an existing file can be read without being restored from an archive class.
  default boolean isReadable(String name) throws IOException {
    return true;
  }

  /// Returns the files that are known to be in an archive class.
  default Set<String> archived() throws IOException {
    return Set.of();
  }

  Source open(String name) throws IOException;

  byte[] read(String name, int bytesMax) throws IOException;

  /// Creates a file, whose name is durable after [#sync].
  PendingFile create(String name, long bytesMax) throws IOException;

  /// Writes a growing file from an offset on. The offset 0 replaces any file of that name.
  PendingFile append(String name, long offset) throws IOException;

  /// Creates or replaces a file atomically and durably.
  void publish(String name, byte[] bytes) throws IOException;

  /// Deletes files, and returns their size.
  long delete(List<String> names) throws IOException;

  /// Deletes files that no manifest names. They may remain if the medium forbids that.
  default void discard(List<String> names) throws IOException {
    var _ = delete(names);
  }

  /// Makes the names durable.
  void sync() throws IOException;
}
