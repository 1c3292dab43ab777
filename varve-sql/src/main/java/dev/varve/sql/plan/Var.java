package dev.varve.sql.plan;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A column in a plan, compared by identity. An operator reads it from its input or, if the input
/// lacks it, from the current row of an enclosing query.
public final class Var implements Scalar {
  private final String name;
  private final SqlType type;
  private final @Nullable Table table;
  private final int ordinal;
  private boolean nullable;
  private boolean padded;
  private boolean inOptionalRow;
  private boolean used;
  private boolean implicit;
  private boolean assigned;
  private boolean nanoseconds;
  private @Nullable ScanOrigin origin;
  private List<Scalar> sources = List.of();

  /// Creates a computed column.
  public Var(String name, SqlType type) {
    this.name = name;
    this.type = type;
    table = null;
    ordinal = 0;
    nullable = true;
  }

  /// Creates a column of a table scan, or its [Table#ROW_KEY].
  public Var(Table table, String alias, int ordinal) {
    Column column = ordinal == Table.ROW_KEY ? null : table.columns().get(ordinal);
    this.table = table;
    this.ordinal = ordinal;
    name = alias + "." + (column == null ? "row_key" : column.name());
    type = column == null ? SqlType.BYTES : column.type();
    nullable = column != null && !column.notNull();
  }

  @Override
  public SqlType type() {
    return type;
  }

  /// Returns the table that stores this column, if any.
  public @Nullable Table table() {
    return table;
  }

  /// Returns whether a table whose rows are spread over shards stores this column.
  public boolean isDistributed() {
    return table != null && Distribution.of(table) != null;
  }

  /// Returns the position in [#table].
  public int ordinal() {
    return ordinal;
  }

  /// Returns false if the column is never null.
  public boolean nullable() {
    return nullable;
  }

  /// Records that an outer join can produce nulls in this column.
  public void markNullable() {
    nullable = true;
    padded = true;
  }

  /// Records that the column is null where a change has no such row, as in `RETURNING old.*`.
  public void markInOptionalRow() {
    markNullable();
    inOptionalRow = true;
  }

  /// Returns whether [#markInOptionalRow] was called.
  public boolean isInOptionalRow() {
    return inOptionalRow;
  }

  /// Returns whether an outer join can produce nulls in this column.
  public boolean isPadded() {
    return padded;
  }

  /// Returns whether `*` leaves the column out.
  public boolean isImplicit() {
    return implicit;
  }

  /// Keeps the column out of `*`.
  public void markImplicit() {
    implicit = true;
  }

  /// Returns whether the statement mentions the column.
  public boolean used() {
    return used;
  }

  /// Records a mention of the column.
  public void markUsed() {
    used = true;
  }

  /// Returns whether `SET` names the column.
  public boolean isAssigned() {
    return assigned;
  }

  /// Records that `SET` names the column.
  public void markAssigned() {
    assigned = true;
  }

  /// Returns whether the column has the `bigint` times of a series.
  public boolean isNanoseconds() {
    return type.kind() == SqlType.Kind.BIGINT
        && (nanoseconds || (table != null && table.timeColumn() == ordinal));
  }

  /// Sets [#isNanoseconds] for a computed column.
  public void markNanoseconds(boolean value) {
    nanoseconds = value;
  }

  /// Returns the scan of a stored column that the binder has created.
  public @Nullable ScanOrigin origin() {
    return origin;
  }

  void setOrigin(ScanOrigin value) {
    origin = value;
  }

  /// Returns the expressions from which a computed column takes its text.
  public List<Scalar> sources() {
    return sources;
  }

  /// Adds to the [#sources], if the column can hold text.
  public void takesFrom(List<? extends Scalar> values) {
    if (table == null && type.layout() == SqlType.Layout.OBJECT) {
      sources = Rels.concat(sources, values);
    }
  }

  /// Notes that each column takes its values from the source in the same place.
  public static void takeFrom(List<Var> columns, List<Var> sources) {
    for (int i = 0; i < columns.size(); i++) {
      columns.get(i).takesFrom(List.of(sources.get(i)));
    }
  }

  /// Forgets the mentions so far.
  public void clearUsed() {
    used = false;
  }

  @Override
  public String toString() {
    return name;
  }
}
