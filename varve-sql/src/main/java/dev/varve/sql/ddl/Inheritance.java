package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.IndexShape;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.SqlText;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Strict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Keeps each partition's copies of its parent's constraints, indexes and triggers up to date.
///
/// It runs at the end of every schema change, and compares the catalog with the one before. The
/// statements themselves therefore need not know about partitions.
///
/// @param only whether the statement has `ONLY`, so that partitions keep what they have
record Inheritance(DdlContext ddl, Catalog before, boolean only) {
  private Partitions partitions() {
    return ddl.schema().catalog().partitions();
  }

  private Table table(int id) {
    return ddl.schema().table(id);
  }

  private @Nullable Table old(int id) {
    Entry entry = before.find(id);
    return entry != null && entry.definition() instanceof Table table ? table : null;
  }

  void settle() {
    List<Catalog.Change> changes = ddl.schema().catalog().changesSince(before);
    Set<Integer> changed = new TreeSet<>();
    Set<Integer> renewed = new HashSet<>();
    for (Catalog.Change change : changes) {
      Table old = old(change.id());
      if (change.after() != null
          && change.after().definition() instanceof Table table
          && !table.equals(old)) {
        changed.add(table.id());
        if (old != null) {
          passDown(old, table.id(), changed);
        }
        renewReferenced(old, table, renewed);
      }
    }
    new PartitionTriggers(ddl).settle(changes, only);
    changed.forEach(id -> requireComplete(table(id)));
  }

  /// The writers and schema changes of all partitions must see a new foreign key to their table.
  private void renewReferenced(@Nullable Table old, Table table, Set<Integer> renewed) {
    for (ForeignKey key : table.foreignKeys()) {
      Table parent = table(key.parentId());
      if (parent.isPartitioned()
          && (old == null || !old.foreignKeys().contains(key))
          && renewed.add(parent.id())) {
        new Attachments(ddl).renewTree(parent);
      }
    }
  }

  /// Gives a newly attached partition all that its parent has.
  void adopt(int parentId, int id) {
    Table parent = table(parentId);
    Table old = table(id);
    inheritColumns(parent, parent, id);
    parent.finishedIndexes().forEach(index -> inherit(parent, index, id));
    parent.foreignKeys().forEach(key -> inherit(parent, null, key, id));
    new PartitionTriggers(ddl).addAll(parentId, id);
    passDown(old, id, new HashSet<>());
  }

  /// Repeats the differences between two versions of a table on all partitions below it.
  private void passDown(Table old, int id, Set<Integer> visited) {
    for (Table partition : partitions().of(table(id))) {
      visited.add(partition.id());
      Table parent = table(id);
      Table previous = ddl.editor().lock(table(partition.id()));
      dropIndexes(parent, partition.id());
      if (!only) {
        inheritColumns(old, parent, partition.id());
        inheritChecks(old, parent, partition.id());
        parent.indexes().stream()
            .filter(index -> old.indexes().stream().noneMatch(known -> known.id() == index.id()))
            .forEach(index -> inherit(parent, index, partition.id()));
        inheritForeignKeys(old, parent, partition.id());
      }
      passDown(previous, partition.id(), visited);
    }
  }

  static Column withoutIdentity(Column column) {
    return column.withSequence(0, false).withGeneration(Column.Generation.NONE, null);
  }

  /// Passes on identity and `NOT NULL`.
  private void inheritColumns(Table old, Table parent, int id) {
    for (Column column : parent.columns()) {
      Name name = new Name(column.name(), -1);
      TableDraft draft = new TableDraft(ddl, table(id));
      Column own = draft.column(name);
      Column was =
          old.columns().stream()
              .filter(each -> each.slot() == column.slot())
              .findAny()
              .orElse(column);
      if (column.isIdentity()) {
        draft.change(
            name,
            c ->
                c.withDefault(null)
                    .withSequence(column.sequenceId(), true)
                    .withGeneration(column.generation(), null));
      } else if (own.isIdentity()) {
        draft.change(name, Inheritance::withoutIdentity);
      }
      if (column.rejectsNull()
          && (!own.rejectsNull()
              || (Objects.equals(own.notNullName(), was.notNullName())
                  && !Objects.equals(own.notNullName(), column.notNullName())))) {
        String wanted = requireNonNull(parent.notNullName(column));
        ConstraintNames names = new ConstraintNames(draft);
        String chosen =
            names.all().contains(wanted)
                ? names.choose(null, List.of(column.name()), "not_null")
                : wanted;
        draft.change(name, c -> c.withNotNull(c.notNull(), chosen));
      }
      if (!draft.column(name).equals(own)) {
        draft.save();
      }
      if (column.notNull()
          ? !own.notNull()
          : was.rejectsNull()
              && !column.rejectsNull()
              && own.rejectsNull()
              && !isInPrimaryKey(draft, name)) {
        new Constraints(ddl, id).setNotNull(name, column.notNull());
      }
    }
  }

  static boolean isInPrimaryKey(TableDraft draft, Name column) {
    Index key = draft.original.declaredPrimaryKey();
    return key != null && key.columns().contains(draft.position(column));
  }

  static @Nullable Check check(Table table, String name) {
    return table.checks().stream()
        .filter(check -> check.name().equals(name))
        .findAny()
        .orElse(null);
  }

  private void inheritChecks(Table old, Table parent, int id) {
    TableDraft draft = new TableDraft(ddl, table(id));
    if (draft.checks.removeIf(
        own -> check(old, own.name()) != null && check(parent, own.name()) == null)) {
      draft.save();
    }
    for (Check check : parent.checks()) {
      Check own = check(table(id), check.name());
      if (own == null) {
        new ConstraintNames(new TableDraft(ddl, table(id)))
            .choose(new Name(check.name(), -1), List.of(), "");
      }
      if (own == null
          || (own.validity() == Validity.NOT_VALID
              && check.validity() == Validity.VALID
              && same(ddl, parent, check.sql(), table(id), own.sql()))) {
        new Constraints(ddl, id).put(check);
      }
    }
  }

  private void dropIndexes(Table parent, int id) {
    requireNonNull(table(id).bound())
        .indexes()
        .forEach(
            (own, above) -> {
              if (parent.indexes().stream().noneMatch(index -> index.id() == above)) {
                TableDraft draft = new TableDraft(ddl, table(id));
                draft.bound = requireNonNull(draft.bound).withIndex(own, null);
                draft.save().indexes().stream()
                    .filter(index -> index.id() == own)
                    .forEach(index -> new Constraints(ddl, id).dropIndex(index, false));
              }
            });
  }

  /// Links an equal index of a partition to its parent's, or else builds one.
  private void inherit(Table parent, Index above, int id) {
    Table table = table(id);
    Map<Integer, Integer> links = requireNonNull(table.bound()).indexes();
    if (links.containsValue(above.id())) {
      return;
    }
    Index own =
        table.indexes().stream()
            .filter(
                index ->
                    !links.containsKey(index.id())
                        && matches(ddl, parent, above, table, index)
                        && partitions().isComplete(table, index))
            .findFirst()
            .orElseGet(
                () ->
                    new Constraints(ddl, id)
                        .addCopy(above.withPositions(table.positionsOf(parent))));
    TableDraft draft = new TableDraft(ddl, table(id));
    draft.bound = requireNonNull(draft.bound).withIndex(own.id(), above.id());
    draft.save();
  }

  /// Returns whether an index of a partition can do the work of its parent's.
  static boolean matches(DdlContext ddl, Table parent, Index above, Table table, Index index) {
    Index wanted = above.withPositions(table.positionsOf(parent));
    return index.ready()
        && index.kind().equals(wanted.kind())
        && index.unique() == wanted.unique()
        && (!wanted.isConstraint() || index.isConstraint())
        && index.deferral() == wanted.deferral()
        && index.columns().equals(wanted.columns())
        && index.descending().equals(wanted.descending())
        && canonical(ddl, table, index).equals(canonical(ddl, table, wanted));
  }

  private static IndexShape canonical(DdlContext ddl, Table table, Index index) {
    return index
        .shape()
        .map(
            each ->
                new IndexShape.Expression(
                    ddl.statement().deparser(false).expression(each.sql(), table.columns()),
                    each.type()));
  }

  static boolean same(DdlContext ddl, Table parent, String a, Table table, String b) {
    SqlText text = ddl.statement().deparser(false);
    return a.equals(b)
        || text.expression(a, parent.columns()).equals(text.expression(b, table.columns()));
  }

  private void inheritForeignKeys(Table old, Table parent, int id) {
    // The positions in the old keys are those of the old columns.
    UnaryOperator<List<Integer>> current =
        positions ->
            positions.stream().map(i -> Oids.position(parent, Oids.attnum(old, i))).toList();
    List<ForeignKey> added = new ArrayList<>(parent.foreignKeys());
    List<ForeignKey> previous =
        old.foreignKeys().stream().map(key -> key.withPositions(current)).toList();
    added.removeAll(previous);
    for (ForeignKey was : previous) {
      ForeignKey own =
          parent.foreignKeys().contains(was) || was.columns().contains(-1)
              ? null
              : Partitions.member(table(id), parent, was);
      if (own == null) {
        continue;
      }
      ForeignKey now =
          added.stream()
              .filter(
                  key ->
                      was.withName(key.name())
                          .withChecking(key.deferral(), key.validity())
                          .equals(key))
              .findAny()
              .orElse(null);
      if (now != null) {
        added.remove(now);
        inherit(parent, own, now, id);
      } else if (partitions().origin(table(id), own) == null) {
        TableDraft draft = new TableDraft(ddl, table(id));
        draft.foreignKeys.remove(own);
        draft.save();
      }
    }
    added.forEach(key -> inherit(parent, null, key, id));
  }

  /// @param outdated the partition's copy of an earlier form of the key
  private void inherit(Table parent, @Nullable ForeignKey outdated, ForeignKey key, int id) {
    ForeignKey own = outdated != null ? outdated : Partitions.member(table(id), parent, key);
    if (outdated == null
        && own != null
        && !own.name().equals(key.name())
        && !key.equals(partitions().origin(table(id), own))) {
      // An equal key of the parent has this copy already.
      own = null;
    }
    ForeignKey wanted =
        own == null
            ? key.withPositions(table(id).positionsOf(parent))
            : own.withChecking(
                key.deferral(),
                key.validity() == Validity.NOT_VALID && own.validity() == Validity.VALID
                    ? Validity.VALID
                    : key.validity());
    if (!wanted.equals(own)) {
      new Constraints(ddl, id).put(own, wanted);
    }
  }

  /// Returns how a table's columns or checks keep it from being a partition, or null.
  static @Nullable String mismatch(DdlContext ddl, Table parent, Table table) {
    String name = "table " + Names.quote(table.name());
    for (Column own : table.columns()) {
      if (parent.columnIndex(own.name()) < 0) {
        return name
            + " contains column "
            + Names.quote(own.name())
            + " not found in parent "
            + Names.quote(parent.name());
      }
    }
    return lack(ddl, parent, table);
  }

  /// Returns which column or constraint of a parent a table lacks, or null.
  static @Nullable String lack(DdlContext ddl, Table parent, Table table) {
    String name = "table " + Names.quote(table.name());
    for (Column column : parent.columns()) {
      int position = table.columnIndex(column.name());
      Column own = position < 0 ? null : table.columns().get(position);
      String problem =
          own == null
              ? ""
              : !own.type().equals(column.type())
                  ? " with the type " + column.type()
                  : parent.ancestry().passesNotNull(column)
                          && (!table.ancestry().passesNotNull(own)
                              || (column.notNull() && !own.notNull()))
                      ? " marked NOT NULL"
                      : ((own.generatedSql() != null && (parent.isPartitioned() || Strict.isOn()))
                                  || column.generatedSql() != null)
                              && own.generation() != column.generation()
                          ? " generated in the same way"
                          : null;
      if (problem != null) {
        return name + " must have its parent's column " + Names.quote(column.name()) + problem;
      }
    }
    for (Check check : parent.checks().stream().filter(parent.ancestry()::passes).toList()) {
      Check own = check(table, check.name());
      if (own == null
          || !table.ancestry().passes(own)
          || !same(ddl, parent, check.sql(), table, own.sql())
          || (check.validity() == Validity.VALID && own.validity() != Validity.VALID)
          || (check.validity().enforced() && !own.validity().enforced())) {
        return name + " must have its parent's constraint " + Names.quote(check.name());
      }
    }
    return null;
  }

  /// Throws if a partition lacks something that it has from its parent.
  private void requireComplete(Table table) {
    Table parent = partitions().parent(table);
    if (parent == null) {
      return;
    }
    String problem = mismatch(ddl, parent, table);
    for (ForeignKey key : parent.foreignKeys()) {
      if (Partitions.member(table, parent, key) == null) {
        problem =
            "table "
                + Names.quote(table.name())
                + " must have its parent's constraint "
                + Names.quote(key.name());
      }
    }
    if (problem != null) {
      throw new SqlException(SqlState.INVALID_TABLE_DEFINITION, problem);
    }
    requireNonNull(table.bound())
        .indexes()
        .forEach(
            (own, above) -> {
              if (table.indexes().stream().noneMatch(index -> index.id() == own)) {
                Index index = parent.index(above);
                throw new SqlException(
                    index.isConstraint()
                        ? SqlState.INVALID_TABLE_DEFINITION
                        : SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                    "cannot drop an index of partition %s, because index %s requires it"
                        .formatted(Names.quote(table.name()), Names.quote(index.name())));
              }
            });
  }
}
