package dev.varve;

import dev.varve.fs.FileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.store.StoreEncryption;
import dev.varve.store.StoreOpener;
import dev.varve.store.state.StoreEnvironment;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Collects the settings for opening a store. [Varve#builder] creates one; every setting is
/// optional.
///
/// @threads one at a time
public final class StoreBuilder {
  private final Path directory;
  private FileSystem fileSystem = OsFileSystem.INSTANCE;
  private ProgressListener listener = ProgressListener.NONE;
  private @Nullable StoreOptions options;
  private final Map<String, String> changes = new LinkedHashMap<>();
  private @Nullable SharedResources resources;
  private @Nullable KeyProvider keys;
  private boolean mustExist;
  private boolean readOnly;

  StoreBuilder(Path directory) {
    this.directory = Objects.requireNonNull(directory, "directory");
  }

  /// Sets all options, which the store saves. Without this call an existing store uses its saved
  /// options and a new one [StoreOptions#defaults].
  public StoreBuilder options(StoreOptions options) {
    this.options = Objects.requireNonNull(options, "options");
    return this;
  }

  /// Sets one option from its text, and leaves the others as the store has saved them.
  ///
  /// @throws UsageException for an unknown name or a value out of range
  public StoreBuilder option(String name, String value) {
    StoreOptions _ = StoreOptions.defaults().with(name, value);
    changes.put(name, value);
    return this;
  }

  private StoreOptions chosen(StoreOptions saved) {
    StoreOptions chosen = options == null ? saved : options;
    for (Map.Entry<String, String> change : changes.entrySet()) {
      chosen = chosen.with(change.getKey(), change.getValue());
    }
    return chosen;
  }

  /// Sets the file system. The default is the operating system's.
  public StoreBuilder fileSystem(FileSystem fileSystem) {
    this.fileSystem = Objects.requireNonNull(fileSystem, "fileSystem");
    return this;
  }

  /// Shares memory, block cache and threads with other stores. The shared budget replaces
  /// [StoreOptions#memory].
  public StoreBuilder resources(SharedResources resources) {
    this.resources = Objects.requireNonNull(resources, "resources");
    return this;
  }

  /// Sets the master key or its provider. A new store is then encrypted, and an existing one must
  /// be encrypted with a key of this provider.
  public StoreBuilder key(KeyProvider keys) {
    this.keys = Objects.requireNonNull(keys, "keys");
    return this;
  }

  /// Reports the progress of recovery. The listener cancels the open by returning false.
  public StoreBuilder progress(ProgressListener listener) {
    this.listener = Objects.requireNonNull(listener, "listener");
    return this;
  }

  /// Makes [#open] throw [dev.varve.kv.FormatException] instead of creating a missing store.
  public StoreBuilder mustExist() {
    this.mustExist = true;
    return this;
  }

  /// Opens an existing store without changing any of its files, even after a crash. Several readers
  /// may have it open at once, but not together with a writer. Writes throw
  /// [dev.varve.kv.UsageException].
  public StoreBuilder readOnly() {
    this.readOnly = true;
    return mustExist();
  }

  /// Opens the store, and creates it if the directory is empty or missing.
  ///
  /// @throws dev.varve.kv.StoreLockedException when it is already open, in any process
  /// @throws dev.varve.kv.CorruptionException when its files are corrupt
  /// @throws dev.varve.kv.FormatException when the directory is no store, or needs a newer Varve
  /// @throws dev.varve.kv.EncryptionKeyException when the key is missing, wrong or not needed
  /// @throws dev.varve.kv.StoreIoException when an I/O error occurs
  /// @throws java.util.concurrent.CancellationException when the listener cancelled it
  public Store open() {
    StoreEnvironment environment = environment();
    if (readOnly) {
      environment = environment.readOnlyIn(directory);
    }
    boolean mayCreate = !mustExist && chosen(StoreOptions.defaults()).createIfMissing();
    return StoreOpener.open(environment, directory, this::chosen, mayCreate, listener);
  }

  /// Encrypts an existing, closed store with the [#key]. It writes and verifies an encrypted copy
  /// in the same directory, which then replaces the store atomically. After a failure or crash the
  /// store is either unchanged or fully encrypted. The change feed's history is not kept.
  ///
  /// @return false if the store was already encrypted with this key
  /// @throws UsageException if no key was set, or the builder is read-only
  /// @throws dev.varve.kv.VarveException as [#open] does
  public boolean encrypt() {
    return encryption().run(false);
  }

  /// As [#encrypt], but also rewrites an encrypted store, under a new data key.
  public void reencrypt() {
    boolean _ = encryption().run(true);
  }

  /// As [Store#rotateKey()], for a closed store or a checkpoint, without opening it. The provider
  /// must have the old key too.
  ///
  /// @return false if the store already had the current key; it may then be open
  /// @throws dev.varve.kv.VarveException as [#open] does
  public boolean rotateKey() {
    return encryption().rotate();
  }

  private StoreEncryption encryption() {
    if (keys == null || readOnly) {
      throw new UsageException("this needs a key, and a builder that is not read-only");
    }
    return new StoreEncryption(environment(), directory, listener);
  }

  private StoreEnvironment environment() {
    StoreEnvironment environment = Varve.system(fileSystem).withKeys(keys);
    return resources == null ? environment : environment.withPool(resources.pool());
  }
}
