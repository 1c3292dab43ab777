package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.at;
import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Ancestry;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Deferral;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies one change to the constraints of a locked table, and checks the existing rows.
final class Constraints {
  private final DdlContext ddl;
  private final Table table;
  private final TableDraft draft;

  Constraints(DdlContext ddl, int tableId) {
    this.ddl = ddl;
    table = ddl.schema().table(tableId);
    draft = new TableDraft(ddl, table);
  }

  static Deferral deferral(Ddl.Checking checking) {
    return checking.deferred()
        ? Deferral.DEFERRED
        : checking.isDeferrable() ? Deferral.IMMEDIATE : Deferral.NOT_DEFERRABLE;
  }

  private static Validity validity(Ddl.Checking checking, boolean hasRows) {
    if (checking.enforced() != null && !checking.enforced()) {
      return Validity.NOT_ENFORCED;
    }
    return checking.notValid() && hasRows ? Validity.NOT_VALID : Validity.VALID;
  }

  /// Adds a constraint to a table that is being created.
  static void addToNew(TableDraft draft, Ddl.Constraint constraint) {
    switch (constraint) {
      case Ddl.NotNull spec -> addNotNull(draft, spec, true);
      case Ddl.Key key -> new IndexDefinitions(draft).addKey(key);
      case Ddl.Exclude spec -> new IndexDefinitions(draft).addExclusion(spec);
      case Ddl.KeyFromIndex key ->
          throw error(
              SqlState.FEATURE_NOT_SUPPORTED,
              "index",
              key.index(),
              "cannot be used in CREATE TABLE");
      case Ddl.Check check -> addCheck(draft, check, validity(check.checking(), false));
      case Ddl.ForeignKey key ->
          new ForeignKeyDefinitions(draft).add(key, validity(key.checking(), false));
    }
  }

  private static void addNotNull(TableDraft draft, Ddl.NotNull spec, boolean valid) {
    Column column = draft.column(spec.column());
    draft.declare(Ancestry.notNull(column));
    if (!column.rejectsNull()) {
      String name =
          new ConstraintNames(draft).choose(spec.name(), List.of(column.name()), "not_null");
      draft.change(spec.column(), c -> c.withNotNull(valid, name));
      draft.ancestry =
          draft.ancestry.withWithheld(Ancestry.notNull(column), spec.checking().noInherit());
    } else if (valid && !column.notNull()) {
      throw notValidated(column);
    }
  }

  private static SqlException notValidated(Column column) {
    return new SqlException(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            "the NOT NULL constraint of column "
                + Names.quote(column.name())
                + " is marked NOT VALID")
        .withHint("Use ALTER TABLE ... VALIDATE CONSTRAINT first.");
  }

  private static Check addCheck(TableDraft draft, Ddl.Check spec, Validity validity) {
    String sql = draft.definition(spec.condition());
    Set<Integer> used =
        at(spec.condition().position(), () -> draft.condition(sql, "CHECK")).columns();
    List<String> columns =
        used.size() == 1 ? draft.build().columnNames(List.copyOf(used)) : List.of();
    Check known =
        spec.name() == null ? null : Inheritance.check(draft.original, spec.name().text());
    if (known != null
        && known.validity() == validity
        && !spec.checking().noInherit()
        && Inheritance.same(draft.ddl, draft.original, known.sql(), draft.original, sql)
        && draft.declare(Ancestry.part(known))) {
      return known;
    }
    draft.checks.add(
        new Check(new ConstraintNames(draft).choose(spec.name(), columns, "check"), sql, validity));
    draft.ancestry =
        draft.ancestry.withWithheld(
            Ancestry.part(draft.checks.getLast()), spec.checking().noInherit());
    return draft.checks.getLast();
  }

  void add(Ddl.Constraint constraint) {
    switch (constraint) {
      case Ddl.NotNull spec -> {
        addNotNull(draft, spec, !spec.checking().notValid());
        saveAndCheckNulls();
      }
      case Ddl.Key key -> build(new IndexDefinitions(draft).addKey(key), true);
      case Ddl.Exclude spec -> build(new IndexDefinitions(draft).addExclusion(spec), true);
      case Ddl.KeyFromIndex key -> {
        Index index = new IndexDefinitions(draft).adopt(key);
        // The entries of a deferrable key have another form.
        boolean rebuild = index.deferral().deferrable();
        if (rebuild) {
          index = index.withSpace(draft.indexSpace(index.kind()));
          draft.indexes.set(draft.indexes.size() - 1, index);
        }
        build(index, rebuild);
      }
      case Ddl.Check check -> save(addCheck(draft, check, validity(check.checking(), true)));
      case Ddl.ForeignKey key ->
          save(new ForeignKeyDefinitions(draft).add(key, validity(key.checking(), true)));
    }
  }

  /// Adds and fills a copy of another table's index, whose positions are those of this table.
  Index addCopy(Index source) {
    Index index = new IndexDefinitions(draft).copy(source);
    build(index, true);
    return index;
  }

  /// Adds a check, or replaces the one with its name.
  void put(Check check) {
    draft.checks.removeIf(other -> other.name().equals(check.name()));
    draft.checks.add(check);
    save(check);
  }

  /// Adds a foreign key, or replaces `old`.
  void put(@Nullable ForeignKey old, ForeignKey key) {
    if (old != null) {
      replace(old, key);
      return;
    }
    ddl.editor().lock(ddl.schema().table(key.parentId()), LockMode.SHARE_ROW_EXCLUSIVE);
    ConstraintNames names = new ConstraintNames(draft);
    draft.foreignKeys.add(
        names.all().contains(key.name())
            ? key.withName(names.choose(null, List.of(key.name()), "fkey"))
            : key);
    save(draft.foreignKeys.getLast());
  }

  private void build(Index index, boolean empty) {
    for (int position : index.isComputed() ? List.<Integer>of() : index.columns()) {
      Column old = table.columns().get(position);
      if (old.rejectsNull() && !old.notNull() && draft.columns.get(position).notNull()) {
        throw notValidated(old);
      }
    }
    if (index.primary() && Distributing.receivesKey(draft)) {
      draft.rewrite(table.space().engine());
    } else if (index.primary()) {
      ddl.editor().rekey(draft.original, draft.saveEmpty(table.space().engine()));
    } else {
      Table saved = saveAndCheckNulls();
      if (empty) {
        ddl.editor().fill(saved, index);
      }
    }
  }

  private Table saveAndCheckNulls() {
    Table saved = draft.save();
    for (int i = 0; i < table.columns().size(); i++) {
      if (saved.columns().get(i).notNull() && !table.columns().get(i).notNull()) {
        ddl.editor().validateNotNull(saved, i);
      }
    }
    return saved;
  }

  private void save(Check check) {
    Table saved = draft.save();
    if (check.validity() == Validity.VALID) {
      draft.requireExecute(check.sql());
      ddl.editor().validate(saved, check);
    }
  }

  private void save(ForeignKey key) {
    Table saved = draft.save();
    if (key.validity() == Validity.VALID) {
      ddl.editor().validate(saved, key);
    }
  }

  void setNotNull(Name column, boolean notNull) {
    int position = draft.position(column);
    if (notNull) {
      draft.requireNotNull(position);
      saveAndCheckNulls();
    } else {
      dropNotNull(position);
    }
  }

  private void dropNotNull(int position) {
    Column column = table.columns().get(position);
    Index primary = table.declaredPrimaryKey();
    if (primary != null && primary.columns().contains(position)) {
      throw new SqlException(
          SqlState.INVALID_TABLE_DEFINITION,
          "column " + Names.quote(column.name()) + " is in a primary key");
    }
    if (column.isIdentity()) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR,
          draft.describe(new Name(column.name(), -1)) + " is an identity column");
    }
    // A serial column that allows nulls must store them.
    draft.columns.set(position, column.withNotNull(false).withSequence(column.sequenceId(), false));
    draft.save();
  }

  /// Returns the index, check, foreign key or not-null column with this constraint name, or null.
  private @Nullable Object find(String name) {
    return Stream.<Stream<?>>of(
            table.checks().stream().filter(check -> check.name().equals(name)),
            table.foreignKeys().stream().filter(key -> key.name().equals(name)),
            table.columns().stream().filter(column -> name.equals(table.notNullName(column))),
            table.indexes().stream()
                .filter(
                    index -> (index.unique() || index.isExclusion()) && index.name().equals(name)))
        .<Object>flatMap(found -> found)
        .findFirst()
        .orElse(null);
  }

  private Object require(Name name) {
    Object found = find(name.text());
    if (found == null) {
      throw new SqlException(
              SqlState.UNDEFINED_OBJECT,
              missing(name) + Names.suggest(name.text(), new ConstraintNames(draft).all()))
          .at(name.position());
    }
    return found;
  }

  private String missing(Name name) {
    return "constraint "
        + Names.quote(name.text())
        + " of relation "
        + Names.quote(table.name())
        + " does not exist";
  }

  void drop(Ddl.DropConstraint drop) {
    if (drop.ifExists() && !new ConstraintNames(draft).all().contains(drop.name().text())) {
      draft.skipOrFail(true, SqlState.UNDEFINED_OBJECT, missing(drop.name()), drop.name());
      return;
    }
    switch (require(drop.name())) {
      case Index index -> dropIndex(index, drop.cascade());
      case Column column -> dropNotNull(table.columns().indexOf(column));
      case Object other -> {
        draft.checks.removeIf(other::equals);
        draft.foreignKeys.removeIf(other::equals);
        draft.save();
      }
    }
  }

  /// Drops an index for `DROP INDEX`, unless a constraint needs it.
  void dropIndexAlone(Index index, boolean cascade) {
    if (index.origin() == Index.Origin.PRIMARY_KEY
        || index.origin() == Index.Origin.UNIQUE
        || index.isExclusion()) {
      String name = Parser.quote(index.name());
      throw new SqlException(
              SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop index %s because constraint %s on table %s requires it"
                  .formatted(name, name, Parser.quote(table.name())))
          .withHint("Use ALTER TABLE ... DROP CONSTRAINT.");
    }
    dropIndex(index, cascade);
  }

  void dropIndex(Index index, boolean cascade) {
    ddl.dropReferences(table, reference -> reference.key().parentIndexId() == index.id(), cascade);
    TableDraft next = new TableDraft(ddl, ddl.schema().table(table.id()));
    next.indexes.removeIf(other -> other.id() == index.id());
    if (index.primary()) {
      next.rewrite(table.space().engine());
    } else {
      next.save();
    }
  }

  void rename(Name name, Name to) {
    Object found = require(name);
    if (found instanceof Index index) {
      renameIndex(index, to);
      return;
    }
    String chosen = new ConstraintNames(draft).choose(to, List.of(), "");
    draft.ancestry =
        draft.ancestry.withAlias(Entry.constraintPart(name.text()), Entry.constraintPart(chosen));
    draft.checks.replaceAll(c -> c.equals(found) ? new Check(chosen, c.sql(), c.validity()) : c);
    draft.foreignKeys.replaceAll(key -> key.equals(found) ? key.withName(chosen) : key);
    draft.columns.replaceAll(c -> c.equals(found) ? c.withNotNull(c.notNull(), chosen) : c);
    draft.save();
  }

  void renameIndex(Index index, Name to) {
    String chosen =
        new ConstraintNames(draft).chooseRelation(to, List.of(), "", index.isConstraint());
    draft.indexes.set(draft.indexes.indexOf(index), index.withName(chosen));
    draft.save();
  }

  void validate(Name name) {
    switch (require(name)) {
      case Column column -> setNotNull(new Name(column.name(), name.position()), true);
      case Check check when check.validity().enforced() -> {
        Check valid = new Check(check.name(), check.sql());
        draft.checks.set(draft.checks.indexOf(check), valid);
        save(valid);
      }
      case ForeignKey key when key.validity() == Validity.NOT_VALID -> {
        // Writers enforce the key already, so the rows of the snapshot are the only ones to check.
        ddl.editor().lock(ddl.schema().table(key.parentId()), LockMode.ROW_SHARE);
        ForeignKey valid = key.withChecking(key.deferral(), Validity.VALID);
        draft.foreignKeys.set(draft.foreignKeys.indexOf(key), valid);
        ddl.editor().findOrphans(draft.save(), valid);
      }
      case ForeignKey key when key.validity() == Validity.VALID -> {}
      case Index _ ->
          throw error(
              SqlState.WRONG_OBJECT_TYPE,
              "constraint",
              name,
              "is not a foreign key, check or not-null constraint");
      default ->
          throw error(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "constraint",
              name,
              "is NOT ENFORCED and cannot be validated");
    }
  }

  void alter(Name name, Ddl.Checking checking) {
    if (!(require(name) instanceof ForeignKey key)) {
      throw error(SqlState.WRONG_OBJECT_TYPE, "constraint", name, "is not a foreign key");
    }
    boolean sameValidity =
        checking.enforced() == null || checking.enforced() == key.validity().enforced();
    replace(
        key,
        key.withChecking(
            checking.deferrable() == null ? key.deferral() : deferral(checking),
            sameValidity ? key.validity() : validity(checking, true)));
  }

  private void replace(ForeignKey old, ForeignKey key) {
    ddl.editor().lock(ddl.schema().table(key.parentId()), LockMode.SHARE_ROW_EXCLUSIVE);
    draft.foreignKeys.set(draft.foreignKeys.indexOf(old), key);
    if (old.validity() == Validity.VALID) {
      draft.save();
    } else {
      save(key);
    }
  }
}
