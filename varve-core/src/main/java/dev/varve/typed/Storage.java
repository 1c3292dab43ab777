package dev.varve.typed;

import dev.varve.kv.Entry;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Store;
import dev.varve.kv.SwapResult;
import dev.varve.kv.Transaction;
import dev.varve.kv.WriteBatch;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Where a typed map reads and writes its encoded entries. A null value stands for an absent key.
sealed interface Storage {
  KeyspaceView view();

  void set(byte[] key, byte @Nullable [] value);

  void setAll(List<Entry> entries);

  void deleteRange(KeyRange range);

  /// Atomically replaces a value and returns the previous one. The function may run repeatedly, and
  /// returns its argument to write nothing.
  byte @Nullable [] update(byte[] key, UnaryOperator<byte @Nullable []> function);

  default byte @Nullable [] getAndSet(byte[] key, byte @Nullable [] value) {
    return update(key, _ -> value);
  }

  default @Nullable Entry pop(KeyRange range, boolean first) {
    while (true) {
      Entry entry = first ? view().first(range) : view().last(range);
      if (entry == null) {
        return null;
      }
      byte[] value = getAndSet(entry.key(), null);
      if (value != null) {
        return new Entry(entry.key(), value);
      }
    }
  }

  /// Commits each write at once.
  record Direct(Store store, Keyspace view) implements Storage {
    @Override
    public void set(byte[] key, byte @Nullable [] value) {
      if (value == null) {
        view.delete(key);
      } else {
        view.put(key, value);
      }
    }

    @Override
    public void setAll(List<Entry> entries) {
      WriteBatch batch = new WriteBatch();
      entries.forEach(entry -> batch.put(view, entry.key(), entry.value()));
      store.write(batch);
    }

    @Override
    public void deleteRange(KeyRange range) {
      view.deleteRange(range);
    }

    @Override
    public byte @Nullable [] update(byte[] key, UnaryOperator<byte @Nullable []> function) {
      byte[] current = view.get(key);
      while (true) {
        byte[] updated = function.apply(current);
        if (updated == current
            || !(view.compareAndSet(key, current, updated) instanceof SwapResult.Refused refused)) {
          return current;
        }
        current = refused.current();
      }
    }

    @Override
    public byte @Nullable [] getAndSet(byte[] key, byte @Nullable [] value) {
      return value == null ? view.remove(key) : view.getAndPut(key, value);
    }

    @Override
    public @Nullable Entry pop(KeyRange range, boolean first) {
      return first ? view.popFirst(range) : view.popLast(range);
    }
  }

  /// Adds each write to a transaction.
  record Transactional(Transaction transaction, Keyspace keyspace, KeyspaceView view)
      implements Storage {
    @Override
    public void set(byte[] key, byte @Nullable [] value) {
      if (value == null) {
        transaction.delete(keyspace, key);
      } else {
        transaction.put(keyspace, key, value);
      }
    }

    @Override
    public void setAll(List<Entry> entries) {
      entries.forEach(entry -> set(entry.key(), entry.value()));
    }

    @Override
    public void deleteRange(KeyRange range) {
      transaction.deleteRange(keyspace, range);
    }

    @Override
    public byte @Nullable [] update(byte[] key, UnaryOperator<byte @Nullable []> function) {
      // The stronger levels detect a lost update at commit; this one needs a lock to prevent it.
      boolean locks = transaction.options().isolation().effective() == Isolation.READ_COMMITTED;
      byte[] current = locks ? transaction.getForUpdate(keyspace, key) : view.get(key);
      byte[] updated = function.apply(current);
      if (updated != current) {
        set(key, updated);
      }
      return current;
    }
  }

  /// Reads a snapshot and rejects writes.
  record Frozen(KeyspaceView view) implements Storage {
    @Override
    public void set(byte[] key, byte @Nullable [] value) {
      throw readOnly();
    }

    @Override
    public void setAll(List<Entry> entries) {
      throw readOnly();
    }

    @Override
    public void deleteRange(KeyRange range) {
      throw readOnly();
    }

    @Override
    public byte @Nullable [] update(byte[] key, UnaryOperator<byte @Nullable []> function) {
      throw readOnly();
    }

    private static UnsupportedOperationException readOnly() {
      return new UnsupportedOperationException("a snapshot of a map is read-only");
    }
  }
}
