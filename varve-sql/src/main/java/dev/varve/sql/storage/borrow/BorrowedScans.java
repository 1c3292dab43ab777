package dev.varve.sql.storage.borrow;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.MergedEntries;
import dev.varve.sql.storage.row.ScanCursor;
import dev.varve.sql.txn.WriteScan;
import org.jspecify.annotations.Nullable;

/// Lays a copy's own entries over those of its source that are not masked.
///
/// @threads one at a time
final class BorrowedScans implements ScanCursor.Scans {
  private final BorrowedView view;
  private final Borrowing borrowing;
  private final KeyRange range;
  private final boolean hasMasks;
  private final Cursor own;
  private final Cursor source;

  BorrowedScans(BorrowedView view, KeyRange range) {
    this.view = view;
    this.range = range;
    borrowing = view.borrowing();
    hasMasks = view.hasMasks(range);
    source = view.source().cursor(Keys.all(borrowing.source));
    own = view.stored().cursor(range);
  }

  @Override
  public Entries start(byte @Nullable [] from, boolean reverse) {
    Entries written = new Entries.Stored(own, from, reverse);
    if (range.isEmpty()) {
      return written;
    }
    byte[] first =
        from == null || (reverse ? range.isAbove(from) : range.isBelow(from))
            ? requireNonNull(reverse ? range.to() : range.from())
            : from;
    return new MergedEntries(
        new Borrowed(borrowing.sourceKey(first, source), reverse),
        WriteScan.of(() -> written.next() ? written.key() : null, _ -> own.value()),
        reverse,
        false);
  }

  void close() {
    own.close();
    source.close();
  }

  /// The source's entries in the range, as the copy has them.
  private final class Borrowed implements Entries {
    private final Entries entries;
    private final boolean reverse;
    private final ByteSlice key = new ByteSlice();
    private boolean ended;

    Borrowed(byte[] from, boolean reverse) {
      entries = new Entries.Stored(source, from, reverse);
      this.reverse = reverse;
    }

    @Override
    public boolean next() {
      while (!ended && entries.next()) {
        byte[] found = borrowing.key(source.key(), borrowing.holdsRows() ? 0 : source.valueSize());
        ended = reverse ? range.isBelow(found) : range.isAbove(found);
        if (range.contains(found) && !(hasMasks && view.stored().contains(borrowing.mask(found)))) {
          key.wrap(found);
          return true;
        }
      }
      return false;
    }

    @Override
    public byte[] key() {
      return key.toArray();
    }

    @Override
    public ByteSlice borrowKey() {
      return key;
    }

    @Override
    public ByteSlice value() {
      return borrowing.holdsRows()
          ? source.borrowValue()
          : new ByteSlice().wrap(borrowing.value(source.value()));
    }

    @Override
    public void close() {}
  }
}
