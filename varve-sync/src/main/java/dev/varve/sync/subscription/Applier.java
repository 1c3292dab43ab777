package dev.varve.sync.subscription;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.session.SubscriberSession;
import dev.varve.sql.storage.changes.Subscriber;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies a stream's changes to the local tables that did not get them with their copy.
final class Applier {
  private final SubscriberSession local;
  private final Subscriber.Status status;
  private final Copier copier;
  private final Map<Integer, Event.Relation> relations = new HashMap<>();
  private final Map<Integer, TargetTable> targets = new HashMap<>();

  Applier(SubscriberSession local, Subscriber.Status status, Copier copier) {
    this.local = local;
    this.status = status;
    this.copier = copier;
  }

  void describe(Event.Relation relation) {
    relations.put(relation.oid(), relation);
    targets.remove(relation.oid());
  }

  /// Returns null if the commit at a position does not apply to a relation.
  private @Nullable Table table(int oid, long position) {
    Event.Relation relation = relations.get(oid);
    if (relation == null || position == 0) {
      throw Event.malformed();
    }
    Table table = local.session.schema().table(relation.name());
    if (!copier.needs(table, position)) {
      return null;
    }
    local.begin();
    return table;
  }

  private TargetTable target(Event.Relation relation, Table table) {
    return targets.compute(
        relation.oid(),
        (_, known) ->
            known != null && known.table == table ? known : new TargetTable(table, relation));
  }

  void change(Event.Change change, long position) {
    Table table = table(change.relation(), position);
    if (table == null) {
      return;
    }
    Event.Relation relation = requireNonNull(relations.get(change.relation()));
    if (change.old().size() != relation.columns().size()
        || change.row().size() != relation.columns().size()) {
      throw Event.malformed();
    }
    TargetTable target = target(relation, table);
    // A statement that has waited for a schema change runs again, with the table's new version.
    boolean found =
        local.change(
            table,
            () ->
                target.needsPlan(change)
                    ? target.applyOnShards(local.session, change)
                    : local.run(
                        context ->
                            target(relation, context.schema().table(table.id()))
                                .apply(context, change)));
    if (!found) {
      (change.action() == 'U' ? status.missedUpdates : status.missedDeletions).incrementAndGet();
    }
  }

  /// Deletes the rows instead if one role cannot truncate exactly these tables.
  void truncate(Event.Truncate truncate, long position) {
    List<Table> all =
        truncate.relations().stream()
            .flatMap(oid -> Stream.ofNullable(table(oid, position)))
            .toList();
    if (all.stream().map(local::writer).distinct().count() == 1) {
      String names = all.stream().map(this::name).collect(Collectors.joining(", "));
      try {
        run(all.getFirst(), "TRUNCATE " + names + (truncate.restart() ? " RESTART IDENTITY" : ""));
        return;
      } catch (SqlException e) {
        // Another table refers to one of them, or one has deferred checks.
        if (e.state() != SqlState.FEATURE_NOT_SUPPORTED && e.state() != SqlState.OBJECT_IN_USE) {
          throw e;
        }
      }
    }
    Schema schema = local.session.schema();
    List<Table> emptied =
        all.stream()
            .flatMap(table -> schema.catalog().partitions().leaves(table).stream())
            .toList();
    for (Table table : emptied) {
      for (Schema.Reference reference : schema.referencesToRows(table)) {
        if (reference.key().validity().enforced()
            && !reference.child().isPartitioned()
            && !emptied.contains(reference.child())) {
          requireUnreferenced(table, reference);
        }
      }
    }
    all.forEach(each -> run(each, "DELETE FROM " + name(each)));
  }

  /// A subscription's own deletions check no foreign key.
  private void requireUnreferenced(Table table, Schema.Reference reference) {
    Table child = reference.child();
    local.session.execute("LOCK TABLE " + name(child) + " IN SHARE MODE").close();
    String query =
        "SELECT 1 FROM %s WHERE (%s) IN (SELECT %s FROM %s) LIMIT 1"
            .formatted(
                name(child),
                Quoting.names(child.columnNames(reference.key().columns())),
                Quoting.names(
                    table.columnNames(table.index(reference.key().parentIndexId()).columns())),
                name(table));
    try (SqlResult rows = local.session.execute(query)) {
      if (rows.next() != null) {
        throw new SqlException(
            SqlState.FOREIGN_KEY_VIOLATION,
            "the publisher has truncated "
                + Names.quote(table.name())
                + ", to which rows of "
                + Names.quote(child.name())
                + " refer; delete those, or drop the foreign key");
      }
    }
  }

  /// The changes of inheriting tables arrive under their own names.
  private String name(Table table) {
    return (table.isPartitioned() ? "" : "ONLY ")
        + Quoting.table(new Name(local.session.schema().schemaName(table), table.name(), -1));
  }

  private void run(Table table, String sql) {
    local.change(table, () -> local.session.execute(sql)).close();
  }
}
