package dev.varve.sql.exec;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the rows that one run of a change returns. More than a few go to a spool, which can
/// spill.
final class ReturnedRows {

  private final Workspace workspace;
  private final List<SqlType> types;
  private final List<@Nullable Object[]> few = new ArrayList<>(1);
  private long bytes;
  private @Nullable Spool spool;
  private @Nullable Batch scratch;

  ReturnedRows(Workspace workspace, List<SqlType> types) {
    this.workspace = workspace;
    this.types = types;
  }

  void add(@Nullable Object[] row) {
    few.add(row);
    bytes += Values.sizeOfAll(row);
    if (spool != null
        || bytes > BufferedRows.BYTES_MAX
        || workspace.tuning.reaches(Threshold.VECTORIZED_ROWS, few.size())) {
      var _ = spool();
    }
  }

  /// Returns a spool of all rows so far.
  Spool spool() {
    if (spool == null || scratch == null) {
      spool = new Spool(workspace, types);
      scratch = new Batch(types);
    }
    for (@Nullable Object[] row : few) {
      spool.add(scratch.clear().appendValues(row), 0);
    }
    few.clear();
    return spool;
  }

  /// Returns the rows as a result. `ending` runs once they no longer need the workspace.
  Result toResult(long updateCount, StreamResult.Ending ending) {
    if (spool != null) {
      return new StreamResult(spool.read(), updateCount, ending);
    }
    ending.end(true);
    return new BufferedRows(few, updateCount);
  }
}
