package dev.varve.store;

import dev.varve.format.DataKeyFile;
import dev.varve.format.Envelope;
import dev.varve.format.HistoryFile;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.FileSystem;
import dev.varve.fs.FilesInUse;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Cursor;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.FeedConsumer;
import dev.varve.kv.FormatException;
import dev.varve.kv.History;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.log.LogHistory;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.DataKeys;
import dev.varve.store.state.FeedConsumers;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.StagedFiles;
import dev.varve.store.state.StoreEnvironment;
import dev.varve.store.state.ThrottledListener;
import dev.varve.store.transfer.BatchedPuts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;

/// Changes the keys of a closed store.
///
/// Encrypting replaces it with a copy under a new data key; [StagedFiles] makes that atomic.
///
/// The copy has the same keyspaces under the same numbers, because prepared transactions refer to
/// them. Its log is discarded at the end, so the commits that filled it never reach a change feed.
///
/// @threads one at a time
public final class StoreEncryption {
  private static final int ENTRIES_BETWEEN_REPORTS = 256;

  private final StoreEnvironment environment;
  private final StoreEnvironment staging;
  private final FileSystem fs;
  private final Path directory;
  private final Path catalogPath;
  private final ProgressListener listener;
  private final long begun;

  /** The checksum of each source keyspace, by number. */
  private final Map<Integer, Long> checksums = new HashMap<>();

  private long done;

  /// @param environment has the key provider
  public StoreEncryption(StoreEnvironment environment, Path directory, ProgressListener listener) {
    this.environment = environment;
    this.fs = environment.fileSystem();
    this.staging = environment.withFileSystem(new StagedFiles(fs));
    this.directory = directory.toAbsolutePath().normalize();
    this.catalogPath = this.directory.resolve(StoreFileName.CATALOG);
    this.listener = new ThrottledListener(listener, environment.clock());
    this.begun = environment.clock().nanos();
  }

  /// Returns whether the store was rewritten. An encrypted one is rewritten only if `again`.
  public boolean run(boolean again) {
    try {
      requireStore();
      DataKeys keys = new DataKeys(environment, directory);
      var _ = isEncrypted() ? keys.unlock() : keys.masterKey();
      try (DirectoryLock _ = fs.lock(directory.resolve(StoreFileName.LOCK))) {
        StagedFiles.settle(fs, directory);
        if (isEncrypted() && !again) {
          return false;
        }
        stageOrDiscard();
        StagedFiles.commit(fs, directory);
        return true;
      }
    } catch (IOException e) {
      throw StoreOpener.translated(directory, e);
    }
  }

  /// Switches to the provider's current key, and returns whether the store had another one.
  public boolean rotate() {
    try {
      requireStore();
      DataKeys keys = new DataKeys(environment, directory);
      var _ = keys.unlock();
      EncryptionKey master = Objects.requireNonNull(keys.masterKey());
      if (master.id().equals(keys.unlockedWith())) {
        return false;
      }
      try (DirectoryLock _ = fs.lock(directory.resolve(StoreFileName.LOCK))) {
        StagedFiles.settle(fs, directory);
        StoreId id = identity().with(keys.unlock());
        DataKeyFile.write(
            fs, directory, DataKeyFile.encode(id, master, environment.clock().wallMillis()));
        return true;
      }
    } catch (IOException e) {
      throw StoreOpener.translated(directory, e);
    }
  }

  private void requireStore() throws IOException {
    if (!fs.isDirectory(directory) || !fs.exists(catalogPath)) {
      throw new FormatException(directory, "there is no store in " + directory);
    }
  }

  private StoreId identity() throws IOException {
    return Envelope.read(catalogPath, Envelope.head(fs, catalogPath)).store();
  }

  private boolean isEncrypted() throws IOException {
    return identity().cipher().isOn();
  }

  private void stageOrDiscard() throws IOException {
    try {
      History history = stage();
      verify();
      // Without the file, the history would change with the store's identity.
      HistoryFile.write(fs, directory, history);
    } catch (Throwable failure) {
      try {
        StagedFiles.settle(fs, directory);
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
      throw failure;
    }
  }

  private OpenStore open(StoreEnvironment in) {
    return (OpenStore) StoreOpener.openExisting(in, directory, listener);
  }

  private History stage() throws IOException {
    StoreEnvironment locked =
        environment
            .withKeys(isEncrypted() ? environment.keys() : null)
            .withFileSystem(new AlreadyLocked(fs));
    try (OpenStore source = open(locked.readOnlyIn(directory))) {
      String options = Catalog.read(fs, catalogPath, source.core().id().cipher()).options();
      StoreId id = new DataKeys(staging, directory).create();
      int nextId = source.core().keyspaceTable().nextId();
      writeCatalog(id, 0, nextId, options, List.of(), entries(source));
      long sequence;
      try (OpenStore target = open(staging)) {
        copy(source, target);
        target.flush(listener);
        sequence = Math.max(source.lastSequence(), target.lastSequence());
      }
      List<Catalog.Entry> entries =
          Catalog.read(staging.fileSystem(), catalogPath, id.cipher()).keyspaces().stream()
              .map(e ->
                  new Catalog.Entry(e.files(), sequence, e.engineState(), e.name(), e.options()))
              .toList();
      deleteStagedLog();
      writeCatalog(id, sequence, nextId, options, consumers(source, sequence), entries);
      return source.history();
    }
  }

  private static List<Catalog.Entry> entries(OpenStore source) {
    return source.core().keyspaceTable().all().stream()
        .sorted(Comparator.comparingInt(KeyspaceState::id))
        .map(k -> new Catalog.Entry(k.id(), 0, new byte[0], k.name(), k.options().toText()))
        .toList();
  }

  /** A consumer that had every commit still has. Earlier backups cannot be continued. */
  private static List<FeedConsumer> consumers(OpenStore source, long sequence) {
    return source.feedConsumers().stream()
        .filter(each -> !each.name().startsWith(FeedConsumers.BACKUP_PREFIX))
        .map(c -> c.position() < source.lastSequence() ? c : new FeedConsumer(c.name(), sequence))
        .toList();
  }

  private void writeCatalog(
      StoreId id,
      long sequence,
      int nextId,
      String options,
      List<FeedConsumer> consumers,
      List<Catalog.Entry> entries)
      throws IOException {
    long now = environment.clock().wallMillis();
    new Catalog(
            id,
            1,
            now,
            sequence,
            sequence,
            nextId,
            0,
            LogHistory.Kept.ALL,
            options,
            consumers,
            List.of(),
            entries)
        .write(staging.fileSystem(), directory);
  }

  private void deleteStagedLog() throws IOException {
    for (String name : staging.fileSystem().list(directory)) {
      if (StoreFileName.parse(name) instanceof StoreFileName.Segment) {
        FilesInUse.delete(staging.fileSystem(), directory.resolve(name));
      }
    }
  }

  private void copy(OpenStore source, OpenStore target) {
    List<KeyspaceState> keyspaces = source.core().keyspaceTable().all();
    long total = keyspaces.stream().mapToLong(each -> each.engine().count()).sum();
    for (KeyspaceState each : keyspaces) {
      Keyspace from = source.handle(each);
      BatchedPuts puts = new BatchedPuts(target, target.anyKeyspace(each.name(), each.options()));
      try (Cursor cursor = from.cursor()) {
        for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
          puts.put(cursor.key(), cursor.value());
          if (++done % ENTRIES_BETWEEN_REPORTS == 0) {
            report("encrypt", done, Math.max(done, total));
          }
        }
      }
      puts.finish();
      checksums.put(each.id(), from.checksum());
    }
  }

  /** Reads the copy back from its files before the original is deleted. */
  private void verify() {
    try (OpenStore copy = open(staging.readOnlyIn(directory))) {
      Map<Integer, Long> found = new HashMap<>();
      for (KeyspaceState each : copy.core().keyspaceTable().all()) {
        report("verify encrypted copy", 0, -1);
        found.put(each.id(), copy.handle(each).checksum());
      }
      if (!found.equals(checksums)) {
        throw new CorruptionException(
            directory, 0, "an encrypted copy with the store's entries", "other entries");
      }
    }
  }

  private void report(String task, long entries, long total) {
    Duration elapsed = Duration.ofNanos(environment.clock().nanos() - begun);
    if (!listener.onProgress(new Progress(task, "entries", entries, total, elapsed))) {
      throw new CancellationException("the encryption of " + directory + " was stopped");
    }
  }

  /** Lets the source open read-only while this process holds the exclusive lock. */
  private static final class AlreadyLocked extends ForwardingFileSystem {
    AlreadyLocked(FileSystem below) {
      super(below);
    }

    @Override
    public DirectoryLock lockShared(Path path) {
      return () -> {};
    }
  }
}
