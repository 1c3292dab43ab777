package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Identifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Writes indexes and constraints as SQL text, in the layout of PostgreSQL's catalog functions.
public record TableSql(SqlText text) {
  /// Shows expressions as they were written.
  public static final TableSql AS_WRITTEN = new TableSql(SqlText.AS_WRITTEN);

  /// Returns `CREATE INDEX`. `tableName` is SQL text.
  public String index(Table table, Index index, String tableName) {
    return index(table, index, tableName, Map.of());
  }

  /// Returns `CREATE INDEX` with options that are only [Hints].
  public String index(Table table, Index index, String tableName, Map<String, String> hints) {
    String predicate = index.shape().predicate();
    return (index.unique() ? "CREATE UNIQUE INDEX " : "CREATE INDEX ")
        + text.name(index.name())
        + (table.isPartitioned() && text != SqlText.AS_WRITTEN ? " ON ONLY " : " ON ")
        + tableName
        + " USING "
        + text.name(index.method())
        + parts(table, index.asDeclared(), false)
        + included(table, index)
        + (index.shape().nullsNotDistinct() ? " NULLS NOT DISTINCT" : "")
        + options(table, index, hints)
        + (predicate == null ? "" : " WHERE " + text.predicate(predicate, table.columns()));
  }

  private String parts(Table table, Index index, boolean withOperators) {
    StringJoiner parts = new StringJoiner(", ", " (", ")");
    for (int i = 0; i < index.columns().size(); i++) {
      String nulls = index.nullsFirst(i) ? " NULLS FIRST" : " NULLS LAST";
      parts.add(
          part(table, index, i)
              + (index.shape().classes().containsKey(i)
                  ? " " + text.operatorClass(index.shape().classes().get(i))
                  : "")
              + (index.descending().get(i) ? " DESC" : "")
              + (index.shape().nullsLow().contains(i) ? nulls : "")
              + (withOperators
                  ? " WITH " + text.operator(operator(index, i), index.type(table, i))
                  : ""));
    }
    return parts.toString();
  }

  private static String operator(Index index, int part) {
    return requireNonNull(index.shape().exclusion()).operators().get(part);
  }

  private String options(Table table, Index index, Map<String, String> hints) {
    StringJoiner options = new StringJoiner(", ", " WITH (", ")").setEmptyValue("");
    new TreeMap<>(index.declaredOptions(table))
        .forEach(
            (name, value) -> options.add(text.name(name) + "='" + value.replace("'", "''") + "'"));
    hints.forEach((name, value) ->
        options.add(
            text.name(name)
                + "="
                + (text.name(value).equals(value) ? value : "'" + value.replace("'", "''") + "'")));
    return options.toString();
  }

  /// Returns a part of an index's key: a column, a call, or another expression in parentheses.
  public String part(Table table, Index index, int part) {
    IndexShape.Expression computed = index.shape().expressions().get(part);
    if (computed == null) {
      return text.name(table.columns().get(index.columns().get(part)).name());
    }
    String sql = text.expression(computed.sql(), table.columns());
    return Identifiers.isCall(sql) ? sql : "(" + sql + ")";
  }

  /// Returns the name of each column of a key, or the text of its expression.
  public static List<String> partNames(Table table, Index stored) {
    Index index = stored.asDeclared();
    return IntStream.range(0, index.columns().size())
        .mapToObj(i ->
            index.columns().get(i) == Index.EXPRESSION
                ? AS_WRITTEN.part(table, index, i)
                : table.columns().get(index.columns().get(i)).name())
        .toList();
  }

  /// Returns the columns of an index as a relation: the key, then the included columns.
  public static List<Column> columns(Table table, Index stored) {
    Index index = stored.asDeclared();
    List<Column> columns = new ArrayList<>();
    for (int i = 0; i < index.columns().size(); i++) {
      IndexShape.Expression computed = index.shape().expressions().get(i);
      String name =
          computed == null
              ? table.columns().get(index.columns().get(i)).name()
              : Identifiers.word(computed.sql());
      columns.add(new Column(name, index.type(table, i), i));
    }
    for (int position : index.shape().included()) {
      Column column = table.columns().get(position);
      columns.add(new Column(column.name(), column.type(), columns.size()));
    }
    return columns;
  }

  /// Returns a primary key, a unique or an exclusion constraint.
  public String key(Table table, Index index) {
    if (index.isExclusion()) {
      String predicate = index.shape().predicate();
      return "EXCLUDE USING "
          + index.method()
          + parts(table, index.asDeclared(), true)
          + included(table, index)
          + options(table, index, Map.of())
          + (predicate == null ? "" : " WHERE (" + text.predicate(predicate, table.columns()) + ")")
          + index.deferral().sql();
    }
    return (index.origin() == Index.Origin.PRIMARY_KEY ? "PRIMARY KEY " : "UNIQUE ")
        + (index.shape().nullsNotDistinct() ? "NULLS NOT DISTINCT " : "")
        + names(table, index.columns())
        + included(table, index)
        + index.deferral().sql();
  }

  /// Returns a column's `NOT NULL` as a constraint of its table.
  public String notNull(Definition owner, Column column) {
    return "NOT NULL "
        + text.name(column.name())
        + noInherit(owner, Ancestry.notNull(column))
        + (column.notNull() ? "" : " NOT VALID");
  }

  /// Returns a `CHECK` constraint.
  public String check(Definition owner, Check check) {
    return "CHECK ("
        + condition(owner, check)
        + ")"
        + noInherit(owner, Ancestry.part(check))
        + check.validity().sql();
  }

  /// Returns the condition of a table's or domain's `CHECK` constraint.
  public String condition(Definition owner, Check check) {
    return owner instanceof Domain domain
        ? text.check(check.sql(), domain)
        : text.expression(check.sql(), owner.columns());
  }

  /// Returns a foreign key. `parentName` is SQL text.
  public String foreignKey(Table table, ForeignKey key, Table parent, String parentName) {
    return "FOREIGN KEY "
        + names(table, key.asDeclared(key.columns()))
        + " REFERENCES "
        + parentName
        + names(parent, key.asDeclared(parent.index(key.parentIndexId()).columns()))
        + (key.matchFull() ? " MATCH FULL" : "")
        + action(" ON UPDATE ", key.onUpdate())
        + action(" ON DELETE ", key.onDelete())
        + (key.resetOnDelete().isEmpty() ? "" : " " + names(table, key.resetOnDelete()))
        + key.deferral().sql()
        + key.validity().sql();
  }

  private static String action(String event, ForeignKey.Action action) {
    return action == ForeignKey.Action.NO_ACTION ? "" : event + action.sql();
  }

  private String included(Table table, Index index) {
    List<Integer> columns = index.shape().included();
    return columns.isEmpty() ? "" : " INCLUDE " + names(table, columns);
  }

  private String names(Table table, List<Integer> columns) {
    return table.columnNames(columns).stream()
        .map(text::name)
        .collect(Collectors.joining(", ", "(", ")"));
  }

  /// Returns the clause `NO INHERIT` of a constraint, or nothing.
  public static String noInherit(Definition owner, String part) {
    return owner instanceof Table table && table.ancestry().withheld().contains(part)
        ? " NO INHERIT"
        : "";
  }
}
