package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.Routines;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.syntax.RoutineCommand.Firing;
import dev.varve.sql.syntax.RoutineCommand.Timing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Fires the triggers of one table or view during one statement.
public final class Triggers {
  private final StatementContext context;
  private final int relation;
  private final List<Trigger> enabled;
  private final Map<Event, TriggerQueue.Group> begun = new EnumMap<>(Event.class);

  /// The slots of the columns that the statement assigns to, or generates again.
  private final Set<Integer> assigned = new HashSet<>();

  private final Set<Integer> assignedPositions = new HashSet<>();

  private Triggers(StatementContext context, int relation, List<Trigger> enabled) {
    this.context = context;
    this.relation = relation;
    this.enabled = enabled;
  }

  /// Returns null if no trigger of the relation can fire.
  public static @Nullable Triggers of(StatementContext context, int relation) {
    return of(context, relation, context.schema().catalog().triggers(relation));
  }

  static @Nullable Triggers of(StatementContext context, int relation, List<Trigger> all) {
    if (all.isEmpty() || !context.routines().firesTriggers()) {
      return null;
    }
    Firing active = isReplica(context) ? Firing.REPLICA : Firing.ORIGIN;
    List<Trigger> enabled = new ArrayList<>(all);
    enabled.removeIf(each -> each.firing() != active && each.firing() != Firing.ALWAYS);
    return enabled.isEmpty() ? null : new Triggers(context, relation, enabled);
  }

  /// Returns the triggers of a partitioned table. They exist even if none can fire, in order to
  /// tell the partitions which columns the statement assigns to.
  static Triggers ofPartitioned(StatementContext context, int relation) {
    Triggers own = of(context, relation);
    return new Triggers(
        context,
        relation,
        own == null ? List.of() : own.enabled.stream().filter(each -> !each.forEachRow()).toList());
  }

  /// Returns whether a transition table collects the changed rows.
  boolean keepsRows(Event event) {
    TriggerQueue.Group group = begun.get(event);
    return group != null && group.keepsRows;
  }

  static boolean isReplica(StatementContext context) {
    return context.settings().get(SettingTable.REPLICATION_ROLE)
        == SettingTable.ReplicationRole.REPLICA;
  }

  /// Fires the `BEFORE` triggers of the statement and queues its `AFTER` triggers, unless that has
  /// been done for this event.
  ///
  /// @param columns the positions of the columns that an update assigns to
  public void begin(Event event, Collection<Integer> columns) {
    begin(event, columns, true);
  }

  /// Prepares the row triggers of a partition for a statement on a table above it.
  void beginBelow(Table table, Triggers above) {
    beginBelow(
        table
            .positionsOf(context.schema().table(above.relation))
            .apply(List.copyOf(above.assignedPositions)));
  }

  /// @param columns the positions of the columns that an update assigns to
  public void beginBelow(List<Integer> columns) {
    for (Event event : List.of(Event.INSERT, Event.UPDATE, Event.DELETE)) {
      begin(event, columns, false);
    }
  }

  private void begin(Event event, Collection<Integer> columns, boolean named) {
    if (assignedPositions.addAll(columns)
        && enabled.stream().anyMatch(each -> !each.slots().isEmpty())) {
      noteAssigned();
    }
    if (begun.containsKey(event)) {
      return;
    }
    TriggerQueue queue = TriggerQueue.of(context.transaction());
    TriggerQueue.Group group = queue.find(context, relation, event);
    if (group == null && !named) {
      group = queue.begin(context, relation, event, List.of(), false);
    } else if (group == null) {
      fireForStatement(Timing.BEFORE, event);
      group =
          queue.begin(
              context,
              relation,
              event,
              select(Timing.AFTER, event, false),
              enabled.stream()
                  .anyMatch(t ->
                      t.events().contains(event)
                          && (t.oldTable() != null || t.newTable() != null)));
    }
    begun.put(event, group);
  }

  private void noteAssigned() {
    Definition definition = context.schema().entry(relation).definition();
    for (int i = 0; i < definition.columns().size(); i++) {
      Column column = definition.columns().get(i);
      if (assignedPositions.contains(i)
          || (column.generatedSql() != null
              && definition instanceof Table table
              && mayChange(table, i))) {
        assigned.add(column.slot());
      }
    }
  }

  /// Returns whether an update may change a generated column. A row trigger may change any operand.
  private boolean mayChange(Table table, int generated) {
    return context
            .transaction()
            .rows(table, context.schema())
            .rules
            .isGeneratedFrom(generated, assignedPositions)
        || context.schema().catalog().triggers(relation).stream()
            .anyMatch(each ->
                each.forEachRow()
                    && each.timing() == Timing.BEFORE
                    && each.events().contains(Event.UPDATE));
  }

  /// Fires the triggers `FOR EACH STATEMENT` at once.
  public void fireForStatement(Timing timing, Event event) {
    for (Trigger trigger : select(timing, event, false)) {
      Routines.Firing firing =
          new Routines.Firing(trigger, event, null, null, List.of(), List.of());
      if (context.routines().holds(context, firing)) {
        var _ = context.routines().fire(context, firing);
      }
    }
  }

  private List<Trigger> select(Timing timing, Event event, boolean forEachRow) {
    return enabled.stream().filter(each -> applies(each, timing, event, forEachRow)).toList();
  }

  private boolean applies(Trigger trigger, Timing timing, Event event, boolean forEachRow) {
    return trigger.timing() == timing
        && trigger.forEachRow() == forEachRow
        && trigger.events().contains(event)
        && (event != Event.UPDATE
            || trigger.slots().isEmpty()
            || !Collections.disjoint(trigger.slots(), assigned));
  }

  /// Returns whether a trigger can change or skip a row.
  boolean hasBefore(Event event) {
    for (Trigger trigger : enabled) {
      if (applies(trigger, Timing.BEFORE, event, true)) {
        return true;
      }
    }
    return false;
  }

  /// Fires the row triggers `BEFORE` or `INSTEAD OF` a change, which may alter the new row. Returns
  /// false if one of them skips the row.
  public boolean fire(
      Timing timing,
      Event event,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] row) {
    for (Trigger trigger : enabled) {
      if (!applies(trigger, timing, event, true)) {
        continue;
      }
      load(old, row);
      Routines.Firing firing =
          new Routines.Firing(
              trigger, event, old, row == null ? null : row.clone(), List.of(), List.of());
      if (context.routines().holds(context, firing)) {
        Object[] result = context.routines().fire(context, firing);
        if (result == null) {
          return false;
        }
        if (row != null) {
          System.arraycopy(result, 0, row, 0, row.length);
        }
      }
    }
    return true;
  }

  /// A routine needs every value in memory.
  private void load(@Nullable Object @Nullable [] old, @Nullable Object @Nullable [] row) {
    context.pieces().loadAll(old);
    context.pieces().loadAll(row);
  }

  /// Queues the row triggers `AFTER` a change.
  void changed(Event event, @Nullable Object @Nullable [] old, @Nullable Object @Nullable [] row) {
    begin(event, List.of());
    List<Trigger> due = new ArrayList<>(0);
    for (Trigger trigger : enabled) {
      if (!applies(trigger, Timing.AFTER, event, true)) {
        continue;
      }
      load(old, row);
      if (context
          .routines()
          .holds(context, new Routines.Firing(trigger, event, old, row, List.of(), List.of()))) {
        due.add(trigger);
      }
    }
    queue(event, due, old, row);
  }

  /// Queues row triggers, and adds the row to the transition tables.
  void queue(
      Event event,
      List<Trigger> due,
      @Nullable Object @Nullable [] old,
      @Nullable Object @Nullable [] row) {
    TriggerQueue.Group group = requireNonNull(begun.get(event));
    if (!due.isEmpty() || group.keepsRows) {
      load(old, row);
      TriggerQueue.of(context.transaction())
          .add(context, group, due, old, row == null ? null : row.clone());
    }
  }
}
