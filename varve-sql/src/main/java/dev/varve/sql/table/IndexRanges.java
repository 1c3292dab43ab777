package dev.varve.sql.table;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.storage.IndexGroups;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.BandChoice;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.storage.statistics.KeyPieces;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Ranges of an ordered index, in the index's order. The operands are the choices for each leading
/// column, then the zone bounds, then the distribution value if it is given, then the ends of the
/// range on the next column.
///
/// @param optional whether a full scan may replace ranges that turn out to be large
/// @param sorted whether a table with bands must keep the order
/// @param placed whether an operand gives the distribution value of all wanted rows
public record IndexRanges(
    Table table,
    Index index,
    List<Choices> leading,
    List<Zone> zones,
    End low,
    End high,
    boolean reverse,
    boolean optional,
    Skip skip,
    boolean sorted,
    boolean placed)
    implements StoredSource {
  /// The ranges are abandoned when they hold more than one in this many rows of a large table.
  private static final int INDEX_SHARE = 16;

  /// An end of a range. A null operand matches nothing, unless stated otherwise.
  public enum End {
    /// There is no operand.
    OPEN,
    INCLUSIVE,
    EXCLUSIVE,
    /// Exclusive, or open if the operand is null.
    EXCLUSIVE_IF_GIVEN,
    /// Excludes only nulls. Its operand has no meaning.
    NOT_NULL
  }

  /// Columns among the leading ones that take each of their stored values, and have no [Choices].
  /// The zones bound the first of them.
  public record Skip(int position, int width) {
    public static final Skip NONE = new Skip(0, 0);
  }

  /// The operands that give the allowed values of a leading column. None means `IS NULL`.
  ///
  /// @param arrays whether each operand is an array of such values
  public record Choices(int count, boolean arrays) {}

  /// An inclusive bound by which a column store skips segments.
  public record Zone(int column, boolean upper) {
    /// Pairs the zones with the operands from `first` on.
    static List<ZoneBound> bounds(List<Zone> zones, @Nullable Object[] operands, int first) {
      List<ZoneBound> bounds = new ArrayList<>();
      for (int i = 0; i < zones.size(); i++) {
        Object value = operands[first + i];
        if (value != null) {
          bounds.add(new ZoneBound(zones.get(i).column, zones.get(i).upper, value));
        }
      }
      return bounds;
    }
  }

  @Override
  public StoredRows open(Request request) {
    return new Reader(request);
  }

  @Override
  public @Nullable Pieces split(Request request) {
    StatementContext statement = request.statement();
    List<IndexRange> ranges =
        skip.width == 0 && KeyPieces.isLarge(statement, table, statement.rowCount(table))
            ? ranges(request.operands())
            : List.of();
    // The transaction's reads cover only the first range so far.
    if (ranges.size() != 1) {
      return null;
    }
    if (index.holdsRows()) {
      return RowPieces.of(
          KeyPieces.of(
              statement,
              table,
              index,
              ranges.getFirst(),
              reverse,
              bands(request.operands()),
              request.columns()),
          false,
          bounds(request.operands()));
    }
    return optional && isLarge(statement, ranges)
        ? RowPieces.of(KeyPieces.of(statement, table, request.columns()), true, List.of())
        : null;
  }

  private boolean isLarge(StatementContext statement, List<IndexRange> ranges) {
    long rows = statement.rowCount(table);
    boolean large =
        rows >= statement.tuning().get(Threshold.ABANDONED_INDEX_ROWS)
            && ranges.stream()
                        .limit(8)
                        .mapToLong(range -> statement.reads().estimate(table, index, range))
                        .average()
                        .orElse(0)
                    * ranges.size()
                    * INDEX_SHARE
                > rows;
    assert !large || statement.tuning().marks.hit(Threshold.ABANDONED_INDEX_ROWS);
    return large;
  }

  private final class Reader extends CursorRows {
    private final Request request;
    private final List<IndexRange> ranges;
    private final List<ZoneBound> bounds;
    private int opened;
    private boolean mayAbandon;
    private boolean abandoned;

    Reader(Request request) {
      super(null);
      this.request = request;
      ranges = ranges(request.operands());
      bounds = zones.isEmpty() ? List.of() : bounds(request.operands());
      mayAbandon =
          optional
              && request.expectedRows()
                  >= request.statement().tuning().get(Threshold.ABANDONED_INDEX_ROWS);
      continueWith(this::following);
    }

    @Override
    @Nullable RowCursor following() {
      if (abandoned || opened == ranges.size()) {
        return null;
      }
      if (skip.width > 0 || (ranges.size() > 1 && !index.space().columnar())) {
        opened = ranges.size();
        return request
            .statement()
            .reads()
            .scan(
                table,
                index,
                skip.width > 0 ? skipping() : ranges.iterator(),
                reverse,
                bands(request.operands()),
                request.columns());
      }
      RowCursor cursor =
          request
              .statement()
              .reads()
              .scan(
                  table,
                  index,
                  ranges.get(opened++),
                  reverse,
                  bands(request.operands()),
                  request.columns());
      cursor.narrow(bounds);
      return cursor;
    }

    private Iterator<IndexRange> skipping() {
      List<@Nullable Object[]> heads = prefixes(request.operands(), 0, skip.position, 0);
      return new SkippingRanges(
          (reverse ? heads.reversed() : heads)
              .stream()
                  .map(head ->
                      new IndexGroups(
                          request.statement(),
                          table,
                          index,
                          new IndexRange(head, bound(false), true, bound(true), true),
                          skip.position + skip.width,
                          reverse))
                  .iterator(),
          ranges);
    }

    private @Nullable Object bound(boolean upper) {
      return bounds.stream()
          .filter(each -> each.upper() == upper)
          .findFirst()
          .map(ZoneBound::value)
          .orElse(null);
    }

    /// The first rows are read before the size is estimated, because most ranges end among them.
    @Override
    public int read(ColumnVector[] into, int max) {
      int count = super.read(into, max);
      if (mayAbandon && !isAtEnd() && isLarge(request.statement(), ranges)) {

        abandoned = true;
        continueWith(() -> request.statement().reads().scan(table, request.columns()));
        count = super.read(into, max);
      }
      mayAbandon = false;
      return count;
    }

    @Override
    public boolean abandonedIndex() {
      return abandoned;
    }
  }

  private BandChoice bands(@Nullable Object[] arguments) {
    Object value =
        placed ? arguments[leading.stream().mapToInt(Choices::count).sum() + zones.size()] : null;
    return value != null
        ? new BandChoice(1 << Keys.band(table, value), sorted)
        : sorted ? BandChoice.MERGED : BandChoice.UNSORTED;
  }

  private List<ZoneBound> bounds(@Nullable Object[] arguments) {
    return Zone.bounds(zones, arguments, leading.stream().mapToInt(Choices::count).sum());
  }

  /// Returns the ranges in scan order, from the column after the skipped ones on.
  private List<IndexRange> ranges(@Nullable Object[] arguments) {
    int end = arguments.length;
    Object to = high == End.OPEN ? null : arguments[--end];
    Object from =
        low == End.OPEN ? null : low == End.NOT_NULL ? IndexRange.NOT_NULL : arguments[--end];
    if (matchesNothing(high, to) || matchesNothing(low, from)) {
      return List.of();
    }
    List<IndexRange> ranges = new ArrayList<>();
    for (@Nullable Object[] prefix :
        prefixes(arguments, skip.position, leading.size(), skip.width)) {
      ranges.add(new IndexRange(prefix, from, low == End.INCLUSIVE, to, high == End.INCLUSIVE));
    }
    return reverse ? ranges.reversed() : ranges;
  }

  private static boolean matchesNothing(End end, @Nullable Object operand) {
    return operand == null && (end == End.INCLUSIVE || end == End.EXCLUSIVE);
  }

  /// Combines the choices from `from` up to `to`, which follow `skipped` other columns.
  private List<@Nullable Object[]> prefixes(
      @Nullable Object[] arguments, int from, int to, int skipped) {
    List<@Nullable Object[]> prefixes = new ArrayList<>();
    prefixes.add(new Object[to - from]);
    for (int column = 0, at = 0; column < to; column++) {
      int end = at + leading.get(column).count;
      if (end == at || column < from) {
        at = end;
        continue;
      }
      if (end == at + 1
          && !leading.get(column).arrays
          && prefixes.size() == 1
          && arguments[at] != null) {
        prefixes.getFirst()[column - from] = arguments[at++];
        continue;
      }
      TreeSet<Object> choices = new TreeSet<>(Values::compare);
      while (at < end) {
        Object choice = arguments[at++];
        if (leading.get(column).arrays && choice instanceof ArrayValue array) {
          array.elements().stream().filter(Objects::nonNull).forEach(choices::add);
        } else if (choice != null) {
          choices.add(choice);
        }
      }
      List<@Nullable Object[]> longer = new ArrayList<>();
      for (@Nullable Object[] prefix : prefixes) {
        for (Object choice :
            index.descending().get(column + skipped) ? choices.descendingSet() : choices) {
          prefix[column - from] = choice;
          longer.add(prefix.clone());
        }
      }
      prefixes = longer;
    }
    return prefixes;
  }

  @Override
  public ScanCounts count(StatementContext statement) {
    return statement.reads().countScan(table, index);
  }
}
