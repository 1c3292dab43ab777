package dev.varve.sql.syntax;

import dev.varve.sql.syntax.RoutineCommand.Event;
import dev.varve.sql.syntax.RoutineCommand.Firing;
import dev.varve.sql.syntax.RoutineCommand.Timing;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the statements about triggers.
record TriggerParser(Tokens in, QueryParser queries) {
  /// Parses what follows a statement's first words, from `[CONSTRAINT] TRIGGER` on.
  RoutineCommand command(String verb, boolean orReplace) {
    boolean constraint = in.accept("constraint");
    in.expect("trigger");
    if (verb.equals("create")) {
      return create(orReplace, constraint);
    }
    boolean ifExists = verb.equals("drop") && in.accept("if", "exists");
    Name name = in.name();
    in.expect("on");
    Name table = in.tableName();
    if (verb.equals("comment")) {
      return new RoutineCommand.CommentOnTrigger(name, table, RoutineParser.comment(in));
    }
    if (verb.equals("alter")) {
      in.expect("rename", "to");
      return new RoutineCommand.RenameTrigger(name, table, in.name());
    }
    in.acceptAny("restrict", "cascade"); // Nothing depends on a trigger.
    return new RoutineCommand.DropTrigger(name, table, ifExists);
  }

  /// Parses `ENABLE` or `DISABLE TRIGGER` in `ALTER TABLE`, or returns null if neither is next.
  static Ddl.@Nullable Change change(Tokens in) {
    if ((!in.at("enable") && !in.at("disable"))
        || !(in.peek(1).is("trigger") || in.peek(2).is("trigger"))) {
      return null;
    }
    Firing firing =
        in.next().is("disable")
            ? Firing.DISABLED
            : in.accept("replica")
                ? Firing.REPLICA
                : in.accept("always") ? Firing.ALWAYS : Firing.ORIGIN;
    in.expect("trigger");
    boolean all = in.accept("all");
    return new Ddl.SwitchTriggers(all || in.accept("user") ? null : in.name(), all, firing);
  }

  private RoutineCommand create(boolean orReplace, boolean constraint) {
    Name name = in.name();
    Timing timing =
        !constraint && in.accept("before")
            ? Timing.BEFORE
            : !constraint && in.accept("instead", "of") ? Timing.INSTEAD_OF : Timing.AFTER;
    if (timing == Timing.AFTER) {
      in.expect("after");
    }
    Set<Event> events = EnumSet.noneOf(Event.class);
    List<Name> columns = new ArrayList<>();
    do {
      event(events, columns);
    } while (in.accept("or"));
    in.expect("on");
    Name table = in.tableName();
    Name from = constraint && in.accept("from") ? in.tableName() : null;
    Set<String> deferral = constraint ? deferral() : Set.of();
    Map<String, String> tables =
        !constraint && in.accept("referencing") ? transitionTables() : Map.of();
    boolean row = false;
    if (constraint || in.at("for")) {
      in.expect("for");
      in.accept("each");
      row = constraint || !in.accept("statement");
    }
    if (row) {
      in.expect("row");
    }
    Ddl.Source when = null;
    if (in.accept("when", "(")) {
      when = in.source(queries.exprs::expression);
      in.expect(")");
    }
    in.expect("execute");
    if (!in.accept("procedure")) {
      in.expect("function");
    }
    Name function = RoutineParser.name(in);
    in.expect("(");
    List<String> arguments = in.at(")") ? List.of() : in.list(in::optionValue);
    in.expect(")");
    return new RoutineCommand.CreateTrigger(
        orReplace,
        constraint,
        name,
        timing,
        events,
        columns,
        table,
        from,
        deferral.contains("deferrable") || deferral.contains("deferred"),
        deferral.contains("deferred"),
        tables.get("old"),
        tables.get("new"),
        row,
        when,
        function,
        arguments);
  }

  private void event(Set<Event> events, List<Name> columns) {
    if (!in.at("insert") && !in.at("update") && !in.at("delete") && !in.at("truncate")) {
      throw in.expected("INSERT, UPDATE, DELETE or TRUNCATE");
    }
    Event event = Event.valueOf(in.peek().text().toUpperCase(Locale.ROOT));
    if (!events.add(event)) {
      throw in.error(SqlState.SYNTAX_ERROR, "the event " + event + " is listed twice");
    }
    in.next();
    if (event == Event.UPDATE && in.accept("of")) {
      columns.addAll(in.list(in::name));
    }
  }

  private Set<String> deferral() {
    Set<String> words = new HashSet<>();
    while (in.at("deferrable") || in.at("not") || in.at("initially")) {
      if (in.accept("initially") && !in.at("deferred") && !in.at("immediate")) {
        throw in.expected("DEFERRED or IMMEDIATE");
      }
      words.add(in.accept("not", "deferrable") ? "never" : in.next().text());
    }
    if (words.contains("not")
        || (words.contains("never")
            && (words.contains("deferrable") || words.contains("deferred")))) {
      throw in.error(SqlState.SYNTAX_ERROR, "conflicting properties of the constraint");
    }
    return words;
  }

  private Map<String, String> transitionTables() {
    Map<String, String> tables = new HashMap<>();
    do {
      if (!in.at("old") && !in.at("new")) {
        throw in.expected("OLD TABLE or NEW TABLE");
      }
      String side = in.next().text();
      if (in.at("row")) {
        throw in.unsupported("a name for a row in REFERENCING");
      }
      in.expect("table");
      in.accept("as");
      String name = in.name().text();
      if (tables.containsValue(name) || tables.put(side, name) != null) {
        throw in.error(
            SqlState.INVALID_OBJECT_DEFINITION,
            "OLD TABLE and NEW TABLE need one name each, and different ones");
      }
    } while (in.at("old") || in.at("new"));
    return tables;
  }
}
