package dev.varve.store.transfer;

import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The file system of a clone. It is in memory, where each shared file has an empty placeholder.
/// Paths must be absolute.
///
/// @threads safe
final class CloneFiles extends ForwardingFileSystem {
  private final Map<Path, CopyOnWriteFile> shared = new HashMap<>();

  CloneFiles() {
    super(MemoryFileSystem.withoutCrashes());
  }

  synchronized void share(Path path, CopyOnWriteFile file) throws IOException {
    create(path).close();
    shared.put(path, file);
  }

  @Override
  public synchronized StoreFile open(Path path, OpenMode mode) throws IOException {
    StoreFile file = shared.get(path);
    return file != null ? file : super.open(path, mode);
  }

  @Override
  public synchronized void rename(Path from, Path to) throws IOException {
    super.rename(from, to);
    set(to, shared.remove(from));
  }

  @Override
  public synchronized void link(Path existing, Path added) throws IOException {
    super.link(existing, added);
    set(added, shared.get(existing));
  }

  @Override
  public synchronized void delete(Path path) throws IOException {
    super.delete(path);
    shared.remove(path);
  }

  private void set(Path path, @Nullable CopyOnWriteFile file) {
    shared.compute(path, (_, _) -> file);
  }
}
