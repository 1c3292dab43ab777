package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Schema.Reference;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.WriteSet.Node;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Enforces the foreign keys from and to one table during one statement.
///
/// A child takes a `REFERENCE` lock on its parent key, and a parent a `REMOVE` lock on a key that
/// it gives up. The two exclude each other, and both sides then read the latest state, so no orphan
/// can be committed at any isolation level. Other updates of a parent do not block its children.
final class ForeignKeys {
  /// A parent key that was deleted or replaced.
  private record Removal(Node node, Object[] values, Object @Nullable [] replacement) {}

  /// A parent key that must exist when the statement ends, if a child still refers to it.
  private record Required(
      Reference reference, NavigableMap<byte[], Removal> keys, boolean removed) {}

  private interface ChildVisitor {
    void visit(TableWriter writer, Node node, Object[] row, Removal parent);
  }

  private final StatementContext context;
  private final TableRows rows;
  private final Map<Reference, Required> removed = new LinkedHashMap<>();
  private final Map<Reference, Required> missing = new LinkedHashMap<>();
  private final List<Required> unchecked = new ArrayList<>();

  ForeignKeys(StatementContext context, TableRows rows) {
    this.context = context;
    this.rows = rows;
  }

  /// Locks the parent keys to which a new or changed row refers.
  void requireParents(Object @Nullable [] old, @Nullable Object[] row) {
    for (ForeignKey key : rows.table.foreignKeys()) {
      if (Keys.hasNull(row, key.columns())
          || (old != null && !TableRows.differ(old, row, key.columns()))) {
        continue;
      }
      Table parent = context.schema().table(key.parentId());
      WriteSet set =
          context
              .transaction
              .rows(parent, context.schema())
              .writes(parent.index(key.parentIndexId()));
      Node node = set.space.lock(set, parentKey(context.schema(), key, row), WriteSet.REFERENCE);
      if (set.latest(node) == null) {
        // Only the statement itself can still supply the parent.
        if (old == null && parent != rows.table && node.version == null) {
          throw noParent(context.schema(), rows.table, key, row);
        }
        note(
            missing,
            new Reference(rows.table, key),
            new Removal(node, Keys.pick(row, key.columns()), null));
      }
    }
  }

  /// Locks the referenced keys that a deletion (`row` is null) or an update gives up.
  void removeKeys(Object[] old, @Nullable Object @Nullable [] row) {
    for (Reference reference : context.schema().referencesTo(rows.table)) {
      Index index = rows.table.index(reference.key().parentIndexId());
      if (Keys.hasNull(old, index.columns())
          || (row != null && !TableRows.differ(old, row, index.columns()))) {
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
          new Removal(
              node,
              Keys.pick(old, index.columns()),
              row == null ? null : Keys.pick(row, index.columns())));
    }
  }

  private void note(Map<Reference, Required> pending, Reference reference, Removal removal) {
    context.transaction.charge(128);
    pending
        .computeIfAbsent(
            reference,
            _ ->
                new Required(reference, new TreeMap<>(Arrays::compareUnsigned), pending == removed))
        .keys()
        .put(removal.node().key, removal);
  }

  /// Runs one level of referential actions; returns whether there was any removed key.
  boolean runActions() {
    List<Required> level = List.copyOf(removed.values());
    removed.clear();
    for (Required required : level) {
      ForeignKey key = required.reference().key();
      NavigableMap<byte[], Removal> recheck = new TreeMap<>(Arrays::compareUnsigned);
      forEachChild(
          required,
          (writer, node, row, parent) -> {
            ForeignKey.Action action =
                parent.replacement() == null ? key.onDelete() : key.onUpdate();
            if (action == ForeignKey.Action.RESTRICT) {
              throw violation(required, row);
            }
            if (action == ForeignKey.Action.NO_ACTION || action == ForeignKey.Action.SET_DEFAULT) {
              recheck.put(parent.node().key, parent);
            }
            if (action == ForeignKey.Action.CASCADE && parent.replacement() == null) {
              writer.remove(node, row);
            } else if (action != ForeignKey.Action.NO_ACTION) {
              writer.change(node, row, repoint(row, key, action, parent));
            }
          });
      unchecked.add(new Required(required.reference(), recheck, true));
    }
    return !level.isEmpty();
  }

  private static Object[] repoint(
      Object[] old, ForeignKey key, ForeignKey.Action action, Removal parent) {
    Object[] row = old.clone();
    for (int i = 0; i < key.columns().size(); i++) {
      row[key.columns().get(i)] =
          switch (action) {
            case CASCADE -> requireNonNull(parent.replacement())[i];
            case SET_DEFAULT -> TableWriter.DEFAULT;
            default -> null;
          };
    }
    return row;
  }

  /// Fails if a child refers to a key that does not exist at the end of the statement.
  void check() {
    unchecked.addAll(missing.values());
    missing.clear();
    for (Required required : unchecked) {
      required.keys().values().removeIf(parent -> parent.node().set.latest(parent.node()) != null);
      if (!required.keys().isEmpty()) {
        forEachChild(
            required,
            (_, _, row, _) -> {
              throw violation(required, row);
            });
      }
    }
    unchecked.clear();
  }

  private void forEachChild(Required required, ChildVisitor visitor) {
    TableWriter writer = context.writer(required.reference().child());
    for (Node node : lockChildren(required, writer.rows)) {
      Object[] row = writer.read(node);
      Removal parent = row == null ? null : parentOf(required, row);
      if (row != null && parent != null) {
        visitor.visit(writer, node, row, parent);
      }
    }
    writer.placeDisplaced();
  }

  /// Uses an index that starts with the foreign key's columns, or else scans the child table once.
  private List<Node> lockChildren(Required required, TableRows child) {
    List<Integer> columns = required.reference().key().columns();
    List<Node> found = new ArrayList<>();
    for (Index index : child.table.readableIndexes()) {
      if (index.isOrdered() && Collections.indexOfSubList(index.columns(), columns) == 0) {
        for (Removal parent : required.keys().values()) {
          KeyRange range = Keys.range(child.table, index, IndexRange.equalTo(parent.values()));
          if (range != null) {
            scanLatest(
                child.writes(index),
                range,
                e ->
                    found.add(
                        child.lock(
                            context,
                            child.writes,
                            index.primary() ? e.key() : e.value().toArray())));
          }
        }
        return found;
      }
    }
    scanLatest(
        child.writes,
        Keys.all(child.table.space()),
        e -> {
          if (parentOf(required, RowCodec.decode(child.table, e.value().toArray())) != null) {
            found.add(child.lock(context, child.writes, e.key()));
          }
        });
    return found;
  }

  private void scanLatest(WriteSet set, KeyRange range, Consumer<Entries> action) {
    try (Entries entries =
        new MergedEntries(set.space.committed(range), set, range, false, Integer.MAX_VALUE)) {
      while (entries.next()) {
        context.checkCancelled();
        action.accept(entries);
      }
    }
    context.transaction.observe(set.space.space);
  }

  private @Nullable Removal parentOf(Required required, Object[] row) {
    ForeignKey key = required.reference().key();
    return Keys.hasNull(row, key.columns())
        ? null
        : required.keys().get(parentKey(context.schema(), key, row));
  }

  private static byte[] parentKey(Schema schema, ForeignKey key, @Nullable Object[] row) {
    Table parent = schema.table(key.parentId());
    return Keys.of(parent, parent.index(key.parentIndexId()), row, key.columns());
  }

  /// Returns whether a row refers to a key that is missing in the statement's snapshot.
  static boolean isOrphan(StatementContext context, ForeignKey key, @Nullable Object[] row) {
    Space space = context.schema().table(key.parentId()).index(key.parentIndexId()).space();
    return !Keys.hasNull(row, key.columns())
        && context.read(space, parentKey(context.schema(), key, row)) == null;
  }

  private SqlException violation(Required required, Object[] row) {
    Table child = required.reference().child();
    ForeignKey key = required.reference().key();
    return required.removed()
        ? error(
            key,
            "table "
                + Names.quote(child.name())
                + " still has a row with "
                + Keys.describe(child, key.columns(), row))
        : noParent(context.schema(), child, key, row);
  }

  static SqlException noParent(Schema schema, Table child, ForeignKey key, @Nullable Object[] row) {
    return error(
        key,
        Keys.describe(child, key.columns(), row)
            + " is not present in table "
            + Names.quote(schema.table(key.parentId()).name()));
  }

  private static SqlException error(ForeignKey key, String detail) {
    return new SqlException(
        SqlState.FOREIGN_KEY_VIOLATION,
        "foreign key " + Names.quote(key.name()) + " is violated: " + detail);
  }
}
