package dev.varve.sql.storage.column;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.type.ColumnVector;
import java.util.List;
import java.util.function.Predicate;

/// Rows of the column store, of which a reader can leave out columns and segments.
public interface ColumnScan extends Entries {
  /// Chooses the columns of [#readRow] and [#readBatch], and the bounds for skipping segments.
  void select(Table table, int[] columns, List<ZoneBound> bounds);

  /// Adds a bound, in place of any on the same side of its column.
  void narrow(ZoneBound bound);

  /// A scan that returns the rows of one segment after another.
  interface BySegment extends ColumnScan {
    /// Lets batches hold codes of dictionaries.
    void encode();

    /// Leaves the marked columns of each batch to [#fill].
    void defer(boolean[] late);

    /// Reads a deferred column for some rows of the last batch.
    void fill(int column, int[] rows, int count, ColumnVector into);

    /// Offers each segment that the scan would return whole, and skips those that are accepted.
    void summarize(Predicate<WholeSegment> accepts);
  }
}
