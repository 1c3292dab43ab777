package dev.varve.sql.plan;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.storage.write.TableWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds the users' functions in an optimized plan. A computed column counts only if the result or
/// another expression reads it, as a view's unused columns need no privilege. Calls that are left
/// out are checked when they run.
@NullMarked
public final class CalledRoutines {
  private final Set<Integer> ids = new TreeSet<>();
  private final Set<Subquery> seen = new HashSet<>();
  private final Map<Var, Runnable> unread = new HashMap<>();

  private CalledRoutines() {}

  /// Returns the ids of the functions that a command's expressions and its targets' defaults call.
  ///
  /// @param inText false if the statement and its views name no function, which saves the search
  public static List<Integer> of(Command command, Schema schema, boolean inText) {
    CalledRoutines found = new CalledRoutines();
    if (inText) {
      found.add(command);
    }
    found.addDefaults(command.change(), schema);
    command.nested().forEach(nested -> found.addDefaults(nested.command().change(), schema));
    return List.copyOf(found.ids);
  }

  /// Returns the ids of the functions that an expression calls.
  public static List<Integer> of(Scalar expression) {
    CalledRoutines found = new CalledRoutines();
    found.add(List.of(expression));
    return List.copyOf(found.ids);
  }

  private void addDefaults(Command.@Nullable Change change, Schema schema) {
    switch (change) {
      case Command.Insert insert -> {
        addDefaults(insert.target(), schema, i -> !insert.ordinals().contains(i));
        if (insert.upsert() != null && !insert.upsert().row().isEmpty()) {
          addDefaults(new Command.Update(insert.target(), insert.upsert().row()), schema);
        }
      }
      case Command.Update update ->
          addDefaults(
              update.target(),
              schema,
              i ->
                  update.row().get(i) instanceof Scalar.Constant c
                      && c.value() == TableWriter.DEFAULT);
      case Command.Merge merge ->
          merge.clauses().forEach(when -> addDefaults(when.change(), schema));
      case null, default -> {}
    }
  }

  private void addDefaults(Rel.Scan target, Schema schema, IntPredicate applies) {
    Entry entry = schema.catalog().find(target.table().id());
    List<Column> columns = target.table().columns();
    for (StoredQuery text : entry == null ? List.<StoredQuery>of() : entry.references()) {
      if (IntStream.range(0, columns.size())
          .anyMatch(i -> text.sql().equals(columns.get(i).defaultSql()) && applies.test(i))) {
        text.bindings().stream()
            .filter(StoredQuery.Binding::isRoutine)
            .forEach(binding -> ids.add(binding.id()));
      }
    }
  }

  private void add(Command command) {
    add(command.source());
    add(command.expressions());
    command.nested().forEach(nested -> add(nested.command()));
  }

  private void add(Rel plan) {
    Rels.inputs(plan).forEach(this::add);
    if (!(plan instanceof Rel.Compute)) {
      add(Rels.expressions(plan));
    }
    switch (plan) {
      case Rel.Compute compute -> {
        for (int i = 0; i < compute.values().size(); i++) {
          Scalar value = compute.values().get(i);
          unread.put(compute.columns().get(i), () -> add(List.of(value)));
        }
      }
      case Rel.Aggregate aggregate -> {
        add(aggregate.keys());
        aggregate.calls().forEach(this::add);
      }
      case Rel.Window window -> {
        add(window.spec().partition());
        add(SortKey.columns(window.spec().order()));
        window.calls().forEach(this::add);
      }
      case Rel.Sort sort -> add(SortKey.columns(sort.keys()));
      case Rel.Union union -> {
        for (int i = 0; i < union.columns().size(); i++) {
          int position = i;
          unread.put(
              union.columns().get(i),
              () -> add(union.branches().stream().map(b -> b.columns().get(position)).toList()));
        }
      }
      case Rel.Recursive recursive -> {
        add(recursive.seed().columns());
        add(recursive.step().columns());
      }
      default -> {}
    }
  }

  private void add(SetCall call) {
    unread.put(
        call.result(),
        () -> {
          if (call.function().method() instanceof AggregateFunction.Reduction reduction
              && reduction.routine() != 0) {
            ids.add(reduction.routine());
          }
          add(call.inputs());
        });
  }

  private void add(List<? extends Scalar> expressions) {
    for (Scalar expression : expressions) {
      Scalars.visit(
          expression,
          part -> {
            if (part instanceof Scalar.Call call && call.function().routine() != 0) {
              ids.add(call.function().routine());
            } else if (part instanceof Subquery subquery && seen.add(subquery)) {
              add(subquery.plan());
              add(subquery.columns());
            } else if (part instanceof Var column && unread.containsKey(column)) {
              unread.remove(column).run();
            }
          });
    }
  }
}
