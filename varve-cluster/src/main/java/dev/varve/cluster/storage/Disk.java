package dev.varve.cluster.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.SharedResources;
import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.fs.Clutter;
import dev.varve.fs.FileSystem;
import dev.varve.fs.FilesInUse;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.VerifyReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Opens the stores of a node, which share one memory budget and one set of threads.
///
/// @param keys null if the node is not encrypted
public record Disk(
    FileSystem fileSystem,
    SharedResources resources,
    StoreOptions options,
    @Nullable KeyProvider keys) {
  /// File operations that may fail.
  @FunctionalInterface
  public interface Work {
    void run() throws IOException;
  }

  public static Disk of(FileSystem fileSystem, StoreOptions options) {
    return of(fileSystem, options, null);
  }

  public static Disk of(FileSystem fileSystem, StoreOptions options, @Nullable KeyProvider keys) {
    return new Disk(fileSystem, SharedResources.of(options.memory(), 2), options, keys);
  }

  public StoreBuilder store(Path directory) {
    StoreBuilder builder = Varve.builder(directory).fileSystem(fileSystem).resources(resources);
    return keys == null ? builder : builder.key(keys);
  }

  /// Runs `work`, and reports its failure as a [StoreIoException].
  public static void access(Path path, Work work) {
    try {
      work.run();
    } catch (IOException e) {
      throw new StoreIoException("cannot access " + path, e);
    }
  }

  /// Renames a file or directory within its parent, atomically and durably.
  public static void rename(Path from, Path to) {
    access(
        from,
        () -> {
          FilesInUse.await(() -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
          OsFileSystem.INSTANCE.syncDirectory(requireNonNull(to.toAbsolutePath().getParent()));
        });
  }

  /// Returns the entries of a directory without its [Clutter]; none if it is not a directory.
  public static List<Path> list(Path directory) {
    return listAll(directory).stream().filter(entry -> !Clutter.matches(entry)).toList();
  }

  private static List<Path> listAll(Path directory) {
    try (Stream<Path> entries =
        Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
      return entries.sorted().toList();
    } catch (IOException e) {
      throw new StoreIoException("cannot list " + directory, e);
    }
  }

  /// Deletes a file or a directory tree, if it exists.
  public static void delete(Path path) {
    if (!Files.isSymbolicLink(path)) {
      listAll(path).forEach(Disk::delete);
    }
    access(path, () -> FilesInUse.await(() -> Files.deleteIfExists(path)));
  }

  static void verify(Store store, Path directory) {
    VerifyReport report = store.verify();
    if (!report.isSound()) {
      throw new CorruptionException(directory, 0, "valid files", report.problems().getFirst());
    }
  }

  static byte[] bytes(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  static long number(byte @Nullable [] bytes, long absent) {
    return bytes == null ? absent : ByteBuffer.wrap(bytes).getLong();
  }
}
