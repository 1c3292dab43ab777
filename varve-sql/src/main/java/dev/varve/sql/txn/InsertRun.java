package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.SortedRun;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Consecutive inserts that have left memory.
///
/// A *final* run is in the format of its table, so a commit can adopt it. Its keys ascend in order
/// of arrival, so a key tells its statement. A *scratch* run is never adopted, and each of its
/// values ends in the entry's statement and number.
///
/// @threads as [SortedInserts]
final class InsertRun implements AutoCloseable {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  /// A statement, and a number relative to the first.
  private static final int TAG_BYTES = 2 * Integer.BYTES;

  final SortedRun stored;
  final long firstNumber;

  /// The number of merges that the entries have been through.
  final int tier;

  byte[] least = {};
  byte[] greatest = {};

  /// The number of entries that were not undone.
  int count;

  /// The statements by their first keys, or null for a scratch run.
  private final @Nullable NavigableMap<byte[], Integer> statements;

  /// The first undone key of a final run, once it is known.
  private volatile byte @Nullable [] end;

  private InsertRun(Keyspace keyspace, boolean isFinal, long firstNumber, int tier) {
    stored = keyspace.newRun();
    statements = isFinal ? new TreeMap<>(Arrays::compareUnsigned) : null;
    this.firstNumber = firstNumber;
    this.tier = tier;
  }

  /// Writes a scan that is not empty.
  static InsertRun write(
      Keyspace keyspace,
      boolean isFinal,
      InsertScan entries,
      long firstNumber,
      int tier,
      LockOwner session) {
    InsertRun run = new InsertRun(keyspace, isFinal, firstNumber, tier);
    try {
      run.fill(entries, session);
      run.least = run.edge(false);
      run.greatest = run.edge(true);
      return run;
    } catch (RuntimeException | Error e) {
      run.close();
      throw e;
    }
  }

  private void fill(InsertScan entries, LockOwner session) {
    ByteSlice tagged = new ByteSlice();
    for (int statement = -1; entries.next(); statement = entries.statement) {
      if (statements != null && entries.statement != statement) {
        statements.put(entries.key.toArray(), entries.statement);
      }
      stored.appendSlices(entries.key, statements != null ? entries.value : tag(entries, tagged));
      if (++count % SortedInserts.CHECK_ENTRIES == 0) {
        session.check();
      }
    }
  }

  private ByteSlice tag(InsertScan entry, ByteSlice buffer) {
    int size = entry.value.length() + TAG_BYTES;
    byte[] bytes = buffer.array().length < size ? new byte[2 * size] : buffer.array();
    int at = entry.value.copyTo(bytes, 0);
    INT.set(bytes, at, entry.statement);
    INT.set(bytes, at + Integer.BYTES, (int) (entry.number - firstNumber));
    return buffer.wrap(bytes, 0, size);
  }

  private byte[] edge(boolean last) {
    try (SortedRun.Scan scan = stored.scan(KeyRange.all(), last)) {
      var _ = scan.next();
      return scan.key().toArray();
    }
  }

  boolean isCut() {
    return count < stored.entries();
  }

  /// Undoes the entries after the first `kept`. It reads nothing, so that a rollback cannot fail.
  void cut(int kept) {
    count = kept;
    end = null;
  }

  /// Returns the keys of a range that a rollback has left in a final run.
  private KeyRange remaining(KeyRange range) {
    if (statements == null || !isCut()) {
      return range;
    }
    byte[] first = end;
    if (first == null) {
      try (SortedRun.Scan scan = stored.scan(KeyRange.all(), true)) {
        for (long undone = stored.entries() - count; undone > 0; undone--) {
          var _ = scan.next();
        }
        end = first = scan.key().toArray();
      }
    }
    return range.intersect(KeyRange.lessThan(first));
  }

  boolean overlaps(KeyRange range) {
    return !range.isAbove(least) && !range.isBelow(greatest);
  }

  WriteSet.@Nullable Version find(byte[] key) {
    byte[] value = stored.get(key);
    if (value == null || !remaining(KeyRange.all()).contains(key)) {
      return null;
    }
    Reader reader = new Reader(null);
    return reader.read(reader.key.wrap(key), reader.value.wrap(value)) ? reader.version() : null;
  }

  InsertScan scan(KeyRange range, boolean reverse) {
    return new Reader(stored.scan(remaining(range), reverse));
  }

  private final class Reader extends InsertScan {
    private SortedRun.@Nullable Scan source;

    Reader(SortedRun.@Nullable Scan source) {
      this.source = source;
      statement = statements == null ? 0 : statements.firstEntry().getValue();
    }

    @Override
    public boolean next() {
      while (source != null && source.next()) {
        if (read(source.key(), source.value())) {
          return true;
        }
      }
      close();
      return false;
    }

    /// Makes a stored entry the current one, and returns false if it was undone.
    boolean read(ByteSlice storedKey, ByteSlice bytes) {
      key = storedKey;
      if (statements != null) {
        value = bytes;
        statement =
            statements.size() == 1
                ? statement
                : requireNonNull(statements.floorEntry(key.toArray())).getValue();
        return true;
      }
      int tag = bytes.offset() + bytes.length() - TAG_BYTES;
      value.wrap(bytes.array(), bytes.offset(), tag - bytes.offset());
      statement = (int) INT.get(value.array(), tag);
      number = firstNumber + (int) INT.get(value.array(), tag + Integer.BYTES);
      return number < firstNumber + count;
    }

    @Override
    public void close() {
      if (source != null) {
        source.close();
        source = null;
      }
    }
  }

  @Override
  public void close() {
    stored.close();
  }
}
