package dev.varve.server.redis.migration;

import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.redis.dump.RdbReader;
import dev.varve.server.redis.script.Engine;
import dev.varve.server.redis.script.Functions;
import dev.varve.server.redis.script.StoredLibraries;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.LocalCommitter;
import dev.varve.server.writepath.Shard;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/// Imports RDB files into a store that has no Redis data and that no server is using.
///
/// Closing it without [#finish] removes what was imported. After a crash, a marker keeps servers
/// from starting until an import has run again.
public final class RdbImport implements AutoCloseable {
  private static final long CACHE_BYTES = 4 << 20;

  /// The result of an import.
  ///
  /// @param expired the keys that were left out, since they had expired or were empty
  /// @param skippedModules the modules whose data outside keys was left out
  public record Report(long keys, long expired, long libraries, List<String> skippedModules) {}

  private final Shard shard;
  private final Databases databases;
  private final Engine engine;
  private final Functions functions;
  private final Bookmarks bookmarks;
  private final Loader loader;
  private final long elementBytes;
  private Runnable progress = () -> {};
  private boolean unfinished;

  /// Starts an import.
  ///
  /// @throws UsageException if the store has Redis data
  public RdbImport(Store store) {
    ServerConfig defaults = ServerConfig.defaults();
    elementBytes = defaults.number(Setting.MAX_CLIENT_BUFFER);
    shard =
        new Shard(store, new LocalCommitter(store), CACHE_BYTES, 4 * elementBytes, Tuning.STANDARD);
    databases = new Databases(shard.view(), new DataUpgrade(), KeyListener.NONE, 4 * elementBytes);
    bookmarks = new Bookmarks(shard.view());
    StoredLibraries libraries = new StoredLibraries(shard.view());
    if (!bookmarks.isImporting()
        && (size() > 0 || !libraries.all().isEmpty() || bookmarks.position() != null)) {
      throw new UsageException(
          "the store already has Redis data; import into a new directory, or run FLUSHALL and"
              + " FUNCTION FLUSH first");
    }
    engine = new Engine(store.memoryReservation(), () -> defaults.number(Setting.SCRIPT_MEMORY));
    functions = new Functions(engine, libraries);
    loader =
        new Loader(
            new Batcher(shard, Runnable::run),
            databases,
            functions,
            System.currentTimeMillis(),
            () -> progress.run());
    shard.start();
    try {
      clear(true);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    unfinished = true;
  }

  /// Returns whether a stream, which must support `mark`, starts like an RDB file.
  public static boolean isRdb(InputStream in) throws IOException {
    in.mark(RdbReader.HEADER_BYTES);
    byte[] header = in.readNBytes(RdbReader.HEADER_BYTES);
    in.reset();
    return RdbReader.isRdb(header);
  }

  private long size() {
    databases.begin(System.currentTimeMillis());
    return IntStream.range(0, Databases.COUNT)
        .mapToLong(index -> databases.get(index).size())
        .sum();
  }

  private void run(Runnable change) {
    Batcher batcher = new Batcher(shard, Runnable::run);
    batcher.add(0, change);
    batcher.submit();
    batcher.join();
  }

  /// Removes all data, which must work on a full disk.
  private void clear(boolean importing) {
    run(() ->
        shard
            .view()
            .removing(
                true,
                () -> {
                  databases.begin(System.currentTimeMillis());
                  databases.clear();
                  functions.stored().clear();
                  bookmarks.setImporting(importing);
                  return true;
                }));
  }

  /// Adds a file.
  ///
  /// @param in must support `mark`
  /// @param onProgress receives the number of bytes read; an exception cancels the import
  /// @throws MigrationException if the file is corrupt, or has something that Varve cannot store
  public void add(InputStream in, LongConsumer onProgress) throws IOException {
    RdbReader reader = new RdbReader(in, elementBytes);
    progress = () -> onProgress.accept(reader.position());
    try {
      loader.load(reader);
    } catch (EOFException e) {
      throw new MigrationException(String.valueOf(e.getMessage()));
    }
    if (in.read() >= 0) {
      throw new MigrationException(
          "more data follows the snapshot, as in an append-only file; import the file that SAVE"
              + " writes");
    }
  }

  /// Makes the import permanent.
  public Report finish() {
    long[] counts = new long[2];
    run(() -> {
      bookmarks.setImporting(false);
      counts[0] = size();
      counts[1] = functions.all().size();
    });
    unfinished = false;
    return new Report(
        counts[0], loader.keys - counts[0], counts[1], List.copyOf(loader.skippedModules));
  }

  @Override
  public void close() {
    try {
      if (unfinished) {
        unfinished = false;
        clear(false);
      }
    } finally {
      shard.close();
      engine.close();
    }
  }
}
