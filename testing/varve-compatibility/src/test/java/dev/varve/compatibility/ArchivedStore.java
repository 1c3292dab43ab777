package dev.varve.compatibility;

import static dev.varve.compatibility.KeyValueStores.bytes;

import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.SortedRun;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/// The fixture of adopted files and of an archived log, plain and encrypted.
///
/// In the killed store, only the log refers to the files of the sorted runs. The backup precedes
/// three commits that set the key [#STEP] to 1, 2 and 3; [#TIME] is between the last two.
final class ArchivedStore {
  static final String FILE = "archived.zip.xz";
  static final String TIME = "time.txt";
  static final String STEP = "step";
  static final List<EngineKind> ENGINES = List.of(EngineKind.LSM, EngineKind.BTREE);

  private static final Path KILLED = Path.of("/killed");
  private static final Path BACKUPS = Path.of("/", Writer.BACKUPS);

  private ArchivedStore() {}

  static void write(Release release, Path scratch) throws Exception {
    for (String kind : List.of(Writer.PLAIN, Writer.ENCRYPTED)) {
      // A store records its archive's absolute path, which must not be one of this machine.
      MemoryFileSystem files = new MemoryFileSystem();
      Path directory = scratch.resolve(kind);
      try (Store store =
          builder(kind, KILLED).fileSystem(files).options(Standalone.OPTIONS).open()) {
        adoptRuns(store);
        Release.copy(files, KILLED, directory.resolve(KILLED.getFileName()));
        archive(store, directory);
        Release.copy(files, BACKUPS, directory.resolve(BACKUPS.getFileName()));
      }
    }
    release.pack(FILE, scratch);
  }

  /// Returns null for the plain store.
  static EncryptionKey key(String kind) {
    return kind.equals(Writer.PLAIN) ? null : EncryptionKey.fromHex("5a".repeat(32));
  }

  static StoreBuilder builder(String kind, Path directory) {
    return key(kind) == null ? Varve.builder(directory) : Varve.builder(directory).key(key(kind));
  }

  private static void adoptRuns(Store store) {
    for (Keyspace keyspace :
        ENGINES.stream()
            .map(each -> store.keyspace(each.name(), KeyspaceOptions.of(each)))
            .toList()) {
      try (SortedRun run = keyspace.newRun()) {
        KeyValueStores.expected(KeyValueStores.ROUNDS)
            .forEach((key, value) -> run.append(bytes(key), bytes(value)));
        store.write(new WriteBatch().adopt(run));
      }
    }
  }

  private static void archive(Store store, Path directory) throws Exception {
    Keyspace steps = store.keyspace(STEP);
    store.archiveLog(BACKUPS, ProgressListener.NONE);
    steps.put(bytes(STEP), bytes("1"));
    store.archiveLog(BACKUPS, ProgressListener.NONE);
    steps.put(bytes(STEP), bytes("2"));
    Instant time = Instant.now();
    Files.writeString(directory.resolve(TIME), time.toString());
    Waits.untilNo(() -> Instant.now().isAfter(time.plusMillis(1)) ? null : "the clock has stopped");
    steps.put(bytes(STEP), bytes("3"));
    store.archiveLog(BACKUPS, ProgressListener.NONE);
  }
}
