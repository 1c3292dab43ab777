package dev.varve.server.writepath;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Merges a store cursor with overlays. The newest overlay that wrote a key decides its value.
final class MergedScan implements Scan {
  private final Cursor cursor;
  private final List<Overlay> overlays;
  private final List<NavigableMap<byte[], byte[]>> written = new ArrayList<>();
  private final boolean reverse;
  private boolean started;
  private byte @Nullable [] storedKey;
  private byte @Nullable [] key;

  /// Null until the value is read from the cursor.
  private byte @Nullable [] value;

  /// @param overlays newest first
  MergedScan(KeyspaceView keyspace, List<Overlay> overlays, KeyRange range, boolean reverse) {
    this.overlays = overlays;
    this.reverse = reverse;
    for (Overlay overlay : overlays) {
      written.add(reverse ? overlay.within(range).descendingMap() : overlay.within(range));
    }
    this.cursor = keyspace.cursor(range);
  }

  @Override
  public boolean next() {
    if (overlays.isEmpty()) {
      value = null;
      boolean continues = started;
      started = true;
      return continues
          ? cursor.isValid() && (reverse ? cursor.previous() : cursor.next())
          : reverse ? cursor.seekToLast() : cursor.seekToFirst();
    }
    if (started && key == null) {
      return false;
    }
    do {
      advanceCursor();
      key = nextKey();
      if (key == null) {
        return false;
      }
      value = pendingValue(key);
    } while (value == Overlay.ABSENT);
    return true;
  }

  private void advanceCursor() {
    if (!started) {
      started = true;
      settle(reverse ? cursor.seekToLast() : cursor.seekToFirst());
    } else if (key == storedKey) {
      settle(reverse ? cursor.previous() : cursor.next());
    }
  }

  /// Seeks past deleted ranges, which may cover any number of stored keys.
  private void settle(boolean valid) {
    storedKey = valid ? cursor.key() : null;
    int index = 0;
    while (storedKey != null && index < overlays.size()) {
      KeyRange deleted = overlays.get(index++).rangeDeleting(storedKey);
      if (deleted != null) {
        storedKey = seekPast(deleted) ? cursor.key() : null;
        index = 0;
      }
    }
  }

  private boolean seekPast(KeyRange range) {
    byte[] end = reverse ? range.from() : range.to();
    if (end == null || end.length == 0) {
      return false;
    }
    return reverse
        ? cursor.seekForPrevious(end) && (!Arrays.equals(cursor.key(), end) || cursor.previous())
        : cursor.seek(end);
  }

  /// Returns the first key after the current one; `storedKey` itself on a tie.
  private byte @Nullable [] nextKey() {
    byte[] next = storedKey;
    for (int i = 0; i < written.size(); i++) {
      NavigableMap<byte[], byte[]> entries = written.get(i);
      Map.Entry<byte[], byte[]> entry =
          key == null ? entries.firstEntry() : entries.higherEntry(key);
      if (entry != null
          && (next == null || entries.comparator().compare(entry.getKey(), next) < 0)) {
        next = entry.getKey();
      }
    }
    return next;
  }

  private byte @Nullable [] pendingValue(byte[] wanted) {
    for (int i = 0; i < overlays.size(); i++) {
      byte[] pending = overlays.get(i).get(wanted);
      if (pending != null) {
        return pending;
      }
    }
    return null;
  }

  @Override
  public byte[] key() {
    return overlays.isEmpty()
        ? cursor.key()
        : Objects.requireNonNull(key, "the scan is not positioned at an entry");
  }

  @Override
  public byte[] value() {
    if (value == null) {
      value = cursor.value();
    }
    return value;
  }

  @Override
  public ByteSlice borrowKey() {
    return overlays.isEmpty() ? cursor.borrowKey() : Scan.super.borrowKey();
  }

  @Override
  public ByteSlice borrowValue() {
    return value == null ? cursor.borrowValue() : Scan.super.borrowValue();
  }

  @Override
  public void close() {
    cursor.close();
  }
}
