package dev.varve.sql.storage.row;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.RangeEstimate;
import dev.varve.sql.txn.WriteScan;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A keyspace as it will be after some [PendingBatch]es.
///
/// @param batches in the order in which they are applied
/// @param at gives a keyspace as it was when `stored` was taken, or its latest state
public record OverlayView(
    String name,
    KeyspaceView stored,
    List<PendingBatch> batches,
    Function<Keyspace, KeyspaceView> at)
    implements SpaceView {

  /// Returns the view of a keyspace. The batches must have been listed before `at` was fixed.
  public static KeyspaceView of(
      Keyspace keyspace, List<PendingBatch> batches, Function<Keyspace, KeyspaceView> at) {
    KeyspaceView stored = at.apply(keyspace);
    return batches.isEmpty() ? stored : new OverlayView(keyspace.name(), stored, batches, at);
  }

  /// Once a batch is stored, later ones may have replaced its values.
  private boolean lacks(PendingBatch batch) {
    return at.apply(batch.records()).contains(batch.marker());
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    for (PendingBatch batch : batches.reversed()) {
      var writes = batch.writes().get(name);
      Optional<byte[]> value = writes == null ? null : writes.get(key);
      if (value != null && lacks(batch)) {
        return value.map(byte[]::clone).orElse(null);
      }
    }
    return stored.get(key);
  }

  @Override
  public Cursor cursor(KeyRange range) {
    NavigableMap<byte[], Optional<byte[]>> within = new TreeMap<>(Arrays::compareUnsigned);
    for (PendingBatch batch : batches) {
      var writes = batch.writes().get(name);
      if (writes != null && !range.isEmpty()) {
        writes = range.from() == null ? writes : writes.tailMap(range.from(), true);
        writes = range.to() == null ? writes : writes.headMap(range.to(), false);
        if (!writes.isEmpty() && lacks(batch)) {
          within.putAll(writes);
        }
      }
    }
    Cursor cursor = stored.cursor(range);
    if (within.isEmpty()) {
      return cursor;
    }
    return new ScanCursor(
        (from, reverse) ->
            new Entries.Stored(cursor, from, reverse).overlay(scan(within, from, reverse), reverse),
        cursor::close);
  }

  private static WriteScan scan(
      NavigableMap<byte[], Optional<byte[]>> writes, byte @Nullable [] from, boolean reverse) {
    var ordered = reverse ? writes.descendingMap() : writes;
    Iterator<byte[]> keys =
        (from == null ? ordered : ordered.tailMap(from, true)).keySet().iterator();
    return WriteScan.of(
        () -> keys.hasNext() ? keys.next() : null,
        key -> requireNonNull(writes.get(key)).orElse(null));
  }

  @Override
  public RangeEstimate estimate(KeyRange range) {
    return stored.estimate(range);
  }
}
