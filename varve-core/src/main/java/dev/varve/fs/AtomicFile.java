package dev.varve.fs;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/// Replaces a file atomically by writing a temporary file, syncing it and renaming it.
///
/// ```java
/// try (AtomicFile file = AtomicFile.begin(fs, path, path.resolveSibling("CATALOG.tmp"))) {
///   file.append(bytes);
///   file.commit();
/// }
/// ```
///
/// @threads one at a time
/// @lifetime until [#close], which without [#commit] leaves things as they were
public final class AtomicFile implements AutoCloseable {
  private final FileSystem fileSystem;
  private final Path path;
  private final Path temporary;
  private final StoreFile file;
  private boolean committed;

  private AtomicFile(FileSystem fileSystem, Path path, Path temporary, StoreFile file) {
    this.fileSystem = fileSystem;
    this.path = path;
    this.temporary = temporary;
    this.file = file;
  }

  /// Creates the file at `temporary`, removing any leftover of an earlier attempt.
  ///
  /// @throws IOException if it cannot be made
  public static AtomicFile begin(FileSystem fileSystem, Path path, Path temporary)
      throws IOException {
    if (fileSystem.exists(temporary)) {
      FilesInUse.delete(fileSystem, temporary);
    }
    return new AtomicFile(fileSystem, path, temporary, fileSystem.create(temporary));
  }

  /// Writes at the end.
  ///
  /// @throws IOException if an I/O error occurs
  public void append(byte[] bytes, int offset, int length) throws IOException {
    long _ = file.append(MemorySegment.ofArray(bytes).asSlice(offset, length));
  }

  /// Syncs the content, then durably renames the file.
  ///
  /// @throws NoSpaceException if the disk is full; the name stands for the old file
  /// @throws IOException if a step failed; the name then stands for the old file or the new one
  public void commit() throws IOException {
    file.sync(SyncMode.FULL);
    file.close();
    FilesInUse.rename(fileSystem, temporary, path);
    committed = true;
    Path parent = path.toAbsolutePath().getParent();
    if (parent != null) {
      syncDirectory(parent);
    }
  }

  /** Whether the new name survives a crash is unknown when this fails: that is no full disk. */
  private void syncDirectory(Path directory) throws IOException {
    try {
      fileSystem.syncDirectory(directory);
    } catch (NoSpaceException e) {
      FileSystemException unknown =
          new FileSystemException(
              path.toString(), null, "its directory cannot be synced: the disk is full");
      unknown.initCause(e);
      throw unknown;
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
    if (!committed && fileSystem.exists(temporary)) {
      FilesInUse.delete(fileSystem, temporary);
    }
  }
}
