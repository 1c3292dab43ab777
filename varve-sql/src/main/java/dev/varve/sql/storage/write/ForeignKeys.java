package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.Schema.Reference;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.Violations;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.MergedEntries;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.txn.WriteSet.Node;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Enforces the foreign keys from and to one table during one statement.
///
/// A child takes a `REFERENCE` lock on its parent key, and a parent a `REMOVE` lock on a key that
/// it gives up. The two exclude each other, and both sides then read the latest state, so no orphan
/// can be committed at any isolation level. Other updates of a parent do not block its children.
final class ForeignKeys {
  /// A parent key that was deleted or replaced.
  private record Removal(byte[] key, Object[] values, Object @Nullable [] replacement)
      implements Backlog.Item {
    ForeignKey.Action action(ForeignKey key) {
      return replacement == null ? key.onDelete() : key.onUpdate();
    }

    /// Returns the positions of the columns that the action sets; none if it deletes the children.
    List<Integer> assigned(ForeignKey key) {
      if (replacement == null && key.onDelete() == ForeignKey.Action.CASCADE) {
        return List.of();
      }
      return replacement != null || key.resetOnDelete().isEmpty()
          ? key.columns()
          : key.resetOnDelete();
    }

    static Removal of(@Nullable Object[] @Nullable [] parts) {
      return new Removal(firstKey(parts[0]), requireNonNull(parts[1]), parts[2]);
    }

    @Override
    public @Nullable Object[] @Nullable [] parts() {
      return new Object[][] {{key}, values, replacement};
    }
  }

  /// The key of a locked row that refers to a removed key.
  private record Child(byte[] key, Removal parent) implements Backlog.Item {
    static Child of(@Nullable Object[] @Nullable [] parts) {
      return new Child(firstKey(parts[3]), Removal.of(parts));
    }

    @Override
    public @Nullable Object[] @Nullable [] parts() {
      return new Object[][] {{parent.key()}, parent.values(), parent.replacement(), {key}};
    }
  }

  private static byte[] firstKey(@Nullable Object @Nullable [] part) {
    return (byte[]) requireNonNull(requireNonNull(part)[0]);
  }

  /// Parent keys that must exist when the statement ends, if a child still refers to them.
  private record Required(
      Reference reference, WriteSet parents, Backlog<Removal> keys, boolean removed) {}

  /// The deferred check of a `MATCH FULL` key that was partly null.
  private record MixedNulls(TableRows rows, ForeignKey key, Object[] values)
      implements Consumer<StatementContext> {
    @Override
    public void accept(StatementContext context) {
      if (!new ForeignKeys(context, rows).rejectRowsWith(key, values)) {
        context
            .transaction()
            .deferred()
            .pass(
                context,
                check ->
                    check instanceof MixedNulls other && other.rows == rows && other.key == key);
      }
    }
  }

  private interface ChildVisitor {
    void visit(TableWriter writer, Node node, Object[] row, Removal parent);
  }

  private final StatementContext context;
  private final TableRows rows;
  private final Map<Reference, Required> removed = new LinkedHashMap<>();
  private final Map<Reference, Required> missing = new LinkedHashMap<>();
  private final List<Required> unchecked = new ArrayList<>();

  /// Those to the table come first, then those to each table above it.
  private final List<Reference> references;

  private ForeignKeys(StatementContext context, TableRows rows) {
    this(context, rows, context.schema().referencesToRows(rows.table));
  }

  ForeignKeys(StatementContext context, TableRows rows, List<Reference> references) {
    this.context = context;
    this.rows = rows;
    this.references = references;
  }

  /// The coordinator enforces the keys of a reference table, and sends the shards its actions.
  private boolean enforces(Table child, ForeignKey key) {
    return key.validity().enforced()
        && !(Distribution.isReference(child) && context.role() == ShardRole.DATA_SHARD);
  }

  boolean hasWork() {
    return !removed.isEmpty() || !missing.isEmpty() || !unchecked.isEmpty();
  }

  /// Locks the parent keys to which a new or changed row refers. A row that has moved escapes a
  /// concurrent search for children, so it locks even those that stay the same.
  void requireParents(Object @Nullable [] old, @Nullable Object[] row, boolean moved) {
    for (ForeignKey key : rows.table.foreignKeys()) {
      boolean same = old != null && !TableRows.differ(old, row, key.columns());
      if (!enforces(rows.table, key) || (same && !moved)) {
        continue;
      }
      if (!same && key.deferral().deferrable() && context.isStrict()) {
        context.transaction().deferred().addSatisfied(context, rows.table, key);
      }
      if (Keys.hasNull(row, key.columns())) {
        if (ParentKeys.mixesNulls(key, row)) {
          checkMixedNulls(key, row);
        }
        continue;
      }
      ForeignKey routed = ParentKeys.routed(context.schema(), rows.table, key, row);
      Table parent = context.schema().table(routed.parentId());
      WriteSet set =
          context
              .transaction()
              .rows(parent, context.schema())
              .writes(parent.index(routed.parentIndexId()));
      Node node =
          set.space.lock(
              set,
              ParentKeys.parentKey(context.schema(), rows.table, routed, row),
              WriteSet.REFERENCE);
      if (!same && set.latest(node) == null) {
        if (context.transaction().hasFixedSnapshot()
            && node.version() == null
            && !key.deferral().deferrable()
            && context.view().get(set.space.space, node.key) != null) {
          throw context.transaction().conflict();
        }
        // Only the statement itself can still supply the parent.
        if (old == null
            && parent != rows.table
            && (parent.bound() == null || rows.table.bound() == null)
            && node.version() == null
            && !context.writes().hasSeveralChanges()
            && !key.deferral().deferrable()) {
          throw new Violations(context, rows.table).noParent(key, row);
        }
        note(
            missing,
            new Reference(rows.table, routed),
            set,
            new Removal(node.key, Keys.pick(row, key.columns()), null));
      }
    }
  }

  /// The row may be gone or repaired by the time that the constraint is checked.
  private void checkMixedNulls(ForeignKey key, @Nullable Object[] row) {
    Object[] values = Keys.pick(row, key.columns());
    Table child = rows.table;
    context.transaction().charge(128 + Values.sizeOfAll(values));
    if (!key.deferral().deferrable()) {
      throw new Violations(context, child).noParent(key, row);
    }
    context
        .transaction()
        .deferred()
        .add(context, child, child, key.name(), key.deferral(), new MixedNulls(rows, key, values));
  }

  /// Reads the latest rows, because a statement's snapshot lacks its own changes.
  ///
  /// @return whether the table has other keys that are partly null
  private boolean rejectRowsWith(ForeignKey key, Object[] values) {
    boolean[] others = {false};
    scanLatest(
        rows.writes,
        Keys.all(rows.table.space()),
        entry -> {
          Object[] row = context.pieces().decodeKeys(rows.table, entry.value().toArray());
          if (Arrays.deepEquals(values, Keys.pick(row, key.columns()))) {
            throw new Violations(context, rows.table).noParent(key, row);
          }
          others[0] |= Keys.hasNull(row, key.columns()) && ParentKeys.mixesNulls(key, row);
        });
    return others[0];
  }

  /// Locks the referenced keys that a deletion (`row` is null) or an update gives up.
  void removeKeys(Object[] old, @Nullable Object @Nullable [] row) {
    removeKeys(references, old, row);
  }

  /// Like [#removeKeys], for an update after which all keys are equal to what they were.
  void followEqualKeys(Object[] old, @Nullable Object[] row) {
    for (Reference reference : references) {
      if (reference.key().onUpdate() != ForeignKey.Action.NO_ACTION) {
        removeKeys(List.of(reference), old, row);
      }
    }
  }

  /// Like [#removeKeys], for a row that has moved to another partition. That is a deletion only for
  /// the foreign keys to the tables that the row has left.
  void moveKeys(Object[] old, @Nullable Object[] row, Table target) {
    Partitions partitions = context.schema().catalog().partitions();
    int shared =
        partitions.lineage(target).stream()
            .filter(partitions.lineage(rows.table)::contains)
            .mapToInt(each -> context.schema().referencesTo(each).size())
            .sum();
    int left = references.size() - shared;
    if (left > context.schema().referencesTo(rows.table).size()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot move a row out of a partitioned partition to which a foreign key refers");
    }
    removeKeys(references.subList(0, left), old, null);
    removeKeys(references.subList(left, references.size()), old, row);
  }

  private void removeKeys(
      List<Reference> affected, Object[] old, @Nullable Object @Nullable [] row) {
    for (Reference reference : affected) {
      Index index = rows.table.index(reference.key().parentIndexId());
      if (!enforces(reference.child(), reference.key())
          || Keys.hasNull(old, index.columns())
          || (row != null && !changes(reference.key(), old, row, index.columns()))) {
        continue;
      }
      WriteSet set = rows.writes(index);
      Node node =
          set.space.lock(
              set,
              Keys.of(rows.table, index, old, index.columns()),
              WriteSet.WRITE | WriteSet.REMOVE);
      note(
          removed,
          reference,
          set,
          new Removal(
              node.key,
              Keys.pick(old, index.columns()),
              row == null ? null : Keys.pick(row, index.columns())));
    }
  }

  /// An action also follows a key that stays equal, as `bob` and `Bob` do in a `citext`.
  private static boolean changes(
      ForeignKey key, Object[] old, @Nullable Object[] row, List<Integer> columns) {
    for (int column : columns) {
      Object before = old[column];
      Object after = row[column];
      if (!Objects.deepEquals(before, after)
          && (after == null
              || Values.compare(before, after) != 0
              || (key.onUpdate() != ForeignKey.Action.NO_ACTION
                  && !Values.toText(before).equals(Values.toText(after))))) {
        return true;
      }
    }
    return false;
  }

  private void note(
      Map<Reference, Required> pending, Reference reference, WriteSet parents, Removal removal) {
    pending
        .computeIfAbsent(
            reference, _ -> new Required(reference, parents, backlog(), pending == removed))
        .keys()
        .add(removal);
  }

  private Backlog<Removal> backlog() {
    return new Backlog<>(context.transaction(), Removal::of);
  }

  boolean hasActions() {
    return !removed.isEmpty();
  }

  /// Runs one level of referential actions.
  void runActions() {
    List<Required> level = List.copyOf(removed.values());
    removed.clear();
    for (Required required : level) {
      ForeignKey key = required.reference().key();
      Table child = required.reference().child();
      TableWriter declaring =
          TableWriter.of(
              context,
              context.schema().catalog().partitions().declaring(child, child.declared(key)));
      if (declaring.hasTriggers()) {
        beginStatements(declaring, required);
      }
      Backlog<Removal> recheck = backlog();
      forEachChild(
          required,
          required.keys(),
          (writer, node, row, parent) -> {
            ForeignKey.Action action = parent.action(key);
            if (action == ForeignKey.Action.RESTRICT) {
              throw violation(required, row);
            }
            if (action == ForeignKey.Action.NO_ACTION || action == ForeignKey.Action.SET_DEFAULT) {
              recheck.add(parent);
            }
            if (action.changesRows()) {
              asOwner(writer, () -> act(declaring, writer, node, row, key, parent));
            }
          });
      required.keys().close();
      unchecked.add(new Required(required.reference(), required.parents(), recheck, true));
    }
  }

  /// An action counts as a statement on the table that declares the key, even without children.
  private void beginStatements(TableWriter declaring, Required required) {
    ForeignKey key = required.reference().key();
    Set<List<Integer>> statements = new LinkedHashSet<>();
    required
        .keys()
        .forEach(parent -> {
          if (parent.action(key).changesRows()) {
            statements.add(parent.assigned(key));
          }
        });
    for (List<Integer> columns : statements) {
      asOwner(
          declaring,
          () ->
              requireNonNull(declaring.triggers())
                  .begin(
                      columns.isEmpty() ? RoutineCommand.Event.DELETE : RoutineCommand.Event.UPDATE,
                      declaring.table.positionsOf(required.reference().child()).apply(columns)));
    }
  }

  /// The triggers and functions of a child run as its table's owner.
  private void asOwner(TableWriter child, Runnable action) {
    Entry entry = context.schema().entry(child.table.id());
    if (!child.hasTriggers() && !mayCallRoutines(entry)) {
      action.run();
      return;
    }
    context.runAs(
        context.identity().as(entry.grants().owner()),
        () -> {
          action.run();
          return true;
        });
  }

  static boolean mayCallRoutines(Entry table) {
    return !table.references().isEmpty()
        || table.definition().columns().stream().anyMatch(each -> each.type().domain() != null);
  }

  /// Updates or deletes a child. In a partition, that is a change of the declaring table.
  private static void act(
      TableWriter declaring,
      TableWriter child,
      Node node,
      Object[] old,
      ForeignKey key,
      Removal parent) {
    List<Integer> assigned = parent.assigned(key);
    PartitionWriter scope = declaring.partitions;
    Triggers triggers = child.triggers();
    if (scope != null && triggers != null) {
      triggers.beginBelow(assigned);
    }
    @Nullable Object[] row = assigned.isEmpty() ? null : old.clone();
    for (int i : assigned) {
      requireNonNull(row)[i] =
          switch (parent.action(key)) {
            case CASCADE -> requireNonNull(parent.replacement())[key.columns().indexOf(i)];
            case SET_DEFAULT ->
                scope == null
                    ? TableWriter.DEFAULT
                    : declaring.defaultOf(
                        declaring.table.columnIndex(child.table.columns().get(i).name()));
            default -> null;
          };
    }
    boolean changed =
        row == null ? child.remove(node, old) : child.change(node, old, row, null, scope);
    if (changed && scope != null) {
      scope.collect(child, old, row);
    }
  }

  /// Fails if a child refers to a key that does not exist at the end of the statement, or leaves
  /// that to `DeferredChecks`.
  void check() {
    unchecked.addAll(missing.values());
    missing.clear();
    for (Required required : unchecked) {
      ForeignKey key = required.reference().key();
      if (!key.deferral().deferrable() && !context.transaction().deferred().isSuspended()) {
        check(required);
        required.keys().close();
      } else if (!required.keys().isEmpty()) {
        TableRows own = rows;
        context
            .transaction()
            .deferred()
            .add(
                context,
                required.reference().child(),
                context.schema().table(key.parentId()),
                key.name(),
                key.deferral(),
                later -> new ForeignKeys(later, own).check(required));
      }
    }
    unchecked.clear();
  }

  private void check(Required required) {
    try (Backlog<Removal> absent = backlog()) {
      required
          .keys()
          .forEach(parent -> {
            if (required.parents().latest(parent.key()) == null) {
              absent.add(parent);
            }
          });
      if (!absent.isEmpty()) {
        forEachChild(
            required,
            absent,
            (_, _, row, _) -> {
              throw violation(required, row);
            });
      }
    }
  }

  /// Finds all children before it visits one, since a visit may give a child another removed key.
  private void forEachChild(Required required, Backlog<Removal> parents, ChildVisitor visitor) {
    Reference reference = required.reference();
    if (reference.child().isPartitioned()) {
      // Each partition has a copy of the key.
      return;
    }
    TableWriter writer = TableWriter.of(context, reference.child());
    try (Backlog<Child> children = new Backlog<>(context.transaction(), Child::of)) {
      NavigableMap<byte[], Removal> piece = new TreeMap<>(Arrays::compareUnsigned);
      long[] bytes = {0};
      long bytesMax = 2 * Backlog.bytesMax(context.transaction());
      parents.forEach(parent -> {
        if (bytes[0] > bytesMax) {
          lockChildren(reference, piece, writer.rows, children);
          piece.clear();
          bytes[0] = 0;
        }
        bytes[0] += piece.put(parent.key(), parent) == null ? Backlog.size(parent) : 0;
      });
      lockChildren(reference, piece, writer.rows, children);
      children.forEach(child -> {
        Node node = writer.rows.lock(context, writer.rows.writes, child.key());
        Object[] row = writer.read(node);
        if (row != null && Arrays.equals(parentOf(reference, row), child.parent().key())) {
          visitor.visit(writer, node, row, child.parent());
        }
      });
    }
    writer.placeDisplaced();
  }

  /// Uses an index that starts with the foreign key's columns, or else scans the child table once.
  private void lockChildren(
      Reference reference,
      NavigableMap<byte[], Removal> parents,
      TableRows child,
      Backlog<Child> found) {
    ForeignKey key = reference.key();
    List<Integer> columns = key.columns();
    Table parentTable = context.schema().table(key.parentId());
    BiConsumer<byte[], Removal> lock =
        (row, parent) -> found.add(new Child(child.lock(context, child.writes, row).key, parent));
    boolean exact =
        IntStream.range(0, columns.size())
            .noneMatch(i -> ParentKeys.isLossy(child.table, key, parentTable, i));
    for (Index index : child.table.readableIndexes()) {
      if (exact && index.isOrdered() && Collections.indexOfSubList(index.columns(), columns) == 0) {
        for (Removal parent : parents.values()) {
          context.reads().countScan(child.table, index);
          KeyRange range = Keys.range(child.table, index, IndexRange.equalTo(parent.values()));
          for (KeyRange part :
              range == null
                  ? List.<KeyRange>of()
                  : context.reads().inBands(child.table, index.space(), range, Bands.ALL)) {
            scanLatest(
                child.writes(index),
                part,
                e -> lock.accept(index.primary() ? e.key() : e.value().toArray(), parent));
          }
        }
        return;
      }
    }
    scanLatest(
        child.writes,
        Keys.all(child.table.space()),
        e -> {
          byte[] parentKey =
              parentOf(reference, context.pieces().decodeKeys(child.table, e.value().toArray()));
          Removal parent = parentKey == null ? null : parents.get(parentKey);
          if (parent != null) {
            lock.accept(e.key(), parent);
          }
        });
  }

  private void scanLatest(WriteSet set, KeyRange range, Consumer<Entries> action) {
    try (Entries entries =
        MergedEntries.of(
            SpaceState.of(set).committed(range), set, range, false, Integer.MAX_VALUE)) {
      while (entries.next()) {
        context.checkCancelled();
        action.accept(entries);
      }
    }
    context.transaction().observe(set.space.space);
  }

  private byte @Nullable [] parentOf(Reference reference, Object[] row) {
    return Keys.hasNull(row, reference.key().columns())
        ? null
        : ParentKeys.parentKey(context.schema(), reference.child(), reference.key(), row);
  }

  private SqlException violation(Required required, Object[] row) {
    Violations violations = new Violations(context, required.reference().child());
    ForeignKey key = required.reference().key();
    return required.removed()
        ? violations.stillReferenced(key, row)
        : violations.noParent(key, row);
  }
}
