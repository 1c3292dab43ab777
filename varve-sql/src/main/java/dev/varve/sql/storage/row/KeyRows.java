package dev.varve.sql.storage.row;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyReader;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Rebuilds some columns of stored rows from the entries of a secondary index, which hold the
/// indexed values and the primary key. The other columns are null.
///
/// @threads one at a time
@NullMarked
public final class KeyRows implements Entries {
  /// How a value is written in a key.
  private enum Form {
    LONG,
    BOOLEAN,
    FLOAT,
    TEXT,
    UUID,
    ENUM,
    DECIMAL,
    /// A decimal whose scale the key has lost.
    ANY_SCALE,
    OTHER
  }

  private final Entries entries;
  private final UnaryOperator<byte[]> fetch;
  private final Table table;
  private final Index index;

  /// The positions of the wanted columns, in ascending order.
  private final int[] columns;

  /// The forms of the parts that are read from an entry's key and from its row key.
  private final Form[] indexed;

  private final Form[] primary;

  /// The values by their positions in the table.
  private final long[] numbers;

  private final byte[] @Nullable [] payloads;
  private final boolean[] nulls;
  private final RowCodec codec = new RowCodec();
  private final ByteSlice row = new ByteSlice();

  /// @param wanted columns that the index [#covers]
  /// @param fetch reads the row of an entry that does not determine its values
  public KeyRows(
      Entries entries, Table table, Index index, int[] wanted, UnaryOperator<byte[]> fetch) {
    this.entries = entries;
    this.table = table;
    this.index = index;
    this.fetch = fetch;
    columns = wanted.clone();
    Arrays.sort(columns);
    int indexedParts = 0;
    int primaryParts = 0;
    for (int column : columns) {
      int part = part(table, index, column);
      indexedParts = Math.max(indexedParts, part + 1);
      primaryParts =
          Math.max(primaryParts, part < 0 ? part(table, table.primaryKey(), column) + 1 : 0);
    }
    indexed = new Form[indexedParts];
    primary = new Form[primaryParts];
    Arrays.setAll(indexed, part -> form(index.type(table, part)));
    Arrays.setAll(primary, part -> form(requireNonNull(table.primaryKey()).type(table, part)));
    numbers = new long[table.columns().size()];
    payloads = new byte[numbers.length][];
    nulls = new boolean[numbers.length];
  }

  /// Returns whether the entries of an ordered secondary index have the values of some columns.
  public static boolean covers(Table table, Index index, int... columns) {
    for (int column : columns) {
      if (column != Table.ROW_KEY
          && (table.columns().get(column).isVirtual()
              || (part(table, index, column) < 0 && part(table, table.primaryKey(), column) < 0))) {
        return false;
      }
    }
    return true;
  }

  /// Returns the part of a key from which a column can be read, or -1.
  private static int part(Table table, @Nullable Index key, int column) {
    int part = key == null || key.isOutdated() ? -1 : key.columns().indexOf(column);
    for (int i = 0; key != null && i <= part; i++) {
      Form form = form(key.type(table, i));
      if (form == Form.OTHER || (i == part && form == Form.ANY_SCALE)) {
        return -1;
      }
    }
    return part;
  }

  private static Form form(SqlType type) {
    return switch (type.kind()) {
      case SMALLINT, INTEGER, BIGINT, DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> Form.LONG;
      case BOOLEAN -> Form.BOOLEAN;
      case REAL, DOUBLE -> Form.FLOAT;
      case TEXT -> Form.TEXT;
      case UUID -> Form.UUID;
      case DECIMAL -> type.layout() == SqlType.Layout.LONG ? Form.DECIMAL : Form.ANY_SCALE;
      default -> type.definition() instanceof EnumType ? Form.ENUM : Form.OTHER;
    };
  }

  @Override
  public boolean next() {
    return entries.next();
  }

  @Override
  public byte[] key() {
    return entries.value().toArray();
  }

  @Override
  public ByteSlice value() {
    if ((indexed.length > 0 && !read(entries.borrowKey(), index, indexed))
        || (primary.length > 0
            && !read(entries.value(), requireNonNull(table.primaryKey()), primary))) {
      return row.wrap(fetch.apply(key()));
    }
    codec.start();
    int slot = 0;
    for (int position : columns) {
      Column column = position == Table.ROW_KEY ? null : table.columns().get(position);
      if (column == null || column.slot() < slot) {
        continue;
      }
      while (slot++ < column.slot()) {
        codec.appendNull();
      }
      byte[] payload = payloads[position];
      if (nulls[position]) {
        codec.appendNull();
      } else if (payload != null) {
        codec.appendValue(payload, 0, payload.length);
      } else {
        codec.appendNumber(numbers[position], column.type().isFloat());
      }
    }
    return row.wrap(codec.finish());
  }

  /// Returns false for a zero, whose sign the key has lost.
  private boolean read(ByteSlice bytes, Index key, Form[] forms) {
    KeyReader in = new KeyReader(bytes.array(), bytes.offset() + Keys.prefixLength(key.space()));
    for (int part = 0; part < forms.length; part++) {
      in.descending(key.descending().get(part));
      boolean present = key.primary() || in.readByte() == Keys.PRESENT;
      long number = 0;
      byte[] payload = null;
      if (present) {
        switch (forms[part]) {
          case LONG -> number = in.readLong();
          case BOOLEAN -> number = in.readByte();
          case FLOAT -> number = Double.doubleToLongBits(in.readDouble());
          case DECIMAL -> number = key.type(table, part).toLong(in.readDecimal());
          case TEXT -> payload = in.readBytes();
          case UUID -> payload = ValueCodec.toBytes(in.readUuid());
          case ENUM, ANY_SCALE -> payload = ValueCodec.toBytes(in.readDecimal());
          case OTHER -> throw new IllegalStateException("the index does not cover the columns");
        }
      }
      if (present && forms[part] == Form.FLOAT && number == 0) {
        return false;
      }
      int position = key.columns().get(part);
      if (position >= 0) {
        nulls[position] = !present;
        numbers[position] = number;
        payloads[position] = payload;
      }
    }
    return true;
  }

  @Override
  public void close() {
    entries.close();
  }
}
