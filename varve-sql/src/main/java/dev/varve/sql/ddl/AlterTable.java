package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Analyzers;
import dev.varve.sql.catalog.Ancestry;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.ReplicaIdentity;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.storage.PieceWriter;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Applies the actions of `ALTER TABLE` to a locked table.
final class AlterTable {
  /// The order in which PostgreSQL runs the actions of one statement.
  private enum Pass {
    DROP,
    TYPE,
    /// The columns that a `USING` expression still reads.
    LATE_DROP,
    ADD_COLUMN,
    ATTRIBUTE,
    KEY,
    CONSTRAINT,
    OTHER
  }

  private final DdlContext ddl;
  private final int tableId;

  AlterTable(DdlContext ddl, int tableId) {
    this.ddl = ddl;
    this.tableId = tableId;
  }

  private TableDraft draft() {
    return new TableDraft(ddl, ddl.schema().table(tableId));
  }

  private Constraints constraints() {
    return new Constraints(ddl, tableId);
  }

  private void edit(Consumer<TableDraft> change) {
    TableDraft draft = draft();
    change.accept(draft);
    draft.save();
  }

  void apply(List<Ddl.Change> written) {
    List<Ddl.Change> changes = new ArrayList<>(written);
    if (canReorder(changes)) {
      changes.sort(
          Comparator.comparing(
              change -> isReadByUsing(change, written) ? Pass.LATE_DROP : pass(change)));
    }
    for (int i = 0; i < changes.size(); i++) {
      Ddl.Change change = changes.get(i);
      if (change instanceof Ddl.SetColumnOptions) {
        // A recorder sets them for every column at once, and nothing depends on them.
        List<Ddl.Change> run =
            changes.stream().skip(i).takeWhile(Ddl.SetColumnOptions.class::isInstance).toList();
        edit(draft -> run.forEach(each -> setColumnOptions(draft, (Ddl.SetColumnOptions) each)));
        i += run.size() - 1;
        continue;
      }
      List<Ddl.SetType> types =
          changes.stream()
              .skip(i)
              .takeWhile(Ddl.SetType.class::isInstance)
              .map(Ddl.SetType.class::cast)
              .toList();
      Dependents dependents = new Dependents(ddl);
      if (change instanceof Ddl.DropColumn || change instanceof Ddl.SetType) {
        dependents.refine(tableId);
      }
      dependents.alter(
          ddl.schema().table(tableId),
          (change instanceof Ddl.DropColumn drop && drop.cascade())
              || (change instanceof Ddl.DropConstraint key && key.cascade()),
          types.isEmpty() ? () -> apply(change) : () -> new ColumnTypes(ddl, tableId).apply(types));
      i += Math.max(0, types.size() - 1);
    }
  }

  /// Actions stay in their written order if one renames something, or drops or retypes what does
  /// not exist yet. PostgreSQL rejects such statements.
  private boolean canReorder(List<Ddl.Change> changes) {
    TableDraft draft = draft();
    Predicate<Name> exists = column -> draft.original.columnIndex(column.text()) >= 0;
    return changes.stream()
        .allMatch(change ->
            switch (change) {
              case Ddl.RenameTo _, Ddl.RenameColumn _, Ddl.RenameConstraint _ -> false;
              case Ddl.DropColumn drop -> drop.ifExists() || exists.test(drop.column());
              case Ddl.SetType set -> exists.test(set.column());
              case Ddl.SetDefault set -> set.value() != null || exists.test(set.column());
              case Ddl.SetNotNull set -> set.notNull() || exists.test(set.column());
              case Ddl.DropConstraint drop ->
                  drop.ifExists() || new ConstraintNames(draft).all().contains(drop.name().text());
              default -> true;
            });
  }

  private static boolean isReadByUsing(Ddl.Change change, List<Ddl.Change> all) {
    return change instanceof Ddl.DropColumn drop
        && all.stream()
            .anyMatch(other ->
                other instanceof Ddl.SetType set
                    && set.using() != null
                    && Identifiers.names(set.using().text()).contains(drop.column().text()));
  }

  private static Pass pass(Ddl.Change change) {
    return switch (change) {
      case Ddl.DropColumn _, Ddl.DropConstraint _, Ddl.DropIdentity _ -> Pass.DROP;
      case Ddl.SetDefault set -> set.value() == null ? Pass.DROP : Pass.ATTRIBUTE;
      case Ddl.SetNotNull set -> set.notNull() ? Pass.ATTRIBUTE : Pass.DROP;
      case Ddl.SetExpression set -> set.expression() == null ? Pass.DROP : Pass.ATTRIBUTE;
      case Ddl.SetType _ -> Pass.TYPE;
      case Ddl.AddColumn _ -> Pass.ADD_COLUMN;
      case Ddl.AddConstraint(Ddl.NotNull _) -> Pass.ATTRIBUTE;
      case Ddl.AddConstraint(Ddl.Constraint added)
          when added instanceof Ddl.Key
              || added instanceof Ddl.KeyFromIndex
              || added instanceof Ddl.Exclude ->
          Pass.KEY;
      case Ddl.AddConstraint _ -> Pass.CONSTRAINT;
      default -> Pass.OTHER;
    };
  }

  private void apply(Ddl.Change change) {
    switch (change) {
      case Ddl.RenameTo rename ->
          edit(draft -> draft.name = ddl.newName(draft.namespace, rename.name()));
      case Ddl.RenameColumn rename -> edit(draft -> renameColumn(draft, rename));
      case Ddl.AddColumn add -> addColumn(add);
      case Ddl.DropColumn drop -> dropColumn(drop);
      case Ddl.SetType set -> new ColumnTypes(ddl, tableId).apply(List.of(set));
      case Ddl.SetDefault set ->
          edit(draft -> new ColumnDefinitions(draft).setDefault(set.column(), set.value()));
      case Ddl.SetExpression set -> setExpression(set);
      case Ddl.AddIdentity add ->
          edit(draft -> new IdentityColumns(draft).addTo(add.column(), add.identity()));
      case Ddl.AlterIdentity alter -> edit(draft -> new IdentityColumns(draft).alter(alter));
      case Ddl.DropIdentity drop ->
          new IdentityColumns(draft()).drop(drop.column(), drop.ifExists());
      case Ddl.SetNotNull set -> {
        if (!set.notNull()) {
          ReplicaIdentity.of(ddl.schema().entry(tableId))
              .requireOutside(draft().position(set.column()));
        }
        constraints().setNotNull(set.column(), set.notNull());
        if (!draft().ancestry.inherited().isEmpty()) {
          edit(draft -> draft.declare(Ancestry.notNull(draft.column(set.column()))));
        }
      }
      case Ddl.AddConstraint add -> constraints().add(add.constraint());
      case Ddl.DropConstraint drop -> constraints().drop(drop);
      case Ddl.RenameConstraint rename -> constraints().rename(rename.name(), rename.to());
      case Ddl.AlterConstraint alter -> constraints().alter(alter.name(), alter.checking());
      case Ddl.ValidateConstraint validate -> constraints().validate(validate.name());
      case Ddl.SetOptions set -> setOptions(set.options());
      case Ddl.SetColumnOptions set -> edit(draft -> setColumnOptions(draft, set));
      case Ddl.ForceRowSecurity set ->
          ddl.put(ddl.schema().entry(tableId).with(Entry.Flag.FORCE_ROW_SECURITY, set.on()));
      case Ddl.SwitchRowSecurity set ->
          ddl.put(ddl.schema().entry(tableId).with(Entry.Flag.ROW_SECURITY, set.on()));
      case Ddl.SetReplicaIdentity set -> PublicationMembers.setIdentity(draft(), set);
      case Ddl.SwitchTriggers set -> new TriggerDefinitions(ddl).enable(tableId, set);
      case Ddl.OwnerTo set -> new Owners(ddl).set(ddl.schema().entry(tableId), set.owner());
      case Ddl.SetParent set -> new Parents(draft()).apply(set);
      case Ddl.Attach attach -> exclusively(() -> new Attachments(ddl).attach(tableId, attach));
      case Ddl.Detach detach ->
          exclusively(() -> new Attachments(ddl).detach(tableId, detach.partition()));
      case Ddl.IndexStatistics _ -> throw draft().invalid("is not an index");
      case Ddl.Hint hint -> {
        Optional.ofNullable(hint.column()).ifPresent(draft()::position);
        Optional.ofNullable(hint.index()).ifPresent(new IndexDefinitions(draft())::find);
      }
    }
  }

  /// Only the parent of a partition that comes or goes stays open to writers.
  private void exclusively(Runnable work) {
    var _ =
        ddl.editor()
            .locking(
                LockMode.ACCESS_EXCLUSIVE,
                () -> {
                  work.run();
                  return true;
                });
  }

  /// Applies `ALTER INDEX` to one of the table's indexes.
  void applyToIndex(Name name, List<Ddl.Change> changes) {
    for (Ddl.Change change : changes) {
      if (change instanceof Ddl.RenameTo rename) {
        constraints().renameIndex(new IndexDefinitions(draft()).find(name), rename.name());
      } else if (change instanceof Ddl.Attach attach && attach.bound() == null) {
        new Attachments(ddl)
            .attachIndex(tableId, new IndexDefinitions(draft()).find(name), attach.partition());
      } else if (change instanceof Ddl.SetOptions set) {
        Index index = new IndexDefinitions(draft()).find(name);
        if (!IndexMethods.withoutHints(index.method(), set.options()).isEmpty()) {
          throw error(
              SqlState.FEATURE_NOT_SUPPORTED,
              "index",
              name,
              "must be created again to change its options");
        }
        if (IndexMethods.has(ddl, index.method())) {
          edit(draft -> draft.hint(Entry.part(index), set.options(), Map.of()));
        }
      } else if (change instanceof Ddl.IndexStatistics statistics) {
        List<Integer> parts = new IndexDefinitions(draft()).find(name).columns();
        if (statistics.part() < 1
            || statistics.part() > parts.size()
            || parts.get(statistics.part() - 1) != Index.EXPRESSION) {
          throw error(
              SqlState.INVALID_PARAMETER_VALUE,
              "index",
              name,
              "has no expression at position " + statistics.part());
        }
      } else if (!(change instanceof Ddl.Hint)) {
        throw error(SqlState.WRONG_OBJECT_TYPE, "relation", name, "is an index, not a table");
      }
    }
  }

  private void setOptions(Map<String, String> options) {

    TableDraft draft = draft();
    TableEngine engine = TableOptions.engine(ddl, options, draft.space.engine());
    TableOptions.applyAutoIncrement(draft, options);
    draft.hint(options);
    draft.series = SeriesOptions.alter(draft, options);
    boolean columnar = draft.series != null || TableOptions.isColumnar(options, draft.columnar);
    boolean moves = Distributing.alter(draft, options);
    boolean becomesSeries = draft.series != null && draft.original.series() == null;
    boolean rebands =
        Distributing.alterBands(draft, options, columnar && draft.series == null, moves);
    boolean keepsRows =
        engine == draft.space.engine() && columnar == draft.columnar && !moves && !becomesSeries;
    if (keepsRows && !rebands) {
      draft.save();
    } else if (keepsRows && ddl.editor().admitsWriters()) {
      draft.replaceSpaces(engine, false);
      ddl.editor().convert(draft.original, draft.build());
      draft.save();
    } else {
      draft.storeByColumn(columnar);
      if (moves) {
        Distributing.addSlotIndex(draft, options);
      }
      draft.rewrite(engine);
    }
  }

  private void renameColumn(TableDraft draft, Ddl.RenameColumn rename) {
    int position = draft.position(rename.column());
    draft.requireNewColumn(rename.to());
    draft.change(rename.column(), column -> column.withName(rename.to().text()));
    List<Column> both = new ArrayList<>(draft.original.columns());
    both.add(draft.columns.get(position));
    draft.replaceExpressions(text -> {
      String renamed =
          Identifiers.rename(
              text, rename.column().text(), rename.to().text(), sql -> usesLastColumn(sql, both));
      draft.compile(renamed);
      return renamed;
    });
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
    TableDraft draft = draft();
    Name name = add.column().name();
    if (draft.original.columnIndex(name.text()) >= 0) {
      draft.skipOrFail(
          add.ifNotExists(),
          SqlState.DUPLICATE_COLUMN,
          draft.describe(name) + " already exists",
          name);
      return;
    }
    draft.addColumn(name, ddl.type(add.column().type()));
    draft.collate(name, add.column().type());
    ColumnDefinitions definitions = new ColumnDefinitions(draft);
    definitions.define(add.column());
    add.constraints().stream()
        .filter(Ddl.NotNull.class::isInstance)
        .forEach(notNull -> Constraints.addToNew(draft, notNull));
    if (draft.column(name).autoIncrement()) {
      draft.requireNotNull(draft.position(name));
    }
    Column column = draft.column(name);
    RowExpression initial = column.defaultSql() == null ? null : definitions.checkDefault(column);
    draft.requireExecute(column.isVirtual() ? null : column.generatedSql());
    draft.requireExecute(column.defaultSql());
    if ((add.column().generator() != null && !column.isVirtual())
        || column.type().domain() != null
        || ObjectIdType.isIn(column.type())
        || (initial != null && initial.isVolatile())) {
      draft.rewrite(draft.space.engine());
    } else {
      Object value =
          initial == null
              ? null
              : Casts.assign(
                  initial.evaluate(ddl.statement(), new Object[0]), column.type(), ddl.statement());
      draft.change(
          name, c -> c.withMissing(value == null ? null : Values.toText(value, column.type())));
      Table saved = draft.save();
      if (value == null && column.notNull()) {
        ddl.editor().validateNotNull(saved, draft.position(name));
      }
    }
    add.constraints().stream()
        .filter(constraint -> !(constraint instanceof Ddl.NotNull))
        .sorted(Comparator.comparing(constraint -> constraint instanceof Ddl.ForeignKey))
        .forEach(constraint -> constraints().add(constraint));
  }

  private void dropColumn(Ddl.DropColumn drop) {
    TableDraft before = draft();
    Name name = drop.column();
    if (drop.ifExists() && before.original.columnIndex(name.text()) < 0) {
      before.skipOrFail(
          true, SqlState.UNDEFINED_COLUMN, before.describe(name) + " does not exist", name);
      return;
    }
    for (Column other : before.columns) {
      if (before.reads(other.generatedSql(), before.position(name))) {
        if (!drop.cascade()) {
          throw DdlContext.dependency(
              "generated column " + Names.quote(other.name()),
              name.text(),
              "drop it first or use CASCADE");
        }
        dropColumn(new Ddl.DropColumn(new Name(other.name(), name.position()), false, true));
      }
    }
    TableDraft draft = draft();
    int position = draft.position(name);
    new PartitionDefinitions(draft).requireOutsideKey(position, "drop");
    draft.checks.removeIf(check -> draft.reads(check.sql(), position));
    draft.foreignKeys.removeIf(key -> key.columns().contains(position));
    draft.save();
    for (Index index : draft.indexes.reversed()) {
      if (draft.uses(index, position)) {
        constraints().dropIndex(index, drop.cascade());
      }
    }
    PieceWriter.dropColumn(ddl.statement(), ddl.schema().table(tableId), position);
    UnaryOperator<List<Integer>> shift =
        columns -> columns.stream().map(i -> i > position ? i - 1 : i).toList();
    edit(rest -> {
      SeriesOptions.dropColumn(rest, rest.columns.remove(position).slot());
      rest.indexes.replaceAll(index -> index.withPositions(shift));
      rest.foreignKeys.replaceAll(key -> key.withPositions(shift));
    });
  }

  private void setExpression(Ddl.SetExpression set) {
    TableDraft draft = draft();
    Name name = set.column();
    Column column = draft.column(name);
    if (column.generatedSql() == null) {
      draft.skipOrFail(
          set.ifExists(),
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          draft.describe(name) + " is not a generated column",
          name);
    } else if (set.expression() == null && column.isVirtual()) {
      throw error(
          SqlState.FEATURE_NOT_SUPPORTED,
          "column",
          name,
          "is virtual, so it has no values to keep");
    } else if (set.expression() == null) {
      draft.change(name, c -> c.withGeneration(Column.Generation.NONE, null));
      draft.save();
    } else {
      new ColumnDefinitions(draft).setExpression(name, column.generation(), set.expression());
      draft.requireExecute(column.isVirtual() ? null : draft.column(name).generatedSql());
      Set<Integer> changed = Set.of(draft.position(name));
      ColumnTypes.recheckForeignKeys(
          ddl, draft.rewrite(draft.space.engine(), changed, Map.of()), changed);
    }
  }

  private static void setColumnOptions(TableDraft draft, Ddl.SetColumnOptions set) {
    if (set.options().containsKey(Analyzers.OPTION)) {
      new SearchIndexes(draft).declare(set);
    } else {
      SeriesOptions.alterColumn(draft, set);
    }
  }
}
