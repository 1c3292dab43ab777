package dev.varve.sql.storage;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Deferral;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One transaction's `AFTER` triggers that wait for the end of their statements.
///
/// The entries of a statement follow those of the statement whose routine runs it. A bulk load that
/// suspends the checks counts as one statement.
final class TriggerQueue {
  private static final int CHANGE_BYTES = 96;

  /// One kind of change to one relation.
  static final class Group {
    final int statement;
    final int relation;
    final Event event;
    final List<Trigger> triggers;
    final Caller caller;

    /// Whether a trigger has a transition table.
    final boolean keepsRows;

    final List<@Nullable Object[]> oldRows = new ArrayList<>(0);
    final List<@Nullable Object[]> newRows = new ArrayList<>(0);

    Group(
        StatementContext context,
        int relation,
        Event event,
        List<Trigger> triggers,
        boolean keepsRows) {
      statement = context.statement;
      caller = context.caller();
      this.relation = relation;
      this.event = event;
      this.triggers = triggers;
      this.keepsRows = keepsRows;
    }

    private Routines.Firing firing(Trigger trigger, @Nullable Change change) {
      return new Routines.Firing(
          trigger,
          event,
          change == null ? null : change.old,
          change == null ? null : change.row,
          oldRows,
          newRows);
    }
  }

  private static final class Change {
    final int statement;
    final Group group;
    final List<Trigger> triggers;
    final Caller caller;
    final @Nullable Object @Nullable [] old;
    final @Nullable Object @Nullable [] row;

    Change(
        StatementContext context,
        Group group,
        List<Trigger> triggers,
        @Nullable Object @Nullable [] old,
        @Nullable Object @Nullable [] row) {
      statement = context.statement;
      caller = context.caller();
      this.group = group;
      this.triggers = triggers;
      this.old = old;
      this.row = row;
    }

    long bytes() {
      return CHANGE_BYTES
          + (old == null ? 0 : Values.sizeOfAll(old))
          + (row == null ? 0 : Values.sizeOfAll(row));
    }
  }

  private final List<Group> groups = new ArrayList<>(0);
  private final List<Change> changes = new ArrayList<>(0);

  private static boolean belongs(int statement, StatementContext context) {
    return !context.isNested() || statement >= context.statement;
  }

  @Nullable Group find(StatementContext context, int relation, Event event) {
    for (Group group : groups) {
      if (belongs(group.statement, context) && group.relation == relation && group.event == event) {
        return group;
      }
    }
    return null;
  }

  /// @param triggers those `FOR EACH STATEMENT`
  Group begin(
      StatementContext context,
      int relation,
      Event event,
      List<Trigger> triggers,
      boolean keepsRows) {
    groups.add(new Group(context, relation, event, triggers, keepsRows));
    return groups.getLast();
  }

  void add(
      StatementContext context,
      Group group,
      List<Trigger> triggers,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] row) {
    Change change = new Change(context, group, triggers, old, row);
    context.transaction.charge(change.bytes());
    changes.add(change);
  }

  /// Fires the triggers of a statement that has made its changes, and returns whether it had any.
  boolean fire(StatementContext context) {
    if (groups.isEmpty() || (context.transaction.deferred.suspended && !context.isNested())) {
      return false;
    }
    List<Group> own = takeLast(groups, group -> belongs(group.statement, context));
    List<Change> rows = takeLast(changes, change -> belongs(change.statement, context));
    for (Change change : rows) {
      if (change.group.keepsRows && change.old != null) {
        change.group.oldRows.add(change.old);
      }
      if (change.group.keepsRows && change.row != null) {
        change.group.newRows.add(change.row);
      }
    }
    try {
      rows.forEach(change -> change.triggers.forEach(trigger -> fire(context, change, trigger)));
      for (Group group : inFiringOrder(own)) {
        group.triggers.forEach(trigger -> run(context, group.caller, group.firing(trigger, null)));
      }
    } finally {
      rows.forEach(change -> context.transaction.charge(-change.bytes()));
    }
    return !own.isEmpty();
  }

  /// The events of one relation end in the reverse of the order in which they began.
  private static List<Group> inFiringOrder(List<Group> begun) {
    List<Integer> relations = begun.stream().map(group -> group.relation).toList();
    return begun.reversed().stream()
        .sorted(Comparator.comparingInt(group -> relations.indexOf(group.relation)))
        .toList();
  }

  private static void fire(StatementContext context, Change change, Trigger trigger) {
    Routines.Firing firing = change.group.firing(trigger, change);
    Deferral deferral = trigger.constraint();
    Table table = context.schema().findTable(trigger.relation());
    DeferredChecks deferred = context.transaction.deferred;
    if (deferral == null
        || table == null
        || !deferred.isDeferred(table, trigger.name(), deferral)) {
      run(context, change.caller, firing);
      return;
    }
    context.identity().requireUnrestricted("defer a trigger");
    context.transaction.charge(change.bytes());
    // The session may have another role by the time that the trigger runs.
    String user = change.caller.user();
    deferred.add(
        context,
        table,
        table,
        trigger.name(),
        deferral,
        later ->
            run(
                later,
                user.equals(change.caller.user()) ? change.caller : later.identity().as(user),
                firing));
  }

  /// A trigger runs as the user who caused it, unless it has been dropped since.
  private static void run(StatementContext context, Caller caller, Routines.Firing firing) {
    if (context.schema().catalog().find(firing.trigger().id()) != null
        && (firing.trigger().forEachRow() || context.routines().holds(context, firing))) {
      context.runAs(caller, () -> context.routines().fire(context, firing));
    }
  }

  /// Forgets the entries of the statements after this one.
  void undoAfter(SqlTransaction transaction, int statement) {
    if (!groups.isEmpty()) {
      var _ = takeLast(groups, group -> group.statement > statement);
      takeLast(changes, change -> change.statement > statement)
          .forEach(change -> transaction.charge(-change.bytes()));
    }
  }

  private static <T> List<T> takeLast(List<T> list, Predicate<T> wanted) {
    int start = list.size();
    while (start > 0 && wanted.test(list.get(start - 1))) {
      start--;
    }
    List<T> tail = list.subList(start, list.size());
    List<T> taken = new ArrayList<>(tail);
    tail.clear();
    return taken;
  }
}
