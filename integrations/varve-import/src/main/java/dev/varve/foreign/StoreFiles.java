package dev.varve.foreign;

import dev.varve.kv.StoreLockedException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// What is looked at before a product is asked to open its store.
final class StoreFiles {
  private StoreFiles() {}

  /// Whether a directory has a file whose name matches a pattern.
  static boolean has(Path directory, String pattern) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, pattern)) {
      return files.iterator().hasNext();
    }
  }

  /// Rejects a file that this process has open, without opening it: closing any descriptor of a
  /// file releases all POSIX locks that the process holds on it.
  static void requireNotOpenHere(Path store, Path file) throws IOException {
    Path descriptors = Path.of("/dev/fd");
    if (!Files.isDirectory(descriptors)) {
      return;
    }
    try (DirectoryStream<Path> open = Files.newDirectoryStream(descriptors)) {
      for (Path descriptor : open) {
        if (refersTo(descriptor, file)) {
          throw new StoreLockedException(
              store,
              ProcessHandle.current().pid(),
              null,
              new IOException(file + " is open in this process"));
        }
      }
    }
  }

  private static boolean refersTo(Path descriptor, Path file) {
    try {
      return Files.isSameFile(descriptor, file);
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }

  /// Looks at the lock that a product takes on a file to write, for those that do not look
  /// themselves when they only read.
  ///
  /// @throws StoreLockedException when somebody has the lock
  static void requireFree(Path store, Path file) throws IOException {
    if (!Files.exists(file)) {
      return;
    }
    requireNotOpenHere(store, file);
    // A shared lock conflicts with a writer's and needs no write permission.
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
      if (lock == null) {
        throw new StoreLockedException(store, -1, null, new IOException(file + " is locked"));
      }
    } catch (OverlappingFileLockException e) {
      throw new StoreLockedException(store, ProcessHandle.current().pid(), null, e);
    }
  }
}
