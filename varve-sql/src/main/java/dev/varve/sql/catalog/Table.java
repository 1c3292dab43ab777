package dev.varve.sql.catalog;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table. Rows are stored in primary key order, or in insertion order without a primary key and
/// in a column table.
///
/// @param id stays the same across `ALTER` and `TRUNCATE`; 0 in `information_schema`
/// @param slots the number of fields in a stored row, including those of dropped columns
/// @param indexes the primary key, if any, then the other indexes
/// @param series set for a time series, which has no primary key and stores rows in time order
/// @param distribution set for a distributed table or a reference table
/// @param partitionKey set for a partitioned table
/// @param bound set for a partition
/// @param head set only in the result of [#withDescendants]
public record Table(
    int id,
    String name,
    Space space,
    List<Column> columns,
    int slots,
    List<Index> indexes,
    List<Check> checks,
    List<ForeignKey> foreignKeys,
    @Nullable TimeSeries series,
    @Nullable Distribution distribution,
    @Nullable PartitionKey partitionKey,
    @Nullable PartitionBound bound,
    Ancestry ancestry,
    @Nullable Table head)
    implements Definition {
  /// The position of the pseudo column that yields a row's key as bytes.
  public static final int ROW_KEY = -1;

  /// The `engine` of a table that is stored by column.
  public static final String COLUMNAR = "columnar";

  /// The maximum number of columns.
  public static final int COLUMNS_MAX = 1600;

  /// Copies the lists.
  public Table {
    columns = List.copyOf(columns);
    indexes = List.copyOf(indexes);
    checks = List.copyOf(checks);
    foreignKeys = List.copyOf(foreignKeys);
  }

  /// Creates a table that is not distributed.
  public Table(
      int id,
      String name,
      Space space,
      List<Column> columns,
      int slots,
      List<Index> indexes,
      List<Check> checks,
      List<ForeignKey> foreignKeys,
      @Nullable TimeSeries series) {
    this(
        id,
        name,
        space,
        columns,
        slots,
        indexes,
        checks,
        foreignKeys,
        series,
        null,
        null,
        null,
        Ancestry.NONE,
        null);
  }

  /// Creates a table that is not a time series.
  public Table(
      int id,
      String name,
      Space space,
      List<Column> columns,
      int slots,
      List<Index> indexes,
      List<Check> checks,
      List<ForeignKey> foreignKeys) {
    this(id, name, space, columns, slots, indexes, checks, foreignKeys, null);
  }

  @Override
  public List<Dependency> dependencies() {
    RollUp rollUp = RollUp.of(this);
    if (rollUp != null) {
      return List.of(new Dependency(rollUp.view(), Dependency.WHOLE, true));
    }
    return Stream.concat(
            columns.stream().map(Column::sequenceId).filter(sequence -> sequence != 0),
            ancestry.parents().stream())
        .map(Dependency::on)
        .toList();
  }

  /// Returns the position of the `TIMESERIES` column, or -1.
  public int timeColumn() {
    for (int i = 0; series != null && i < columns.size(); i++) {
      if (columns.get(i).slot() == series.slot()) {
        return i;
      }
    }
    return -1;
  }

  /// Returns the `engine` option, unless the table has the default.
  public Map<String, String> engineOption() {
    return engineName().equals("default") ? Map.of() : Map.of("engine", engineName());
  }

  /// Returns the value of the `engine` option.
  public String engineName() {
    return space.columnar() && series == null
        ? COLUMNAR
        : space.engine().name().toLowerCase(Locale.ROOT);
  }

  /// Returns the primary key unless it is deferrable, whether or not it holds the rows, or null.
  public @Nullable Index immediatePrimaryKey() {
    Index key = space.columnar() ? declaredPrimaryKey() : primaryKey();
    return key == null || key.deferral().deferrable() ? null : key;
  }

  /// Returns the type of a time series' time column.
  public SqlType timeType() {
    return columns.get(timeColumn()).type();
  }

  /// Returns the readable indexes, after one that stands for the row order of a time series.
  public List<Index> accessPaths() {
    if (series == null) {
      return readableIndexes();
    }
    Index time =
        new Index(
            id,
            "timeseries",
            space,
            Index.ORDERED,
            Index.Role.PLAIN,
            List.of(timeColumn()),
            List.of(false),
            Map.of(),
            true);
    return Stream.concat(Stream.of(time), readableIndexes().stream()).toList();
  }

  /// Returns whether the rows are computed from the schema.
  public boolean isVirtual() {
    return id == 0;
  }

  /// Returns one of the table's foreign keys as it was declared, given one that may refer to a
  /// partition of its parent.
  public ForeignKey declared(ForeignKey key) {
    for (ForeignKey own : foreignKeys) {
      if (own.name().equals(key.name())) {
        return own;
      }
    }
    return key;
  }

  /// Returns whether the rows are in partitions.
  public boolean isPartitioned() {
    return partitionKey != null;
  }

  /// Returns a stand-in that a plan scans for the rows of this table and of all that inherit from
  /// it. It lacks the indexes and constraints that hold for this table alone.
  public Table withDescendants() {
    List<Column> shared =
        columns.stream().map(c -> ancestry.passesNotNull(c) ? c : c.withNotNull(false)).toList();
    return new Table(
        id,
        name,
        space,
        shared,
        slots,
        List.of(),
        checks.stream().filter(ancestry::passes).toList(),
        List.of(),
        null,
        null,
        null,
        null,
        ancestry,
        this);
  }

  /// Reverses [#withDescendants].
  public Table alone() {
    return head == null ? this : head;
  }

  /// Returns whether a scan yields the rows of partitions or descendants.
  public boolean spansTables() {
    return partitionKey != null || head != null;
  }

  /// Maps the positions of another table's columns to those of the same names. Negative ones stay.
  public UnaryOperator<List<Integer>> positionsOf(Table other) {
    return positions ->
        positions.stream().map(i -> i < 0 ? i : columnIndex(other.columns.get(i).name())).toList();
  }

  /// Returns a column's position, or -1.
  public int columnIndex(String column) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).name().equals(column)) {
        return i;
      }
    }
    return -1;
  }

  /// Returns the positions of all columns.
  public int[] allColumns() {
    int[] all = new int[columns.size()];
    Arrays.setAll(all, i -> i);
    return all;
  }

  /// Returns the positions of all columns but the virtual ones.
  public int[] storedColumns() {
    return Arrays.stream(allColumns()).filter(i -> !columns.get(i).isVirtual()).toArray();
  }

  /// Returns the names of the columns at these positions.
  public List<String> columnNames(List<Integer> positions) {
    return positions.stream().map(i -> columns.get(i).name()).toList();
  }

  /// Returns the primary key if it holds the rows, or null.
  public @Nullable Index primaryKey() {
    return !indexes.isEmpty() && indexes.get(0).primary() ? indexes.get(0) : null;
  }

  /// Returns the primary key, even if it does not hold the rows, or null.
  public @Nullable Index declaredPrimaryKey() {
    return indexes.stream()
        .filter(i -> i.origin() == Index.Origin.PRIMARY_KEY)
        .findFirst()
        .orElse(null);
  }

  /// Returns the indexes on columns that queries may use for any row, the primary key first.
  public List<Index> readableIndexes() {
    return indexes.stream().filter(index -> index.isReadable() && !index.isComputed()).toList();
  }

  /// Returns the indexes that are not being built, including partial and expression indexes.
  public List<Index> finishedIndexes() {
    return indexes.stream().filter(Index::ready).toList();
  }

  /// Returns the name of a column's `NOT NULL` constraint, or null if it has none.
  public @Nullable String notNullName(Column column) {
    return column.notNull() && column.notNullName() == null
        ? name + "_" + column.name() + "_not_null"
        : column.notNullName();
  }

  /// Returns the index with this id.
  public Index index(int indexId) {
    for (Index index : indexes) {
      if (index.id() == indexId) {
        return index;
      }
    }
    throw new SqlException(
        SqlState.UNDEFINED_OBJECT, "the index on " + Names.quote(name) + " was dropped");
  }

  @Override
  public EntryKind kind() {
    return EntryKind.TABLE;
  }

  /// Returns the spaces of the rows and of all indexes.
  @Override
  public List<Space> spaces() {
    return Stream.concat(Stream.of(space), indexes.stream().map(Index::space)).distinct().toList();
  }

  /// Returns a copy whose SQL is spelled differently, and means the same.
  ///
  /// @param change applies to the texts of the indexes and the partition key
  public Table withTexts(
      List<Column> newColumns, List<Check> newChecks, UnaryOperator<String> change) {
    List<Index> spelled =
        indexes.stream()
            .map(index ->
                index.withShape(
                    index
                        .shape()
                        .map(each ->
                            new IndexShape.Expression(change.apply(each.sql()), each.type()))))
            .toList();
    return new Table(
        id,
        name,
        space,
        newColumns,
        slots,
        spelled,
        newChecks,
        foreignKeys,
        series,
        distribution,
        partitionKey == null ? null : partitionKey.map(change),
        bound,
        ancestry,
        head);
  }

  /// Returns a copy with other indexes.
  public Table withIndexes(List<Index> value) {
    return new Table(
        id,
        name,
        space,
        columns,
        slots,
        value,
        checks,
        foreignKeys,
        series,
        distribution,
        partitionKey,
        bound,
        ancestry,
        head);
  }
}
