package dev.varve;

import dev.varve.fs.FileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.store.StoreOpener;
import dev.varve.store.state.StoreEnvironment;
import java.nio.file.Path;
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
  private @Nullable SharedResources resources;
  private boolean mustExist;
  private boolean readOnly;

  StoreBuilder(Path directory) {
    this.directory = Objects.requireNonNull(directory, "directory");
  }

  /// Sets the options, which the store saves. Without this call an existing store uses its saved
  /// options and a new one [StoreOptions#defaults].
  public StoreBuilder options(StoreOptions options) {
    this.options = Objects.requireNonNull(options, "options");
    return this;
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
  /// @throws dev.varve.kv.StoreIoException when an I/O error occurs
  /// @throws java.util.concurrent.CancellationException when the listener cancelled it
  public Store open() {
    StoreEnvironment environment = Varve.system(fileSystem);
    if (resources != null) {
      environment = environment.withPool(resources.pool());
    }
    if (readOnly) {
      environment = environment.readOnlyIn(directory);
    }
    boolean mayCreate = !mustExist && (options == null || options.createIfMissing());
    return StoreOpener.open(environment, directory, options, mayCreate, listener);
  }
}
