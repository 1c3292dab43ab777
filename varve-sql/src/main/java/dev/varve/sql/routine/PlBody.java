package dev.varve.sql.routine;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EventTrigger;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.ddl.RoutineLookup;
import dev.varve.sql.function.DropEvent;
import dev.varve.sql.plan.typing.Polymorphism;
import dev.varve.sql.storage.Routines;
import dev.varve.sql.syntax.Pl;
import dev.varve.sql.syntax.PlParser;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RoutineType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The body of a routine in PL/pgSQL, with the types of its variables and the plans of its
/// statements.
final class PlBody implements Body {
  /// The variables of a trigger function after `NEW` and `OLD`, with their types.
  private static final List<String> TRIGGER_VARIABLES =
      List.of(
          "tg_name name",
          "tg_when text",
          "tg_level text",
          "tg_op text",
          "tg_relid oid",
          "tg_relname name",
          "tg_table_name name",
          "tg_table_schema name",
          "tg_nargs int4",
          "tg_argv _text");

  final @Nullable Routine routine;
  final Pl.Program program;
  final SqlType result;

  /// The slots of the output parameters.
  final List<Integer> outputs = new ArrayList<>();

  /// The slot of `FOUND`. Those of a trigger's variables follow it.
  final int found;

  private final List<Integer> passed = new ArrayList<>();
  private final List<SqlType> given = new ArrayList<>();
  private final @Nullable Embedded[] statements;
  private long treeBytes;
  private @Nullable Schema typed;
  private SqlType[] types = {};

  /// @param routine null for a `DO` block
  /// @param result the row type of a trigger's table, or else the type to return
  PlBody(
      @Nullable Routine routine,
      String text,
      List<SqlType> argumentTypes,
      SqlType result,
      LongConsumer memory) {
    this.routine = routine;
    this.result = isEventTrigger() ? RoutineType.VOID : result;
    List<List<String>> names = new ArrayList<>();
    for (Routine.Parameter parameter :
        routine == null ? List.<Routine.Parameter>of() : routine.parameters()) {
      addParameter(requireNonNull(routine), parameter, argumentTypes);
      String number = "$" + given.size();
      names.add(parameter.name().isEmpty() ? List.of(number) : List.of(number, parameter.name()));
    }
    if (routine != null && Polymorphism.isPlaceholder(routine.result())) {
      names.add(List.of("$0"));
      given.add(result);
    }
    found = given.size();
    names.add(List.of("found"));
    given.add(SqlType.BOOLEAN);
    if (isTrigger()) {
      names.addAll(List.of(List.of("new"), List.of("old")));
      given.addAll(List.of(result, result));
      for (String variable : TRIGGER_VARIABLES) {
        names.add(List.of(variable.substring(0, variable.indexOf(' '))));
        given.add(SqlType.named(variable.substring(variable.indexOf(' ') + 1), List.of()));
      }
    }
    if (isEventTrigger()) {
      names.addAll(List.of(List.of("tg_event"), List.of("tg_tag")));
      given.addAll(List.of(SqlType.TEXT, SqlType.TEXT));
    }
    program =
        PlParser.parse(
            text,
            routine == null ? "" : routine.name(),
            names,
            returns(),
            bytes -> {
              memory.accept(bytes);
              treeBytes += bytes;
            });
    statements = new Embedded[program.sqlCount()];
  }

  private void addParameter(
      Routine owner, Routine.Parameter parameter, List<SqlType> argumentTypes) {
    if (parameter.mode().isInput() || owner.routineKind() == RoutineCommand.Kind.PROCEDURE) {
      given.add(argumentTypes.get(passed.size()));
      passed.add(given.size() - 1);
    } else if (!Polymorphism.isPlaceholder(parameter.type())) {
      given.add(parameter.type());
    } else {
      given.add(
          owner.outputs().size() > 1
                  && result.definition() instanceof RowType row
                  && outputs.size() < row.fields().size()
              ? row.fields().get(outputs.size()).type()
              : result);
    }
    if (parameter.mode().isOutput()) {
      outputs.add(given.size() - 1);
    }
  }

  private boolean isEventTrigger() {
    return routine != null && routine.result().equals(PseudoType.EVENT_TRIGGER);
  }

  boolean isTrigger() {
    return routine != null && routine.result().equals(PseudoType.TRIGGER);
  }

  private PlParser.Returns returns() {
    if (routine != null && routine.returnsSet()) {
      return outputs.isEmpty() ? PlParser.Returns.SET : PlParser.Returns.SET_OF_OUTPUTS;
    }
    return !outputs.isEmpty()
        ? PlParser.Returns.OUTPUTS
        : result.equals(RoutineType.VOID) ? PlParser.Returns.NOTHING : PlParser.Returns.VALUE;
  }

  /// Returns the declared type of each variable. [SqlType#NULL] stands for that of its value.
  SqlType[] types(Schema schema) {
    if (schema != typed) {
      Collation collation = Collation.among(given);
      SqlType[] resolved = new SqlType[program.variables().size()];
      for (int slot = 0; slot < resolved.length; slot++) {
        resolved[slot] =
            slot < given.size()
                ? given.get(slot)
                : Collation.inherited(
                    resolve(schema, program.variables().get(slot), resolved), collation);
      }
      types = resolved;
      typed = schema;
    }
    return types;
  }

  private SqlType resolve(Schema schema, Pl.Variable variable, SqlType[] earlier) {
    RoutineCommand.TypeReference reference = variable.type();
    if (reference == null) {
      return SqlType.NULL;
    }
    List<String> path = reference.path();
    int slot =
        path.isEmpty() || reference.ofRow() || path.size() > 2
            ? -1
            : path.size() == 1
                ? variable.names().find(path.getFirst())
                : variable.names().find(path.getFirst(), path.getLast());
    try {
      SqlType type =
          slot < 0
              ? new RoutineLookup(schema).type(reference)
              : reference.name().array() ? earlier[slot].array() : earlier[slot];
      if (slot < 0 && (type.definition() instanceof PseudoType || type.equals(RoutineType.VOID))) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "variable " + Names.quote(variable.name()) + " has pseudo-type " + type);
      }
      return type;
    } catch (SqlException e) {
      throw e.within(
          "compilation of PL/pgSQL function "
              + Names.quote(routine == null ? "inline_code_block" : routine.name())
              + " near line "
              + variable.line());
    }
  }

  Embedded statement(Pl.Sql sql) {
    Embedded known = statements[sql.id()];
    if (known == null) {
      known = new Embedded(sql.text(), sql.tree());
      statements[sql.id()] = known;
    }
    return known;
  }

  @Override
  public @Nullable Object run(Call call) {
    Schema schema = call.on().schema();
    Frame frame = new Frame(this, call, types(schema));
    try {
      for (int i = 0; i < passed.size(); i++) {
        frame.values[passed.get(i)] = call.arguments().get(i);
      }
      frame.values[found] = false;
      if (call.firing() != null) {
        setTriggerVariables(frame, call.firing(), schema);
      } else if (isEventTrigger()) {
        frame.values[found + 1] = EventTrigger.EVENT;
        frame.values[found + 2] = DropEvent.current().tag();
      }
      return new Interpreter(frame).run();
    } finally {
      frame.release();
    }
  }

  private void setTriggerVariables(Frame frame, Routines.Firing firing, Schema schema) {
    Trigger trigger = firing.trigger();
    Entry relation = schema.entry(trigger.relation());
    RowType row = (RowType) result.definition();
    Object[] arguments = trigger.arguments().toArray();
    @Nullable Object[] values = {
      firing.row() == null ? null : new RowValue(row, firing.row()),
      firing.old() == null ? null : new RowValue(row, firing.old()),
      trigger.name(),
      trigger.timing().name().replace('_', ' '),
      trigger.forEachRow() ? "ROW" : "STATEMENT",
      firing.event().name(),
      Casts.convert(Oids.of(relation.id()), given.get(found + 7)),
      relation.name(),
      relation.name(),
      schema.namespace(relation).name(),
      (long) arguments.length,
      arguments.length == 0
          ? null
          : new ArrayValue(
              SqlType.TEXT.array(), new int[] {arguments.length}, new int[] {0}, arguments)
    };
    System.arraycopy(values, 0, frame.values, found + 1, values.length);
  }

  @Override
  public long bytes() {
    return treeBytes
        + Stream.of(statements).mapToLong(each -> each == null ? 0 : each.bytes()).sum();
  }
}
