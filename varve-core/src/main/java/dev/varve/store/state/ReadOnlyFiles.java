package dev.varve.store.state;

import dev.varve.fs.FileSystem;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;

/// The file system of a read-only store. It rejects every change to the files in the store's
/// directory, whichever part attempts one. Backups and checkpoints can still write elsewhere.
///
/// @threads as the file system below
final class ReadOnlyFiles extends ForwardingFileSystem {
  private final Path directory;

  ReadOnlyFiles(FileSystem below, Path directory) {
    super(below);
    this.directory = directory.toAbsolutePath().normalize();
  }

  private Path outside(Path path) throws IOException {
    if (directory.equals(path.toAbsolutePath().normalize().getParent())) {
      throw new AccessDeniedException(path.toString(), null, "the store is open read-only");
    }
    return path;
  }

  @Override
  public StoreFile create(Path path) throws IOException {
    return super.create(outside(path));
  }

  @Override
  public StoreFile open(Path path, OpenMode mode) throws IOException {
    return super.open(mode == OpenMode.READ ? path : outside(path), mode);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    super.rename(outside(from), outside(to));
  }

  @Override
  public void link(Path existing, Path added) throws IOException {
    super.link(existing, outside(added));
  }

  @Override
  public void delete(Path path) throws IOException {
    super.delete(outside(path));
  }
}
