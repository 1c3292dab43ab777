package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Ancestry;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Set;

/// Keeps a table's checks and `NOT NULL` constraints in step with those of the tables that it
/// inherits from.
record InheritedConstraints(DdlContext ddl, int id) {
  private Table table() {
    return ddl.schema().table(id);
  }

  private List<Table> parents() {
    return table().ancestry().parents().stream().map(each -> ddl.schema().table(each)).toList();
  }

  void addToNew() {
    addMissing(true);
    requireComplete(SqlState.DATATYPE_MISMATCH);
  }

  /// @param empty whether the table has no rows, so that each constraint is valid
  void addMissing(boolean empty) {
    for (Table parent : parents()) {
      parent.columns().stream()
          .filter(parent.ancestry()::passesNotNull)
          .forEach(column -> addNotNull(parent, column, empty || column.notNull()));
      parent.checks().stream()
          .filter(parent.ancestry()::passes)
          .forEach(
              check ->
                  addCheck(
                      parent,
                      empty && check.validity().enforced()
                          ? new Check(check.name(), check.sql())
                          : check));
    }
  }

  private void addNotNull(Table parent, Column column, boolean valid) {
    if (table().columnIndex(column.name()) < 0) {
      return;
    }
    TableDraft draft = new TableDraft(ddl, table());
    Name name = new Name(column.name(), -1);
    Column own = draft.column(name);
    if (!own.rejectsNull()) {
      ConstraintNames names = new ConstraintNames(draft);
      String wanted = parent.notNullName(column);
      String chosen =
          names.all().contains(wanted)
              ? names.choose(null, List.of(column.name()), "not_null")
              : wanted;
      draft.change(name, c -> c.withNotNull(false, chosen));
      draft.save();
      markInherited(Ancestry.notNull(own));
    }
    if (valid && !own.notNull()) {
      new Constraints(ddl, id).setNotNull(name, true);
    }
  }

  private void addCheck(Table parent, Check check) {
    Check own = Inheritance.check(table(), check.name());
    if (own == null || !Inheritance.same(ddl, parent, check.sql(), table(), own.sql())) {
      // This fails if another constraint has the name.
      new ConstraintNames(new TableDraft(ddl, table()))
          .choose(new Name(check.name(), -1), List.of(), "");
      new Constraints(ddl, id).put(check);
      markInherited(Ancestry.part(check));
    } else if (own.validity() == Validity.NOT_VALID && check.validity() == Validity.VALID) {
      new Constraints(ddl, id).put(check);
    }
  }

  void markInherited(String part) {
    TableDraft draft = new TableDraft(ddl, table());
    draft.ancestry = draft.ancestry.withInherited(part, true);
    draft.save();
  }

  /// Drops the constraints that came from a parent which no longer has them, or with `keep` makes
  /// them the table's own.
  void settleOrphans(boolean keep) {
    TableDraft draft = new TableDraft(ddl, table());
    Set<String> orphans = new Parents(draft).orphans();
    if (orphans.isEmpty()) {
      return;
    }
    orphans.forEach(draft::declare);
    if (!keep) {
      draft.checks.removeIf(check -> orphans.contains(Ancestry.part(check)));
      draft.columns.replaceAll(
          c ->
              orphans.contains(Ancestry.notNull(c))
                      && !c.isIdentity()
                      && !Inheritance.isInPrimaryKey(draft, new Name(c.name(), -1))
                  ? c.withNotNull(false).withSequence(c.sequenceId(), false)
                  : c);
    }
    draft.save();
  }

  /// Throws if the table lacks a column or constraint of a parent.
  void requireComplete(SqlState state) {
    for (Table parent : parents()) {
      String lack = Inheritance.lack(ddl, parent, table());
      if (lack != null) {
        throw new SqlException(state, lack);
      }
    }
  }
}
