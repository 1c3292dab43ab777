package dev.varve.sql.storage.column;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.row.BandMerge;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Entries;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/// Combines the scans of several [bands][Bands].
public final class BandScans {
  private BandScans() {}

  /// Returns the entries of some ranges, each of which lies in one band.
  ///
  /// @param sorted whether they must come in the order of their fields
  public static Entries of(
      Space space,
      List<KeyRange> ranges,
      boolean reverse,
      boolean sorted,
      Function<KeyRange, Entries> open) {
    if (ranges.size() == 1) {
      return open.apply(ranges.getFirst());
    }
    Iterator<KeyRange> rest = (reverse ? ranges.reversed() : ranges).iterator();
    if (!sorted && !space.columnar()) {
      return new Entries.Chained(() -> rest.hasNext() ? open.apply(rest.next()) : null);
    }
    List<Entries> parts = new ArrayList<>(ranges.size());
    try {
      rest.forEachRemaining(range -> parts.add(open.apply(range)));
    } catch (RuntimeException | Error e) {
      parts.forEach(Entries::close);
      throw e;
    }
    if (!space.columnar()) {
      return new BandMerge(space, parts, reverse);
    }
    List<SeriesEntries> series = parts.stream().map(SeriesEntries.class::cast).toList();
    return sorted ? new SeriesMerge(space, series, reverse) : new SeriesChain(series);
  }

  /// Returns the entries of a range in key order. Each band of a time series needs a scan of its
  /// own.
  public static Entries of(
      Space space, KeyRange range, boolean reverse, Function<KeyRange, Entries> open) {
    assert !Bands.isAny(space, range) : "read a search without its bands";
    return space.columnar()
        ? of(space, Bands.split(space, range), reverse, false, open)
        : open.apply(range);
  }
}
