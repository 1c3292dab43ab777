package dev.varve.sql.storage.statistics;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.column.Segment;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Visits a sample of a table's committed rows in storage order. It reads a bounded number of rows,
/// whatever the table's size.
///
/// A large table is sampled in *runs* of adjacent rows. The key range is halved repeatedly, and
/// each half gets runs in proportion to the engine's estimate of its size.
final class RowSampler {
  private static final int RUN_ROWS = 12;

  /// A run starts up to this many rows after a split, so that it matches no period in the data.
  private static final int RUN_OFFSET = 32;

  /// The column store is sampled in as many segments as hold this many rows.
  private static final int SEGMENT_ROWS = 2 << 20;

  /// Scanning is cheaper than seeking while a range has at most this many rows for each one wanted.
  private static final int SCANNED_SHARE = 8;

  private static final int DEPTH_MAX = 64;

  /// So few runs are spread evenly over dense keys, because each estimate reads several leaves.
  private static final int SPREAD_RUNS = 64;

  /// Receives the sampled rows.
  interface Visitor {
    /// Takes a row, with the number of its run.
    void visit(@Nullable Object[] row, int run);
  }

  private final StatementContext context;
  private final Table table;
  private final int[] columns;
  private final Visitor visitor;

  /// The seed is fixed, so that equal tables get equal plans.
  private final SplittableRandom random = new SplittableRandom(1);

  private int run;

  /// The stored size of the rows visited in a row table.
  long bytes;

  RowSampler(StatementContext context, Table table, int[] columns, Visitor visitor) {
    this.context = context;
    this.table = table;
    this.columns = columns;
    // A reference stands for a `bytea`, which may be too long to keep and unlikely to repeat.
    this.visitor =
        (row, number) -> {
          Arrays.setAll(
              row,
              i ->
                  row[i] instanceof PieceReference value
                          && table.columns().get(columns[i]).type().kind() == SqlType.Kind.BYTES
                      ? value.bytes()
                      : row[i]);
          context.pieces().resolve(table, columns, row, 0);
          visitor.visit(row, number);
        };
  }

  /// Visits about `wanted` of the table's `rows`. A table that this transaction created has no
  /// committed rows, and no other reader, so its uncommitted rows are used.
  void sample(long rows, int wanted) {
    Space space = table.space();
    if (rows <= (long) wanted * SCANNED_SHARE || context.transaction().created(space)) {
      Entries all =
          context.transaction().created(space)
              ? context.untrackedEntries(space, Keys.all(space), false)
              : context.view().entries(space, Keys.all(space), false);
      scan(all, (double) wanted / (double) rows);
    } else if (space.columnar()) {
      sampleSegments(rows, wanted);
    } else {
      split(Keys.all(space), (double) wanted / RUN_ROWS, 0);
    }
  }

  private void split(KeyRange range, double runs, int depth) {
    context.checkCancelled();
    KeyspaceView stored = context.view().of(table.space());
    byte[] first;
    byte[] last;
    try (Cursor cursor = stored.cursor(range)) {
      if (!cursor.seekToFirst()) {
        return;
      }
      first = cursor.key();
      last = cursor.seekToLast() ? cursor.key() : first;
    }
    if (runs > 1 && runs <= SPREAD_RUNS && spread(first, last, runs)) {
      return;
    }
    if (runs <= 1 || depth == DEPTH_MAX || Arrays.equals(first, last)) {
      if (random.nextDouble() < runs) {
        readRun(first);
      }
      return;
    }
    byte[] middle = middle(first, last);
    KeyRange low = KeyRange.of(first, middle);
    KeyRange high = KeyRange.closed(middle, last);
    double lowSize = (double) Math.max(1, stored.estimate(low).count());
    double share = lowSize / (lowSize + (double) Math.max(1, stored.estimate(high).count()));
    split(low, runs * share, depth + 1);
    split(high, runs * (1 - share), depth + 1);
  }

  /// Samples keys that end in nearly consecutive integers, such as row ids. Returns false for
  /// others.
  private boolean spread(byte[] first, byte[] last, double runs) {
    int at = first.length - Long.BYTES;
    if (at < 0 || last.length != first.length || Arrays.mismatch(first, last) <= at) {
      return false;
    }
    long least = ByteBuffer.wrap(first).getLong(at);
    double span = (double) (ByteBuffer.wrap(last).getLong(at) - least);
    double rows =
        (double) context.view().of(table.space()).estimate(KeyRange.closed(first, last)).count();
    if (Math.abs(span - rows) > span / 4) {
      return false;
    }
    for (double next = random.nextDouble(); next < runs; next++) {
      readRun(
          ByteBuffer.wrap(first.clone()).putLong(at, least + (long) (span * next / runs)).array());
    }
    return true;
  }

  /// Returns a key that is greater than `first` and at most `last`.
  static byte[] middle(byte[] first, byte[] last) {
    int at = Arrays.mismatch(first, last);
    byte[] middle = Arrays.copyOf(last, at + 1);
    int low = at < first.length ? first[at] & 0xFF : -1;
    middle[at] = (byte) ((low + (last[at] & 0xFF) + 1) / 2);
    return middle;
  }

  private void readRun(byte[] key) {
    run++;
    KeyRange rows = Keys.all(table.space()).intersect(KeyRange.atLeast(key));
    try (RowCursor cursor = open(context.view().entries(table.space(), rows, false))) {
      for (int i = -random.nextInt(RUN_OFFSET); i < RUN_ROWS && cursor.next(); i++) {
        if (i >= 0) {
          visitor.visit(cursor.row(), run);
          bytes += cursor.stored().length;
        }
      }
    }
  }

  /// Takes single rows from evenly spaced segments.
  private void sampleSegments(long rows, int wanted) {

    double share = Math.min(1, (double) SEGMENT_ROWS / (double) rows);
    double stride = Math.max(1, share * (double) rows / wanted);
    double due = 0.5;
    double position = 0;
    for (SeriesView view : context.view().series(table.space()).bands()) {
      try (Cursor segments = view.segments()) {
        for (segments.seekToFirst(); segments.isValid(); segments.next()) {
          context.checkCancelled();
          due += share;
          if (due >= 1) {
            due--;
            Segment segment = view.segment(segments);
            for (; position < segment.rows; position += 2 * stride * random.nextDouble()) {
              @Nullable Object[] row = new Object[columns.length];
              for (int i = 0; i < row.length; i++) {
                row[i] = segment.get(table.columns().get(columns[i]), (int) position);
              }
              visitor.visit(row, ++run);
            }
            position -= segment.rows;
          }
        }
      }
    }
  }

  /// Visits each row with a probability, as a run of its own.
  private void scan(Entries entries, double probability) {
    try (RowCursor cursor = open(entries)) {
      while (cursor.next()) {
        if (random.nextDouble() < probability) {
          visitor.visit(cursor.row(), ++run);
          bytes += table.space().columnar() ? 0 : cursor.stored().length;
        }
      }
    }
  }

  private RowCursor open(Entries entries) {
    return new RowCursor(context, table, entries, columns).withReferences();
  }
}
