package dev.varve.sql.plan;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/// Finds the users' functions in an optimized plan. A computed column counts only if the result or
/// another expression reads it, as a view's unused columns need no privilege. Calls that are left
/// out are checked when they run.
@NullMarked
public final class CalledRoutines {
  private final Set<Integer> ids = new TreeSet<>();
  private final Set<Subquery> seen = new HashSet<>();
  private final Map<Var, Scalar> unread = new HashMap<>();

  private CalledRoutines() {}

  /// Returns the ids of the functions that a command's expressions call.
  public static List<Integer> of(Command command) {
    CalledRoutines found = new CalledRoutines();
    found.add(command);
    return List.copyOf(found.ids);
  }

  private void add(Command command) {
    add(command.source());
    add(command.expressions());
    command.nested().forEach(nested -> add(nested.command()));
  }

  private void add(Rel plan) {
    Rels.inputs(plan).forEach(this::add);
    if (plan instanceof Rel.Compute compute) {
      for (int i = 0; i < compute.values().size(); i++) {
        unread.put(compute.columns().get(i), compute.values().get(i));
      }
    } else {
      add(Rels.expressions(plan));
    }
    if (plan instanceof Rel.Aggregate aggregate) {
      aggregate.calls().forEach(call -> add(List.<Scalar>copyOf(call.inputs())));
    }
  }

  private void add(List<Scalar> expressions) {
    for (Scalar expression : expressions) {
      Scalars.visit(
          expression,
          part -> {
            if (part instanceof Scalar.Call call && call.function().routine() != 0) {
              ids.add(call.function().routine());
            } else if (part instanceof Subquery subquery && seen.add(subquery)) {
              add(subquery.plan());
              add(List.<Scalar>copyOf(subquery.columns()));
            } else if (part instanceof Var column && unread.containsKey(column)) {
              add(List.of(unread.remove(column)));
            }
          });
    }
  }
}
