package dev.varve.sql.storage.borrow;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.storage.row.Keys;
import org.jspecify.annotations.Nullable;

/// Merges a copy's own entries with those of its source that are not masked.
///
/// @threads one at a time
final class BorrowedCursor implements Cursor {
  private final BorrowedView view;
  private final Borrowing borrowing;
  private final KeyRange range;
  private final Runnable afterClose;
  private final boolean hasMasks;
  private final Cursor own;
  private final Cursor source;
  private final ByteSlice keySlice = new ByteSlice();

  /// The copy's key for the source's current entry, or null after the last one in the range.
  private byte @Nullable [] borrowed;

  private boolean forward;

  /// Negative if the own entry comes first, positive if the borrowed one does, 0 for equal keys.
  private int order;

  BorrowedCursor(BorrowedView view, KeyRange range, Runnable afterClose) {
    this.view = view;
    this.range = range;
    this.afterClose = afterClose;
    borrowing = view.borrowing();
    hasMasks = view.hasMasks(range);
    source = view.source().cursor(Keys.all(borrowing.source));
    own = view.stored().cursor(range);
  }

  @Override
  public boolean seekToFirst() {
    return !range.isEmpty() && seek(requireNonNull(range.from()));
  }

  @Override
  public boolean seekToLast() {
    return !range.isEmpty() && seekForPrevious(requireNonNull(range.to()));
  }

  @Override
  public boolean seek(byte[] key) {
    forward = true;
    own.seek(key);
    source.seek(
        borrowing.sourceKey(range.isBelow(key) ? requireNonNull(range.from()) : key, source));
    findBorrowed();
    return choose();
  }

  @Override
  public boolean seekForPrevious(byte[] key) {
    forward = false;
    own.seekForPrevious(key);
    source.seekForPrevious(
        borrowing.sourceKey(range.isAbove(key) ? requireNonNull(range.to()) : key, source));
    findBorrowed();
    return choose();
  }

  @Override
  public boolean next() {
    return (forward || seek(key())) && advance();
  }

  @Override
  public boolean previous() {
    return (!forward || seekForPrevious(key())) && advance();
  }

  private boolean advance() {
    if (order <= 0) {
      step(own);
    }
    if (order >= 0) {
      step(source);
      findBorrowed();
    }
    return choose();
  }

  private void step(Cursor cursor) {
    var _ = forward ? cursor.next() : cursor.previous();
  }

  private void findBorrowed() {
    for (borrowed = null; source.isValid(); step(source)) {
      byte[] key = borrowing.key(source.key(), borrowing.holdsRows() ? 0 : source.valueSize());
      if (forward ? range.isAbove(key) : range.isBelow(key)) {
        return;
      }
      if ((forward || !range.isAbove(key))
          && !(hasMasks && view.stored().contains(borrowing.mask(key)))) {
        borrowed = key;
        return;
      }
    }
  }

  private boolean choose() {
    order =
        borrowed == null
            ? -1
            : !own.isValid() ? 1 : own.borrowKey().compareTo(borrowed) * (forward ? 1 : -1);
    return isValid();
  }

  @Override
  public boolean isValid() {
    return borrowed != null || own.isValid();
  }

  @Override
  public byte[] key() {
    return borrowKey().toArray();
  }

  @Override
  public ByteSlice borrowKey() {
    return order <= 0 ? own.borrowKey() : keySlice.wrap(requireNonNull(borrowed));
  }

  @Override
  public byte[] value() {
    return order <= 0 ? own.value() : borrowing.value(source.value());
  }

  @Override
  public ByteSlice borrowValue() {
    return order <= 0
        ? own.borrowValue()
        : borrowing.holdsRows() ? source.borrowValue() : new ByteSlice().wrap(value());
  }

  @Override
  public long valueSize() {
    return order <= 0
        ? own.valueSize()
        : borrowing.holdsRows() ? source.valueSize() : value().length;
  }

  @Override
  public void close() {
    own.close();
    source.close();
    afterClose.run();
  }
}
