package dev.varve.store;

import dev.varve.engine.EngineCursor;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.StoreClosedException;
import dev.varve.store.state.LeakDetector;
import dev.varve.store.state.Moments;
import java.util.NoSuchElementException;
import java.util.function.Predicate;

/// A cursor of an open store.
///
/// @threads one at a time
final class StoreCursor implements Cursor {
  private static final int ENTRIES_PER_CHECK = 256;

  private final EngineView view;
  private final EngineCursor cursor;
  private final long sequence;
  private final LeakDetector.Handle handle;
  private final ByteSlice key = new ByteSlice();
  private final ByteSlice value = new ByteSlice();
  private boolean orderChecked;

  /** Cleared before each move: a move that throws may have overwritten the entry. */
  private boolean valid;

  private boolean closed;

  private StoreCursor(EngineView view, EngineCursor cursor, Moments.Pin pin) {
    this.view = view;
    this.cursor = cursor;
    this.sequence = pin.sequence();
    this.handle =
        view.store()
            .leaks()
            .trackOften(
                this,
                "a cursor",
                () -> {
                  cursor.close();
                  pin.close();
                });
  }

  static StoreCursor open(EngineView view, KeyRange range) {
    Moments.Pin pin = view.pin();
    try {
      if (!range.isAll()) {
        view.requireOrder("a cursor over a range", pin.sequence());
      }
      return new StoreCursor(view, view.walk(range, pin.sequence()), pin);
    } catch (Throwable failure) {
      pin.close();
      throw failure;
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new StoreClosedException("the cursor is closed; open a new one");
    }
    view.requireReadable();
  }

  private void requireOrder(String call) {
    requireOpen();
    if (!orderChecked) {
      view.requireOrder(call, sequence);
      orderChecked = true;
    }
  }

  private void requireEntry() {
    requireOpen();
    if (!valid) {
      throw new NoSuchElementException(
          "the cursor is not positioned at an entry; seek first, and check isValid after each"
              + " move");
    }
  }

  private boolean stand(boolean found) {
    valid = found;
    return found;
  }

  @Override
  public boolean seekToFirst() {
    requireOpen();
    valid = false;
    return stand(cursor.seekToFirst());
  }

  @Override
  public boolean seekToLast() {
    requireOrder("seekToLast");
    valid = false;
    return stand(cursor.seekToLast());
  }

  @Override
  public boolean seek(byte[] key) {
    requireOrder("seek");
    valid = false;
    return stand(cursor.seek(key));
  }

  @Override
  public boolean seekForPrevious(byte[] key) {
    requireOrder("seekForPrevious");
    valid = false;
    return stand(cursor.seekForPrevious(key));
  }

  @Override
  public boolean next() {
    requireEntry();
    valid = false;
    return stand(cursor.next());
  }

  @Override
  public boolean nextWhile(Predicate<ByteSlice> more) {
    requireEntry();
    boolean goesOn = true;
    while (goesOn) {
      for (int i = 0; goesOn && !closed && i < ENTRIES_PER_CHECK; i++) {
        valid = false;
        goesOn = stand(cursor.next()) && more.test(cursor.borrowValue(value));
      }
      requireOpen();
    }
    return valid;
  }

  @Override
  public boolean previous() {
    if (!orderChecked) {
      requireOrder("previous");
    }
    requireEntry();
    valid = false;
    return stand(cursor.previous());
  }

  @Override
  public boolean isValid() {
    requireOpen();
    return valid;
  }

  @Override
  public byte[] key() {
    requireEntry();
    return cursor.key();
  }

  @Override
  public byte[] value() {
    requireEntry();
    return cursor.value();
  }

  @Override
  public long valueSize() {
    requireEntry();
    return cursor.valueSize();
  }

  @Override
  public ByteSlice borrowKey() {
    requireEntry();
    return cursor.borrowKey(key);
  }

  @Override
  public ByteSlice borrowValue() {
    requireEntry();
    return cursor.borrowValue(value);
  }

  @Override
  public void close() {
    closed = true;
    handle.close();
  }
}
