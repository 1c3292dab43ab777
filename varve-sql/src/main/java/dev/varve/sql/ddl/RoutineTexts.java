package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The texts of routines and triggers whose names were resolved when they were created.
final class RoutineTexts {
  /// A statement or a parameter's default.
  ///
  /// @param variables what the text can read; they also hold its bindings
  /// @param target the type of a default; null for a statement
  record Text(StoredQuery query, Variables variables, @Nullable SqlType target) {
    /// Throws if another text would have an invalid label in this place.
    void check(Binder binder, String sql) {
      if (target == null) {
        binder.seeing(variables).checkLabels(sql);
      } else {
        binder.seeing(variables).checkLabels(sql, target);
      }
    }

    /// Binds another text in this place, and returns it with the positions of its names.
    StoredQuery resolve(Binder binder, String sql) {
      binder.seeing(variables);
      return target != null ? binder.resolve(sql, List.of()) : binder.resolveStatement(sql);
    }
  }

  private RoutineTexts() {}

  /// Returns a definition with other texts, which see the types of `schema`. Only routines and
  /// triggers have any.
  static Definition replace(
      Schema schema, Definition definition, Function<Text, StoredQuery> change) {
    if (definition instanceof Trigger trigger && trigger.when() != null) {
      Trigger.Condition when = trigger.when();
      SqlType row = UserTypes.of(schema.entry(trigger.relation()).definition());
      Variables rows =
          new Variables.Listed("", List.of("old", "new"), List.of(row, row), when.query());
      StoredQuery query = change.apply(new Text(when.query(), rows, null));
      return trigger.with(
          trigger.name(), new Trigger.Condition(query, when.columns()), trigger.firing());
    }
    if (!(definition instanceof Routine routine)) {
      return definition;
    }
    Routine typed = (Routine) schema.entry(routine.id()).definition();
    List<Routine.Parameter> parameters = new ArrayList<>();
    for (Routine.Parameter each : routine.parameters()) {
      StoredQuery initial = each.initial();
      SqlType type = typed.parameters().get(parameters.size()).type();
      parameters.add(
          initial == null
              ? each
              : new Routine.Parameter(
                  each.mode(),
                  each.name(),
                  each.type(),
                  change.apply(new Text(initial, inputs(typed, initial), type))));
    }
    return new Routine(
        routine.id(),
        routine.name(),
        routine.routineKind(),
        parameters,
        routine.result(),
        routine.returnsSet(),
        routine.options(),
        routine.body() instanceof Routine.Statements body
            ? replace(typed, body, change)
            : routine.body());
  }

  private static Routine.Body replace(
      Routine routine, Routine.Statements body, Function<Text, StoredQuery> change) {
    return new Routine.Statements(
        body.statements().stream()
            .map(each -> change.apply(new Text(each, inputs(routine, each), null)))
            .toList(),
        body.atomic());
  }

  private static Variables inputs(Routine routine, StoredQuery text) {
    return new Variables.Listed(
        routine.name(),
        routine.inputs().stream().map(Routine.Parameter::name).toList(),
        routine.inputs().stream().map(Routine.Parameter::type).toList(),
        text);
  }
}
