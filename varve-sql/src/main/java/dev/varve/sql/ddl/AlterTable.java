package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.kv.EngineKind;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Applies one action of `ALTER TABLE` to a locked table.
final class AlterTable {
  private final DdlContext ddl;
  private final Table table;
  private final TableDraft draft;

  AlterTable(DdlContext ddl, int tableId) {
    this.ddl = ddl;
    table = ddl.schema().table(tableId);
    draft = new TableDraft(ddl, table);
  }

  void apply(Ddl.Change change) {
    Dependents dependents = new Dependents(ddl);
    if (change instanceof Ddl.DropColumn || change instanceof Ddl.SetType) {
      dependents.refine(table.id());
    }
    dependents.alter(
        table, change instanceof Ddl.DropColumn drop && drop.cascade(), () -> run(change));
  }

  private void run(Ddl.Change change) {
    switch (change) {
      case Ddl.RenameTo rename -> {
        draft.name = ddl.newName(draft.namespace, rename.name());
        draft.save();
      }
      case Ddl.RenameColumn rename -> renameColumn(rename);
      case Ddl.AddColumn add -> addColumn(add);
      case Ddl.DropColumn drop -> dropColumn(drop);
      case Ddl.AddConstraint add -> addConstraint(add.constraint());
      case Ddl.DropConstraint drop -> dropConstraint(drop);
      case Ddl.SetDefault set -> {
        draft.setDefault(set.column(), set.value());
        draft.save();
      }
      case Ddl.SetNotNull set -> setNotNull(set);
      case Ddl.SetType set -> setType(set);
      case Ddl.SetOptions set -> setOptions(set.options());
    }
  }

  private AlterTable reloaded() {
    return new AlterTable(ddl, table.id());
  }

  private Table rewrite() {
    return draft.rewrite(table.space().engine());
  }

  private void setOptions(Map<String, String> options) {
    EngineKind engine = TableDraft.engine(options, table.space().engine());
    draft.applyAutoIncrement(options);
    draft.series = SeriesOptions.alter(draft, options);
    if (engine == table.space().engine()) {
      draft.save();
    } else {
      draft.rewrite(engine);
    }
  }

  private void renameColumn(Ddl.RenameColumn rename) {
    draft.requireNewColumn(rename.to());
    draft.change(rename.column(), column -> column.withName(rename.to().text()));
    List<Column> both = new ArrayList<>(table.columns());
    both.add(draft.columns.get(draft.position(rename.to())));
    draft.checks.replaceAll(
        check ->
            new Check(
                check.name(),
                Identifiers.rename(
                    check.sql(),
                    rename.column().text(),
                    rename.to().text(),
                    sql -> usesLastColumn(sql, both))));
    draft.checks.forEach(check -> draft.checkColumns(check.sql()));
    draft.save();
  }

  /// Tells a column from a function, type or keyword of the same spelling.
  private boolean usesLastColumn(String sql, List<Column> columns) {
    try {
      return ddl.compile(sql, columns).columns().contains(columns.size() - 1);
    } catch (SqlException _) {
      return false;
    }
  }

  private void addColumn(Ddl.AddColumn add) {
    if (add.ifNotExists() && table.columnIndex(add.column().name().text()) >= 0) {
      return;
    }
    draft.addColumn(add.column());
    Column column = draft.columns.getLast();
    Object value = draft.defaultValue(column);
    boolean varies =
        column.defaultSql() != null
            && Identifiers.calls(column.defaultSql()).stream()
                .anyMatch(ddl.functions()::isVolatile);
    if (varies || (value == null && column.notNull())) {
      rewrite();
    } else {
      draft.change(
          add.column().name(), c -> c.withMissing(value == null ? null : Values.toText(value)));
      draft.save();
    }
    add.constraints().forEach(constraint -> reloaded().addConstraint(constraint));
  }

  private void dropColumn(Ddl.DropColumn drop) {
    if (drop.ifExists() && table.columnIndex(drop.column().text()) < 0) {
      return;
    }
    int position = draft.position(drop.column());
    if (table.columns().size() == 1) {
      throw draft.invalid("cannot lose its only column");
    }
    draft.checks.removeIf(check -> draft.checkColumns(check.sql()).contains(position));
    draft.foreignKeys.removeIf(key -> key.columns().contains(position));
    draft.save();
    for (Index index : table.indexes().reversed()) {
      if (index.columns().contains(position)) {
        reloaded().dropIndex(index, drop.cascade());
      }
    }
    UnaryOperator<List<Integer>> shift =
        columns -> columns.stream().map(i -> i > position ? i - 1 : i).toList();
    TableDraft rest = reloaded().draft;
    rest.columns.remove(position);
    rest.indexes.replaceAll(index -> index.withColumns(shift.apply(index.columns())));
    rest.foreignKeys.replaceAll(key -> key.withPositions(shift));
    rest.save();
  }

  private void addConstraint(Ddl.Constraint constraint) {
    draft.addConstraint(constraint);
    switch (constraint) {
      case Ddl.PrimaryKey _ -> rewrite();
      case Ddl.Unique _ -> ddl.editor().fill(draft.save(), draft.indexes.getLast());
      case Ddl.Check _, Ddl.ForeignKey _ -> ddl.editor().validate(draft.save());
    }
  }

  private void dropConstraint(Ddl.DropConstraint drop) {
    String name = drop.name().text();
    Optional<Index> index =
        table.indexes().stream().filter(i -> i.unique() && i.name().equals(name)).findFirst();
    if (index.isPresent()) {
      dropIndex(index.get(), drop.cascade());
    } else if (draft.checks.removeIf(c -> c.name().equals(name))
        || draft.foreignKeys.removeIf(k -> k.name().equals(name))) {
      draft.save();
    } else if (!drop.ifExists()) {
      throw error(
          SqlState.UNDEFINED_OBJECT,
          "constraint",
          drop.name(),
          "does not exist" + Names.suggest(name, draft.constraintNames()));
    }
  }

  void dropIndex(Index index, boolean cascade) {
    ddl.dropReferences(table, reference -> reference.key().parentIndexId() == index.id(), cascade);
    AlterTable next = reloaded();
    next.draft.indexes.removeIf(other -> other.id() == index.id());
    if (index.primary()) {
      next.rewrite();
    } else {
      next.draft.save();
    }
  }

  private void setNotNull(Ddl.SetNotNull set) {
    int position = draft.position(set.column());
    Index primary = table.primaryKey();
    draft.change(set.column(), column -> column.withNotNull(set.notNull()));
    if (set.notNull()) {
      ddl.editor().validate(draft.save());
    } else if (table.columns().get(position).autoIncrement()
        || (primary != null && primary.columns().contains(position))) {
      throw draft.invalid("cannot allow nulls in a primary key or auto-increment column");
    } else {
      draft.save();
    }
  }

  private void setType(Ddl.SetType set) {
    Column old = table.columns().get(draft.position(set.column()));
    SqlType type = ddl.type(set.type());
    if (!Casts.canCast(old.type(), type) || (old.autoIncrement() && !type.isInteger())) {
      throw error(
          SqlState.DATATYPE_MISMATCH,
          "column",
          set.column(),
          "cannot be converted from " + old.type() + " to " + type);
    }
    boolean widens = widens(old.type(), type);
    draft.change(
        set.column(), column -> column.withType(type).withMissing(widens ? old.missing() : null));
    draft.defaultValue(old.withType(type));
    draft.checks.forEach(check -> draft.checkColumns(check.sql()));
    draft.indexes.forEach(draft::validate);
    if (widens) {
      draft.save();
      return;
    }
    Table changed = rewrite();
    changed.foreignKeys().forEach(key -> recheck(changed, key));
    ddl.schema()
        .referencesTo(changed)
        .forEach(reference -> recheck(reference.child(), reference.key()));
  }

  private void recheck(Table child, ForeignKey key) {
    TableDraft.requireMatchingTypes(child, key, ddl.schema().table(key.parentId()));
    ddl.editor().validate(ddl.editor().lock(child));
  }

  /// Returns whether every stored value is already a valid value of the new type.
  private static boolean widens(SqlType from, SqlType to) {
    if (from.kind() == SqlType.Kind.TEXT && to.kind() == from.kind()) {
      return to.precision() == 0 || (from.precision() > 0 && to.precision() >= from.precision());
    }
    return from.equals(to)
        || (from.isInteger() && to.isInteger() && to.equals(SqlType.common(from, to)));
  }
}
