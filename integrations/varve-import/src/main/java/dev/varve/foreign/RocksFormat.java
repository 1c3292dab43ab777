package dev.varve.foreign;

import dev.varve.kv.EngineKind;
import dev.varve.kv.ImportFormat;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Logger;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.TtlDB;
import org.rocksdb.WALRecoveryMode;

/// Databases of RocksDB: a keyspace of each column family.
///
/// What its log holds is read too. The options that it was written with, of which the order of keys
/// and merge operators matter, are those in its newest file of options.
public final class RocksFormat implements ImportFormat {
  /// Made by [java.util.ServiceLoader].
  public RocksFormat() {}

  @Override
  public String name() {
    return "rocksdb";
  }

  @Override
  public ImportFormat.Opened open(Path path, @Nullable String types) throws IOException {

    RocksDB.loadLibrary();
    StoreFiles.requireFree(path, path.resolve("LOCK"));
    try {
      return new Opened(path, new RocksOptionsFile(path, types));
    } catch (RocksDBException e) {
      throw failed(e);
    }
  }

  private static IOException failed(RocksDBException e) {
    return new IOException("RocksDB: " + e.getMessage(), e);
  }

  /** A database. */
  private static final class Opened implements ImportFormat.Opened {
    private final DBOptions options = new DBOptions();
    private final Logger silence = new Silence();
    private final RocksDB db;
    private @Nullable RocksExpiry expiry;
    private final List<ImportSource> sources = new ArrayList<>();

    private final List<ColumnFamilyDescriptor> families = new ArrayList<>();
    private final List<ColumnFamilyHandle> handles = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    Opened(Path path, RocksOptionsFile file) throws RocksDBException, IOException {
      try {
        file.load(options, families);
        options.setWalDir(RocksLogs.directory(path, options.walDir(), warnings));
        // The default logger would create a file in the source directory.
        options.setLogger(silence);
        // Otherwise RocksDB skips what it cannot read.
        options.setParanoidChecks(true).setBestEffortsRecovery(false);
        db = replay(path, file.hasTtl());
      } catch (RocksDBException | IOException | RuntimeException e) {
        closeOptions();
        throw e;
      }
      if (file.hasTtl()) {
        try {
          expiry = new RocksExpiry(path, file, options, families);
        } catch (RocksDBException e) {
          close();
          throw e;
        }
      } else if (!WideColumns.canDetect()) {
        warnings.add(
            "wide columns cannot be detected on this platform; only default columns are imported");
      }
      for (int index = 0; index < handles.size(); index++) {
        ColumnFamilyHandle handle = handles.get(index);
        sources.add(
            new Family(
                db,
                new String(handle.getName(), StandardCharsets.UTF_8),
                handle,
                warnings,
                new KeyOrder(false),
                expiry,
                index,
                new AtomicLong()));
      }
      sources.sort(Comparator.comparing(ImportSource::keyspace));
    }

    /// Accepts an incomplete last log record, as a crash leaves it, but no other corruption.
    private RocksDB replay(Path path, boolean ttl) throws RocksDBException {
      try {
        return open(path, ttl, WALRecoveryMode.AbsoluteConsistency);
      } catch (RocksDBException e) {
        warnings.add(
            "the write-ahead log ends in an incomplete record, and writes from there on are missing"
                + " ("
                + e.getMessage()
                + ")");
        return open(path, ttl, WALRecoveryMode.TolerateCorruptedTailRecords);
      }
    }

    private RocksDB open(Path path, boolean ttl, WALRecoveryMode mode) throws RocksDBException {
      options.setWalRecoveryMode(mode);
      return ttl
          ? TtlDB.open(
              options,
              path.toString(),
              families,
              handles,
              Collections.nCopies(families.size(), 0),
              true)
          : RocksDB.openReadOnly(options, path.toString(), families, handles);
    }

    @Override
    public List<ImportSource> sources() {
      return sources;
    }

    @Override
    public void close() {
      if (expiry != null) {
        expiry.close();
      }
      handles.forEach(ColumnFamilyHandle::close);
      db.close();
      closeOptions();
    }

    private void closeOptions() {
      families.forEach(family -> family.getOptions().close());
      options.close();
      silence.close();
    }
  }

  /** Takes messages and drops them: what matters comes as an exception. */
  private static final class Silence extends Logger {
    Silence() {
      super(InfoLogLevel.FATAL_LEVEL);
    }

    @Override
    protected void log(InfoLogLevel level, String message) {}
  }

  /** A column family, which only knows by reading how many entries it has. */
  private record Family(
      RocksDB db,
      String keyspace,
      ColumnFamilyHandle handle,
      List<String> shared,
      KeyOrder order,
      @Nullable RocksExpiry expiry,
      int index,
      AtomicLong expired)
      implements ImportSource {
    @Override
    public List<String> warnings() {
      List<String> all = new ArrayList<>(shared);
      if (expiry != null) {
        all.add(
            "expiry is dropped: expired entries are left out ("
                + expired
                + "), and the others no longer expire");
      }
      all.addAll(order.warnings());
      return all;
    }

    @Override
    public KeyspaceOptions options() {
      return KeyspaceOptions.of(EngineKind.LSM);
    }

    @Override
    public long count() {
      return -1;
    }

    @Override
    public void readTo(ImportSource.Receiver receiver) throws IOException {
      order.restart();
      expired.set(0);
      try (ReadOptions once = new ReadOptions().setFillCache(false).setTotalOrderSeek(true);
          RocksIterator iterator = db.newIterator(handle, once);
          RocksExpiry.Scan times = expiry == null ? null : expiry.scan(index, once)) {
        for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
          if (!(db instanceof TtlDB) && WideColumns.areAt(iterator)) {
            throw new UsageException(
                "the column family '"
                    + keyspace
                    + "' has wide columns, but a keyspace holds one value per key; select other"
                    + " column families with --only");
          }
          if (times != null && times.nextHasExpired()) {
            expired.incrementAndGet();
            continue;
          }
          byte[] key = iterator.key();
          order.next(key);
          receiver.put(key, iterator.value());
        }
        iterator.status();
      } catch (RocksDBException e) {
        throw failed(e);
      }
    }
  }
}
