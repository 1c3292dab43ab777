package dev.varve.format;

import dev.varve.fs.Clutter;
import dev.varve.fs.FileSystem;
import dev.varve.fs.FilesInUse;
import dev.varve.fs.StoreFile;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A directory, empty or missing before, in which a store comes to be.
///
/// @threads one at a time
public final class NewDirectory {
  private final FileSystem fs;
  private final Path path;
  private final String what;

  /** What is to go should the store not come to be. */
  private final List<String> added = new ArrayList<>();

  /// @param what is made in it: `a checkpoint`
  public NewDirectory(FileSystem fs, Path path, String what) {
    this.fs = fs;
    this.path = path.toAbsolutePath().normalize();
    this.what = what;
  }

  public Path path() {
    return path;
  }

  /// Makes it, durably, unless it is there.
  ///
  /// @throws UsageException when it is not empty
  /// @throws IOException when the device refuses
  public void begin() throws IOException {
    if (fs.exists(path) && !fs.isDirectory(path)) {
      throw new UsageException(path + " is a file; " + what + " needs an empty directory");
    }
    List<String> names = new ArrayList<>(fs.exists(path) ? fs.list(path) : List.of());
    names.removeIf(Clutter::matches);
    if (!names.isEmpty()) {
      throw new UsageException(
          path
              + " is not empty, it has '"
              + names.getFirst()
              + "'; "
              + what
              + " needs an empty directory. Files without a CATALOG may be left from an interrupted"
              + " attempt: remove them, or choose another directory");
    }
    fs.createDirectories(path);
    fs.makePrivate(path);
  }

  /// Makes a file in it.
  ///
  /// @throws IOException when the device refuses
  public StoreFile create(String name) throws IOException {
    StoreFile file = fs.create(path.resolve(name));
    added.add(name);
    return file;
  }

  /// Notes a file that was made in it.
  public void add(String name) {
    added.add(name);
  }

  /// Makes the names in it durable.
  ///
  /// @throws IOException when that failed
  public void sync() throws IOException {
    fs.syncDirectory(path);
  }

  /// Removes what was made, the last first, which is what makes a store of the others; what cannot
  /// be removed is told with `failure`.
  public void undo(Throwable failure) {
    for (String name : added.reversed()) {
      try {
        FilesInUse.delete(fs, path.resolve(name));
      } catch (NoSuchFileException _) {
        // It had not come to be.
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
