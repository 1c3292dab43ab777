package dev.varve.sql.session;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/// A store on a simulated disk that can be closed, killed or restored and then opened again. A seed
/// chooses each restart, and the thresholds that are at their minimums.
public final class RestartingStore implements AutoCloseable {
  /// How a store comes to be opened again.
  public enum Restart {
    CLEAN,
    KILL,
    BACKUP
  }

  private static final Path DIRECTORY = Path.of("/store");
  private static final StoreOptions OPTIONS =
      StoreOptions.defaults().withSegment(ByteSize.ofKibibytes(64));

  private record Tuned(Store store, Tuning tuning) implements Storage {}

  public final Map<Threshold, Integer> forced = new EnumMap<>(Threshold.class);
  public final Tuning tuning;
  private final long seed;
  private final Random random;
  private MemoryFileSystem disk = MemoryFileSystem.withoutCrashes();
  private Store store;

  public RestartingStore(long seed) {
    this.seed = seed;
    // Consecutive seeds would start with nearly the same numbers.
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    for (Threshold threshold : Threshold.values()) {
      if (random.nextBoolean()) {
        forced.put(threshold, threshold.minimum);
      }
    }
    tuning = new Tuning(forced, Set.of());
    store = open(disk);
  }

  private static Store open(MemoryFileSystem files) {
    return Varve.builder(DIRECTORY).fileSystem(files).options(OPTIONS).open();
  }

  public Store store() {
    return store;
  }

  /// Opens the tables of the current store.
  public Database database() {
    return Database.through(new Tuned(store, tuning));
  }

  /// Closes a database that runs no statement, and opens the store again in a random way.
  public void restart(Database database) {
    restart(database, Restart.values()[random.nextInt(Restart.values().length)]);
  }

  /// Likewise in the given way. No sequence skips values, as one may after a real kill.
  public void restart(Database database, Restart how) {
    if (how != Restart.CLEAN) {
      database.tables().settleSequences();
    }
    continueOn(
        switch (how) {
          case CLEAN -> disk;
          case KILL -> image();
          case BACKUP -> restored();
        },
        database);
  }

  /// Returns what a kill would leave now. Statements may be running.
  public MemoryFileSystem image() {
    return disk.kill();
  }

  /// Closes a database and its store, and opens the store on a disk.
  public void continueOn(MemoryFileSystem next, Database database) {
    database.close();
    store.close();
    disk = next;
    store = open(disk);
  }

  private MemoryFileSystem restored() {
    Path backups = Path.of("/backups");
    store.backup(backups);
    MemoryFileSystem next = disk.kill();
    delete(next, DIRECTORY);
    Varve.backups(next, backups)
        .restore(new RestorePoint.Newest(), DIRECTORY, ProgressListener.NONE);
    delete(next, backups);
    return next;
  }

  private static void delete(MemoryFileSystem files, Path directory) {
    try {
      for (String name : files.list(directory)) {
        if (files.isDirectory(directory.resolve(name))) {
          delete(files, directory.resolve(name));
        } else {
          files.delete(directory.resolve(name));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public String toString() {
    return "seed " + seed + ", with the minimum of " + forced.keySet();
  }
}
