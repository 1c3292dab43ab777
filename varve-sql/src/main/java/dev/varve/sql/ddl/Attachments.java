package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.PartitionBound;
import dev.varve.sql.catalog.PartitionMap;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Set;

/// Attaches and detaches partitions and their indexes.
///
/// A table whose bounds or partitions change is saved again even if its definition is the same.
/// That locks it, and makes a writer with an older catalog start over.
record Attachments(DdlContext ddl) {
  private Partitions partitions() {
    return ddl.schema().catalog().partitions();
  }

  private Table table(int id) {
    return ddl.schema().table(id);
  }

  private static SqlException wrongKind(String message) {
    return new SqlException(SqlState.WRONG_OBJECT_TYPE, message);
  }

  /// Saves a table and all below it again.
  void renewTree(Table table) {
    partitions().tree(table).forEach(this::renew);
  }

  private void renew(Table table) {
    new TableDraft(ddl, ddl.editor().lock(table(table.id()))).save();
  }

  /// Writers that still route by the old partitions meet the lock of each one that has changed.
  private void renewParent(Table parent) {
    new TableDraft(ddl, ddl.editor().lock(table(parent.id()), LockMode.SHARE_UPDATE_EXCLUSIVE))
        .save();
  }

  /// Locks the table that a statement gives a new partition.
  Table parent(Name name) {
    Privileges.requireOwner(ddl.statement(), ddl.schema().relation(name));
    return partitioned(ddl.editor().locking(LockMode.SHARE_UPDATE_EXCLUSIVE, () -> ddl.lock(name)));
  }

  private static Table partitioned(Table table) {
    if (!table.isPartitioned()) {
      throw PartitionDefinitions.invalid(
          "table " + Names.quote(table.name()) + " is not partitioned");
    }
    return table;
  }

  /// Attaches the table that `PARTITION OF` has just created.
  void attachNew(int id, Ddl.PartitionOf of) {
    Table parent = ddl.schema().table(of.parent());
    for (Check check : parent.checks()) {
      if (table(id).checks().stream().noneMatch(own -> own.name().equals(check.name()))) {
        new Constraints(ddl, id)
            .put(check.validity().enforced() ? new Check(check.name(), check.sql()) : check);
      }
    }
    attach(parent, table(id), of.bound());
  }

  void attach(int parentId, Ddl.Attach attach) {
    Table parent = partitioned(table(parentId));
    Privileges.requireOwner(ddl.statement(), ddl.schema().relation(attach.partition()));
    Table table = ddl.lock(attach.partition());
    if (table.bound() != null) {
      throw wrongKind(Names.quote(table.name()) + " is already a partition");
    }
    if (partitions().lineage(parent).getLast().id() == table.id()) {
      throw new SqlException(SqlState.DUPLICATE_TABLE, "circular inheritance not allowed");
    }
    if (table.columns().stream().anyMatch(Column::isIdentity)) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "table " + Names.quote(table.name()) + " being attached contains an identity column");
    }
    if (partitions().lineage(parent).stream()
        .flatMap(each -> each.foreignKeys().stream())
        .anyMatch(key -> key.parentId() == table.id())) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot attach table "
              + Names.quote(table.name())
              + " as a partition, because a foreign key of its parent refers to it");
    }
    attach(parent, table, requireNonNull(attach.bound()));
  }

  private void attach(Table parent, Table table, Ddl.Bound spec) {
    if (isTemporary(parent) != isTemporary(table)) {
      throw wrongKind("a table and its partitions must be all temporary or all permanent");
    }
    int height = partitions().lineage(partitions().tree(table).getLast()).size();
    if (partitions().lineage(parent).size() + height > Partitions.LEVELS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "partitions can be nested at most " + Partitions.LEVELS_MAX + " levels deep");
    }
    PartitionMap map = partitions().map(parent);
    PartitionBound bound = new PartitionBounds(ddl, map).define(table, spec);
    String mismatch = Inheritance.mismatch(ddl, parent, table);
    if (mismatch != null) {
      throw new SqlException(SqlState.DATATYPE_MISMATCH, mismatch);
    }
    TableDraft draft = new TableDraft(ddl, table);
    draft.bound = bound;
    renewTree(draft.save());
    renewParent(parent);
    ddl.editor().validateBound(table(table.id()), false);
    Table fallback = map.defaultPartition();
    if (fallback != null) {
      renewTree(fallback);
      ddl.editor().validateBound(table(fallback.id()), true);
    }
    new Inheritance(ddl, ddl.schema().catalog(), false).adopt(parent.id(), table.id());
  }

  private boolean isTemporary(Table table) {
    return ddl.schema().isTemporary(ddl.schema().entry(table.id()));
  }

  void detach(int parentId, Name name) {
    Table parent = partitioned(table(parentId));
    Table table = ddl.lock(name);
    if (table.bound() == null || table.bound().parent() != parentId) {
      throw DdlContext.error(
          SqlState.UNDEFINED_TABLE,
          "relation",
          name,
          "is not a partition of relation " + Names.quote(parent.name()));
    }
    for (Table above : partitions().lineage(parent)) {
      for (Schema.Reference reference : ddl.schema().referencesTo(above)) {
        if (reference.key().validity().enforced()) {
          ddl.editor()
              .requireUnreferenced(table, ddl.editor().lock(reference.child()), reference.key());
        }
      }
    }
    TableDraft draft = new TableDraft(ddl, table);
    draft.bound = null;
    draft.columns.replaceAll(c -> c.isIdentity() ? Inheritance.withoutIdentity(c) : c);
    renewTree(draft.save());
    renewParent(parent);
    new PartitionTriggers(ddl).removeAll(parentId, table.id());
  }

  /// Prepares the removal of a partition whose parent stays.
  ///
  /// @param doomed the ids of all entries that are dropped
  void beforeDrop(Table table, Set<Integer> doomed, boolean cascade) {
    Table parent = requireNonNull(partitions().parent(table));
    for (Table above : partitions().lineage(parent)) {
      ddl.dropReferences(above, reference -> !doomed.contains(reference.child().id()), cascade);
    }
    renewParent(parent);
  }

  /// Runs `ALTER INDEX ... ATTACH PARTITION`.
  void attachIndex(int parentId, Index above, Name name) {
    Table parent = partitioned(table(parentId));
    Table table = ddl.editor().lock((Table) new Targets(ddl).tableOfIndex(name).definition());
    TableDraft draft = new TableDraft(ddl, table);
    Index index = new IndexDefinitions(draft).find(name);
    PartitionBound bound = table.bound();
    String refusal =
        "cannot attach index %s as a partition of index %s"
            .formatted(Names.quote(index.name()), Names.quote(above.name()));
    Index present = partitions().member(table, above.id());
    if (bound == null
        || bound.parent() != parentId
        || (present == null
            ? bound.indexes().containsKey(index.id())
            : present.id() != index.id())) {
      throw new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, refusal)
          .withDetail(
              "It must be on a partition of "
                  + Names.quote(parent.name())
                  + ", and neither index may have another such link.");
    }
    if (!Inheritance.matches(ddl, parent, above, table, index)) {
      throw PartitionDefinitions.invalid(refusal).withDetail("The index definitions do not match.");
    }
    draft.bound = bound.withIndex(index.id(), above.id());
    draft.save();
  }
}
