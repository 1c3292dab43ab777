package dev.varve.bench.peers;

import dev.varve.bench.Product.Settings;
import dev.varve.bench.TransactionalStore;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.rocksdb.OptimisticTransactionDB;
import org.rocksdb.OptimisticTransactionOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.Transaction;
import org.rocksdb.TransactionDB;
import org.rocksdb.TransactionDBOptions;
import org.rocksdb.TransactionOptions;
import org.rocksdb.WriteOptions;

/// A database of RocksDB with transactions, set up as [RocksStore] is.
///
/// What is set, and where it is advised (page "Transactions" of RocksDB's wiki): each transaction
/// sets a snapshot as it begins, reads by it, and is refused when what it writes was written since
/// ("Setting a Snapshot"). A key that is read to be written is read with `getForUpdate` ("Reading
/// from a Transaction"); where that locks it, its newest value is taken, without the snapshot.
///
/// @threads as [TransactionalStore]
final class RocksTransactionStore extends RocksStore implements TransactionalStore {
  private static final Set<Status.Code> REFUSALS =
      EnumSet.of(Status.Code.Busy, Status.Code.TryAgain, Status.Code.TimedOut);

  private final Kind kind;
  private final List<ReadOptions> allReading = new CopyOnWriteArrayList<>();
  private final ThreadLocal<ReadOptions> reading =
      ThreadLocal.withInitial(
          () -> {
            ReadOptions own = new ReadOptions();
            allReading.add(own);
            return own;
          });

  /** The two kinds of databases with transactions. */
  enum Kind {
    OPTIMISTIC {
      @Override
      RocksDB open(Options options, String path) throws RocksDBException {
        return OptimisticTransactionDB.open(options, path);
      }

      @Override
      Transaction begin(RocksDB db, WriteOptions write) {
        try (OptimisticTransactionOptions own =
            new OptimisticTransactionOptions().setSetSnapshot(true)) {
          return ((OptimisticTransactionDB) db).beginTransaction(write, own);
        }
      }
    },
    LOCKING {
      @Override
      RocksDB open(Options options, String path) throws RocksDBException {
        return TransactionDB.open(options, new TransactionDBOptions(), path);
      }

      @Override
      Transaction begin(RocksDB db, WriteOptions write) {
        try (TransactionOptions own = new TransactionOptions().setSetSnapshot(true)) {
          return ((TransactionDB) db).beginTransaction(write, own);
        }
      }
    };

    abstract RocksDB open(Options options, String path) throws RocksDBException;

    abstract Transaction begin(RocksDB db, WriteOptions write);
  }

  RocksTransactionStore(Path directory, Settings settings, Kind kind) {
    super(directory, settings, kind::open);
    this.kind = kind;
  }

  @Override
  public Work begin() {
    Transaction transaction = kind.begin(db, write);
    ReadOptions own = reading.get().setSnapshot(transaction.getSnapshot());
    return new RocksWork(transaction, own, kind == Kind.LOCKING);
  }

  @Override
  public void close() {
    allReading.forEach(ReadOptions::close);
    super.close();
  }

  /** A transaction. */
  private static final class RocksWork implements Work {
    private final Transaction transaction;
    private final ReadOptions reading;
    private final boolean locks;
    private boolean isRefused;

    RocksWork(Transaction transaction, ReadOptions reading, boolean locks) {
      this.transaction = transaction;
      this.reading = reading;
      this.locks = locks;
    }

    private void take(RocksDBException e) {
      Status status = e.getStatus();
      if (status == null || !REFUSALS.contains(status.getCode())) {
        throw failed(e);
      }
      isRefused = true;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      try {
        return transaction.get(reading, key);
      } catch (RocksDBException e) {
        throw failed(e);
      }
    }

    @Override
    public byte @Nullable [] getToWrite(byte[] key) {
      if (locks) {
        transaction.clearSnapshot();
        reading.setSnapshot(null);
      }
      try {
        return transaction.getForUpdate(reading, key, true);
      } catch (RocksDBException e) {
        take(e);
        return null;
      }
    }

    @Override
    public void put(byte[] key, byte[] value) {
      try {
        transaction.put(key, value);
      } catch (RocksDBException e) {
        take(e);
      }
    }

    @Override
    public boolean commit() {
      if (isRefused) {
        return false;
      }
      try {
        transaction.commit();
        return true;
      } catch (RocksDBException e) {
        take(e);
        return false;
      }
    }

    @Override
    public void close() {
      // What was not committed is rolled back.
      transaction.close();
    }
  }
}
