package dev.varve.store;

import dev.varve.crypto.StoreCipher;
import dev.varve.engine.Engine;
import dev.varve.events.Recording;
import dev.varve.events.RecoveryEvent;
import dev.varve.format.DataKeyFile;
import dev.varve.format.FilesNumber;
import dev.varve.format.HistoryFile;
import dev.varve.format.StoreFileName;
import dev.varve.fs.Clutter;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.FileSystem;
import dev.varve.fs.FilesInUse;
import dev.varve.fs.LockHeldException;
import dev.varve.fs.LockHolder;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.FormatException;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RecoveryReport;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreLockedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.log.Log;
import dev.varve.log.LogHistory;
import dev.varve.log.LogOptions;
import dev.varve.log.RecoveredLog;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.DataKeys;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.StagedFiles;
import dev.varve.store.state.StoreEnvironment;
import dev.varve.store.state.StoreHistory;
import dev.varve.store.state.StoredOptions;
import dev.varve.store.state.Strays;
import dev.varve.store.state.ThrottledListener;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.ReadOnlyFileSystemException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Opens a store: makes it, or brings it back from its files.
///
/// Recovery writes nothing unless the log does not fit in memory ([ReplayMemory]). What a crash
/// left behind is removed after the first commit.
///
/// @threads one call at a time for one directory; the lock file sees to that
public final class StoreOpener {
  private final StoreEnvironment environment;
  private final FileSystem fs;
  private final Path directory;
  private final ProgressListener listener;
  private final long begun;
  private final DataKeys keys;

  /**
   * Whether the directory had a data key, or files of an interrupted encryption, before locking.
   */
  private boolean hasDataKey;

  private boolean hasStagedFiles;

  private StoreOpener(StoreEnvironment environment, Path directory, ProgressListener listener) {
    this.environment = environment;
    this.fs = environment.fileSystem();
    this.directory = directory.toAbsolutePath().normalize();
    this.listener = new ThrottledListener(listener, environment.clock());
    this.begun = environment.clock().nanos();
    this.keys = new DataKeys(environment, this.directory);
  }

  /// Opens the store in a directory.
  ///
  /// @param options how it is to work, or null for what the store keeps, or else the defaults
  /// @throws VarveException as [dev.varve.Varve#open] says
  public static Store open(
      StoreEnvironment environment,
      Path directory,
      @Nullable StoreOptions options,
      ProgressListener listener) {
    return open(
        environment,
        directory,
        saved -> options == null ? saved : options,
        options == null || options.createIfMissing(),
        listener);
  }

  /// Opens the store that there is in a directory, as it was when it was last opened with options.
  ///
  /// @throws VarveException as [dev.varve.Varve#openExisting] says
  public static Store openExisting(
      StoreEnvironment environment, Path directory, ProgressListener listener) {
    return open(environment, directory, UnaryOperator.identity(), false, listener);
  }

  /// Opens the store in a directory, and creates a missing one if `mayCreate`.
  ///
  /// @param options returns the options to use, given the saved ones or else the defaults
  public static Store open(
      StoreEnvironment environment,
      Path directory,
      UnaryOperator<StoreOptions> options,
      boolean mayCreate,
      ProgressListener listener) {
    StoreOpener opener = new StoreOpener(environment, directory, listener);
    try {
      OpenStore store = opener.open(options, mayCreate);
      if (store.core().replayGate().isOpen()) {
        opener.keepReplayed(store);
      }
      store.resumeExpiry();
      return store;
    } catch (IOException | ReadOnlyFileSystemException e) {
      throw translated(opener.directory, e);
    }
  }

  /// An error of the operating system as users are told of it.
  public static VarveException translated(Path directory, Exception e) {
    if (e instanceof LockHeldException held) {
      @Nullable LockHolder holder = held.holder().orElse(null);
      return new StoreLockedException(
          directory,
          holder == null ? -1 : holder.processId(),
          holder == null ? null : holder.since(),
          held);
    }
    IOException io = e instanceof IOException i ? i : new IOException(e);
    boolean readOnly =
        e instanceof AccessDeniedException
            || e instanceof ReadOnlyFileSystemException
            || String.valueOf(e.getMessage()).contains("Read-only file system");
    return new StoreIoException(
        readOnly
            ? "the store in "
                + directory
                + " cannot be opened because its directory is read-only; a store needs to write:"
                + " change the permissions, or use StoreBuilder.readOnly"
            : "the store in " + directory + " cannot be opened",
        io);
  }

  /** Names the files that replay wrote in the catalog, so that the next open need not repeat it. */
  private void keepReplayed(OpenStore store) {
    try {
      store.flush(listener);
    } catch (DiskFullException full) {
      // The log still holds everything, and the caller may have opened the store to delete data.
      return;
    } catch (Throwable failure) {
      try (store) {
        throw failure;
      }
    }
  }

  private OpenStore open(UnaryOperator<StoreOptions> options, boolean mayCreate)
      throws IOException {
    boolean create = prepare(mayCreate);
    checkKey(create);
    Path lockFile = directory.resolve(StoreFileName.LOCK);
    DirectoryLock lock = environment.readOnly() ? fs.lockShared(lockFile) : fs.lock(lockFile);
    @Nullable StoreCore core = null;
    try {
      Catalog catalog = create ? createCatalog(options) : readCatalog();
      if (!environment.readOnly()) {
        fs.makePrivate(directory);
      }
      StoreOptions effective = options.apply(StoreOptions.parse(catalog.options()).fittingHeap());
      core = new StoreCore(environment, directory, effective, catalog.store(), lock);
      RecoveryEvent event = Recording.isOn() ? new RecoveryEvent() : null;
      if (event != null) {
        event.begin();
      }
      RecoveryReport report = recover(core, catalog, create);
      if (event != null && !create && event.shouldCommit()) {
        record(event, report);
      }
      return new OpenStore(core, report);
    } catch (Throwable failure) {
      if (core != null) {
        core.abandon(failure);
      } else {
        closeLock(lock, failure);
      }
      throw failure;
    }
  }

  private void record(RecoveryEvent event, RecoveryReport report) {
    event.directory = directory.toString();
    event.clean = report.clean();
    event.lastSequence = report.lastSequence();
    event.segments = report.segments();
    event.bytes = report.logBytes();
    event.commits = report.commits();
    event.tailBytesDropped = report.tailBytesDropped();
    event.commit();
  }

  private static void closeLock(DirectoryLock lock, Throwable failure) {
    try {
      lock.close();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  /** Looks at the directory, makes it when missing; answers whether a store is to be made in it. */
  private boolean prepare(boolean mayCreate) throws IOException {
    if (!fs.exists(directory)) {
      if (!mayCreate) {
        throw new FormatException(
            directory,
            "there is no store in "
                + directory
                + ": there is no such directory. Check the path,"
                + " or open it with createIfMissing");
      }
      checkKey(true);
      fs.createDirectories(directory);
      return true;
    }
    if (!fs.isDirectory(directory)) {
      throw new FormatException(
          directory, directory + " is a file; a store is a directory. Give the directory's path");
    }
    @Nullable String foreign = null;
    @Nullable String own = null;
    List<String> names = fs.list(directory);
    hasDataKey = names.contains(StoreFileName.DATA_KEY);
    hasStagedFiles = !StagedFiles.among(names).isEmpty();
    for (String name : names) {
      switch (StoreFileName.parse(name)) {
        case StoreFileName.Catalog _ -> {
          return false;
        }
        case StoreFileName.Segment _ -> own = name;
        case StoreFileName.Snapshot _,
            StoreFileName.Sstable _,
            StoreFileName.Blob _,
            StoreFileName.Manifest _,
            StoreFileName.Heap _,
            StoreFileName.HeapMap _ ->
            own = name;
        case StoreFileName.Lock _, StoreFileName.Temporary _ -> {}
        case StoreFileName.DataKey _ ->
            // A valid one is left from a crash before the first catalog.
            foreign = DataKeyFile.anyCopy(fs, directory.resolve(name)) == null ? name : foreign;
        case StoreFileName.Foreign _ -> foreign = Clutter.matches(name) ? foreign : name;
      }
    }
    if (own != null) {
      // The catalog is made before any other file: where there is one of these, there was one.
      throw new CorruptionException(
          directory.resolve(StoreFileName.CATALOG),
          0,
          "the catalog of the store that " + own + " belongs to",
          "no file");
    }
    if (foreign != null) {
      throw new FormatException(
          directory,
          directory
              + " is not a store: it has no "
              + StoreFileName.CATALOG
              + " but has other files, including '"
              + foreign
              + "'. Nothing was changed; give a store's directory, or an empty one");
    }
    if (!mayCreate) {
      throw new FormatException(
          directory,
          "there is no store in "
              + directory
              + ": it is empty. Check the path, or open it with"
              + " createIfMissing");
    }
    return true;
  }

  private Catalog createCatalog(UnaryOperator<StoreOptions> options) throws IOException {
    if (fs.exists(directory.resolve(StoreFileName.CATALOG))) {
      // Somebody made the store while this one waited for the lock.
      return readCatalog();
    }
    if (hasDataKey && fs.exists(directory.resolve(StoreFileName.DATA_KEY))) {
      FilesInUse.delete(fs, directory.resolve(StoreFileName.DATA_KEY));
      fs.syncDirectory(directory);
    }
    Catalog catalog =
        new Catalog(
            keys.create(),
            1,
            environment.clock().wallMillis(),
            0,
            0,
            1,
            0,
            LogHistory.Kept.ALL,
            StoredOptions.text(options.apply(StoreOptions.defaults())),
            List.of(),
            List.of(),
            List.of());
    catalog.write(fs, directory);
    return catalog;
  }

  private boolean involvesKeys() {
    return environment.keys() != null || hasDataKey || hasStagedFiles;
  }

  /** Rejects a wrong or missing key before anything is written, even the lock file. */
  private void checkKey(boolean create) throws IOException {
    try {
      if (create) {
        var _ = keys.masterKey();
      } else if (involvesKeys()) {
        var _ = keys.unlock();
      }
    } catch (CorruptionException | NoSuchFileException _) {
      // The holder of the lock may be replacing files. This is checked again under the lock.
    }
  }

  private Catalog readCatalog() throws IOException {
    StoreCipher cipher = involvesKeys() ? keys.unlock() : StoreCipher.NONE;
    if (hasStagedFiles && !environment.readOnly()) {
      StagedFiles.settle(fs, directory);
    } else if (hasStagedFiles && StagedFiles.isCommitted(fs, directory)) {
      throw new UsageException(
          "the encryption of the store in "
              + directory
              + " was interrupted in its last step, which a read-only open cannot finish. Run varve"
              + " encrypt again, or open it for writing once");
    }
    return Catalog.read(fs, directory.resolve(StoreFileName.CATALOG), cipher);
  }

  private RecoveryReport recover(StoreCore core, Catalog catalog, boolean created)
      throws IOException {
    List<String> names = fs.list(directory);
    core.foundFiles(names);
    long snapshotEntries = 0;
    for (Catalog.Entry entry : catalog.keyspaces()) {
      KeyspaceState keyspace =
          core.catalog()
              .add(
                  entry.files(),
                  entry.name(),
                  KeyspaceOptions.parse(entry.options()),
                  0,
                  entry.engineState());
      Engine engine = keyspace.engine();
      engine.load(entry.engineState(), listener);
      keyspace.flushed(entry.flushedThrough(), entry.engineState());
      snapshotEntries += engine.count();
    }
    catalog.dropped().forEach(core.keyspaceTable()::addDropped);
    core.keyspaceTable().reserveIdsBelow(catalog.nextKeyspace());
    RecoveredLog recovered = LogReplay.run(core, catalog, listener, !core.isReadOnly());
    core.requireNoFailure();
    StoreHistory history =
        new StoreHistory(
            environment,
            directory,
            catalog.store(),
            recovered.lastSequence(),
            names.contains(HistoryFile.NAME),
            created);
    Log log =
        new Log(
            core.logEnvironment(),
            core.isEphemeral()
                ? LogOptions.inMemory(core.options())
                : LogOptions.of(core.options()),
            core.isReadOnly() ? recovered.assumedDurable() : recovered,
            () -> core.pipeline().failed());
    core.foundStrays(strays(core, names));
    core.replayGate().lock();
    try {
      core.start(log, catalog, history, recovered.bytes(), recovered.segments());
    } finally {
      core.replayGate().unlock();
    }
    return new RecoveryReport(
        created,
        recovered.clean(),
        recovered.lastSequence(),
        snapshotEntries,
        recovered.segments(),
        recovered.bytes(),
        recovered.records(),
        recovered.tailBytesDropped(),
        recovered.tailRecordsDropped(),
        core.strays().notices(),
        Duration.ofNanos(environment.clock().nanos() - begun));
  }

  private static Strays strays(StoreCore core, List<String> names) {
    // Engines that flushed during replay have replaced files and removed their orphans.
    Set<String> named = new HashSet<>(core.replayGate().isOpen() ? names : List.of());
    for (KeyspaceState keyspace : core.keyspaceTable().all()) {
      named.addAll(keyspace.engine().files(keyspace.engineState()));
    }
    return Strays.among(
        names, named, files -> core.keyspaceTable().find(FilesNumber.keyspace(files)) != null);
  }
}
