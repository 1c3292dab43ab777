package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Deferral;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.syntax.RoutineCommand.Firing;
import dev.varve.sql.syntax.RoutineCommand.Timing;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes the statements about triggers.
record TriggerDefinitions(DdlContext ddl) {
  void execute(RoutineCommand.OfTrigger command) {
    switch (command) {
      case RoutineCommand.CreateTrigger create -> create(create);
      case RoutineCommand.DropTrigger drop -> drop(drop);
      case RoutineCommand.RenameTrigger rename -> {
        Entry relation = locked(rename.table());
        Trigger trigger = require(relation, rename.name());
        requireFree(relation, rename.to());
        put(trigger.with(rename.to().text(), trigger.when(), trigger.firing()));
      }
      case RoutineCommand.CommentOnTrigger comment ->
          new Comments(ddl)
              .set(
                  ddl.schema()
                      .entry(
                          require(new Targets(ddl).relation(comment.table()), comment.name()).id()),
                  comment.text());
    }
  }

  private Entry locked(Name name) {
    Entry relation = new Targets(ddl).relation(name);
    if (relation.definition() instanceof Table table) {
      ddl.editor().lock(table);
    }
    return relation;
  }

  private void put(Trigger trigger) {
    ddl.put(ddl.schema().entry(trigger.id()).with(trigger));
  }

  private @Nullable Trigger find(Entry relation, Name name) {
    return ddl.schema().catalog().triggers(relation.id()).stream()
        .filter(each -> each.name().equals(name.text()))
        .findAny()
        .orElse(null);
  }

  private Trigger require(Entry relation, Name name) {
    Trigger trigger = find(relation, name);
    if (trigger == null) {
      throw DdlContext.error(
          SqlState.UNDEFINED_OBJECT,
          "trigger",
          name,
          "for " + ddl.describe(relation) + " does not exist");
    }
    return trigger;
  }

  private void requireFree(Entry relation, Name name) {
    if (find(relation, name) != null) {
      throw DdlContext.error(
          SqlState.DUPLICATE_OBJECT,
          "trigger",
          name,
          "for relation " + Names.quote(relation.name()) + " already exists");
    }
  }

  private void drop(RoutineCommand.DropTrigger drop) {
    if (drop.ifExists() && !ddl.exists(drop.table())) {
      ddl.skipMissing("relation", drop.table());
    } else if (drop.ifExists() && find(ddl.schema().relation(drop.table()), drop.name()) == null) {
      ddl.skipMissing("trigger", drop.name());
    } else {
      new Drops(ddl, false)
          .drop(List.of(ddl.schema().entry(require(locked(drop.table()), drop.name()).id())));
    }
  }

  /// Executes `ENABLE TRIGGER` or `DISABLE TRIGGER`.
  void enable(int tableId, Ddl.SwitchTriggers change) {
    Entry relation = ddl.schema().entry(tableId);
    Table table = ddl.editor().lock((Table) relation.definition());
    for (Trigger trigger :
        change.name() == null
            ? ddl.schema().catalog().triggers(tableId)
            : List.of(require(relation, change.name()))) {
      put(trigger.with(trigger.name(), trigger.when(), change.firing()));
    }
    if (change.all()
        && (change.firing() != Firing.DISABLED
            || !table.foreignKeys().isEmpty()
            || !ddl.schema().referencesTo(table).isEmpty())) {
      Entry changed =
          relation.with(Entry.Flag.FOREIGN_KEYS_DISABLED, change.firing() == Firing.DISABLED);
      if (!changed.flags().equals(relation.flags())) {
        Privileges.requireAdministrator(
            ddl.statement(), "turn the foreign keys of a table on or off");
        ddl.put(changed);
      }
    }
  }

  private void create(RoutineCommand.CreateTrigger create) {
    Entry relation = ddl.schema().relation(create.table());
    if (relation.id() == 0 || !ddl.statement().rights().allows(relation, Privilege.TRIGGER)) {
      relation = new Targets(ddl).relation(create.table());
    }
    if (relation.definition() instanceof Table table) {
      ddl.editor().lock(table);
    }
    create(create, relation);
  }

  private void create(RoutineCommand.CreateTrigger create, Entry relation) {
    check(create, relation);
    Trigger old = create.orReplace() ? find(relation, create.name()) : null;
    if (old == null || old.constraint() != null) {
      requireFree(relation, create.name());
    }
    Deferral deferral =
        create.deferred()
            ? Deferral.DEFERRED
            : create.deferrable() ? Deferral.IMMEDIATE : Deferral.NOT_DEFERRABLE;
    Trigger trigger =
        new Trigger(
            old != null ? old.id() : ddl.editor().newId(),
            create.name().text(),
            relation.id(),
            create.timing(),
            create.events(),
            slots(relation, create.columns()),
            create.forEachRow(),
            create.when() == null
                ? null
                : DdlContext.at(
                    create.when().position() - "SELECT ".length(),
                    () -> condition(create, relation)),
            function(create.function()),
            create.arguments(),
            create.oldTable(),
            create.newTable(),
            create.constraint() ? deferral : null,
            create.from() == null ? 0 : ddl.schema().relation(create.from()).id(),
            Firing.ORIGIN);
    ddl.put(
        old != null
            ? ddl.schema().entry(old.id()).with(trigger)
            : new Entry(trigger, relation.namespace())
                .with(Grants.NONE.withOwner(relation.grants().owner())));
  }

  private static void check(RoutineCommand.CreateTrigger create, Entry relation) {
    boolean instead = create.timing() == Timing.INSTEAD_OF;
    boolean transition = create.oldTable() != null || create.newTable() != null;
    Set<Event> events = create.events();
    boolean allowed =
        relation.kind() == EntryKind.TABLE
            ? !instead
            : relation.kind() == EntryKind.VIEW
                && (instead || !create.forEachRow())
                && !events.contains(Event.TRUNCATE)
                && !transition;
    reject(
        !allowed,
        SqlState.WRONG_OBJECT_TYPE,
        "a " + relation.kind().noun() + " cannot have this kind of trigger");
    SqlState unsupported = SqlState.FEATURE_NOT_SUPPORTED;
    reject(
        create.orReplace() && create.constraint(),
        unsupported,
        "a constraint trigger cannot be replaced");
    reject(
        create.forEachRow() && events.contains(Event.TRUNCATE),
        unsupported,
        "a TRUNCATE trigger must be FOR EACH STATEMENT");
    reject(
        instead && (!create.forEachRow() || create.when() != null || !create.columns().isEmpty()),
        unsupported,
        "an INSTEAD OF trigger must be FOR EACH ROW, without WHEN or a list of columns");
    SqlState invalid = SqlState.INVALID_OBJECT_DEFINITION;
    reject(
        transition && create.timing() != Timing.AFTER,
        invalid,
        "only an AFTER trigger can have transition tables");
    reject(
        transition
            && (events.size() > 1
                || events.contains(Event.TRUNCATE)
                || !create.columns().isEmpty()),
        unsupported,
        "a trigger with transition tables needs one of INSERT, UPDATE and DELETE, without a list of"
            + " columns");
    reject(
        (create.oldTable() != null && events.contains(Event.INSERT))
            || (create.newTable() != null && events.contains(Event.DELETE)),
        invalid,
        "INSERT has no OLD TABLE, and DELETE has no NEW TABLE");
  }

  private static void reject(boolean wrong, SqlState state, String message) {
    if (wrong) {
      throw new SqlException(state, message);
    }
  }

  private static List<Integer> slots(Entry relation, List<Name> names) {
    List<Integer> slots = new ArrayList<>();
    for (Name name : names) {
      int slot =
          relation.definition().columns().stream()
              .filter(column -> column.name().equals(name.text()))
              .findAny()
              .orElseThrow(
                  () ->
                      DdlContext.error(SqlState.UNDEFINED_COLUMN, "column", name, "does not exist"))
              .slot();
      reject(
          slots.contains(slot),
          SqlState.DUPLICATE_COLUMN,
          "column " + Names.quote(name.text()) + " is listed twice");
      slots.add(slot);
    }
    return slots;
  }

  private Routine.Callee function(Name name) {
    boolean system = name.schema() == null || name.schema().equals(Namespace.PG_CATALOG.name());
    if (system && Trigger.BUILT_IN.contains(name.text())) {
      return new Routine.Callee(0, name.text());
    }
    Entry entry =
        new RoutineLookup(ddl.schema())
            .find(new RoutineCommand.Signature(RoutineCommand.Kind.FUNCTION, name, List.of()));
    reject(
        !((Routine) entry.definition()).result().equals(PseudoType.TRIGGER),
        SqlState.INVALID_OBJECT_DEFINITION,
        "function " + name.qualified() + " must return type trigger");
    ddl.statement().routines().authorize(ddl.statement(), entry.id());
    return new Routine.Callee(entry.id(), "");
  }

  private Trigger.Condition condition(RoutineCommand.CreateTrigger create, Entry relation) {
    Set<String> fields = new HashSet<>();
    SqlType row = UserTypes.of(relation.definition());
    Variables rows =
        name -> {
          int slot = List.of("old", "new").indexOf(name.getFirst());
          reject(
              slot >= 0
                  && (!create.forEachRow()
                      || create.events().contains(slot == 0 ? Event.INSERT : Event.DELETE)),
              SqlState.INVALID_OBJECT_DEFINITION,
              "the condition of this trigger cannot read "
                  + name.getFirst().toUpperCase(Locale.ROOT));
          fields.addAll(name.subList(1, name.size()));
          return slot < 0 ? null : new Variables.Found(slot, row, 1);
        };
    String sql = "SELECT " + requireNonNull(create.when()).text();
    Expr expr =
        ((Query.Select) ((Query) Parser.parse(sql).statement()).body()).items().getFirst().expr();
    SqlType type =
        Binder.forExpressions(ddl.schema(), ddl.functions())
            .seeing(rows)
            .bind(expr, List.of())
            .type();
    reject(
        SqlType.common(type, SqlType.BOOLEAN) == null,
        SqlState.DATATYPE_MISMATCH,
        "WHEN must be of type boolean, not " + type);
    return new Trigger.Condition(
        new Binder(ddl.schema(), ddl.functions(), List.of()).seeing(rows).resolveStatement(sql),
        relation.definition().columns().stream()
            .filter(column -> fields.contains(column.name()))
            .map(Column::slot)
            .toList());
  }
}
