package dev.varve.sync.device;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.storage.outbox.RejectedRows;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.RowFormat;
import dev.varve.sync.protocol.RowFormat.RowKey;
import dev.varve.sync.protocol.SurveyRange;
import dev.varve.sync.tables.OrderedRows;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One pass of a device through a published table, in key order. A *survey* compares the checksums
/// of ranges with the base's, and a *fetch* gets the rows that differ in them.
///
/// A step that fails changes nothing, so it can be repeated.
final class Reconciliation {
  private static final long RANGE_BYTES = 256 << 10;

  /// A step stops reading the device's rows after this many bytes.
  private static final long STEP_BYTES = 8 << 20;

  /// A fetch holds this much of their keys.
  private static final long KEY_BYTES = 512 << 10;

  /// The keys after one and through another. Null stands for the table's start or end.
  private record Gap(@Nullable RowKey after, @Nullable RowKey through) {}

  /// A row of the device.
  private record Listed(RowKey key, long hash) {}

  /// The device's first rows in a gap, and whether it has no others there.
  private record Listing(List<Listed> rows, boolean whole) {}

  RejectedRows rejected = RejectedRows.NONE;

  /// The time that the surveys took.
  long surveyNanos;

  private final Subscription base;
  private final RowFormat format;
  private final @Nullable CopyRows copy;
  private final BatchSize size;
  private final boolean writes;
  private final int rangeRows;
  private final Deque<Gap> gaps = new ArrayDeque<>();

  /// What is left to survey.
  private @Nullable Gap rest = new Gap(null, null);

  private int listedMax;
  private long same;
  private long missing;
  private long changed;
  private long extra;

  /// @param copy null to compare with an empty table
  /// @param writes false only counts the differences
  Reconciliation(
      Subscription base, @Nullable CopyRows copy, BatchSize size, boolean writes, int rangeRows) {
    this.base = base;
    this.copy = copy;
    this.size = size;
    this.writes = writes;
    this.rangeRows = rangeRows;
    format = base.format();
    listedMax = rangeRows;
  }

  boolean isDone() {
    return rest == null && gaps.isEmpty();
  }

  /// Returns the number of changes that were committed.
  long applied() {
    return writes ? missing + changed + extra - rejected.count() : 0;
  }

  /// @param unfit the rows of a table that could not be compared
  Differences result(String table, long unfit) {
    return new Differences(table, same + missing + changed, missing, changed, extra + unfit);
  }

  /// Makes one request. Returns false if either table was altered, which ends the pass.
  boolean step(Link link, Schema schema) throws SQLException {
    if (copy != null && !copy.isCurrent(schema)) {
      return false;
    }
    return gaps.isEmpty() ? survey(link, requireNonNull(rest).after) : fetch(link, gaps.getFirst());
  }

  private boolean survey(Link link, @Nullable RowKey after) throws SQLException {
    long start = System.nanoTime();
    List<SurveyRange> ranges =
        copy == null
            ? List.of(new SurveyRange(null, 0, 0))
            : copy.read(rows -> new Ranges().read(rows, after));
    Bytes.Out out = base.request();
    format.writeBound(out, after);
    out.list(
        ranges,
        range -> {
          format.writeBound(out, range.through());
          out.number(range.count()).number(range.sum());
        });
    boolean valid = base.call(link, Messages.SURVEY, out, in -> noteGaps(in, after, ranges));
    surveyNanos += System.nanoTime() - start;
    return valid;
  }

  private void noteGaps(Bytes.In in, @Nullable RowKey after, List<SurveyRange> ranges) {
    List<Boolean> differ = in.list(ranges.size(), () -> in.count(1) == 1);
    in.requireEnd();
    if (differ.isEmpty()) {
      throw Bytes.invalid("no range was compared");
    }
    RowKey from = after;
    for (int i = 0; i < differ.size(); i++) {
      SurveyRange range = ranges.get(i);
      if (differ.get(i)) {
        gaps.add(
            new Gap(i > 0 && differ.get(i - 1) ? gaps.removeLast().after : from, range.through()));
      } else {
        same += range.count();
      }
      from = range.through();
    }
    rest = from == null ? null : new Gap(from, null);
  }

  /// Cuts the device's next rows into ranges.
  private final class Ranges {
    private final List<SurveyRange> ranges = new ArrayList<>();
    private long count;
    private long sum;
    private long bytes;
    private long total;

    List<SurveyRange> read(OrderedRows rows, @Nullable RowKey after) {
      if (rows.scan(after, SurveyRange.RANGES_MAX * rangeRows, this::add)) {
        ranges.add(new SurveyRange(null, count, sum));
      }
      return ranges;
    }

    private boolean add(RowKey key, @Nullable Object[] row) {
      count++;
      sum += format.hash(row);
      bytes += RowFormat.size(row);
      if (count == rangeRows || bytes >= RANGE_BYTES) {
        ranges.add(new SurveyRange(key, count, sum));
        total += bytes;
        count = 0;
        sum = 0;
        bytes = 0;
      }
      return ranges.size() < SurveyRange.RANGES_MAX && total < STEP_BYTES;
    }
  }

  private boolean fetch(Link link, Gap gap) throws SQLException {
    Listing own = copy == null ? new Listing(List.of(), true) : copy.read(rows -> list(rows, gap));
    Gap asked = own.whole ? gap : new Gap(gap.after, own.rows.getLast().key);
    Bytes.Out out = base.request();
    format.writeBound(out, asked.after);
    format.writeBound(out, asked.through);
    out.list(own.rows, row -> out.number(row.hash)).number(size.bytes()).number(writes ? 0 : 1);
    long start = System.nanoTime();
    try {
      return base.call(
          link,
          Messages.FETCH,
          out,
          in -> {
            RowKey reached = format.readBound(in);
            size.took(System.nanoTime() - start, reached != null);
            if (reached != null) {
              requireWithin(reached, asked);
            }
            RowKey through = reached != null ? reached : asked.through;
            merge(in, own.rows, new Gap(gap.after, through));
            gaps.removeFirst();
            if (through != null && (gap.through == null || gap.through.exceeds(through))) {
              gaps.addFirst(new Gap(through, gap.through));
            }
          });
    } catch (SQLException e) {
      size.halve();
      listedMax = Math.max(1, listedMax / 2);
      throw e;
    }
  }

  private Listing list(OrderedRows rows, Gap gap) {
    List<Listed> listed = new ArrayList<>();
    long[] bytes = new long[2];
    boolean[] whole = {true};
    var _ =
        rows.scan(
            gap.after,
            listedMax + 1,
            (key, row) -> {
              if (key.exceeds(gap.through)) {
                return false;
              }
              whole[0] = listed.size() < listedMax && bytes[0] < STEP_BYTES && bytes[1] < KEY_BYTES;
              bytes[0] += RowFormat.size(row);
              bytes[1] += RowFormat.size(key.values().toArray());
              return whole[0] && listed.add(new Listed(key, format.hash(row)));
            });
    return new Listing(listed, whole[0]);
  }

  private static void requireWithin(RowKey key, Gap gap) {
    if (key.exceeds(gap.through) || (gap.after != null && !key.exceeds(gap.after))) {
      throw Bytes.invalid("the rows are not in order");
    }
  }

  /// Makes the device's rows in a gap equal to those that a reply describes.
  private void merge(Bytes.In in, List<Listed> own, Gap gap) {
    Set<RowKey> outdated = new TreeSet<>();
    int matched = 0;
    for (Listed row : own) {
      if (in.count(1) == 1) {
        matched++;
      } else if (!row.key.exceeds(gap.through)) {
        outdated.add(row.key);
      }
    }
    int unmatched = outdated.size();
    List<CopyRows.Change> changes = new ArrayList<>();
    for (@Nullable Object[] row : format.readRows(in)) {
      RowKey key = format.key(row);
      requireWithin(key, changes.isEmpty() ? gap : new Gap(changes.getLast().key(), gap.through));
      outdated.remove(key);
      changes.add(new CopyRows.Change(key, row));
    }
    in.requireEnd();
    changes.addAll(0, outdated.stream().map(key -> new CopyRows.Change(key, null)).toList());
    if (writes && !changes.isEmpty()) {
      rejected = CopyRows.sum(rejected, requireNonNull(copy).apply(changes));
    }
    same += matched;
    missing += changes.size() - unmatched;
    changed += unmatched - outdated.size();
    extra += outdated.size();
    // Hashes beyond the end of a reply are computed and sent in vain.
    if (matched + unmatched < own.size() || own.size() == listedMax) {
      listedMax =
          Math.clamp(
              2L * (matched + unmatched),
              1,
              Math.min(SurveyRange.HASHES_MAX, (int) size.bytes() / Long.BYTES));
    }
  }
}
