package dev.varve.sql.storage.borrow;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.CharType;
import dev.varve.sql.type.CitextType;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.LongType;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// Says where the entries of a space hold a row key, which differs between a table and its copy.
///
/// @param widths for [Kind#UNIQUE], the encoding of each field that may be null
public record EntryForm(Kind kind, byte[] widths) {
  /// The form of a table's rows or segments, and of a derived index.
  public static final EntryForm ROWS = new EntryForm(Kind.ROWS, new byte[0]);

  private static final byte STRING = 0;
  private static final byte DECIMAL = -1;
  private static final byte UNKNOWN = -2;
  private static final int PRESENT = 1;
  private static final int DECIMAL_ZERO = 2;

  /// The first letters are stored.
  public enum Kind {
    /// Only the key's prefix names the space.
    ROWS,
    /// The value is a row key, and the key ends with it.
    PLAIN,
    /// The value is a row key, and the key ends with it if a field is null.
    UNIQUE
  }

  /// Returns the form of a secondary index, or null if its keys cannot be taken apart.
  public static @Nullable EntryForm of(Table table, Index index) {
    if (!index.unique() || !index.isOrdered() || index.deferral().deferrable()) {
      return new EntryForm(Kind.PLAIN, new byte[0]);
    }
    byte[] widths = new byte[index.shape().nullsNotDistinct() ? 0 : index.columns().size()];
    for (int part = 0; part < widths.length - 1; part++) {
      widths[part] = width(index.type(table, part));
      if (widths[part] == UNKNOWN) {
        return null;
      }
    }
    return new EntryForm(Kind.UNIQUE, widths);
  }

  private static byte width(SqlType type) {
    DataType definition = type.definition();
    if (definition == SqlType.BOOLEAN.definition()) {
      return 1;
    } else if (definition instanceof LongType || type.isFloat()) {
      return Long.BYTES;
    } else if (definition == SqlType.UUID.definition()) {
      return 2 * Long.BYTES;
    } else if (definition == SqlType.DECIMAL.definition() || definition instanceof EnumType) {
      return DECIMAL;
    }
    return definition == SqlType.TEXT.definition()
            || definition == SqlType.BYTES.definition()
            || definition instanceof CharType
            || definition instanceof CitextType
        ? STRING
        : UNKNOWN;
  }

  /// Returns whether a key ends with a row key. For the start of a key, false means that the row
  /// key has not begun.
  ///
  /// @param start the length of the space's prefix
  boolean hasRowKey(byte[] key, int start) {
    int at = start;
    for (int part = 0; part < widths.length && at < key.length; part++) {
      int inversion = key[at] >> 7;
      if ((key[at] ^ inversion) != PRESENT) {
        return true;
      }
      at = skip(key, at + 1, widths[part], inversion);
    }
    return kind == Kind.PLAIN;
  }

  private static int skip(byte[] key, int start, byte width, int inversion) {
    int at = start;
    if (width == STRING) {
      while (at + 1 < key.length && !(key[at] == inversion && (key[at + 1] ^ inversion) == 1)) {
        at++;
      }
      return at + 2;
    }
    if (width == DECIMAL) {
      if (at < key.length && (key[at] ^ inversion) != DECIMAL_ZERO) {
        at += 1 + Integer.BYTES;
        while (at < key.length && key[at] != 0 && key[at] != -1) {
          at++;
        }
      }
      return at + 1;
    }
    return at + width;
  }
}
