package dev.varve.sql.catalog;

import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.syntax.RoutineCommand.Firing;
import dev.varve.sql.syntax.RoutineCommand.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A trigger. It is an entry of its own, which belongs to its table or view.
///
/// @param slots those of the columns in `UPDATE OF`
/// @param constraint null unless it is a constraint trigger
/// @param referenced the id of the table in a constraint trigger's `FROM`, or 0
public record Trigger(
    int id,
    String name,
    int relation,
    Timing timing,
    Set<Event> events,
    List<Integer> slots,
    boolean forEachRow,
    @Nullable Condition when,
    Routine.Callee function,
    List<String> arguments,
    @Nullable String oldTable,
    @Nullable String newTable,
    @Nullable Deferral constraint,
    int referenced,
    Firing firing)
    implements Definition {
  /// The names of the built-in trigger functions.
  public static final Set<String> BUILT_IN =
      Set.of(
          "suppress_redundant_updates_trigger",
          "tsvector_update_trigger",
          "tsvector_update_trigger_column");

  /// The clause `WHEN`, as a `SELECT` of its condition.
  ///
  /// @param columns the slots of the columns that it names
  public record Condition(StoredQuery query, List<Integer> columns) {
    /// Returns the condition's text.
    public String text() {
      return query.sql().substring("SELECT ".length());
    }
  }

  /// Returns the name under which the trigger is unique in its schema.
  String key() {
    return "\0" + relation + "\0" + name;
  }

  @Override
  public EntryKind kind() {
    return EntryKind.TRIGGER;
  }

  @Override
  public List<Dependency> dependencies() {
    List<Dependency> all = new ArrayList<>(function.dependencies());
    all.add(Dependency.ownedBy(relation, Dependency.WHOLE));
    slots.forEach(slot -> all.add(new Dependency(relation, slot, false)));
    if (when != null) {
      when.columns().forEach(slot -> all.add(new Dependency(relation, slot, false)));
      all.addAll(when.query().dependencies());
    }
    if (referenced != 0) {
      all.add(Dependency.on(referenced));
    }
    return all;
  }

  /// Returns a copy with the properties that can change.
  public Trigger with(String newName, @Nullable Condition condition, Firing state) {
    return new Trigger(
        id,
        newName,
        relation,
        timing,
        events,
        slots,
        forEachRow,
        condition,
        function,
        arguments,
        oldTable,
        newTable,
        constraint,
        referenced,
        state);
  }
}
