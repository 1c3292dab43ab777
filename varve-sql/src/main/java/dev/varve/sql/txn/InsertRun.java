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
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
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

  private final Supplier<SortedRun> newRun;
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

  private @Nullable SortedRun stored;

  /// The entries of a final run until it is stored, and the work of the thread that writes them.
  private @Nullable PackedWrites source;

  private @Nullable CompletableFuture<SortedRun> flight;

  private InsertRun(Supplier<SortedRun> newRun, boolean isFinal, long firstNumber, int tier) {
    this.newRun = newRun;
    statements = isFinal ? new TreeMap<>(Arrays::compareUnsigned) : null;
    this.firstNumber = firstNumber;
    this.tier = tier;
  }

  /// Writes a scan that is not empty as a scratch run.
  static InsertRun scratch(
      Keyspace keyspace, InsertScan entries, long firstNumber, int tier, LockOwner session) {
    InsertRun run = new InsertRun(keyspace::newRun, false, firstNumber, tier);
    run.stored = run.write(entries, session::check);
    try {
      run.count = (int) run.stored().entries();
      run.least = run.edge(false);
      run.greatest = run.edge(true);
      return run;
    } catch (RuntimeException | Error e) {
      run.close();
      throw e;
    }
  }

  /// Creates a final run of entries that no longer change.
  static InsertRun ofAscending(
      Supplier<SortedRun> newRun, PackedWrites entries, long firstNumber, boolean concurrently) {
    InsertRun run = new InsertRun(newRun, true, firstNumber, 0);
    run.source = entries;
    run.count = entries.count();
    run.least = entries.key(0);
    run.greatest = entries.key(run.count - 1);
    if (concurrently) {
      run.flight =
          CompletableFuture.supplyAsync(
              run::writeSource,
              task -> Thread.ofPlatform().name("varve-sql-runs").daemon().start(task));
    }
    return run;
  }

  /// Stores a final run, or waits for the thread that does. If that has failed, the caller's thread
  /// tries again.
  void complete() {
    land();
    if (stored == null) {
      stored = writeSource();
    }
  }

  private void land() {
    if (flight != null) {
      stored = flight.handle((run, _) -> run).join();
      flight = null;
    }
  }

  /// Turns readers to the completed run, and returns the entries that they read until now.
  @Nullable PackedWrites leaveMemory() {
    PackedWrites entries = source;
    source = null;
    return entries;
  }

  long memoryBytes() {
    return source == null ? 0 : source.memoryBytes();
  }

  SortedRun stored() {
    return requireNonNull(stored);
  }

  private SortedRun writeSource() {
    return write(requireNonNull(source).scan(KeyRange.all(), false, firstNumber), () -> {});
  }

  private SortedRun write(InsertScan entries, Runnable check) {
    SortedRun run = newRun.get();
    try {
      fill(run, entries, check);
      run.finish();
      return run;
    } catch (RuntimeException | Error e) {
      run.close();
      throw e;
    }
  }

  private void fill(SortedRun run, InsertScan entries, Runnable check) {
    ByteSlice tagged = new ByteSlice();
    for (int statement = -1; entries.next(); statement = entries.statement) {
      if (statements != null && entries.statement != statement) {
        statements.put(entries.key.toArray(), entries.statement);
      }
      run.appendSlices(entries.key, statements != null ? entries.value : tag(entries, tagged));
      if (run.entries() % SortedInserts.CHECK_ENTRIES == 0) {
        check.run();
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
    try (SortedRun.Scan scan = stored().scan(KeyRange.all(), last)) {
      var _ = scan.next();
      return scan.key().toArray();
    }
  }

  boolean isCut() {
    return count < stored().entries();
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
      try (SortedRun.Scan scan = stored().scan(KeyRange.all(), true)) {
        for (long undone = stored().entries() - count; undone > 0; undone--) {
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
    if (source != null) {
      int entry = source.find(key);
      return entry < 0 || entry >= count
          ? null
          : new WriteSet.Version(source.value(entry), source.statement(entry), 0, -1, null);
    }
    byte[] value = stored().get(key);
    if (value == null || !remaining(KeyRange.all()).contains(key)) {
      return null;
    }
    Reader reader = new Reader(null);
    return reader.read(reader.key.wrap(key), reader.value.wrap(value)) ? reader.version() : null;
  }

  InsertScan scan(KeyRange range, boolean reverse) {
    if (source != null) {
      return source.scan(
          range.intersect(KeyRange.atMost(source.key(count - 1))), reverse, firstNumber);
    }
    return new Reader(stored().scan(remaining(range), reverse));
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
    land();
    if (stored != null) {
      stored.close();
    }
  }
}
