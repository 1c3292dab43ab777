package dev.varve.sql.storage.row;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.type.ColumnVector;
import java.util.Iterator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A stream of stored keys and values.
public interface Entries extends AutoCloseable {
  /// Moves to the next entry. Keeps returning false at the end.
  boolean next();

  byte[] key();

  /// Returns the value, which is valid until the next move.
  ByteSlice value();

  /// Returns the key, which is valid until the next move.
  default ByteSlice borrowKey() {
    return new ByteSlice().wrap(key());
  }

  /// Moves on until a value fails a test, or to the end.
  default void nextWhile(Predicate<ByteSlice> more) {
    for (boolean goesOn = true; goesOn; ) {
      goesOn = next() && more.test(value());
    }
  }

  /// Reads the cursor's columns without the stored row. Returns false if this source cannot.
  default boolean readRow(@Nullable Object[] into, int offset) {
    return false;
  }

  /// Like [#readRow] for up to `max` further rows. Returns their number, or -1 if it cannot.
  default int readBatch(ColumnVector[] into, int max) {
    return -1;
  }

  /// Lays writes over the entries, before the first is read.
  default Entries overlay(WriteScan writes, boolean reverse) {
    return new MergedEntries(this, writes, reverse, false);
  }

  /// Estimates the memory of what the stream has read ahead.
  default long memoryBytes() {
    return 0;
  }

  @Override
  void close();

  /// The committed entries of a key range.
  final class Stored implements Entries {
    public final Cursor cursor;
    private final boolean reverse;
    private final byte @Nullable [] from;
    private boolean started;
    private boolean valid;

    public Stored(Cursor cursor, boolean reverse) {
      this(cursor, null, reverse);
    }

    /// Starts at a key or the next one, unless it is null.
    public Stored(Cursor cursor, byte @Nullable [] from, boolean reverse) {
      this.from = from;
      this.cursor = cursor;
      this.reverse = reverse;
    }

    @Override
    public boolean next() {
      if (valid) {
        valid = reverse ? cursor.previous() : cursor.next();
      } else if (!started) {
        started = true;
        if (from == null) {
          valid = reverse ? cursor.seekToLast() : cursor.seekToFirst();
        } else {
          valid = reverse ? cursor.seekForPrevious(from) : cursor.seek(from);
        }
      }
      return valid;
    }

    @Override
    public void nextWhile(Predicate<ByteSlice> more) {
      if (reverse) {
        Entries.super.nextWhile(more);
      } else if (next() && more.test(value())) {
        valid = cursor.nextWhile(more);
      }
    }

    @Override
    public byte[] key() {
      return cursor.key();
    }

    @Override
    public ByteSlice borrowKey() {
      return cursor.borrowKey();
    }

    @Override
    public ByteSlice value() {
      return cursor.borrowValue();
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

  /// The entries of one range after another.
  final class Chained implements Entries {
    private final Supplier<@Nullable Entries> following;
    private @Nullable Entries current;

    /// @param following opens the next range, or returns null after the last
    public Chained(Supplier<@Nullable Entries> following) {
      this.following = following;
      current = following.get();
    }

    @Override
    public boolean next() {
      while (current != null && !current.next()) {
        close();
        current = following.get();
      }
      return current != null;
    }

    @Override
    public byte[] key() {
      return requireNonNull(current).key();
    }

    @Override
    public ByteSlice borrowKey() {
      return requireNonNull(current).borrowKey();
    }

    @Override
    public ByteSlice value() {
      return requireNonNull(current).value();
    }

    @Override
    public void close() {
      if (current != null) {
        current.close();
        current = null;
      }
    }
  }

  /// The rows for a list of keys.
  final class Listed implements Entries {
    private final Iterator<byte[]> keys;
    private final UnaryOperator<byte[]> fetch;
    private byte[] key = {};

    public Listed(Iterable<byte[]> keys, UnaryOperator<byte[]> fetch) {
      this.keys = keys.iterator();
      this.fetch = fetch;
    }

    @Override
    public boolean next() {
      if (!keys.hasNext()) {
        return false;
      }
      key = keys.next();
      return true;
    }

    @Override
    public byte[] key() {
      return key;
    }

    @Override
    public ByteSlice value() {
      return new ByteSlice().wrap(fetch.apply(key));
    }

    @Override
    public void close() {}
  }

  /// The rows to which index entries point.
  record Indexed(Entries index, UnaryOperator<byte[]> fetch) implements Entries {
    @Override
    public boolean next() {
      return index.next();
    }

    @Override
    public byte[] key() {
      return index.value().toArray();
    }

    @Override
    public ByteSlice value() {
      return new ByteSlice().wrap(fetch.apply(key()));
    }

    @Override
    public void close() {
      index.close();
    }
  }
}
