package dev.varve.bench.peers;

import dev.varve.bench.Product.Settings;
import dev.varve.bench.TransactionalStore;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import org.h2.engine.IsolationLevel;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.tx.Transaction;
import org.h2.mvstore.tx.TransactionMap;
import org.h2.mvstore.tx.TransactionStore;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.value.VersionedValue;
import org.jspecify.annotations.Nullable;

/// A map of H2's `TransactionStore`, whose store is set up as [MvStoreStore] is.
///
/// Its page says little; it is used as H2's own tables use it: a map is opened once, each
/// transaction gets an instance of it, and its first statement begins the snapshot. A key that is
/// read to be written is locked, which answers its newest value.
///
/// @threads as [TransactionalStore]
final class MvStoreTransactionStore implements TransactionalStore {
  private static final int TIMEOUT_MILLIS = 2_000;
  private static final List<Integer> REFUSALS =
      List.of(DataUtils.ERROR_TRANSACTION_LOCKED, DataUtils.ERROR_TRANSACTIONS_DEADLOCK);
  private static final TransactionStore.RollbackListener NOBODY = (_, _, _, _) -> {};

  private final boolean synced;
  private final MVStore store;
  private final TransactionStore transactions;
  private final TransactionMap<byte[], byte[]> map;
  private final HashSet<MVMap<Object, VersionedValue<Object>>> maps = new HashSet<>();

  @SuppressWarnings({"unchecked", "rawtypes"})
  MvStoreTransactionStore(Path directory, Settings settings) {
    synced = settings.synced();
    store = MvStoreStore.open(directory, settings);
    transactions = new TransactionStore(store);
    transactions.init();
    Transaction opening = transactions.begin();
    map = opening.openMap("bench", ByteArrayDataType.INSTANCE, ByteArrayDataType.INSTANCE);
    opening.commit();
    // What its tables hand over, of whatever types.
    maps.add((MVMap) map.map);
  }

  @Override
  public Work begin() {
    Transaction transaction =
        transactions.begin(NOBODY, TIMEOUT_MILLIS, 0, IsolationLevel.SNAPSHOT);
    transaction.markStatementStart(maps);
    return new MvStoreWork(transaction);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    putAll(new byte[][] {key}, new byte[][] {value});
  }

  @Override
  public void putAll(byte[][] keys, byte[][] values) {
    try (Work work = begin()) {
      for (int i = 0; i < keys.length; i++) {
        work.put(keys[i], values[i]);
      }
      if (!work.commit()) {
        throw new IllegalStateException("MVStore refused a put");
      }
    }
    if (synced) {
      flush();
      store.sync();
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    try (Work work = begin()) {
      return work.get(key);
    }
  }

  @Override
  public void flush() {
    long _ = store.commit();
  }

  @Override
  public void close() {
    transactions.close();
    store.close();
  }

  /** A transaction with its instance of the map. */
  private final class MvStoreWork implements Work {
    private final Transaction transaction;
    private final TransactionMap<byte[], byte[]> own;
    private boolean hasWritten;
    private boolean isRefused;
    private boolean hasEnded;

    MvStoreWork(Transaction transaction) {
      this.transaction = transaction;
      this.own = map.getInstance(transaction);
    }

    private void take(MVStoreException e) {
      if (!REFUSALS.contains(e.getErrorCode())) {
        throw e;
      }
      isRefused = true;
    }

    private byte @Nullable [] copy(byte @Nullable [] value) {
      return value == null ? null : value.clone();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      if (hasWritten) {
        // A statement sees what the ones before it wrote.
        transaction.markStatementEnd();
        transaction.markStatementStart(maps);
        hasWritten = false;
      }
      return copy(own.getFromSnapshot(key));
    }

    @Override
    public byte @Nullable [] getToWrite(byte[] key) {
      try {
        return copy(own.lock(key.clone()));
      } catch (MVStoreException e) {
        take(e);
        return null;
      }
    }

    @Override
    public void put(byte[] key, byte[] value) {
      hasWritten = true;
      try {
        byte @Nullable [] _ = own.put(key.clone(), value.clone());
      } catch (MVStoreException e) {
        take(e);
      }
    }

    @Override
    public boolean commit() {
      if (isRefused) {
        return false;
      }
      transaction.markStatementEnd();
      transaction.commit();
      hasEnded = true;
      return true;
    }

    @Override
    public void close() {
      if (!hasEnded) {
        transaction.markStatementEnd();
        transaction.rollback();
      }
    }
  }
}
