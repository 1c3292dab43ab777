package dev.varve.store.state;

import dev.varve.format.Envelope;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.FileSystem;
import dev.varve.fs.FilesInUse;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.kv.CorruptionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The files of an encrypted copy that is to replace the store in the same directory. Until then
/// their names end in `.encrypting`. As a file system, this class shows only those files, without
/// the suffix, and takes no locks: the caller holds the directory's.
///
/// Renaming the copy's catalog commits the replacement. Before it, [#settle] deletes the copy;
/// after it, [#settle] deletes the old files and renames the rest.
///
/// @threads as the file system below
public final class StagedFiles extends ForwardingFileSystem {
  static final String SUFFIX = ".encrypting";

  public StagedFiles(FileSystem below) {
    super(below);
  }

  /// Returns the staged files among these names, without their suffix.
  public static List<String> among(List<String> names) {
    return names.stream()
        .filter(name -> name.endsWith(SUFFIX))
        .map(name -> name.substring(0, name.length() - SUFFIX.length()))
        .filter(name -> !(StoreFileName.parse(name) instanceof StoreFileName.Foreign))
        .toList();
  }

  static Path staged(Path path) {
    return path.resolveSibling(path.getFileName() + SUFFIX);
  }

  /// Replaces the store with the copy, whose files are durable.
  ///
  /// @throws IOException if an I/O error occurs; [#settle] then yields one store or the other
  public static void commit(FileSystem fs, Path directory) throws IOException {
    fs.syncDirectory(directory);
    Path catalog = directory.resolve(StoreFileName.CATALOG);
    FilesInUse.rename(fs, staged(catalog), catalog);
    settle(fs, directory);
  }

  /// Returns whether staged files belong to the store that the catalog describes.
  ///
  /// @throws CorruptionException if the catalog's envelope is corrupt
  /// @throws IOException if an I/O error occurs
  public static boolean isCommitted(FileSystem fs, Path directory) throws IOException {
    Path catalog = directory.resolve(StoreFileName.CATALOG);
    StoreId store = Envelope.read(catalog, Envelope.head(fs, catalog)).store();
    for (String name : among(fs.list(directory))) {
      if (belongsTo(fs, staged(directory.resolve(name)), store)) {
        return true;
      }
    }
    return false;
  }

  static boolean belongsTo(FileSystem fs, Path path, StoreId store) throws IOException {
    byte[] head = Envelope.head(fs, path);
    return head.length == Envelope.SIZE
        && Envelope.isSound(head)
        && Envelope.read(path, head).store().equals(store);
  }

  /// Completes a committed replacement, or discards an uncommitted one. It can be interrupted and
  /// repeated at any point.
  ///
  /// @throws IOException if an I/O error occurs
  public static void settle(FileSystem fs, Path directory) throws IOException {
    // A killed process may have left a rename that is visible but not yet durable.
    fs.syncDirectory(directory);
    boolean committed = isCommitted(fs, directory);
    Path key = directory.resolve(StoreFileName.DATA_KEY);
    // The data key is renamed first, so old files exist only while it is staged.
    if (committed && fs.exists(staged(key))) {
      deleteOldFiles(fs, directory);
      fs.syncDirectory(directory);
      FilesInUse.rename(fs, staged(key), key);
      fs.syncDirectory(directory);
    }
    for (String name : among(fs.list(directory))) {
      Path path = directory.resolve(name);
      if (committed) {
        FilesInUse.rename(fs, staged(path), path);
      } else {
        FilesInUse.delete(fs, staged(path));
      }
    }
    fs.syncDirectory(directory);
  }

  private static void deleteOldFiles(FileSystem fs, Path directory) throws IOException {
    for (String name : fs.list(directory)) {
      switch (StoreFileName.parse(name)) {
        case StoreFileName.Lock _, StoreFileName.Catalog _, StoreFileName.Foreign _ -> {}
        default -> FilesInUse.delete(fs, directory.resolve(name));
      }
    }
  }

  @Override
  public StoreFile create(Path path) throws IOException {
    return super.create(staged(path));
  }

  @Override
  public StoreFile open(Path path, OpenMode mode) throws IOException {
    return super.open(staged(path), mode);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    super.rename(staged(from), staged(to));
  }

  @Override
  public void link(Path existing, Path added) throws IOException {
    super.link(staged(existing), staged(added));
  }

  @Override
  public void delete(Path path) throws IOException {
    super.delete(staged(path));
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return among(super.list(directory)).stream().sorted().toList();
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return super.isDirectory(path) || super.exists(staged(path));
  }

  @Override
  public DirectoryLock lock(Path path) {
    return () -> {};
  }

  @Override
  public DirectoryLock lockShared(Path path) {
    return () -> {};
  }
}
