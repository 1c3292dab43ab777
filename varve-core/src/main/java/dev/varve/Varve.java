package dev.varve;

import dev.varve.engine.EngineRegistry;
import dev.varve.engine.btree.BtreeEngine;
import dev.varve.engine.lsm.LsmEngine;
import dev.varve.engine.memory.MemoryEngine;
import dev.varve.export.EncryptedExport;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.BackupReport;
import dev.varve.kv.Backups;
import dev.varve.kv.EngineKind;
import dev.varve.kv.ExportReport;
import dev.varve.kv.FileInspection;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.SalvageReport;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreOptions;
import dev.varve.store.StoreOpener;
import dev.varve.store.inspect.FileInspector;
import dev.varve.store.salvage.Salvager;
import dev.varve.store.state.StoreEnvironment;
import dev.varve.store.transfer.BackupLibrary;
import dev.varve.store.transfer.ExportCheck;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Opens stores.
///
/// ```java
/// try (Store store = Varve.open(Path.of("data"))) {
///   Keyspace users = store.keyspace("users");
///   users.put(key, value);
/// }
/// ```
///
/// @threads safe
public final class Varve {
  /** The one place that names concrete engines. */
  private static final EngineRegistry ENGINES =
      new EngineRegistry(
          Map.of(
              EngineKind.ARRAY, MemoryEngine::of,
              EngineKind.RBTREE, MemoryEngine::of,
              EngineKind.HASH, MemoryEngine::of,
              EngineKind.BTREE, BtreeEngine::of,
              EngineKind.LSM, LsmEngine::of));

  private Varve() {}

  /// Returns a builder for opening the store in `directory`. The `open` methods are shortcuts for
  /// it.
  public static StoreBuilder builder(Path directory) {
    return new StoreBuilder(directory);
  }

  /// Opens the store in a directory, or creates one if the directory is empty or missing. Uses the
  /// options stored by the last open, or else [StoreOptions#defaults].
  ///
  /// @throws dev.varve.kv.StoreLockedException if this or another process has it open
  /// @throws dev.varve.kv.CorruptionException if its files are corrupt; nothing is changed
  /// @throws dev.varve.kv.FormatException if the directory is not a store or has an unknown format;
  ///   nothing is changed
  /// @throws dev.varve.kv.StoreIoException if an I/O error occurs
  public static Store open(Path directory) {
    return StoreOpener.open(system(OsFileSystem.INSTANCE), directory, null, ProgressListener.NONE);
  }

  /// Like [#open(Path)], with options that are stored for later opens.
  public static Store open(Path directory, StoreOptions options) {
    return open(directory, options, ProgressListener.NONE);
  }

  /// Like [#open(Path, StoreOptions)], reporting recovery progress.
  ///
  /// @throws java.util.concurrent.CancellationException if the listener cancels it
  public static Store open(Path directory, StoreOptions options, ProgressListener listener) {
    return open(OsFileSystem.INSTANCE, directory, options, listener);
  }

  /// Like [#open(Path, StoreOptions, ProgressListener)], on another file system, such as one that
  /// simulates crashes or injects faults.
  public static Store open(
      FileSystem fileSystem, Path directory, StoreOptions options, ProgressListener listener) {
    return StoreOpener.open(system(fileSystem), directory, options, listener);
  }

  /// Opens an existing store with its stored options and reports recovery progress.
  ///
  /// @throws dev.varve.kv.FormatException if there is no store; nothing is created
  /// @throws java.util.concurrent.CancellationException if the listener cancels it
  public static Store openExisting(Path directory, ProgressListener listener) {
    return StoreOpener.openExisting(system(OsFileSystem.INSTANCE), directory, listener);
  }

  /// Creates an in-memory store, whose data is discarded on close.
  public static Store inMemory() {
    return inMemory(StoreOptions.defaults());
  }

  /// Like [#inMemory()], with these options. Durability levels have no effect.
  public static Store inMemory(StoreOptions options) {
    StoreEnvironment environment =
        StoreEnvironment.system(MemoryFileSystem.withoutCrashes(), ENGINES, true);
    return StoreOpener.open(environment, Path.of("memory"), options, ProgressListener.NONE);
  }

  /// Copies the readable data of a corrupt store into a new store in an empty or missing directory.
  /// The source is not modified. The report lists what was lost.
  ///
  /// @throws dev.varve.kv.StoreLockedException if the corrupt store is open
  /// @throws dev.varve.kv.FormatException if `from` holds no store files
  /// @throws dev.varve.kv.UsageException if `to` is not empty
  /// @throws java.util.concurrent.CancellationException if the listener cancels it
  public static SalvageReport salvage(Path from, Path to, ProgressListener listener) {
    return salvage(from, to, null, listener);
  }

  /// Like [#salvage(Path, Path, ProgressListener)]. With `keys`, both stores are encrypted.
  public static SalvageReport salvage(
      Path from, Path to, @Nullable KeyProvider keys, ProgressListener listener) {
    return Salvager.salvage(system(OsFileSystem.INSTANCE).withKeys(keys), from, to, listener);
  }

  /// Returns a handle for listing, restoring, checking and pruning the backups that [Store#backup]
  /// wrote to a directory. Performs no I/O.
  public static Backups backups(Path directory) {
    return backups(OsFileSystem.INSTANCE, directory);
  }

  /// Like [#backups(Path)], on another file system.
  public static Backups backups(FileSystem fileSystem, Path directory) {
    return backups(fileSystem, directory, null);
  }

  /// Like [#backups(FileSystem, Path)], for backups that may be encrypted. Only a restore to a
  /// commit between two backups needs `keys`; any restore checks them if they are given.
  public static Backups backups(FileSystem fileSystem, Path directory, @Nullable KeyProvider keys) {
    return new BackupLibrary(system(fileSystem).withKeys(keys), directory);
  }

  /// Restores a backup in `from` to an empty or missing directory; see [Backups#restore].
  public static BackupReport restore(
      Path from, Path to, RestorePoint point, ProgressListener listener) {
    return backups(from).restore(point, to, listener);
  }

  /// Reads and validates a whole export from [Store#exportTo], without a store.
  ///
  /// @param source is not closed
  /// @param name the source's name in error messages
  /// @throws dev.varve.kv.CorruptionException if it is corrupt, truncated or not an export; gives
  ///   the offset
  /// @throws dev.varve.kv.FormatException if it was written by a newer version
  /// @throws dev.varve.kv.StoreIoException if an I/O error occurs
  /// @throws java.util.concurrent.CancellationException if the listener cancels it
  public static ExportReport checkExport(InputStream source, Path name, ProgressListener listener) {
    return ExportCheck.check(source, name, null, listener);
  }

  /// Returns a stream of the plain export in `source`, which may be encrypted or not. Use it to
  /// check an encrypted export, or to import it into a store with another key or none.
  ///
  /// @throws dev.varve.kv.EncryptionKeyException if it is encrypted and `keys` lacks its key
  /// @throws dev.varve.kv.StoreIoException if an I/O error occurs
  public static InputStream decryptExport(
      InputStream source, Path name, @Nullable KeyProvider keys) {
    try {
      return EncryptedExport.decrypting(source, name, keys);
    } catch (IOException e) {
      throw new StoreIoException("the export " + name + " cannot be read", e);
    }
  }

  /// Describes the kind, contents and problems of one file without opening its store.
  ///
  /// @param itemsMax the maximum number of parts to list
  /// @throws dev.varve.kv.FormatException if it is not a store file or has a newer format
  /// @throws dev.varve.kv.CorruptionException if its header is corrupt
  public static FileInspection inspect(Path file, int itemsMax) {
    return inspect(file, null, itemsMax);
  }

  /// Like [#inspect(Path, int)], for a file that may be encrypted.
  ///
  /// @throws dev.varve.kv.EncryptionKeyException if it is encrypted and `keys` lacks its key
  public static FileInspection inspect(Path file, @Nullable KeyProvider keys, int itemsMax) {
    return FileInspector.inspect(OsFileSystem.INSTANCE, file, keys, itemsMax);
  }

  static StoreEnvironment system(FileSystem fileSystem) {
    return StoreEnvironment.system(fileSystem, ENGINES, false);
  }
}
