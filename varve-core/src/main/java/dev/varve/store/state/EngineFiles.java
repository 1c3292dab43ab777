package dev.varve.store.state;

import dev.varve.fs.FileSystem;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.StoreFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/// An engine's view of the file system, in which the store's directory lists only that engine's
/// files. Listing the real directory once per keyspace would take quadratic time.
///
/// @threads safe
public final class EngineFiles extends ForwardingFileSystem {
  private final Path directory;
  private final Set<String> names = ConcurrentHashMap.newKeySet();

  /// @param found the engine's files when the store was opened
  public EngineFiles(FileSystem below, Path directory, List<String> found) {
    super(below);
    this.directory = directory;
    names.addAll(found);
  }

  private static String name(Path path) {
    return String.valueOf(path.getFileName());
  }

  @Override
  public StoreFile create(Path path) throws IOException {
    names.add(name(path));
    return super.create(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    names.add(name(to));
    super.rename(from, to);
    names.remove(name(from));
  }

  @Override
  public void link(Path existing, Path added) throws IOException {
    names.add(name(added));
    super.link(existing, added);
  }

  @Override
  public void delete(Path path) throws IOException {
    super.delete(path);
    names.remove(name(path));
  }

  @Override
  public List<String> list(Path listed) throws IOException {
    if (!listed.equals(directory)) {
      return super.list(listed);
    }
    List<String> present = new ArrayList<>();
    for (String name : new TreeSet<>(names)) {
      // Its creation may have failed, or the store may have deleted it.
      if (exists(directory.resolve(name))) {
        present.add(name);
      }
    }
    return present;
  }
}
