package dev.varve.sql.storage.row;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Merges stored entries with the pending writes in their range.
///
/// @threads one at a time
final class OverlayCursor implements Cursor {
  private final Cursor stored;
  private final NavigableMap<byte[], Optional<byte[]>> writes;
  private Map.@Nullable Entry<byte[], Optional<byte[]>> write;
  private boolean forward;

  /// Negative if the stored entry comes first, positive if the write does, 0 for equal keys.
  private int order = -1;

  OverlayCursor(Cursor stored, NavigableMap<byte[], Optional<byte[]>> writes) {
    this.stored = stored;
    this.writes = writes;
  }

  @Override
  public boolean seekToFirst() {
    stored.seekToFirst();
    return start(true, writes.firstEntry());
  }

  @Override
  public boolean seekToLast() {
    stored.seekToLast();
    return start(false, writes.lastEntry());
  }

  @Override
  public boolean seek(byte[] key) {
    stored.seek(key);
    return start(true, writes.ceilingEntry(key));
  }

  @Override
  public boolean seekForPrevious(byte[] key) {
    stored.seekForPrevious(key);
    return start(false, writes.floorEntry(key));
  }

  private boolean start(boolean ascending, Map.@Nullable Entry<byte[], Optional<byte[]>> first) {
    forward = ascending;
    write = first;
    return skipDeleted();
  }

  @Override
  public boolean next() {
    if (!forward) {
      seek(key());
    }
    step();
    return skipDeleted();
  }

  @Override
  public boolean previous() {
    if (forward) {
      seekForPrevious(key());
    }
    step();
    return skipDeleted();
  }

  private void step() {
    if (order <= 0) {
      var _ = forward ? stored.next() : stored.previous();
    }
    if (order >= 0) {
      write = forward ? writes.higherEntry(key()) : writes.lowerEntry(key());
    }
  }

  private boolean skipDeleted() {
    for (; write != null; step()) {
      order =
          stored.isValid() ? stored.borrowKey().compareTo(write.getKey()) * (forward ? 1 : -1) : 1;
      if (order < 0 || write.getValue().isPresent()) {
        return true;
      }
    }
    order = -1;
    return stored.isValid();
  }

  @Override
  public boolean isValid() {
    return write != null || stored.isValid();
  }

  @Override
  public byte[] key() {
    return order < 0 ? stored.key() : requireNonNull(write).getKey().clone();
  }

  @Override
  public ByteSlice borrowKey() {
    return order < 0 ? stored.borrowKey() : Cursor.super.borrowKey();
  }

  @Override
  public byte[] value() {
    return order < 0 ? stored.value() : requireNonNull(write).getValue().orElseThrow().clone();
  }

  @Override
  public ByteSlice borrowValue() {
    return order < 0 ? stored.borrowValue() : Cursor.super.borrowValue();
  }

  @Override
  public long valueSize() {
    return order < 0 ? stored.valueSize() : value().length;
  }

  @Override
  public void close() {
    stored.close();
  }
}
