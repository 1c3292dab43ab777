package dev.varve.sql.storage.column;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.BandMerge;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a time series in several bands, in order of time.
///
/// @threads one at a time
public final class SeriesMerge extends BandMerge implements ColumnScan {
  private static final int BATCH_BYTES = 1 << 20;

  private final List<SeriesEntries> bands;
  private @Nullable Table table;
  private int[] columns = {};

  public SeriesMerge(Space space, List<SeriesEntries> bands, boolean reverse) {
    super(space, bands, reverse);
    this.bands = bands;
  }

  @Override
  public void select(Table table, int[] columns, List<ZoneBound> bounds) {
    this.table = table;
    this.columns = columns;
    bands.forEach(band -> band.select(table, columns, bounds));
  }

  @Override
  public void narrow(ZoneBound bound) {
    bands.forEach(band -> band.narrow(bound));
  }

  @Override
  public long memoryBytes() {
    return bands.stream().mapToLong(SeriesEntries::memoryBytes).sum();
  }

  @Override
  public int readBatch(ColumnVector[] into, int max) {
    @Nullable Object[] row = new Object[columns.length];
    for (int i = 0; i < row.length; i++) {
      into[i].clear();
    }
    int count = 0;
    for (long bytes = 0; count < max && bytes < BATCH_BYTES && next(); count++) {
      if (!readRow(row, 0)) {
        RowCodec.decode(requireNonNull(table), value(), key(), columns, row, 0);
      }
      for (int i = 0; i < row.length; i++) {
        into[i].set(count, row[i]);
        bytes += into[i].layout == SqlType.Layout.OBJECT ? Values.memoryBytes(row[i]) : 0;
      }
    }
    return count;
  }
}
