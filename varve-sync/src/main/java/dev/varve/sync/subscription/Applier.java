package dev.varve.sync.subscription;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.SubscriberSession;
import dev.varve.sql.storage.changes.Subscriber;
import dev.varve.sql.storage.changes.SubscriptionProgress;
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
  private final Map<Integer, Long> starts;
  private final Map<Integer, Event.Relation> relations = new HashMap<>();
  private final Map<Integer, TargetTable> targets = new HashMap<>();

  Applier(SubscriberSession local, Subscriber.Status status) {
    this.local = local;
    this.status = status;
    starts = local.read(SubscriptionProgress::starts);
  }

  void describe(Event.Relation relation) {
    relations.put(relation.oid(), relation);
    targets.remove(relation.oid());
  }

  /// Returns null if the commit at a position does not apply to a relation.
  private @Nullable TargetTable target(int oid, long position) {
    Event.Relation relation = relations.get(oid);
    if (relation == null || position == 0) {
      throw Event.malformed();
    }
    Table table = local.session.schema().table(relation.name());
    if (position < starts.getOrDefault(table.id(), Long.MAX_VALUE)) {
      return null;
    }
    local.begin();
    return targets.compute(
        oid,
        (_, known) ->
            known != null && known.table == table
                ? known
                : new TargetTable(local, table, relation));
  }

  void change(Event.Change change, long position) {
    TargetTable target = target(change.relation(), position);
    if (target != null && !target.apply(change) && change.action() != 'I') {
      (change.action() == 'U' ? status.missedUpdates : status.missedDeletions).incrementAndGet();
    }
  }

  /// Deletes the rows instead if one role cannot truncate exactly these tables.
  void truncate(Event.Truncate truncate, long position) {
    List<TargetTable> all =
        truncate.relations().stream()
            .flatMap(oid -> Stream.ofNullable(target(oid, position)))
            .toList();
    if (all.stream().map(each -> local.writer(each.table)).distinct().count() == 1) {
      String names = all.stream().map(each -> each.scanned).collect(Collectors.joining(", "));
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
    all.forEach(each -> run(each, "DELETE FROM " + each.scanned));
  }

  private void run(TargetTable target, String sql) {
    local.change(target.table, () -> local.session.execute(sql)).close();
  }
}
