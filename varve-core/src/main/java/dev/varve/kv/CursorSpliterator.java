package dev.varve.kv;

import java.util.Spliterators;
import java.util.function.Consumer;

/// Feeds a stream from a cursor, and closes the cursor at its end.
///
/// @threads one at a time
final class CursorSpliterator extends Spliterators.AbstractSpliterator<Entry> {
  private final Cursor cursor;
  private boolean started;
  private boolean ended;

  CursorSpliterator(Cursor cursor) {
    super(Long.MAX_VALUE, ORDERED | DISTINCT | NONNULL);
    this.cursor = cursor;
  }

  @Override
  public boolean tryAdvance(Consumer<? super Entry> action) {
    ended = ended || !(started ? cursor.next() : cursor.seekToFirst());
    started = true;
    if (ended) {
      cursor.close();
      return false;
    }
    action.accept(new Entry(cursor.key(), cursor.value()));
    return true;
  }
}
