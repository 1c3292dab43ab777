package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.txn.Appended;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.txn.WriteSet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// The [AppendedRows] of one space, by their [band][Bands].
record AppendedBands(Space space, NavigableMap<Integer, AppendedRows> rows) implements Appended {

  @Override
  public WriteSet.@Nullable Version version(byte[] key, int statement) {
    AppendedRows band = rows.get(Bands.ofKey(space, key));
    return band == null ? null : band.version(key, statement);
  }

  @Override
  public WriteScan scan(KeyRange range, boolean reverse, int statement) {
    Deque<WriteScan> scans = new ArrayDeque<>();
    (reverse ? rows.descendingMap() : rows)
        .values()
        .forEach(band -> scans.add(band.scan(range, reverse, statement)));
    return new WriteScan() {

      @Override
      public byte @Nullable [] next() {
        for (; !scans.isEmpty(); scans.remove().close()) {
          byte[] key = scans.element().next();
          if (key != null) {
            return key;
          }
        }
        return null;
      }

      @Override
      public WriteSet.@Nullable Version version() {
        return scans.isEmpty() ? null : scans.element().version();
      }

      @Override
      public void close() {
        scans.forEach(WriteScan::close);
      }
    };
  }
}
