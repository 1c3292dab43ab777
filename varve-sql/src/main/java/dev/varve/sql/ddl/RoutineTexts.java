package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The texts of routines and triggers whose names were resolved when they were created.
public final class RoutineTexts {
  /// A statement or a parameter's default.
  ///
  /// @param variables what the text can read; they also hold its bindings
  /// @param isDefault whether the text is an expression
  /// @param target the type of a default or of a function's result, or null
  public record Text(
      StoredQuery query, Variables variables, boolean isDefault, @Nullable SqlType target) {
    /// Throws if another text would have an invalid label in this place.
    void check(Binder binder, String sql) {
      binder.seeing(variables).checkLabels(isDefault ? "SELECT " + sql : sql, target);
    }

    /// Binds another text in this place, and returns it with the positions of its names.
    public StoredQuery resolve(Binder binder, String sql) {
      binder.seeing(variables);
      return isDefault ? binder.resolve(sql, List.of()) : binder.resolveStatement(sql);
    }
  }

  private RoutineTexts() {}

  static List<Text> of(Schema schema, Definition definition) {
    List<Text> texts = new ArrayList<>();
    var _ =
        replace(
            schema,
            definition,
            text -> {
              texts.add(text);
              return text.query();
            });
    return texts;
  }

  /// Returns a definition with other texts, which see the types of `schema`. Only routines and
  /// triggers have any.
  public static Definition replace(
      Schema schema, Definition definition, Function<Text, StoredQuery> change) {
    if (definition instanceof Trigger trigger && trigger.when() != null) {
      Trigger.Condition when = trigger.when();
      SqlType row = UserTypes.of(schema.entry(trigger.relation()).definition());
      Variables rows =
          new Variables.Listed("", List.of("old", "new"), List.of(row, row), when.query());
      StoredQuery query = change.apply(new Text(when.query(), rows, false, null));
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
                  change.apply(new Text(initial, inputs(typed, initial), true, type))));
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
    List<StoredQuery> changed = new ArrayList<>();
    for (StoredQuery each : body.statements()) {
      boolean last = changed.size() == body.statements().size() - 1;
      changed.add(
          change.apply(
              new Text(each, inputs(routine, each), false, last ? result(routine) : null)));
    }
    return new Routine.Statements(List.copyOf(changed), body.atomic());
  }

  private static SqlType result(Routine routine) {
    List<Routine.Parameter> outputs = routine.outputs();
    return outputs.size() < 2
        ? routine.result()
        : RowType.anonymous(
                outputs.stream().map(Routine.Parameter::name).toList(),
                outputs.stream().map(Routine.Parameter::type).toList())
            .type();
  }

  private static Variables inputs(Routine routine, StoredQuery text) {
    return inputs(routine.name(), routine.inputs(), text);
  }

  /// Returns the variables that the texts of a routine can read.
  static Variables inputs(
      String routine, List<Routine.Parameter> inputs, @Nullable StoredQuery bindings) {
    return new Variables.Listed(
        routine,
        inputs.stream().map(Routine.Parameter::name).toList(),
        inputs.stream().map(Routine.Parameter::type).toList(),
        bindings);
  }
}
