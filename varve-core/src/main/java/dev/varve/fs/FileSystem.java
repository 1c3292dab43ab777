package dev.varve.fs;

import dev.varve.kv.DirectoryPlace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Files and directories, with what a crash may do to them spelled out.
///
/// **What is atomic**
/// - [#rename], [#link], [#delete] and [#create] of one name happen wholly or not at all, for other
///   threads as for a crash. A rename replaces what stood at its target.
/// - A write to a file is not: a crash may leave any part of what was not synced, block by block,
///   in any order.
///
/// **What a sync makes durable**
/// - [StoreFile#sync] and [MappedRegion#force]: the bytes of that file, and with [SyncMode#FULL]
///   its length. Never a directory entry.
/// - [#syncDirectory]: the names in that directory: what was created, renamed, linked and deleted
///   there before.
/// - Until then each directory entry may or may not survive a crash, each on its own.
///
/// **Which exception when**
/// - [java.nio.file.NoSuchFileException]: open, rename, link, delete or list of what is not there.
/// - [java.nio.file.FileAlreadyExistsException]: create or link over what is there.
/// - [NoSpaceException]: the device or a quota is full; what was asked for is not done.
/// - a [refusal][FilesInUse#isRefusal]: on Windows, rename or delete of a file that is open or
///   mapped; nothing has changed.
/// - [LockHeldException]: the lock is already held.
/// - any other [IOException]: the device or the operating system rejected; after a failed write or
///   sync nothing may be assumed of the bytes concerned, and trying again proves nothing.
///
/// **Interrupts.** No call is cut short by [Thread#interrupt] and none closes a file because of it;
/// the thread's interrupt status is kept.
///
/// @threads safe
public interface FileSystem {
  /// Creates an empty file and opens it for reading and writing.
  ///
  /// @throws java.nio.file.FileAlreadyExistsException if the name is taken
  /// @throws java.nio.file.NoSuchFileException if the directory is missing
  /// @throws NoSpaceException if the disk is full
  /// @throws IOException if an I/O error occurs
  StoreFile create(Path path) throws IOException;

  /// Opens an existing file.
  ///
  /// @throws java.nio.file.NoSuchFileException if it is missing
  /// @throws IOException if an I/O error occurs, or the path is a directory
  StoreFile open(Path path, OpenMode mode) throws IOException;

  /// Renames a file, replacing any file at the target.
  ///
  /// @throws java.nio.file.NoSuchFileException if `from` is missing
  /// @throws IOException if an I/O error occurs
  void rename(Path from, Path to) throws IOException;

  /// Creates a hard link.
  ///
  /// @throws java.nio.file.NoSuchFileException if `existing` is missing
  /// @throws java.nio.file.FileAlreadyExistsException if `added` is taken
  /// @throws IOException if an I/O error occurs or cannot link
  void link(Path existing, Path added) throws IOException;

  /// Removes a name. Except on Windows, the file may be open, and its handles keep working.
  ///
  /// @throws java.nio.file.NoSuchFileException if it is missing
  /// @throws IOException if an I/O error occurs
  void delete(Path path) throws IOException;

  /// The names in a directory, sorted, without `.` and `..`.
  ///
  /// @throws java.nio.file.NoSuchFileException if it is missing
  /// @throws java.nio.file.NotDirectoryException if it is a file
  /// @throws IOException if an I/O error occurs
  List<String> list(Path directory) throws IOException;

  /// Returns whether a file or directory of this name exists.
  ///
  /// @throws IOException if an I/O error occurs
  boolean exists(Path path) throws IOException;

  /// Returns whether this name is a directory.
  ///
  /// @throws IOException if an I/O error occurs
  boolean isDirectory(Path path) throws IOException;

  /// Creates a directory and the parents it lacks, all durable when the call returns.
  ///
  /// @throws java.nio.file.FileAlreadyExistsException if a file is in the way
  /// @throws IOException if an I/O error occurs
  void createDirectories(Path directory) throws IOException;

  /// Makes the names in a directory durable.
  ///
  /// @throws IOException if that failed; the names' durability is then unknown
  void syncDirectory(Path directory) throws IOException;

  /// Locks the file `path`, creating it if missing. The lock excludes other processes and other
  /// holders in this JVM, and is released when the process ends.
  ///
  /// @throws LockHeldException if it is held; names the holder if known
  /// @throws IOException if an I/O error occurs
  DirectoryLock lock(Path path) throws IOException;

  /// Takes the lock of `path` for reading: it excludes [#lock], but not other readers. It writes
  /// nothing, so it may exclude nobody if the file is missing. The default takes [#lock] instead.
  ///
  /// @throws LockHeldException if a writer holds it
  /// @throws IOException if an I/O error occurs
  default DirectoryLock lockShared(Path path) throws IOException {
    return lock(path);
  }

  /// The bytes that may still be written to the device of this directory.
  ///
  /// @throws IOException if an I/O error occurs
  long usableSpace(Path directory) throws IOException;

  /// Returns the size of the volume of this directory, or [Long#MAX_VALUE] if it is unknown.
  default long totalSpace(Path directory) {
    return Long.MAX_VALUE;
  }

  /// Returns the length of a file.
  ///
  /// @throws java.nio.file.NoSuchFileException if it is missing
  /// @throws IOException if an I/O error occurs
  default long size(Path path) throws IOException {
    try (StoreFile file = open(path, OpenMode.READ)) {
      return file.size();
    }
  }

  /// Returns whether overwriting a preallocated file in this directory may need free space, as on a
  /// copy-on-write file system. A store then rejects writes before the device is completely full.
  ///
  /// @throws IOException when the operating system cannot tell
  default boolean overwritesNeedSpace(Path directory) throws IOException {
    return false;
  }

  /// Keeps other users from reading an existing directory, as far as this process may. The default
  /// does nothing.
  ///
  /// @throws IOException if an I/O error occurs
  default void makePrivate(Path directory) throws IOException {}

  /// Returns where a directory is.
  ///
  /// @throws IOException if an I/O error occurs
  default DirectoryPlace placeOf(Path directory) throws IOException {
    return DirectoryPlace.named(directory.toAbsolutePath().normalize().toString());
  }
}
