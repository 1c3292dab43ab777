package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.storage.LiveState;
import dev.varve.sql.storage.PieceWriter;
import dev.varve.sql.storage.RowBatches;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.ZoneLags;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.remote.RowOperation;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.txn.RowCounts;
import dev.varve.sql.type.ByteStrings;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Inserts whole vectors, and checks types and `NOT NULL` by column. The column store appends them
/// as they are, and other tables take them as [RowBatches]. Tables with other rules than these and
/// unique keys need a [TableWriter].
///
/// @threads one at a time
public final class VectorInsert {
  private final StatementContext context;
  private final TableRows rows;
  private final Table table;

  /// For each column the position of its vector, or -1 if it is null.
  private final int[] sources;

  private final @Nullable ColumnVector[] converted;
  private final Column[] definitions;
  private final RowBatches batches;
  private final RowCodec codec = new RowCodec();

  /// Whether a vector of its column's type is known to obey that type's modifiers.
  private boolean typed;

  private int position;

  private VectorInsert(StatementContext context, TableRows rows, int[] sources) {
    this.context = context;
    this.rows = rows;
    this.sources = sources;
    table = rows.table;
    converted = new ColumnVector[sources.length];
    definitions = table.columns().toArray(Column[]::new);
    batches = new RowBatches(context, rows, false);
  }

  /// Returns null if the table needs its rows one by one.
  ///
  /// @param ordinals the column that each of the given vectors fills
  public static @Nullable VectorInsert of(
      StatementContext context, Table table, List<Integer> ordinals) {
    if (table.isPartitioned()
        || table.bound() != null
        || table.indexes().stream()
            .anyMatch(index ->
                table.space().columnar()
                    || index.isComputed()
                    || index.isOutdated()
                    || index.isExclusion())
        || (!table.space().columnar() && table.series() != null)
        || !table.checks().isEmpty()
        || !table.foreignKeys().isEmpty()
        || context.writes().reportsRows()) {
      return null;
    }
    int[] sources = new int[table.columns().size()];
    for (int i = 0; i < sources.length; i++) {
      Column column = table.columns().get(i);
      sources[i] = ordinals.indexOf(i);
      if (column.generatedSql() != null
          || (column.sequenceId() == 0 ? column.autoIncrement() : sources[i] < 0)
          || column.type().domain() != null
          || (sources[i] < 0 && (column.defaultSql() != null || column.rejectsNull()))) {
        return null;
      }
    }
    TableWriter writer = TableWriter.of(context, table);
    boolean shippable = Distribution.of(table) != null && !table.space().columnar();
    return (shippable || RemoteRows.of(context, table) == null)
            && !writer.isPublished()
            && writer.triggers() == null
            && writer.rows.watcher == null
            && writer.rows.mayAppend()
        ? new VectorInsert(context, writer.rows, sources)
        : null;
  }

  /// Inserts the first rows of the vectors. Returns false, and changes nothing, if they must be
  /// inserted one by one: one is invalid or has a long value, or they are not in order of time.
  ///
  /// @param following how many more rows are likely to come
  public boolean insert(ColumnVector[] given, int count, int following) {
    ColumnVector[] columns = new ColumnVector[sources.length];
    try {
      for (int i = 0; i < columns.length; i++) {
        if (sources[i] >= 0
            && (hasDefault(given[sources[i]], count) || hasLongValue(given[sources[i]], count))) {
          return false;
        }
        columns[i] = sources[i] < 0 ? nulls(i, count) : conform(i, given[sources[i]], count);
        if (sources[i] >= 0 && columns[i] != given[sources[i]] && hasLongValue(columns[i], count)) {
          return false;
        }
        if (definitions[i].rejectsNull() && hasNull(columns[i], count)) {
          return false;
        }
      }
    } catch (SqlException _) {
      return false;
    }
    if (count > 0 && startsExpired(columns)) {
      return false;
    }
    if (ZoneLags.apply(table)) {
      context.transaction().session().zoneLags.note(table, context.zone());
    }
    RemoteRows remote = RemoteRows.of(context, table);
    if (remote != null && count > 0) {
      return ship(remote, columns, count);
    }
    boolean appended = true;
    if (table.space().columnar()) {
      appended = rows.append(columns, count, following);
    } else {
      addRows(columns, count);
    }
    if (appended && count > 0) {}

    new LiveState(context).count(rows, RowCounts.Kind.INSERTED, appended ? count : 0);
    return appended;
  }

  /// [RowRules] may reject such a row. Appended times are in order.
  private boolean startsExpired(ColumnVector[] columns) {
    int time = rows.rules.expiringColumn;
    return time >= 0
        && SeriesTimes.toMicros(columns[time].longs[0], table.timeType())
            < requireNonNull(table.series()).horizon(context.transaction().store().clock.millis());
  }

  /// Sends each shard its rows. Returns false if this one has some, whose errors must name their
  /// row.
  private boolean ship(RemoteRows remote, ColumnVector[] columns, int count) {
    ColumnVector placing = columns[requireNonNull(table.distribution()).column()];
    int[] shards =
        remote.place(
            IntStream.range(0, count)
                .map(row -> HashSlots.of(requireNonNull(placing.get(row))))
                .toArray());
    if (Arrays.stream(shards).anyMatch(shard -> shard == ShardAccess.LOCAL)) {
      return false;
    }
    position = count - 1;
    for (int row = 0; row < count; ) {
      ByteStrings stored = codec.encode(definitions, columns, row, count);
      Map<Integer, List<byte[]>> parts = new HashMap<>();
      for (int i = 0; i < stored.count(); i++) {
        parts.computeIfAbsent(shards[row++], _ -> new ArrayList<>()).add(stored.get(i));
      }
      parts.forEach((shard, part) -> {
        MessageWriter out = remote.add(shard, RowOperation.INSERT_STORED, table.id());
        out.list(part, out::bytes);
      });
    }

    new LiveState(context).count(rows, RowCounts.Kind.INSERTED, count);
    return true;
  }

  /// Inserts the rows that a coordinator has checked and encoded.
  public static void addStored(StatementContext context, Table table, List<byte[]> stored) {
    RowBatches batches = new RowBatches(context, TableWriter.of(context, table).rows, false);
    try (RowCursor cursor =
        context.reads().cursor(table, new Entries.Listed(stored, row -> row), batches.indexed)) {
      batches.copy(cursor);
    }
  }

  private void addRows(ColumnVector[] columns, int count) {
    for (position = 0; position < count; ) {
      ByteStrings stored =
          codec.writtenBy(rows.writer()).encode(definitions, columns, position, count);
      if (!rows.areShort(stored)) {
        addSingly(columns, count);
        return;
      }
      try {
        batches.add(stored, columns, position);
      } catch (SqlException e) {
        position = batches.failedRow();
        throw e;
      }
      position += stored.count();
    }
  }

  private void addSingly(ColumnVector[] columns, int count) {
    for (; position < count; position++) {
      @Nullable Object[] row = new Object[columns.length];
      Arrays.setAll(row, i -> columns[i].get(position));
      rows.add(context, rows.key(row, null), row, false);
    }
  }

  /// Returns the row at which [#insert] has thrown, for example because its key is taken.
  public int failedRow() {
    return position;
  }

  /// Declares that the vectors were parsed as their types, with the modifiers of those.
  public void trustTypes() {
    typed = true;
  }

  private static boolean hasNull(ColumnVector vector, int count) {
    for (int row = 0; vector.hasNulls && row < count; row++) {
      if (vector.nulls[row]) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasDefault(ColumnVector vector, int count) {
    for (int row = 0; vector.type.kind() == SqlType.Kind.NULL && row < count; row++) {
      if (vector.get(row) == Column.DEFAULT) {
        return true;
      }
    }
    return false;
  }

  private boolean hasLongValue(ColumnVector vector, int count) {
    SqlType.Kind kind = vector.type.kind();
    for (int row = 0;
        (kind == SqlType.Kind.BYTES || kind == SqlType.Kind.NULL) && row < count;
        row++) {
      if (PieceWriter.isLong(vector.get(row), context.tuning())) {
        return true;
      }
    }
    return false;
  }

  private ColumnVector scratch(int column, int count) {
    ColumnVector vector = converted[column];
    if (vector == null || vector.capacity() < count) {
      vector = new ColumnVector(table.columns().get(column).type(), count);
      converted[column] = vector;
    }
    vector.clear();
    return vector;
  }

  private ColumnVector nulls(int column, int count) {
    ColumnVector vector = scratch(column, count);
    Arrays.fill(vector.nulls, true);
    vector.hasNulls = true;
    return vector;
  }

  private ColumnVector conform(int column, ColumnVector given, int count) {
    SqlType type = table.columns().get(column).type();
    if ((typed && given.type.equals(type)) || fits(given, count, type)) {
      return given;
    }
    ColumnVector vector = scratch(column, count);
    for (int row = 0; row < count; row++) {
      vector.set(row, Casts.assign(given.get(row), type, context));
    }
    return vector;
  }

  /// Returns whether the values need no conversion. Throws if a number is out of range.
  private boolean fits(ColumnVector given, int count, SqlType type) {
    SqlType from = given.type;
    if (given.layout != type.layout()) {
      return false;
    }
    boolean same = from.definition() == type.definition();
    if ((from.isInteger() && type.isInteger() && (same || isSigned(from, type)))
        || (same && type.kind() == SqlType.Kind.DECIMAL && from.scale() == type.scale())) {
      return given.layout == SqlType.Layout.LONG && extremesFit(given, count, type);
    }
    if (same && type.definition() == SqlType.TEXT.definition()) {
      return type.precision() == 0 || isShort(given, count, type.precision());
    }
    return from.equals(type)
        && type.equals(type.unconstrained())
        && type.kind() != SqlType.Kind.REAL;
  }

  private static boolean isSigned(SqlType a, SqlType b) {
    List<SqlType> signed = List.of(SqlType.SMALLINT, SqlType.INTEGER, SqlType.BIGINT);
    return signed.contains(a) && signed.contains(b);
  }

  private boolean extremesFit(ColumnVector given, int count, SqlType type) {
    long min = extreme(given, count, 0);
    long max = extreme(given, count, -1);
    var _ = Casts.assign(type.fromLong(min), type, context);
    var _ = Casts.assign(type.fromLong(max), type, context);
    // A NaN would hide the greatest number.
    return max != Decimals.UNBOXED_NAN;
  }

  /// Returns the least of the numbers and zero, or the greatest if `flip` is -1.
  private static long extreme(ColumnVector given, int count, long flip) {
    long least = flip;
    for (int row = 0; row < count; row++) {
      least = Math.min(least, (given.hasNulls && given.nulls[row] ? 0 : given.longs[row]) ^ flip);
    }
    return least ^ flip;
  }

  private static boolean isShort(ColumnVector given, int count, int length) {
    Dictionary entries = given.dictionary;
    for (int row = 0; row < count; row++) {
      if (given.nulls[row]) {
        continue;
      }
      int code = entries == null ? 0 : given.codes[row];
      if ((entries == null
              || entries.utf8() == null
              || entries.offset(code + 1) - entries.offset(code) > length)
          && ((String) given.object(row)).length() > length) {
        return false;
      }
    }
    return true;
  }
}
