package dev.varve.sql.storage.borrow;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.RangeEstimate;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.ScanCursor;
import dev.varve.sql.storage.row.SpaceView;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The entries of a [Borrowing]'s copy.
///
/// @param stored the keyspace, with the copy's own entries and masks
/// @param source a view of the source at the same time
record BorrowedView(Borrowing borrowing, KeyspaceView stored, KeyspaceView source)
    implements SpaceView {
  @Override
  public byte @Nullable [] get(byte[] key) {
    byte[] own = stored.get(key);
    return own != null ? own : borrowed(key);
  }

  /// Returns the value that the source gives a key, or null if it is absent or masked.
  byte @Nullable [] borrowed(byte[] key) {
    byte[] value;
    if (borrowing.isSimple(key)) {
      value = source.get(borrowing.roughSourceKey(key));
    } else {
      try (Cursor entries = source.cursor(Keys.all(borrowing.source))) {
        value = source.get(borrowing.sourceKey(key, entries));
      }
    }
    return value == null || stored.contains(borrowing.mask(key)) ? null : borrowing.value(value);
  }

  @Override
  public Cursor cursor(KeyRange range) {
    return cursor(range, () -> {});
  }

  Cursor cursor(KeyRange range, Runnable afterClose) {
    BorrowedScans scans = new BorrowedScans(this, range.intersect(Keys.all(borrowing.copy)));
    return new ScanCursor(
        scans,
        () -> {
          scans.close();
          afterClose.run();
        });
  }

  /// The two sides overlap more and more as the copy is filled, so this takes the larger.
  @Override
  public RangeEstimate estimate(KeyRange range) {
    KeyRange keys = range.intersect(Keys.all(borrowing.copy));
    RangeEstimate own = stored.estimate(keys);
    RangeEstimate borrowed = source.estimate(map(keys, borrowing::roughSourceKey));
    return own.count() > borrowed.count() ? own : borrowed;
  }

  boolean hasMasks(KeyRange keys) {
    return stored.first(map(keys, borrowing::mask)) != null;
  }

  private static KeyRange map(KeyRange keys, UnaryOperator<byte[]> bound) {
    return keys.isEmpty()
        ? keys
        : KeyRange.of(
            bound.apply(requireNonNull(keys.from())), bound.apply(requireNonNull(keys.to())));
  }
}
