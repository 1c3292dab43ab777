package dev.varve.sql.routine;

import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.function.Variables;
import dev.varve.sql.syntax.Pl;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.RoutineType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The variables of one call of a PL/pgSQL routine, and the evaluation of its expressions.
final class Frame {
  /// Values are charged in steps of this size, and the first step is free.
  private static final long STEP_BYTES = 16 << 10;

  final PlBody body;
  final Body.Call call;
  final Activation on;
  final @Nullable Object[] values;

  /// The type of the value that [#evaluate] returned last.
  SqlType lastType = SqlType.NULL;

  private final SqlType[] declared;

  /// The present types, which for a record are those of its last value.
  private final SqlType[] types;

  private final long[] sizes;
  private long bytes;
  private long charged;

  Frame(PlBody body, Body.Call call, SqlType[] declared) {
    this.body = body;
    this.call = call;
    this.declared = declared;
    on = call.on();
    values = new Object[declared.length];
    types = declared.clone();
    sizes = new long[declared.length];
  }

  SqlType typeOf(int slot) {
    return types[slot];
  }

  String nameOf(int slot) {
    return body.program.variables().get(slot).name();
  }

  /// Returns the variables as one statement sees them.
  Embedded.Scope scope(Pl.Sql sql) {
    return new Embedded.Scope() {
      @Override
      public Variables names(Map<Integer, SqlType> assumed) {
        // A plan may bind its statement again, after a record has changed its type.
        return new Visible(body, sql.names(), types.clone(), declared, assumed, transitionTables());
      }

      @Override
      public SqlType typeOf(int slot) {
        return types[slot];
      }

      @Override
      public @Nullable Object[] values() {
        return values;
      }

      @Override
      public String cursor(String name) {
        int slot = sql.names().find(name);
        return slot < 0 ? name : cursorName(slot);
      }
    };
  }

  /// A plan outlives the frame, so it asks the runner for the rows.
  Map<String, Variables.Transition> transitionTables() {
    Trigger trigger = call.firing() == null ? null : call.firing().trigger();
    if (trigger == null) {
      return Map.of();
    }
    RoutineRunner runner = on.runner;
    RowType row = (RowType) body.result.definition();
    Map<String, Variables.Transition> tables = new HashMap<>();
    if (trigger.oldTable() != null) {
      tables.put(
          trigger.oldTable(),
          new Variables.Transition(row, () -> runner.firing().oldRows().iterator()));
    }
    if (trigger.newTable() != null) {
      tables.put(
          trigger.newTable(),
          new Variables.Transition(row, () -> runner.firing().newRows().iterator()));
    }
    return tables;
  }

  /// The variables that one statement can name.
  private static final class Visible implements Variables {
    private final Conflict conflict;
    private final Pl.Visible names;
    private final SqlType[] types;
    private final SqlType[] declared;
    private final Map<Integer, SqlType> assumed;
    private final Map<String, Variables.Transition> tables;

    Visible(
        PlBody body,
        Pl.Visible names,
        SqlType[] types,
        SqlType[] declared,
        Map<Integer, SqlType> assumed,
        Map<String, Variables.Transition> tables) {
      conflict = Conflict.valueOf(body.program.conflict().toUpperCase(Locale.ROOT));
      this.names = names;
      this.types = types;
      this.declared = declared;
      this.assumed = assumed;
      this.tables = tables;
    }

    @Override
    public @Nullable Found find(List<String> name) {
      int labelled = name.size() > 1 ? names.find(name.getFirst(), name.get(1)) : -1;
      int slot = labelled >= 0 ? labelled : names.find(name.getFirst());
      if (slot < 0) {
        return null;
      }
      if (declared[slot].kind() == SqlType.Kind.OTHER
          || declared[slot].kind() == SqlType.Kind.NULL) {
        assumed.put(slot, types[slot]);
      }
      return new Found(slot, types[slot], labelled >= 0 ? 2 : 1);
    }

    @Override
    public Conflict conflict() {
      return conflict;
    }

    @Override
    public @Nullable Transition table(String name) {
      return tables.get(name);
    }
  }

  String cursorName(int slot) {
    if (!types[slot].isSame(RoutineType.REFCURSOR)) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "variable " + Names.quote(nameOf(slot)) + " must be of type cursor or refcursor");
    }
    if (values[slot] instanceof String name) {
      return name;
    }
    throw new SqlException(
        SqlState.NULL_VALUE_NOT_ALLOWED,
        "cursor variable " + Names.quote(nameOf(slot)) + " is null");
  }

  @Nullable Object evaluate(Pl.Sql sql) {
    Embedded expression = body.statement(sql);
    Object value = expression.value(on, scope(sql));
    lastType = expression.valueType;
    return value;
  }

  @Nullable Object evaluate(Pl.Sql sql, SqlType type) {
    return Conversions.convert(on.context, evaluate(sql), lastType, type);
  }

  boolean holds(Pl.Sql condition) {
    return evaluate(condition, SqlType.BOOLEAN) instanceof Boolean holds && holds;
  }

  /// Returns the value as a client would see it.
  @Nullable String text(Pl.Sql sql) {
    Object value = evaluate(sql);
    return value == null ? null : Values.output(value, lastType, on.context);
  }

  void found(boolean value) {
    values[body.found] = value;
  }

  /// Gives a variable its state at the start of its block.
  void initialize(int slot) {
    Pl.Sql initial = body.program.variables().get(slot).initial();
    types[slot] = declared[slot];
    values[slot] = null;
    set(slot, initial == null ? null : evaluate(initial), lastType);
  }

  void assign(Pl.Assign assignment) {
    assign(assignment.target(), evaluate(assignment.value()), lastType);
  }

  void assign(Pl.Target target, @Nullable Object value, SqlType from) {
    int slot = target.slot();
    if (target.field() == null) {
      set(slot, value, from);
      return;
    }
    String record = "record " + Names.quote(nameOf(slot));
    if (types[slot].equals(RowType.RECORD)) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, record + " is not assigned yet");
    }
    RowType row = types[slot].definition() instanceof RowType type ? type : null;
    int index = row == null ? -1 : row.indexOf(target.field());
    if (row == null || index < 0) {
      throw new SqlException(
          SqlState.UNDEFINED_COLUMN, record + " has no field " + Names.quote(target.field()));
    }
    @Nullable Object[] fields =
        values[slot] instanceof RowValue old
            ? old.fields().clone()
            : new Object[row.fields().size()];
    fields[index] = Conversions.convert(on.context, value, from, row.fields().get(index).type());
    RowValue changed = new RowValue(row, fields);
    store(
        slot,
        declared[slot].domain() == null
            ? changed
            : Casts.assign(changed, declared[slot], on.context));
  }

  /// Assigns a row to a record or to one variable for each column. A null row assigns nulls.
  void assign(List<Pl.Target> targets, RowType columns, @Nullable Object @Nullable [] row) {
    Pl.Target first = targets.getFirst();
    if (targets.size() == 1
        && first.field() == null
        && declared[first.slot()].definition() instanceof RowType) {
      set(
          first.slot(),
          new RowValue(columns, row != null ? row : new Object[columns.fields().size()]),
          columns.type());
      return;
    }
    for (int i = 0; i < targets.size(); i++) {
      boolean present = i < columns.fields().size();
      assign(
          targets.get(i),
          present && row != null ? row[i] : null,
          present ? columns.fields().get(i).type() : SqlType.NULL);
    }
  }

  void set(int slot, @Nullable Object value, SqlType from) {
    SqlType type = declared[slot];
    if (type.kind() == SqlType.Kind.NULL) {
      types[slot] = from;
      store(slot, value);
      return;
    }
    Object converted = Conversions.convert(on.context, value, from, type);
    if (converted == null && body.program.variables().get(slot).notNull()) {
      throw new SqlException(
          SqlState.NULL_VALUE_NOT_ALLOWED,
          "null value cannot be assigned to variable "
              + Names.quote(nameOf(slot))
              + " declared NOT NULL");
    }
    if (type.definition() == RowType.RECORD.definition()) {
      types[slot] = converted instanceof RowValue row ? row.type() : types[slot];
    }
    store(slot, converted);
  }

  private void store(int slot, @Nullable Object value) {
    long size = value instanceof Long ? 0 : Values.size(value);
    long wanted = (bytes + size - sizes[slot]) / STEP_BYTES * STEP_BYTES;
    if (wanted != charged) {
      on.context.transaction().memory().charge(wanted - charged);
      charged = wanted;
    }
    bytes += size - sizes[slot];
    sizes[slot] = size;
    values[slot] = value;
  }

  void release() {
    if (charged != 0) {
      on.context.transaction().memory().charge(-charged);
    }
  }
}
