package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.storage.column.BandScans;
import dev.varve.sql.storage.row.BandChoice;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowCodec;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads the rows of stored tables as one statement sees them: by key, by range or through an
/// index.
///
/// @threads the context's
@NullMarked
public record TableReads(StatementContext context) {
  /// Estimates the number of committed rows in a range of an ordered index.
  public long estimate(Table table, Index index, IndexRange range) {
    KeyRange keys = Keys.range(table, index, range);
    long count = 0;
    for (KeyRange part :
        keys == null ? List.<KeyRange>of() : inBands(table, index.space(), keys, Bands.ALL)) {
      count += context.view.of(index.space()).estimate(part).count();
    }
    return count;
  }

  /// [Expands][Bands#expand] a range for those bands of a mask in which a table can have rows here.
  public List<KeyRange> inBands(Table table, Space space, KeyRange keys, int mask) {
    // Elsewhere, a leader's log or a prepared transaction adds rows without noting their bands.
    SpaceState state =
        Bands.isAny(space, keys) && context.transaction.store.storage.link() != null
            ? context.transaction.store.find(table.space())
            : null;
    return Bands.expand(
        space,
        keys,
        state == null || context.transaction.validatesReads() ? mask : mask & state.usedBands());
  }

  /// Returns the chosen columns of the row with this primary key, or null.
  public @Nullable Object @Nullable [] get(
      Table table, @Nullable Object[] primaryKey, int[] columns) {
    return get(table, primaryKey, columns, PieceReader.READS_ALL);
  }

  /// Likewise, but any value that is not null may replace a long one in the columns `onlyTested`.
  public @Nullable Object @Nullable [] get(
      Table table, @Nullable Object[] primaryKey, int[] columns, IntPredicate onlyTested) {
    byte[] key = Keys.prefix(table, requireNonNull(table.primaryKey()), primaryKey);
    return key == null ? null : get(table, key, columns, onlyTested);
  }

  /// Returns the chosen columns of the row with this row key, or null.
  public @Nullable Object @Nullable [] get(Table table, byte[] key, int[] columns) {
    return get(table, key, columns, PieceReader.READS_ALL);
  }

  private @Nullable Object @Nullable [] get(
      Table table, byte[] key, int[] columns, IntPredicate onlyTested) {
    byte[] stored = context.read(table.space(), key);
    if (stored == null) {
      return null;
    }
    if (context.hasWriters()) {
      context.writes().noteRead(key, stored);
    }
    context.chargeScratch(2L * stored.length);
    stored =
        VirtualColumns.among(table, columns) ? VirtualColumns.fill(context, table, stored) : stored;
    Object[] row = new Object[columns.length];
    RowCodec.decode(table, new ByteSlice().wrap(stored), key, columns, row, 0);
    if (RowCodec.hasReferences(stored)) {
      new PieceReader(context, onlyTested).resolve(table, columns, row, 0);
    }
    return row;
  }

  /// Counts a scan through an index, or for null of the whole table, and returns where to count its
  /// rows.
  public ScanCounts countScan(Table table, @Nullable Index index) {
    ScanCounts counts = new LiveState(context).scans(table, index);
    counts.scanned(context.transaction.interrupts.activity().recentMillis());
    return counts;
  }

  /// Scans a whole stored table in primary key order, or band by band if it has bands.
  public RowCursor scan(Table table, int[] columns) {
    return cursor(table, context.entries(table.space(), Keys.all(table.space()), false), columns);
  }

  /// Scans a range of an ordered index. Rows with equal index values come in primary key order.
  public RowCursor scan(
      Table table, Index index, IndexRange range, boolean reverse, int[] columns) {
    return scan(table, index, range, reverse, BandChoice.MERGED, columns);
  }

  /// Likewise with a choice of bands.
  public RowCursor scan(
      Table table,
      Index index,
      IndexRange range,
      boolean reverse,
      BandChoice bands,
      int[] columns) {
    KeyRange keys = Keys.range(table, index, range);
    if (keys == null) {
      return fetch(table, List.of(), columns);
    }
    return IndexedRows.cursor(
        context, table, index, indexEntries(table, index, keys, reverse, bands), columns);
  }

  /// Scans one range after another.
  public RowCursor scan(
      Table table,
      Index index,
      Iterator<IndexRange> ranges,
      boolean reverse,
      BandChoice bands,
      int[] columns) {
    Supplier<@Nullable Entries> following =
        () -> {
          while (ranges.hasNext()) {
            context.checkCancelled();
            KeyRange keys = Keys.range(table, index, ranges.next());
            if (keys != null) {
              return indexEntries(table, index, keys, reverse, bands);
            }
          }
          return null;
        };
    return IndexedRows.cursor(context, table, index, new Entries.Chained(following), columns);
  }

  /// Returns, once each, the rows that may satisfy `function(column, constants...)`.
  public RowCursor search(
      Table table, Index index, String function, @Nullable Object[] constants, int[] columns) {
    if (context.transaction.store.findIndexKind(index.kind()) instanceof ScanningKind kind) {
      return kind.scan(context, table, index, function, constants, columns);
    }
    if (Arrays.asList(constants).contains(null)) {
      return scan(table, columns);
    }
    Set<byte[]> found = TermKeys.find(context, index, function, constants);
    return found == null ? scan(table, columns) : fetch(table, found, columns);
  }

  /// Reads rows whose keys came from an index.
  public RowCursor fetch(Table table, Iterable<byte[]> keys, int[] columns) {
    return cursor(
        table, new Entries.Listed(keys, new IndexedRows(context, table, columns)), columns);
  }

  /// Returns the stored row to which an index entry leads.
  public byte[] indexedRow(Table table, byte[] key) {
    return IndexedRows.read(context, table, key, null);
  }

  /// Decodes the chosen columns of stored rows.
  public RowCursor cursor(Table table, Entries entries, int[] columns) {
    context.observe(table.space());
    return decode(table, entries, columns);
  }

  /// Like [#cursor], for entries whose reading has been noted.
  RowCursor decode(Table table, Entries entries, int[] columns) {
    RowCursor cursor =
        new RowCursor(
            context,
            table,
            VirtualColumns.among(table, columns)
                ? new VirtualColumns(context, table, entries)
                : entries,
            columns);
    context.keep(cursor);
    return cursor;
  }

  /// Returns a range of an ordered index, and notes that the result depends on it.
  Entries indexEntries(
      Table table, Index index, KeyRange range, boolean reverse, BandChoice bands) {
    if (table.space().columnar() || index.space().banded()) {
      context.observe(table.space());
    } else {
      context.transaction.observe(index.space(), range);
    }
    return entries(table, index.space(), range, reverse, bands);
  }

  /// Returns the entries of a search in one of a table's spaces.
  public Entries entries(
      Table table, Space space, KeyRange range, boolean reverse, BandChoice bands) {
    return Bands.isAny(space, range)
        ? BandScans.of(
            space,
            inBands(table, space, range, bands.mask()),
            reverse,
            bands.sorted(),
            part -> context.entries(space, part, reverse))
        : context.entries(space, range, reverse);
  }
}
