package dev.varve.sql.storage.row;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.TidType;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Converts between a row's key and its `ctid`.
///
/// A row number, or a primary key that is one small integer, is its own address. Any other key
/// becomes a number above those: a byte 1, the key, and as many zero bits as the small ones have.
public final class RowAddresses {
  private RowAddresses() {}

  /// Returns the address of a row.
  public static TidType.Tid of(Table table, byte[] key) {
    int start = Keys.start(table.space()).toByteArray().length;
    if (key.length - start == Long.BYTES || isNumberedByColumn(table)) {
      long number = ByteBuffer.wrap(key).getLong(key.length - Long.BYTES) ^ Long.MIN_VALUE;
      if (number >>> TidType.BITS == 0) {
        return new TidType.Tid(BigInteger.valueOf(number));
      }
    }
    byte[] marked = Arrays.copyOfRange(key, start - 1, key.length);
    marked[0] = 1;
    return new TidType.Tid(new BigInteger(marked).shiftLeft(TidType.BITS));
  }

  private static boolean isNumberedByColumn(Table table) {
    return table.space().columnar() && table.series() == null;
  }

  /// Returns the key of an address, or null if no row can have it.
  public static byte @Nullable [] key(Table table, TidType.Tid address) {
    KeyWriter start = Keys.start(table.space());
    BigInteger number = address.number();
    if (number.bitLength() <= TidType.BITS && table.series() == null) {
      return isNumberedByColumn(table)
          ? new SeriesKey(0, number.longValue()).bytes(start.writeByte(SeriesKey.ROW).toByteArray())
          : start.writeLong(number.longValue()).toByteArray();
    }
    if (isNumberedByColumn(table)) {
      return null;
    }
    byte[] marked = number.shiftRight(TidType.BITS).toByteArray();
    byte[] key = Keys.concat(start.toByteArray(), Arrays.copyOfRange(marked, 1, marked.length));
    int marker = Keys.prefixLength(table.space());
    if (table.series() != null
        && (key.length != marker + 1 + 2 * Long.BYTES
            || key[marker] != SeriesKey.ROW
            || Integer.compareUnsigned(Bands.ofKey(table.space(), key), Bands.COUNT) >= 0)) {
      return null;
    }
    return key.length <= Keys.BYTES_MAX && of(table, key).equals(address) ? key : null;
  }
}
