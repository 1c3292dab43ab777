package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs `ALTER TABLE`, and repeats its changes of columns on the table's partitions.
record PartitionColumns(DdlContext ddl) {
  void alter(Table table, Ddl.Alter alter) {
    List<Table> tree = ddl.schema().catalog().partitions().tree(table);
    for (Ddl.Change change : alter.changes()) {
      check(table, change, alter.only() && tree.size() > 1);
    }
    List<Table> below = alter.only() ? List.of() : tree.subList(1, tree.size());
    below.forEach(ddl.editor()::lock);
    for (Ddl.Change change : alter.changes()) {
      if (change instanceof Ddl.DropIdentity drop) {
        below.forEach(each -> release(each, drop.column(), Column::isIdentity));
      } else if (change instanceof Ddl.DropColumn drop) {
        below.forEach(each -> release(each, drop.column(), c -> c.sequenceId() != 0));
      }
    }
    new AlterTable(ddl, table.id()).apply(alter.changes());
    Table altered = ddl.schema().table(table.id());
    List<Ddl.Change> repeated =
        alter.changes().stream()
            .flatMap(change -> Stream.ofNullable(forPartitions(table, altered, change)))
            .toList();
    if (!repeated.isEmpty()) {
      below.forEach(each -> new AlterTable(ddl, each.id()).apply(repeated));
    }
    if (!below.isEmpty()) {
      alter.changes().forEach(change -> complete(altered, below, change));
    }
  }

  /// Runs what needs the partitions in their new state.
  private void complete(Table table, List<Table> below, Ddl.Change change) {
    switch (change) {
      case Ddl.SetType set ->
          ColumnTypes.recheckForeignKeys(
              ddl, table, Set.of(table.columnIndex(set.column().text())));
      case Ddl.SetExpression set ->
          ColumnTypes.recheckForeignKeys(
              ddl, table, Set.of(table.columnIndex(set.column().text())));
      case Ddl.SwitchTriggers set when set.all() -> {
        Entry.Flag flag = Entry.Flag.FOREIGN_KEYS_DISABLED;
        boolean disabled = ddl.schema().entry(table.id()).flags().contains(flag);
        below.forEach(each -> ddl.put(ddl.schema().entry(each.id()).with(flag, disabled)));
      }
      default -> {}
    }
  }

  private static void check(Table table, Ddl.Change change, boolean leavesOutPartitions) {
    boolean shared =
        switch (change) {
          case Ddl.AddColumn _,
              Ddl.DropColumn _,
              Ddl.RenameColumn _,
              Ddl.SetType _,
              Ddl.AddIdentity _,
              Ddl.AlterIdentity _,
              Ddl.DropIdentity _ ->
              true;
          case Ddl.SetExpression set -> set.expression() == null;
          default -> false;
        };
    if (shared && table.bound() != null) {
      throw new SqlException(
              change instanceof Ddl.AddColumn
                  ? SqlState.WRONG_OBJECT_TYPE
                  : SqlState.INVALID_TABLE_DEFINITION,
              "cannot make this change to the columns of partition " + Names.quote(table.name()))
          .withHint("Alter the partitioned table instead.");
    }
    if (shared && leavesOutPartitions) {
      throw new SqlException(
              SqlState.INVALID_TABLE_DEFINITION,
              "this change of a column must be made to the partitions too")
          .withHint("Do not specify the ONLY keyword.");
    }
    if (table.isPartitioned() && change instanceof Ddl.AddConstraint(Ddl.KeyFromIndex _)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "ADD CONSTRAINT USING INDEX is not supported on partitioned tables");
    }
  }

  /// A column's sequence can be dropped only when no partition uses it.
  void release(Table partition, Name column, Predicate<Column> uses) {
    TableDraft draft = new TableDraft(ddl, ddl.schema().table(partition.id()));
    draft.columns.replaceAll(
        c ->
            uses.test(c) && c.name().equals(column.text())
                ? Inheritance.withoutIdentity(c).withDefault(null)
                : c);
    draft.save();
  }

  /// Returns null for a change that partitions do not share, or that [Inheritance] passes on.
  private Ddl.@Nullable Change forPartitions(Table before, Table after, Ddl.Change change) {
    return switch (change) {
      case Ddl.AddColumn add ->
          add.ifNotExists() && before.columnIndex(add.column().name().text()) >= 0
              ? null
              : new Ddl.AddColumn(shared(after, add.column()), List.of(), false);
      case Ddl.DropColumn drop -> before.columnIndex(drop.column().text()) < 0 ? null : drop;
      case Ddl.RenameColumn _, Ddl.SetType _, Ddl.SetDefault _, Ddl.SetExpression _ -> change;
      default -> null;
    };
  }

  /// Partitions take their numbers from the parent's sequence.
  Ddl.ColumnSpec shared(Table parent, Ddl.ColumnSpec spec) {
    int position = parent.columnIndex(spec.name().text());
    int sequence =
        spec.generator() == null || position < 0 ? 0 : parent.columns().get(position).sequenceId();
    return sequence == 0
        ? spec
        : new Ddl.ColumnSpec(
            spec.name(),
            spec.type(),
            new Ddl.Source(new SequenceDefinitions(ddl).nextValueSql(sequence), 0),
            null);
  }
}
