package dev.varve.sql.storage.row;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.HashSlots;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Divides the slots into 32 *bands*. In a [banded][Space#banded] space, a byte for the band
/// follows the space's id in each key, so that the data of a band is one key range.
///
/// A set of bands is a *mask* with one bit for each.
public final class Bands {
  /// More bands would need more seeks in a query without the distribution value. With fewer, more
  /// rows would move as part of a band, which is slower.
  public static final int COUNT = Integer.SIZE;

  /// The number of slots in a band.
  public static final int SLOTS = HashSlots.COUNT / COUNT;

  /// The mask of all bands.
  public static final int ALL = -1;

  /// Stands for the band of a search without the distribution value. No stored key has it.
  public static final int ANY = 2 * COUNT;

  /// The byte of band 0, which is above the markers of the column store.
  static final int FIRST_BYTE = 0x80;

  private Bands() {}

  /// Returns the band of a distribution value.
  public static int ofValue(Object value) {
    return HashSlots.of(value) / SLOTS;
  }

  /// Returns the band of a complete row, or 0 in a table without bands.
  public static int ofRow(Table table, @Nullable Object[] row) {
    return table.space().banded() ? requireNonNull(table.distribution()).slotOf(row) / SLOTS : 0;
  }

  /// Returns the band of a key, or 0 in a space without bands.
  public static int ofKey(Space space, byte[] key) {
    return space.banded() ? (key[Keys.idLength(space)] & 0xff) - FIRST_BYTE : 0;
  }

  /// Returns the mask of the bands that have some of the slots.
  public static int touching(BitSet slots) {
    int mask = 0;
    for (int slot = slots.nextSetBit(0);
        slot >= 0 && slot < HashSlots.COUNT;
        slot = slots.nextSetBit(end(slot))) {
      mask |= 1 << (slot / SLOTS);
    }
    return mask;
  }

  /// Returns the first slot after the band of a slot.
  public static int end(int slot) {
    return (slot / SLOTS + 1) * SLOTS;
  }

  public static boolean has(int mask, int band) {
    return ((mask >>> band) & 1) != 0;
  }

  /// Returns the bands of a mask in ascending order.
  public static IntStream in(int mask) {
    return IntStream.range(0, COUNT).filter(band -> has(mask, band));
  }

  /// Returns the keys of a band, or all keys of a space without bands.
  public static KeyRange keys(Space space, int band) {
    return KeyRange.prefix(Keys.start(space, band).toByteArray());
  }

  /// Returns whether a range is that of a search in [#ANY] band.
  public static boolean isAny(Space space, KeyRange range) {
    byte[] from = space.banded() ? range.from() : null;
    return from != null && from.length > Keys.idLength(space) && ofKey(space, from) == ANY;
  }

  /// Returns the ranges that a search must read: one for each band of a mask, unless it has a band.
  public static List<KeyRange> expand(Space space, KeyRange range, int mask) {
    if (!isAny(space, range)) {
      return List.of(range);
    }
    List<KeyRange> ranges = new ArrayList<>(Integer.bitCount(mask));
    for (int rest = mask; rest != 0; rest &= rest - 1) {
      ranges.add(moved(space, range, Integer.numberOfTrailingZeros(rest)));
    }
    return ranges;
  }

  /// Returns a range within one band as the same range of another.
  public static KeyRange moved(Space space, KeyRange range, int band) {
    if (!space.banded()) {
      return range;
    }
    byte[] from = requireNonNull(range.from()).clone();
    byte[] to = requireNonNull(range.to()).clone();
    int at = Keys.idLength(space);
    int distance = band - ofKey(space, from);
    from[at] = (byte) (from[at] + distance);
    to[at] = (byte) (to[at] + distance);
    return KeyRange.of(from, to);
  }

  /// Divides a range of stored keys at the edges of the bands.
  public static List<KeyRange> split(Space space, KeyRange range) {
    byte[] from = range.from();
    byte[] to = range.to();
    int length = Keys.prefixLength(space);
    if (!space.banded() || (from != null && to != null && Arrays.mismatch(from, to) >= length)) {
      return List.of(range);
    }
    return in(ALL)
        .mapToObj(band -> keys(space, band).intersect(range))
        .filter(part -> !part.isEmpty())
        .toList();
  }

  /// Returns the key of a row that has an id. In a band the id includes the slot, so the key stays
  /// unique when the row moves to another shard.
  public static byte[] rowKey(Table table, long id, @Nullable Object[] row) {
    if (!table.space().banded()) {
      return Keys.start(table.space()).writeLong(id).toByteArray();
    }
    int slot = requireNonNull(table.distribution()).slotOf(row);
    return Keys.start(table.space(), slot / SLOTS)
        .writeLong(id * SLOTS + slot % SLOTS)
        .toByteArray();
  }

  /// Returns the id in a result of [#rowKey].
  public static long rowId(Space space, byte[] key) {
    long number = ByteBuffer.wrap(key).getLong(key.length - Long.BYTES) ^ Long.MIN_VALUE;
    return space.banded() ? number / SLOTS : number;
  }
}
