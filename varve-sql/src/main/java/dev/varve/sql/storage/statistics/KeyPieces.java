package dev.varve.sql.storage.statistics;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.VirtualColumns;
import dev.varve.sql.storage.WorkerPool;
import dev.varve.sql.storage.row.BandChoice;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.txn.Activities;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Consecutive key ranges of a table that hold similar numbers of rows. In the column store they
/// end with segments. Otherwise they come from halving a range by the engine's estimates, which
/// reads only the keys at the ends of each half.
///
/// @threads safe
public final class KeyPieces {
  private static final int PIECES_MIN = 8;
  private static final int PIECES_MAX = 32 * WorkerPool.THREADS_MAX;
  private static final int PIECE_ROWS = 64 << 10;
  private static final int DEPTH_MAX = 64;

  /// While other sessions keep the processors busy, a scan must be this many times larger.
  private static final int BUSY_FACTOR = 8;

  /// A session counts as busy for this long after it has begun a statement.
  private static final long BUSY_MILLIS = 10;

  private final Table table;
  private final int[] columns;
  private final boolean reverse;
  private final List<KeyRange> ranges = new ArrayList<>();

  private KeyPieces(Table table, int[] columns, boolean reverse) {
    this.table = table;
    this.columns = columns;
    this.reverse = reverse;
  }

  /// Returns whether some rows of a table reach `min_parallel_table_scan_size`. The size follows
  /// from the number of columns, so that a short statement reads nothing to decide.
  public static boolean isLarge(StatementContext statement, Table table, long rows) {
    return isLarge(statement, rows, table.columns().size());
  }

  /// Likewise for rows with a number of columns.
  public static boolean isLarge(StatementContext statement, long rows, int columns) {
    return (double) rows * (16 + 8 * columns)
        >= 1024.0 * statement.settings().get(SettingTable.MIN_PARALLEL_TABLE_SCAN_SIZE);
  }

  /// Divides a whole table, or returns null if it is small or forks cannot read it.
  public static @Nullable KeyPieces of(StatementContext statement, Table table, int[] columns) {
    return applies(statement, table, columns)
        ? new KeyPieces(table, columns, false).divide(statement, List.of(Keys.all(table.space())))
        : null;
  }

  /// Likewise divides a range of the index that holds the rows.
  public static @Nullable KeyPieces of(
      StatementContext statement,
      Table table,
      Index index,
      IndexRange range,
      boolean reverse,
      BandChoice bands,
      int[] columns) {
    KeyRange keys = applies(statement, table, columns) ? Keys.range(table, index, range) : null;
    List<KeyRange> parts =
        keys == null
            ? List.of()
            : statement.reads().inBands(table, index.space(), keys, bands.mask());
    return parts.isEmpty() || (parts.size() > 1 && bands.sorted())
        ? null
        : new KeyPieces(table, columns, reverse).divide(statement, parts);
  }

  private static boolean applies(StatementContext statement, Table table, int[] columns) {
    return pays(statement, table, statement.rowCount(table))
        && !statement.hasOwnWrites(table)
        && !VirtualColumns.among(table, columns);
  }

  /// Dividing a scan of a few megabytes costs about as much CPU time as reading it.
  private static boolean pays(StatementContext statement, Table table, long rows) {
    Activities sessions = statement.transaction().store().activities();
    return isLarge(statement, table, rows / BUSY_FACTOR)
        || (isLarge(statement, table, rows)
            && !sessions.areBusy(WorkerPool.THREADS_MAX, System.currentTimeMillis() - BUSY_MILLIS));
  }

  private @Nullable KeyPieces divide(StatementContext statement, List<KeyRange> parts) {
    if (table.space().columnar()) {
      long each = Math.min(PIECE_ROWS, statement.rowCount(table) / PIECES_MIN);
      parts.forEach(
          part -> ranges.addAll(statement.view().series(table.space()).split(part, (int) each)));
      return ranges.size() > parts.size() ? this : null;
    }
    long[] counts =
        parts.stream()
            .mapToLong(part -> statement.view().of(table.space()).estimate(part).count())
            .toArray();
    long rows = Arrays.stream(counts).sum();
    double pieces = Math.clamp(rows / PIECE_ROWS, PIECES_MIN, PIECES_MAX);
    if (!pays(statement, table, rows)) {
      return null;
    }
    for (int i = 0; i < counts.length; i++) {
      halve(statement, parts.get(i), counts[i], pieces / counts.length, 0);
    }
    return ranges.size() > 1 ? this : null;
  }

  private void halve(
      StatementContext statement, KeyRange range, long rows, double pieces, int depth) {
    statement.checkCancelled();
    KeyspaceView stored = statement.view().of(table.space());
    byte[] middle = pieces < 1.5 || depth == DEPTH_MAX ? null : middle(stored, range);
    if (middle == null) {
      ranges.add(range);
      return;
    }
    KeyRange low = range.intersect(KeyRange.lessThan(middle));
    KeyRange high = range.intersect(KeyRange.atLeast(middle));
    long lowRows = Math.clamp(stored.estimate(low).count(), 1, Math.max(1, rows - 1));
    double share = (double) lowRows / (double) Math.max(2, rows);
    halve(statement, low, lowRows, pieces * share, depth + 1);
    halve(statement, high, rows - lowRows, pieces * (1 - share), depth + 1);
  }

  private static byte @Nullable [] middle(KeyspaceView stored, KeyRange range) {
    try (Cursor cursor = stored.cursor(range)) {
      if (!cursor.seekToFirst()) {
        return null;
      }
      byte[] first = cursor.key();
      byte[] last = cursor.seekToLast() ? cursor.key() : first;
      return Arrays.equals(first, last) ? null : RowSampler.middle(first, last);
    }
  }

  /// Returns the number of pieces.
  public int count() {
    return ranges.size();
  }

  /// Scans a piece. The pieces are numbered in the order of the scan.
  public RowCursor open(int piece, StatementContext worker) {
    KeyRange range = ranges.get(reverse ? ranges.size() - 1 - piece : piece);
    return worker.reads().cursor(table, worker.entries(table.space(), range, reverse), columns);
  }
}
