package dev.varve.sql.storage.row;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyWriter;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.ByteStrings;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes row keys, index keys and their ranges.
public final class Keys {
  /// The names of the spatial index kinds, whose terms have their own encoding.
  public static final String SPATIAL = "spatial";

  public static final String GEOGRAPHIC = "geographic";

  /// Longer terms of an inverted index are cut, which only adds rows to a result.
  private static final int TERM_BYTES_MAX = 200;

  /// The maximum size of a row key, an index key or a term.
  public static final int BYTES_MAX = 8192;

  private static final int LONG_ID = 254;
  private static final int NULL_LOW = 0;
  static final int PRESENT = 1;
  private static final int NULL = 2;

  private Keys() {}

  public static KeyWriter start(Space space) {
    return start(new KeyWriter(), space);
  }

  /// Starts a key with its [band][Bands], if the space has bands.
  public static KeyWriter start(Space space, int band) {
    return start(new KeyWriter(), space, band);
  }

  private static KeyWriter start(KeyWriter key, Space space, int band) {
    return space.banded()
        ? start(key, space).writeByte(Bands.FIRST_BYTE + band)
        : start(key, space);
  }

  private static KeyWriter start(KeyWriter key, Space space) {
    return space.id() < LONG_ID
        ? key.writeByte(space.id())
        : key.writeByte(LONG_ID).writeInt(space.id());
  }

  /// Returns the id of the space to which a key belongs.
  public static int spaceId(byte[] key) {
    int first = key[0] & 0xff;
    return first < LONG_ID ? first : ByteBuffer.wrap(key).getInt(1) ^ Integer.MIN_VALUE;
  }

  /// Returns a key with another prefix in place of its space's.
  public static byte[] moved(byte[] key, byte[] prefix) {
    int start = (key[0] & 0xff) < LONG_ID ? 1 : 1 + Integer.BYTES;
    return concat(prefix, Arrays.copyOfRange(key, start, key.length));
  }

  /// Returns the length of a key before its fields.
  public static int prefixLength(Space space) {
    return idLength(space) + (space.banded() ? 1 : 0);
  }

  static int idLength(Space space) {
    return space.id() < LONG_ID ? 1 : 1 + Integer.BYTES;
  }

  public static KeyRange all(Space space) {
    return KeyRange.prefix(start(space).toByteArray());
  }

  /// Encodes the index's columns, taking their values from these positions of `row`.
  public static byte[] of(
      Table table, Index index, @Nullable Object[] row, List<Integer> positions) {
    int part = placingPart(table, index, positions.size());
    return of(
        table, index, row, positions, part < 0 ? Bands.ANY : band(table, row[positions.get(part)]));
  }

  /// Likewise for a row whose band is known.
  public static byte[] of(
      Table table, Index index, @Nullable Object[] row, List<Integer> positions, int band) {
    KeyWriter key = start(index.space(), band);
    for (int i = 0; i < positions.size(); i++) {
      field(key, table, index, i, row[positions.get(i)]);
    }
    return checked(key.toByteArray(), index);
  }

  /// Encodes the keys that some rows of vectors have in an ordered index of plain columns. Returns
  /// null if one is too long, or if they take more than a megabyte.
  ///
  /// @param rowKeys null for the primary key
  public static @Nullable ByteStrings of(
      Table table,
      Index index,
      ColumnVector[] columns,
      int from,
      int count,
      @Nullable ByteStrings rowKeys,
      KeyWriter out) {
    ColumnVector[] parts = new ColumnVector[index.columns().size()];
    boolean[] descending = new boolean[parts.length];
    boolean[] unboxed = new boolean[parts.length];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = columns[index.columns().get(i)];
      descending[i] = index.descending().get(i);
      unboxed[i] =
          parts[i].layout == SqlType.Layout.LONG
              && parts[i].get(from) instanceof Long
              && parts[i].type.isInteger();
    }
    int placing = placingPart(table, index, parts.length);
    int skipped = skippedInEntries(table, index);
    int[] offsets = new int[count + 1];
    out.clear();
    for (int done = 0, row = from; done < count; row++) {
      boolean distinct = index.unique();
      int band =
          !index.space().banded()
              ? 0
              : rowKeys == null
                  ? band(table, parts[placing].get(row))
                  : (rowKeys.bytes()[rowKeys.offsets()[done] + skipped - 1] & 0xff)
                      - Bands.FIRST_BYTE;
      start(out, index.space(), band);
      for (int i = 0; i < parts.length; i++) {
        if (unboxed[i] && !parts[i].nulls[row]) {
          out.descending(descending[i]);
          (rowKeys == null ? out : out.writeByte(PRESENT)).writeLong(parts[i].longs[row]);
        } else {
          field(out, table, index, i, parts[i].get(row));
          distinct &= !parts[i].nulls[row] || index.shape().nullsNotDistinct();
        }
      }
      if (out.descending(false).size() - offsets[done] > BYTES_MAX || out.size() > 1 << 20) {
        return null;
      }
      for (int i = skipped; rowKeys != null && !distinct && i < rowKeys.length(done); i++) {
        out.writeByte(rowKeys.bytes()[rowKeys.offsets()[done] + i]);
      }
      offsets[++done] = out.size();
    }
    return new ByteStrings(out.toByteArray(), offsets, count);
  }

  /// Returns the part among the first of a key that decides its band, or -1.
  private static int placingPart(Table table, Index index, int parts) {
    int part =
        index.space().banded()
            ? index.columns().indexOf(requireNonNull(table.distribution()).column())
            : -1;
    return part < parts ? part : -1;
  }

  /// Returns the only band in which a table can have rows whose distribution value equals this one.
  public static int band(Table table, @Nullable Object value) {
    SqlType type = table.columns().get(requireNonNull(table.distribution()).column()).type();
    return value == null
        ? 0
        : Bands.ofValue(value instanceof Long && type.isInteger() ? value : nearest(value, type));
  }

  /// Appends a row's key to its key in an ordered index.
  public static byte[] entry(Table table, Index index, byte[] key, byte[] rowKey) {
    int skipped = skippedInEntries(table, index);
    byte[] both = Arrays.copyOf(key, key.length + rowKey.length - skipped);
    System.arraycopy(rowKey, skipped, both, key.length, rowKey.length - skipped);
    return both;
  }

  /// Without the row key's band, equal entries of different bands merge in primary key order.
  private static int skippedInEntries(Table table, Index index) {
    return index.space().banded() ? prefixLength(table.space()) : 0;
  }

  /// Encodes the keys of consecutive row ids.
  public static ByteStrings ofIds(Space space, long first, int count, KeyWriter out) {
    int[] offsets = new int[count + 1];
    out.clear();
    for (int i = 0; i < count; i++) {
      offsets[i + 1] = start(out, space).writeLong(first + i).size();
    }
    return new ByteStrings(out.toByteArray(), offsets, count);
  }

  public static byte[] term(Index index, byte[] term) {
    // Spatial terms are read in place, and none is a prefix of another, so they are not escaped.
    if (index.kind().equals(SPATIAL) || index.kind().equals(GEOGRAPHIC)) {
      return concat(start(index.space()).toByteArray(), term);
    }
    return checked(start(index.space()).writeBytes(term).toByteArray(), index);
  }

  /// Returns the term of an inverted index for a part of its key.
  public static byte[] numbered(int part, byte[] term) {
    int length = Math.min(term.length, TERM_BYTES_MAX);
    return ByteBuffer.allocate(1 + length).put((byte) part).put(term, 0, length).array();
  }

  public static KeyRange terms(Index index, KeyRange terms) {
    KeyRange keys = all(index.space());
    if (terms.from() != null) {
      keys = keys.intersect(KeyRange.atLeast(term(index, terms.from())));
    }
    return terms.to() == null ? keys : keys.intersect(KeyRange.lessThan(term(index, terms.to())));
  }

  public static boolean hasNull(@Nullable Object[] row, List<Integer> positions) {
    for (int i = 0; i < positions.size(); i++) {
      if (row[positions.get(i)] == null) {
        return true;
      }
    }
    return false;
  }

  public static Object[] pick(@Nullable Object[] row, List<Integer> positions) {
    Object[] values = new Object[positions.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = row[positions.get(i)];
    }
    return values;
  }

  public static byte[] concat(byte[] a, byte[] b) {
    byte[] both = Arrays.copyOf(a, a.length + b.length);
    System.arraycopy(b, 0, both, a.length, b.length);
    return both;
  }

  private static int bytesMax(Index index) {
    return BYTES_MAX + (index.space().banded() ? 1 : 0);
  }

  private static byte[] checked(byte[] key, Index index) {
    if (key.length > bytesMax(index)) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a key of "
              + key.length
              + " bytes exceeds the limit of "
              + BYTES_MAX
              + " for index "
              + Names.quote(index.name()));
    }
    return key;
  }

  /// Encodes search values for the leading columns; returns null if no row can equal them.
  public static byte @Nullable [] prefix(Table table, Index index, @Nullable Object[] values) {
    int part = placingPart(table, index, values.length);
    KeyWriter key = start(index.space(), part < 0 ? Bands.ANY : band(table, values[part]));
    for (int i = 0; i < values.length; i++) {
      Object value = values[i];
      SqlType type = type(table, index, i);
      if (value == null && index.primary()) {
        return null;
      }
      if (value != null && !(value instanceof Long && type.isInteger())) {
        Object near = nearest(value, type);
        if (rounding(near, value) != 0) {
          return null;
        }
        value = near;
      }
      field(key, table, index, i, value);
    }
    byte[] bytes = key.toByteArray();
    return bytes.length > bytesMax(index) ? null : bytes;
  }

  /// Returns the keys of a range, or null if it is empty. They may have to be
  /// [expanded][Bands#expand].
  public static @Nullable KeyRange range(Table table, Index index, IndexRange range) {
    byte[] prefix = prefix(table, index, range.equal());
    if (prefix == null) {
      return null;
    }
    if (range.low() == null && range.high() == null) {
      return KeyRange.prefix(prefix);
    }
    KeyRange low = bound(table, index, prefix, range, true);
    KeyRange high = bound(table, index, prefix, range, false);
    KeyRange both = low.intersect(high).intersect(KeyRange.prefix(prefix));
    return both.isEmpty() ? null : both;
  }

  private static KeyRange bound(
      Table table, Index index, byte[] prefix, IndexRange range, boolean low) {
    int column = range.equal().length;
    Object given = low ? range.low() : range.high();
    Object value = given == IndexRange.NOT_NULL ? null : given;
    if (value == null && (low != isNullLow(index, column) || index.primary())) {
      return KeyRange.all();
    }
    boolean inclusive = value != null && (low ? range.lowInclusive() : range.highInclusive());
    if (value instanceof Double number
        && Math.abs(number) < Double.MAX_VALUE
        && isFinerThanFloat(type(table, index, column))) {
      // A key is compared as a float, so the bound lies where its rounding changes.
      double next = low == inclusive ? Math.nextDown(number) : Math.nextUp(number);
      BigDecimal half = new BigDecimal(number).add(new BigDecimal(next)).divide(BigDecimal.TWO);
      inclusive = inclusive == (half.doubleValue() == number);
      value = half;
    }
    if (value != null) {
      Object near = nearest(value, type(table, index, column));
      int moved = rounding(near, value);
      inclusive = moved != 0 ? (moved > 0) == low : inclusive;
      value = near;
    }
    byte[] key = concat(prefix, field(new KeyWriter(), table, index, column, value).toByteArray());
    if (key.length > 3 * BYTES_MAX) {
      key = Arrays.copyOf(key, 3 * BYTES_MAX);
    }
    boolean first = low != index.descending().get(column);
    byte[] edge = inclusive == first ? key : requireNonNull(KeyRange.prefix(key).to());
    return first ? KeyRange.atLeast(edge) : KeyRange.lessThan(edge);
  }

  /// Returns whether several values of a type can equal one float, which then names a range of
  /// keys.
  public static boolean isFinerThanFloat(SqlType type) {
    return type.kind() == SqlType.Kind.BIGINT
        || (type.kind() == SqlType.Kind.DECIMAL
            && (type.precision() <= 0 || type.precision() > 15));
  }

  /// Returns a value that the key encoding can hold, with no other such value in between.
  private static Object nearest(Object value, SqlType type) {
    if (type.isInteger() && value instanceof Number number) {
      return Values.compare(value, Long.MAX_VALUE) >= 0
          ? Long.MAX_VALUE
          : Values.compare(value, Long.MIN_VALUE) <= 0 ? Long.MIN_VALUE : number.longValue();
    }
    if (type.isFloat() && value instanceof Number number) {
      return Decimals.toDouble(number);
    }
    if (type.isNumeric() && value instanceof Number number) {
      return Casts.decimal(number);
    }
    return Casts.convert(value, type.unconstrained());
  }

  private static int rounding(Object near, Object value) {
    return value instanceof String ? 0 : Values.compare(near, value);
  }

  private static boolean isNullLow(Index index, int column) {
    return index.shape().nullsLow().contains(column);
  }

  private static SqlType type(Table table, Index index, int column) {
    return index.type(table, column);
  }

  private static KeyWriter field(
      KeyWriter key, Table table, Index index, int column, @Nullable Object value) {
    key.descending(index.descending().get(column));
    if (!index.primary()) {
      key.writeByte(value != null ? PRESENT : isNullLow(index, column) ? NULL_LOW : NULL);
    }
    if (value instanceof Long number) {
      return key.writeLong(number);
    }
    if (value != null) {
      type(table, index, column).definition().writeKey(key, value);
    }
    return key;
  }

  /// Returns a hash of 64 bits, which is never stored.
  public static long hash(long seed, byte[] bytes) {
    long hash = seed + bytes.length;
    for (int i = 0; i < bytes.length + 2; i++) {
      hash = (hash + (i < bytes.length ? bytes[i] & 0xff : 256) + 1) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 29;
    }
    return hash;
  }
}
