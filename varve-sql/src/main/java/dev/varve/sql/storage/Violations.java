package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.PartitionKey;
import dev.varve.sql.catalog.PartitionSql;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.RowSecurity;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableSql;
import dev.varve.sql.storage.row.KeptFields;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Creates the errors of one table's constraints, with the messages and fields that PostgreSQL's
/// clients match on. Values appear only for a user who may read their columns or has supplied them,
/// and whom no policies restrict.
public record Violations(StatementContext context, Table table) {
  /// The number of characters after which a value in a failing row is cut.
  private static final int VALUE_LENGTH_MAX = 64;

  private static final int KEY_LENGTH_MAX = Keys.BYTES_MAX;

  /// In place of a column's position: the whole table.
  private static final int WHOLE = -1;

  SqlException notNull(Column column, @Nullable Object[] row) {
    String message = "null value in column %s of relation %s violates not-null constraint";
    return withRow(error(SqlState.NOT_NULL_VIOLATION, message, column.name(), table.name()), row)
        .withColumn(column.name());
  }

  public SqlException existingNull(Column column) {
    return error(
            SqlState.NOT_NULL_VIOLATION,
            "column %s of relation %s contains null values",
            column.name(),
            table.name())
        .withColumn(column.name());
  }

  SqlException check(Check check, @Nullable Object[] row) {
    String message = "new row for relation %s violates check constraint %s";
    return withRow(error(SqlState.CHECK_VIOLATION, message, table.name(), check.name()), row)
        .withConstraint(check.name());
  }

  public SqlException existingRow(Check check) {
    return error(
            SqlState.CHECK_VIOLATION,
            "check constraint %s of relation %s is violated by some row",
            check.name(),
            table.name())
        .withConstraint(check.name());
  }

  SqlException outsideBound(@Nullable Object[] row) {
    String message = "new row for relation %s violates partition constraint";
    return withRow(error(SqlState.CHECK_VIOLATION, message, table.name()), row);
  }

  /// Returns the error for a stored row that a new bound would put into another partition.
  public SqlException existingOutsideBound(boolean ofDefault) {
    return error(
        SqlState.CHECK_VIOLATION,
        ofDefault
            ? "updated partition constraint for default partition %s would be violated by some row"
            : "partition constraint of relation %s is violated by some row",
        table.name());
  }

  /// Returns the error for the values of a partition key that no partition takes.
  public SqlException noPartition(@Nullable Object[] values) {
    List<PartitionKey.Part> parts = requireNonNull(table.partitionKey()).parts();
    SqlException error =
        error(SqlState.CHECK_VIOLATION, "no partition of relation %s found for row", table.name());
    return !mayRead(table, parts.stream().map(part -> part.position(table)).toList())
        ? error
        : error.withDetail(
            "Partition key of the failing row contains (%s) = %s."
                .formatted(
                    String.join(
                        ", ", new PartitionSql(context.deparser(true), context).parts(table)),
                    list(
                        parts.stream().map(PartitionKey.Part::type).toList(),
                        values,
                        VALUE_LENGTH_MAX)));
  }

  /// @param existing whether the rows were there before the index
  SqlException duplicate(Index index, @Nullable Object[] values, boolean existing) {
    SqlException error =
        error(
                SqlState.UNIQUE_VIOLATION,
                existing
                    ? "could not create unique index %s"
                    : "duplicate key value violates unique constraint %s",
                index.name())
            .withConstraint(index.name());
    if (!mayRead(table, index.columns())) {
      return existing ? error.withDetail("Duplicate keys exist.") : error;
    }
    List<String> parts =
        IntStream.range(0, values.length)
            .mapToObj(i -> TableSql.AS_WRITTEN.part(table, index, i))
            .toList();
    List<SqlType> types =
        IntStream.range(0, values.length).mapToObj(i -> index.type(table, i)).toList();
    return error.withDetail(
        key(parts, types, values) + (existing ? " is duplicated." : " already exists."));
  }

  /// @param existing whether the rows were there before the constraint
  SqlException excluded(
      Index index, @Nullable Object[] one, @Nullable Object[] other, boolean existing) {
    String message =
        existing
            ? "could not create exclusion constraint %s"
            : "conflicting key value violates exclusion constraint %s";
    String conflicts = existing ? " conflicts with key" : " conflicts with existing key";
    return error(SqlState.EXCLUSION_VIOLATION, message, index.name())
        .withConstraint(index.name())
        .withDetail(
            mayRead(table, index.columns())
                ? "Key" + declared(index, one) + conflicts + declared(index, other) + "."
                : existing ? "Key conflicts exist." : "Key" + conflicts + ".");
  }

  private String declared(Index index, @Nullable Object[] values) {
    List<Integer> order = requireNonNull(index.shape().exclusion()).declared();
    return key(
            order.stream().map(i -> TableSql.AS_WRITTEN.part(table, index, i)).toList(),
            order.stream().map(i -> index.type(table, i)).toList(),
            Keys.pick(values, order))
        .substring("Key".length());
  }

  public SqlException noParent(ForeignKey key, @Nullable Object[] row) {

    String parent = Names.quote(context.schema().table(table.declared(key).parentId()).name());
    return error(
            SqlState.FOREIGN_KEY_VIOLATION,
            "insert or update on table %s violates foreign key constraint %s",
            table.name(),
            key.name())
        .withConstraint(key.name())
        .withDetail(
            Keys.hasNull(row, key.columns())
                ? "MATCH FULL does not allow mixing of null and nonnull key values."
                : key(table, key.columns(), key, row) + " is not present in table " + parent + ".");
  }

  public SqlException stillReferenced(ForeignKey key, @Nullable Object[] row) {
    Table parent = context.schema().table(key.parentId());
    String message = "update or delete on table %s violates foreign key constraint %s on table %s";
    return error(SqlState.FOREIGN_KEY_VIOLATION, message, parent.name(), key.name(), table.name())
        .withConstraint(key.name())
        .withDetail(
            key(parent, parent.index(key.parentIndexId()).columns(), key, row)
                + " is still referenced from table "
                + Names.quote(table.name())
                + ".");
  }

  private SqlException error(SqlState state, String format, String... names) {
    return new SqlException(
            state, String.format(format, Stream.of(names).map(Names::quote).toArray()))
        .withTable(context.schema().schemaName(table), table.name());
  }

  private SqlException withRow(SqlException error, @Nullable Object[] partial) {
    if (hidesRows(table)) {
      return error;
    }
    @Nullable Object[] row = KeptFields.decodeAll(table, partial);
    boolean whole = mayRead(table, List.of(WHOLE));
    List<Integer> shown =
        IntStream.range(0, table.columns().size())
            .filter(i ->
                whole
                    || mayRead(table, List.of(i))
                    || context.writes().assigns.test(table.id(), table.columns().get(i).name()))
            .boxed()
            .toList();
    if (!whole && shown.isEmpty()) {
      return error;
    }
    List<SqlType> types = shown.stream().map(i -> table.columns().get(i).type()).toList();
    return error.withDetail(
        "Failing row contains "
            + (whole ? "" : "(" + String.join(", ", table.columnNames(shown)) + ") = ")
            + list(types, whole ? row : Keys.pick(row, shown), VALUE_LENGTH_MAX)
            + ".");
  }

  /// Names the columns of `owner` with the values that a child row has in a foreign key.
  private String key(Table owner, List<Integer> columns, ForeignKey key, @Nullable Object[] row) {
    List<SqlType> types = key.columns().stream().map(i -> table.columns().get(i).type()).toList();
    return mayRead(owner, columns)
        ? key(owner.columnNames(columns), types, Keys.pick(row, key.columns()))
        : "Key";
  }

  private String key(List<String> parts, List<SqlType> types, @Nullable Object[] values) {
    return "Key (" + String.join(", ", parts) + ")=" + list(types, values, KEY_LENGTH_MAX);
  }

  private String list(List<SqlType> types, @Nullable Object[] values, int lengthMax) {
    StringJoiner list = new StringJoiner(", ", "(", ")");
    for (int i = 0; i < values.length; i++) {
      Object value = UnreadValue.read(values[i]);
      String text =
          value == null
              ? "null"
              : value instanceof Boolean flag
                  ? (flag ? "t" : "f")
                  : Values.toText(Values.shortened(value, lengthMax + 1), types.get(i), context);
      list.add(
          text.length() > lengthMax && text.codePointCount(0, text.length()) > lengthMax
              ? text.substring(0, text.offsetByCodePoints(0, lengthMax)) + "..."
              : text);
    }
    return list.toString();
  }

  private boolean hidesRows(Table owner) {
    Catalog catalog = context.schema().catalog();
    return catalog.partitions().lineage(owner).stream()
        .map(each -> catalog.find(each.id()))
        .anyMatch(entry -> entry != null && new RowSecurity(context.rights()).restricts(entry));
  }

  /// A negative position, as that of an index's expression, needs the whole table.
  private boolean mayRead(Table owner, List<Integer> columns) {
    Rights rights = context.rights();
    Entry entry = rights.catalog().find(owner.id());
    return context.caller().isAdministrator()
        || (entry != null
            && !hidesRows(owner)
            && columns.stream()
                .allMatch(i ->
                    i < 0
                        ? rights.allows(entry, Privilege.SELECT)
                        : rights.allows(
                            context.caller().user(),
                            entry,
                            owner.columns().get(i),
                            Privilege.SELECT)));
  }
}
