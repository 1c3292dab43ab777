package dev.varve.sql.storage;

import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.ValueCodec;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Turns the [PieceReference]s in a statement's rows into values. A long `bytea` stays
/// [StreamedBytes] if the statement's plan accepts that.
public final class PieceReader {
  /// The test for a reader that needs the values of all its columns.
  public static final IntPredicate READS_ALL = _ -> false;

  private final StatementContext context;
  private final IntPredicate onlyTested;

  /// Creates a reader for the context's thread.
  ///
  /// @param onlyTested the positions of the columns in which any value that is not null will do
  PieceReader(StatementContext context, IntPredicate onlyTested) {
    this.context = context;
    this.onlyTested = onlyTested;
  }

  /// A value whose pieces are in a table. Pieces never change, and no id is used twice.
  static final class Stored extends StreamedBytes {
    final Space space;
    final PieceReference reference;
    private final StatementContext context;
    private final int statement;

    private Stored(StatementContext context, Space space, PieceReference reference) {
      super(reference.length());
      this.context = context;
      this.space = space;
      this.reference = reference;
      statement = context.statement;
    }

    @Override
    protected byte[] read(int from, int count) {
      int index = from / PIECE_BYTES;
      byte[] piece;
      synchronized (context) {
        piece = find(reference.key(space, index));
      }
      if (piece == null || piece.length != reference.length(index)) {
        throw new SqlException(
            SqlState.DATA_CORRUPTED,
            "piece "
                + index
                + " of value "
                + reference.id()
                + " is missing or has the wrong length");
      }
      return count == piece.length ? piece : range(piece, from % PIECE_BYTES, count);
    }

    /// A writer reads rows that are newer than its statement and its snapshot, and may have deleted
    /// their pieces since. The row's lock then keeps the committed ones.
    private byte @Nullable [] find(byte[] key) {
      WriteSet own = context.transaction.findWrites(space);
      WriteSet.Version version = own == null ? null : own.visible(key, statement);
      byte[] piece =
          version != null && version.value() != null
              ? version.value()
              : context.view.get(space, key);
      piece = piece == null && own != null ? own.latest(key) : piece;
      return piece != null ? piece : context.transaction.state(space).committed(key);
    }
  }

  /// Returns whether two values read the same stored pieces.
  public static boolean isSameValue(Object a, Object b) {
    return a instanceof Stored x
        && b instanceof Stored y
        && x.space.equals(y.space)
        && x.reference.equals(y.reference);
  }

  /// Returns whether a column is part of an index or a foreign key. Such values are kept beyond
  /// their statement, so they are always arrays.
  static boolean isKey(Table table, int column) {
    return table.indexes().stream().anyMatch(index -> index.columns().contains(column))
        || table.foreignKeys().stream().anyMatch(key -> key.columns().contains(column));
  }

  /// Returns whether a writer may need a column of a row that it has not locked.
  static boolean isConstrained(Table table, int column) {
    return table.indexes().stream()
            .anyMatch(index -> index.unique() && index.columns().contains(column))
        || table.foreignKeys().stream().anyMatch(key -> key.columns().contains(column));
  }

  private boolean mayStream(Table table, int column, PieceReference reference) {
    return table.columns().get(column).type().kind() == SqlType.Kind.BYTES
        && reference.length() >= context.tuning().get(Threshold.STREAMED_BYTES)
        && !isKey(table, column);
  }

  Object value(Table table, int column, PieceReference reference, boolean streams) {
    Stored value = new Stored(context.unforked(), PieceReference.spaceOf(table.space()), reference);
    SqlType type = table.columns().get(column).type();
    if (onlyTested.test(column)) {
      // Operators carry a streamed value of any type unread, but may measure or encode a text.
      return type.kind() == SqlType.Kind.TEXT ? "" : value;
    }
    if (type.kind() != SqlType.Kind.BYTES) {
      context.chargeScratch(2L * reference.length());
      byte[] bytes =
          reference.pieces() == 1 ? StreamedBytes.piece(value, 0) : StreamedBytes.whole(value);
      return ValueCodec.fromBytes(type, bytes, 0, bytes.length);
    }
    if (!streams || !mayStream(table, column, reference)) {
      return load(value);
    }
    context.chargeScratch(reference.length(0));
    return value;
  }

  /// Replaces the references among the decoded columns of a row.
  public void resolve(Table table, int[] columns, @Nullable Object[] row, int offset) {
    for (int i = 0; i < columns.length; i++) {
      if (row[offset + i] instanceof PieceReference reference) {
        row[offset + i] = value(table, columns[i], reference, context.streamsValues());
      }
    }
  }

  /// Replaces the references in the first rows of a vector.
  void resolve(Table table, int column, ColumnVector vector, int rows) {
    if (PieceReference.mayBeIn(table, column) && !vector.isEncoded()) {
      for (int row = 0; row < rows; row++) {
        if (!vector.nulls[row] && vector.objects[row] instanceof PieceReference reference) {
          vector.objects[row] = value(table, column, reference, context.streamsValues());
        }
      }
    }
  }

  /// Decodes a row for its keys and stored expressions. Its values may be streamed, whatever the
  /// plan.
  public Object[] decode(Table table, byte[] stored) {
    Object[] row = RowCodec.decode(table, stored);
    if (RowCodec.hasReferences(stored)) {
      stream(table, row);
    }
    return row;
  }

  /// Decodes a row that is locked or in the snapshot. Long values outside its unique and foreign
  /// keys are streamed, whatever the plan, or [unread][UnreadValue].
  public Object[] decodeLazily(Table table, byte[] stored) {
    Object[] row = RowCodec.decode(table, stored);
    for (int i = RowCodec.hasReferences(stored) ? 0 : row.length; i < row.length; i++) {
      if (row[i] instanceof PieceReference reference) {
        row[i] =
            isConstrained(table, i) || mayStream(table, i, reference)
                ? value(table, i, reference, true)
                : new UnreadValue(this, table, i, reference);
      }
    }
    return row;
  }

  /// Returns the reference of a value that is streamed from pieces or unread, and else null.
  static @Nullable PieceReference referenceOf(@Nullable Object value) {
    return value instanceof Stored stored
        ? stored.reference
        : value instanceof UnreadValue unread ? unread.reference : null;
  }

  /// Decodes a row for its unique and foreign keys alone. Other columns keep their references,
  /// whose pieces a concurrent commit may have deleted.
  public Object[] decodeKeys(Table table, byte[] stored) {
    Object[] row = RowCodec.decode(table, stored);
    for (int i = 0; i < row.length; i++) {
      if (row[i] instanceof PieceReference reference && isConstrained(table, i)) {
        row[i] = value(table, i, reference, false);
      }
    }
    return row;
  }

  /// Replaces the references in a whole row, as [#decode] does.
  public void stream(Table table, @Nullable Object[] row) {
    for (int i = 0; i < row.length; i++) {
      if (row[i] instanceof PieceReference reference) {
        row[i] = value(table, i, reference, true);
      }
    }
  }

  /// Returns a streamed value as an array, which is charged before it is allocated.
  public byte[] load(StreamedBytes value) {
    context.chargeScratch(StreamedBytes.length(value));
    return StreamedBytes.whole(value);
  }

  /// Returns a field's value, which is then neither streamed nor unread.
  public @Nullable Object whole(@Nullable Object field) {
    return field instanceof StreamedBytes value ? load(value) : UnreadValue.read(field);
  }

  /// Replaces the streamed and unread values of a row.
  public void loadAll(@Nullable Object @Nullable [] row) {
    long bytes = 0;
    for (int i = 0; row != null && i < row.length; i++) {
      if (row[i] instanceof StreamedBytes value) {
        bytes += StreamedBytes.length(value);
        context.chargeScratch(bytes);
        row[i] = StreamedBytes.whole(value);
      } else if (row[i] instanceof UnreadValue value) {
        row[i] = UnreadValue.read(value);
      }
    }
  }

  /// Returns values in the form that the plan accepts, and leaves the given ones unchanged.
  public @Nullable Object[] forPlan(@Nullable Object[] given) {
    for (Object value : given) {
      if (value instanceof StreamedBytes && !context.streamsValues()) {
        @Nullable Object[] loaded = given.clone();
        loadAll(loaded);
        return loaded;
      }
    }
    return given;
  }
}
