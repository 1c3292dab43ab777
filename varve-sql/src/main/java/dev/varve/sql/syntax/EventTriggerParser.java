package dev.varve.sql.syntax;

import dev.varve.sql.type.TextCase;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the statements about event triggers.
record EventTriggerParser(Tokens in) {
  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Ddl statement() {
    String verb = in.peek().text();
    boolean comment = in.at("comment") && in.peek(2).is("event") && in.accept("comment", "on");
    if (!comment && !(in.peek(1).is("event") && in.acceptAny("create", "alter", "drop"))) {
      return null;
    }
    in.expect("event", "trigger");
    boolean ifExists = verb.equals("drop") && in.accept("if", "exists");
    Name name = in.name();
    EventTriggerCommand command =
        switch (verb) {
          case "create" -> create();
          case "alter" -> alter();
          case "drop" -> {
            List<Name> names = new ArrayList<>(List.of(name));
            while (in.accept(",")) {
              names.add(in.name());
            }
            in.acceptAny("restrict", "cascade");
            yield new EventTriggerCommand.Drop(names, ifExists);
          }
          default -> new EventTriggerCommand.Comment(RoutineParser.comment(in));
        };
    return AccessParser.of(
        TextCase.upper(verb) + (comment ? "" : " EVENT TRIGGER"),
        name,
        new AccessCommand.OfEventTrigger(name, command));
  }

  private EventTriggerCommand create() {
    in.expect("on");
    if (!in.accept("sql_drop")) {
      throw in.unsupported("an event other than sql_drop");
    }
    List<String> tags = List.of();
    if (in.accept("when")) {
      in.expect("tag", "in");
      tags = in.parenthesized(() -> TextCase.upper(in.optionValue()));
    }
    in.expect("execute", in.peek(1).is("procedure") ? "procedure" : "function");
    Name function = in.tableName();
    in.expect("(", ")");
    return new EventTriggerCommand.Create(tags, function);
  }

  private EventTriggerCommand alter() {
    if (in.accept("rename", "to")) {
      return new EventTriggerCommand.Rename(in.name());
    }
    if (in.accept("owner", "to")) {
      return new EventTriggerCommand.SetOwner(new AccessParser(in).roleName());
    }
    if (in.accept("disable")) {
      return new EventTriggerCommand.Enable(RoutineCommand.Firing.DISABLED);
    }
    in.expect("enable");
    return new EventTriggerCommand.Enable(
        in.accept("always")
            ? RoutineCommand.Firing.ALWAYS
            : in.accept("replica") ? RoutineCommand.Firing.REPLICA : RoutineCommand.Firing.ORIGIN);
  }
}
