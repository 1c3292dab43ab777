package dev.varve.sync.base;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sync.protocol.Shape;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rows of `varve_sync.places_v1` for one batch of a time series. For each block of sync ids,
/// they record which ones the base has, and between which times.
///
/// A restored device can send a row at another time than the base has it. These records find that
/// row, and are far smaller than an index on `sync_id`.
final class SeriesPlaces {
  private static final String TABLE = "places_v1";
  private static final int BLOCK_BITS = 12;
  private static final int BLOCK_IDS = 1 << BLOCK_BITS;

  /// Estimates the memory of a [Block].
  private static final int BLOCK_BYTES = BLOCK_IDS / Byte.SIZE + 200;

  /// A row's time and sync id.
  record Place(long time, long syncId) {}

  /// A range of times, with both ends.
  record Times(long first, long last) {}

  private static final class Block {
    byte @Nullable [] key;
    long first = Long.MAX_VALUE;
    long last = Long.MIN_VALUE;
    boolean changed;

    /// The ids that the base lacks, so that a complete block stores no bytes.
    BitSet absent = new BitSet();
  }

  /// The rows from before the first sync, which the blocks leave out.
  final SeriesMoves moves;

  private final Shape shape;
  private final long origin;
  private final Map<Long, Block> blocks = new HashMap<>();

  /// Reads the blocks of a batch. The caller has locked the device's position.
  ///
  /// @param origin keeps apart the ids that were given out before and after syncing was restarted
  SeriesPlaces(StatementContext context, Shape shape, long origin, List<Outbox.Change> changes) {
    this.shape = shape;
    this.origin = origin;
    moves = new SeriesMoves(context, shape, changes);
    if (shape.identity() == RowIdentity.SERIES) {
      changes.stream()
          .filter(change -> change.firstTime() == null)
          .forEach(change ->
              blocks.computeIfAbsent(number(change.syncId()), each -> read(context, each)));
    }
  }

  private long number(long syncId) {
    return (syncId + origin) >> BLOCK_BITS;
  }

  private int bit(long syncId) {
    return (int) (syncId + origin) & (BLOCK_IDS - 1);
  }

  private Block block(long syncId) {
    return requireNonNull(blocks.get(number(syncId)));
  }

  private Block read(StatementContext context, long number) {
    context.charge(BLOCK_BYTES);
    @Nullable Object[] row =
        context
            .reads()
            .get(
                Registry.table(context, TABLE),
                new Object[] {shape.device(), shape.name(), number},
                new int[] {Table.ROW_KEY, 3, 4, 5});
    Block block = new Block();
    if (row == null) {
      block.absent.set(0, BLOCK_IDS);
    } else {
      block.key = (byte[]) row[0];
      block.first = (Long) requireNonNull(row[1]);
      block.last = (Long) requireNonNull(row[2]);
      block.absent = BitSet.valueOf((byte[]) requireNonNull(row[3]));
    }
    return block;
  }

  /// Returns the times at which the base may have the row with a sync id of the batch, or null if
  /// it has no such row.
  @Nullable Times find(long syncId) {
    Block block = block(syncId);
    return block.absent.get(bit(syncId)) ? null : new Times(block.first, block.last);
  }

  /// Stores the outcome of the batch. A row that has moved can be in both lists.
  void save(StatementContext context, List<Place> removed, List<Place> stored) {
    for (Place place : removed) {
      Block block = block(place.syncId);
      block.absent.set(bit(place.syncId));
      block.changed = true;
    }
    for (Place place : stored) {
      Block block = block(place.syncId);
      block.absent.clear(bit(place.syncId));
      block.first = Math.min(block.first, place.time);
      block.last = Math.max(block.last, place.time);
      block.changed = true;
    }
    if (!removed.isEmpty() || !stored.isEmpty()) {
      TableWriter writer = TableWriter.of(context, Registry.table(context, TABLE));
      blocks.forEach((number, block) -> write(writer, number, block));
    }
  }

  private void write(TableWriter writer, long number, Block block) {
    if (!block.changed) {
      return;
    }
    @Nullable Object[] row = {
      shape.device(), shape.name(), number, block.first, block.last, block.absent.toByteArray()
    };
    if (block.key == null) {
      writer.insert(row);
    } else {
      var _ = writer.update(block.key, row);
    }
  }
}
