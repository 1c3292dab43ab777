package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Analyzers;
import dev.varve.sql.catalog.Ancestry;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.PartitionSql;
import dev.varve.sql.catalog.RecordedField;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.SqlText;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableSql;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/// Writes the statements that recreate a table, for `SHOW CREATE TABLE`.
public final class TableText {
  private TableText() {}

  /// Returns `CREATE TABLE`, and statements around it for the sequences, indexes and constraints
  /// that it cannot declare.
  public static String of(Schema schema, Table table, List<PinAccess.Range> pins) {
    List<String> parts =
        new ArrayList<>(table.columns().stream().map(c -> column(schema, table, c)).toList());
    StringBuilder after = new StringBuilder();
    for (Index index : table.finishedIndexes()) {
      if (index.isExclusion() || (index.isConstraint() && !index.descending().contains(true))) {
        parts.add(constraint(index.name()) + TableSql.AS_WRITTEN.key(table, index));
      } else {
        after
            .append('\n')
            .append(TableSql.AS_WRITTEN.index(table, index, name(schema, table)))
            .append(';');
      }
    }
    // Within CREATE TABLE, NOT VALID has no effect.
    List<String> added = new ArrayList<>();
    for (Column column : table.columns()) {
      if (column.notNullName() != null && !column.notNull()) {
        added.add(constraint(column.notNullName()) + TableSql.AS_WRITTEN.notNull(table, column));
      }
    }
    for (Check check : table.checks()) {
      (check.validity() == Validity.NOT_VALID ? added : parts)
          .add(constraint(check.name()) + TableSql.AS_WRITTEN.check(table, check));
    }
    for (ForeignKey key : table.foreignKeys()) {
      Table parent = schema.table(key.parentId());
      (key.validity() == Validity.NOT_VALID ? added : parts)
          .add(
              constraint(key.name())
                  + TableSql.AS_WRITTEN.foreignKey(table, key, parent, name(schema, parent)));
    }
    added.forEach(
        each -> after.append("\nALTER TABLE " + name(schema, table) + " ADD " + each + ";"));
    for (Column column : table.columns()) {
      String analyzer =
          Analyzers.assignment(
              schema.entry(table.id()).hints(), table, table.columnIndex(column.name()));
      if (analyzer != null) {
        after.append(
            "\nALTER TABLE %s ALTER COLUMN %s SET (%s);"
                .formatted(name(schema, table), Names.quote(column.name()), analyzer));
      }
      RecordedField field = RecordedField.of(table, column);
      if (field != null) {
        after.append(
            "\nALTER TABLE " + name(schema, table) + " " + field.action(column.name()) + ";");
      }
    }
    PartitionSql partitions = new PartitionSql(SqlText.AS_WRITTEN, TypeContext.DEFAULT);
    Table above = schema.catalog().partitions().parent(table);
    if (above != null) {
      after.append(
          "\nALTER TABLE %s ATTACH PARTITION %s %s;"
              .formatted(name(schema, above), name(schema, table), partitions.bound(above, table)));
    }
    for (int parent : table.ancestry().parents()) {
      after.append(
          "\nALTER TABLE %s INHERIT %s;"
              .formatted(name(schema, table), name(schema, schema.table(parent))));
    }
    StringBuilder before = new StringBuilder();
    for (Sequence sequence : Sequence.ownedBy(schema, table)) {
      sequence(schema, table, sequence, before, after);
    }
    return before
        + "CREATE TABLE "
        + name(schema, table)
        + " (\n  "
        + String.join(",\n  ", parts)
        + "\n)"
        + (table.isPartitioned() ? " PARTITION BY " + partitions.key(table) : "")
        + SeriesOptions.text(table, pins)
        + Distributing.text(table)
        + options(table.engineOption())
        + ";"
        + after;
  }

  /// Declares a sequence that the table owns, unless its column's definition does.
  private static void sequence(
      Schema schema, Table table, Sequence sequence, StringBuilder before, StringBuilder after) {
    int slot = requireNonNull(sequence.owner()).slot();
    Column column = table.columns().stream().filter(c -> c.slot() == slot).findAny().orElseThrow();
    if (column.sequenceId() == sequence.id()
        && (column.isIdentity() || isSerial(schema, table, column))) {
      return;
    }
    String name = schema.displayName(schema.entry(sequence.id()));
    String options = ("AS " + sequence.type() + " " + sequence.optionsSql()).strip();
    before.append("CREATE SEQUENCE %s %s;\n".formatted(name, options));
    after.append(
        "\nALTER SEQUENCE %s OWNED BY %s.%s;"
            .formatted(name, name(schema, table), Parser.quote(column.name())));
  }

  /// Returns whether the word `serial` says everything about a column's default and sequence.
  private static boolean isSerial(Schema schema, Table table, Column column) {
    Sequence sequence =
        column.autoIncrement() && !column.isIdentity()
            ? Sequence.ownedBy(schema, table, column)
            : null;
    return sequence != null
        && sequence.id() == column.sequenceId()
        && sequence.type().equals(column.type())
        && sequence.optionsSql().isEmpty();
  }

  private static String identity(Schema schema, Table table, Column column) {
    String options = "";
    if (column.sequenceId() != 0) {
      Sequence sequence = (Sequence) schema.entry(column.sequenceId()).definition();
      boolean named = !sequence.name().equals(table.name() + "_" + column.name() + "_seq");
      options =
          ((named ? "SEQUENCE NAME " + Parser.quote(sequence.name()) + " " : "")
                  + sequence.optionsSql())
              .strip();
    }
    return (column.generation() == Column.Generation.ALWAYS
            ? " GENERATED ALWAYS"
            : " GENERATED BY DEFAULT")
        + " AS IDENTITY"
        + (options.isEmpty() ? "" : " (" + options + ")");
  }

  private static String column(Schema schema, Table table, Column column) {
    boolean serial = isSerial(schema, table, column);
    String notNull = column.notNullName();
    boolean named =
        notNull != null && !notNull.equals(table.name() + "_" + column.name() + "_not_null");
    return Parser.quote(column.name())
        + " "
        + (serial
            ? column.type().toString().replace("integer", "int").replace("int", "serial")
            : UserTypes.declaration(schema, column.type()))
        + (column.notNull()
            ? " "
                + (named ? constraint(requireNonNull(notNull)) : "")
                + "NOT NULL"
                + TableSql.noInherit(table, Ancestry.notNull(column))
            : "")
        + (column.isIdentity() && table.bound() == null ? identity(schema, table, column) : "")
        + (column.generatedSql() == null
            ? ""
            : " GENERATED ALWAYS AS (" + column.generatedSql() + ") " + column.generation())
        + (column.defaultSql() == null || serial ? "" : " DEFAULT " + column.defaultSql());
  }

  private static String options(Map<String, String> options) {
    StringJoiner text = new StringJoiner(", ", " WITH (", ")").setEmptyValue("");
    new TreeMap<>(options)
        .forEach((name, value) ->
            text.add(Parser.quote(name) + " = '" + value.replace("'", "''") + "'"));
    return text.toString();
  }

  private static String name(Schema schema, Table table) {
    return table.isVirtual() ? table.name() : schema.displayName(schema.entry(table.id()));
  }

  private static String constraint(String name) {
    return "CONSTRAINT " + Parser.quote(name) + " ";
  }
}
