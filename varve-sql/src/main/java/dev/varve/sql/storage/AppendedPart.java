package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.column.ByteInput;
import dev.varve.sql.storage.column.ByteOutput;
import dev.varve.sql.storage.column.IntegerList;
import dev.varve.sql.storage.column.IntegerListWriter;
import dev.varve.sql.storage.column.Segment;
import dev.varve.sql.storage.column.SegmentEncoder.Encoded;
import dev.varve.sql.storage.column.SegmentWriter;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.column.SortedRows;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.txn.WriteSet;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The rows that a transaction has appended for one segment. They are in a writer, and then in an
/// uploaded segment.
final class AppendedPart {
  @Nullable SegmentWriter writer;
  @Nullable Encoded encoded;
  int rows;

  /// Whether a rollback has undone rows that the segment still holds.
  boolean cut;

  /// Whether the rows have been copied to the write set.
  boolean converted;

  /// The statement that added each row, which is compressed along with the rows.
  private long[] statements = {};

  private IntegerList.@Nullable Reader packed;
  private WeakReference<@Nullable Segment> segment = new WeakReference<>(null);
  private @Nullable SeriesView source;

  AppendedPart(SegmentWriter writer) {
    this.writer = writer;
  }

  /// Notes the rows that the writer has gained.
  void added(int statement) {
    SegmentWriter open = requireNonNull(writer);
    if (open.rows() > statements.length) {
      statements = Arrays.copyOf(statements, open.ids.length);
    }
    Arrays.fill(statements, rows, open.rows(), statement);
    rows = open.rows();
  }

  /// Replaces the writer with its result, and returns the memory that remains in use.
  long uploaded(Encoded result) {
    ByteOutput out = new ByteOutput();
    new IntegerListWriter(out).write(statements, rows);
    packed = new IntegerList(new ByteInput(out.padded()), rows).reader();
    statements = new long[0];
    encoded = result;
    writer = null;
    return 2L * (result.header().length + out.size) + 256;
  }

  void truncate(int kept) {
    rows = kept;
    if (writer != null) {
      writer.truncate(kept);
    } else {
      cut = true;
    }
  }

  SeriesKey first() {
    return writer != null ? writer.key(0) : requireNonNull(encoded).first();
  }

  /// Returns a key that no row exceeds.
  SeriesKey last() {
    return writer != null ? writer.key(rows - 1) : requireNonNull(encoded).last();
  }

  int statement(int row) {
    return (int) (packed == null ? statements[row] : packed.get(row));
  }

  SortedRows read(SeriesView view) {
    if (writer != null) {
      return writer;
    }
    Segment known = source == view ? segment.get() : null;
    if (known == null) {
      known = new Segment(last(), requireNonNull(encoded).header(), view);
      segment = new WeakReference<>(known);
      source = view;
    }
    return known;
  }

  WriteSet.Version version(SeriesView view, int row) {
    return new WriteSet.Version(read(view).row(row), statement(row), 1, -1, null);
  }
}
