package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Deferral;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.storage.DeferredChecks;
import dev.varve.sql.storage.Lazy;
import dev.varve.sql.storage.Participant;
import dev.varve.sql.storage.Routines;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.RoutineCommand.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One transaction's `AFTER` triggers that wait for the end of their statements.
///
/// The entries of a statement follow those of the statement whose routine runs it. A bulk load that
/// suspends the checks counts as one statement.
final class TriggerQueue implements Participant {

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
      statement = context.statement();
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

  /// The change of one row.
  ///
  /// @param triggers the position of its triggers in those of its [Run]
  private record Change(
      int triggers, @Nullable Object @Nullable [] old, @Nullable Object @Nullable [] row)
      implements Backlog.Item {
    static Change of(@Nullable Object[] @Nullable [] parts) {
      return new Change(
          ((Number) requireNonNull(requireNonNull(parts[0])[0])).intValue(), parts[1], parts[2]);
    }

    @Override
    public @Nullable Object[] @Nullable [] parts() {
      return new Object[][] {{(long) triggers}, old, row};
    }
  }

  /// The consecutive changes of one statement and user.
  private static final class Run {
    final int statement;
    final Caller caller;
    final List<Firings> firings = new ArrayList<>(1);
    final Backlog<Change> changes;

    Run(StatementContext context) {
      statement = context.statement();
      caller = context.caller();
      changes = new Backlog<>(context.transaction(), Change::of);
    }
  }

  private record Firings(Group group, List<Trigger> triggers) {}

  private List<Group> groups = Lazy.list();
  private List<Run> runs = Lazy.list();

  static TriggerQueue of(SqlTransaction transaction) {
    return transaction.participant(Role.TRIGGERS) instanceof TriggerQueue known
        ? known
        : transaction.join(Role.TRIGGERS, new TriggerQueue());
  }

  private static boolean belongs(int statement, StatementContext context) {
    return !context.isNested() || statement >= context.statement();
  }

  private static boolean isBulkLoad(StatementContext context) {
    return context.transaction().deferred().isSuspended() && !context.isNested();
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
    groups = Lazy.add(groups, new Group(context, relation, event, triggers, keepsRows));
    return groups.getLast();
  }

  void add(
      StatementContext context,
      Group group,
      List<Trigger> triggers,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] row) {
    if (runs.isEmpty()
        || (runs.getLast().statement != context.statement() && !isBulkLoad(context))
        || !runs.getLast().caller.equals(context.caller())) {
      runs = Lazy.add(runs, new Run(context));
    }
    Run run = runs.getLast();
    Firings firings = new Firings(group, triggers);
    if (!run.firings.contains(firings)) {
      run.firings.add(firings);
    }
    run.changes.add(new Change(run.firings.indexOf(firings), old, row));
  }

  @Override
  public void settle(StatementContext context, boolean staysOpen) {
    if (fire(context)) {
      context.transaction().deferred().settle(context, staysOpen);
    }
  }

  /// Fires the triggers of a statement that has made its changes, and returns whether it had any.
  private boolean fire(StatementContext context) {
    if (groups.isEmpty() || isBulkLoad(context)) {
      return false;
    }
    List<Group> own = takeLast(groups, group -> belongs(group.statement, context));
    List<Run> due = takeLast(runs, run -> belongs(run.statement, context));
    long[] kept = {0};
    try {
      if (own.stream().anyMatch(group -> group.keepsRows)) {
        due.forEach(run -> run.changes.forEach(change -> kept[0] += keep(context, run, change)));
      }
      due.forEach(run -> run.changes.forEach(change -> fire(context, run, change)));
      for (Group group : inFiringOrder(own)) {
        group.triggers.forEach(trigger -> run(context, group.caller, group.firing(trigger, null)));
      }
    } finally {
      context.transaction().charge(-kept[0]);
      due.forEach(run -> run.changes.close());
    }
    return !own.isEmpty();
  }

  /// Adds a change to its group's transition tables, and returns the memory that it charged.
  private static long keep(StatementContext context, Run run, Change change) {
    Group group = run.firings.get(change.triggers).group;
    if (!group.keepsRows) {
      return 0;
    }
    long bytes = Backlog.size(change);
    context.transaction().charge(bytes);
    if (change.old != null) {
      group.oldRows.add(change.old);
    }
    if (change.row != null) {
      group.newRows.add(change.row);
    }
    return bytes;
  }

  /// The events of one relation end in the reverse of the order in which they began.
  private static List<Group> inFiringOrder(List<Group> begun) {
    List<Integer> relations = begun.stream().map(group -> group.relation).toList();
    return begun.reversed().stream()
        .sorted(Comparator.comparingInt(group -> relations.indexOf(group.relation)))
        .toList();
  }

  private static void fire(StatementContext context, Run run, Change change) {
    Firings firings = run.firings.get(change.triggers);
    for (Trigger trigger : firings.triggers) {
      fire(context, run.caller, firings.group.firing(trigger, change), change);
    }
  }

  private static void fire(
      StatementContext context, Caller caller, Routines.Firing firing, Change change) {
    Trigger trigger = firing.trigger();
    Deferral deferral = trigger.constraint();
    Table table = context.schema().findTable(trigger.relation());
    DeferredChecks deferred = context.transaction().deferred();
    if (deferral == null
        || table == null
        || !deferred.isDeferred(table, trigger.name(), deferral)) {
      run(context, caller, firing);
      return;
    }
    context.identity().requireUnrestricted("defer a trigger");
    context.transaction().charge(Backlog.size(change));
    // The session may have another role by the time that the trigger runs.
    String user = caller.user();
    deferred.add(
        context,
        table,
        table,
        trigger.name(),
        deferral,
        later ->
            run(later, user.equals(caller.user()) ? caller : later.identity().as(user), firing));
  }

  /// A trigger runs as the user who caused it, unless it has been dropped since.
  private static void run(StatementContext context, Caller caller, Routines.Firing firing) {
    if (context.schema().catalog().find(firing.trigger().id()) != null
        && (firing.trigger().forEachRow() || context.routines().holds(context, firing))) {
      context.runAs(caller, () -> context.routines().fire(context, firing));
    }
  }

  /// Forgets the entries of the statements after this one.
  @Override
  public void rollBack(long[] mark, int statement, boolean releasesLocks) {
    if (!groups.isEmpty()) {
      var _ = takeLast(groups, group -> group.statement > statement);
      takeLast(runs, run -> run.statement > statement).forEach(run -> run.changes.close());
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
