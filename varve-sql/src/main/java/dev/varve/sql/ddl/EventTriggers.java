package dev.varve.sql.ddl;

import dev.varve.sql.catalog.DatabaseObject;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.EventTrigger;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.function.DropEvent;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.EventTriggerCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.ReplicationCommand;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlState;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;

/// Defines and fires event triggers.
record EventTriggers(DdlContext ddl) {
  void execute(Name name, EventTriggerCommand command) {
    DatabaseObjects objects = new DatabaseObjects(ddl, EntryKind.EVENT_TRIGGER);
    switch (command) {
      case EventTriggerCommand.Create create -> {
        Privileges.requireAdministrator(ddl.statement(), "create an event trigger");
        objects.add(
            new EventTrigger(
                ddl.editor().newId(),
                objects.newName(name),
                objects.database(),
                function(create.function()),
                create.tags(),
                RoutineCommand.Firing.ORIGIN));
      }
      case EventTriggerCommand.Enable enable ->
          objects.replace(
              ((EventTrigger) objects.owned(name).definition()).with(enable.enabling()));
      case EventTriggerCommand.Rename(Name to) ->
          objects.replace(
              ((EventTrigger) objects.owned(name).definition()).withName(objects.newName(to)));
      case EventTriggerCommand.SetOwner(Name owner) ->
          objects.setOwner(objects.owned(name), owner, true);
      case EventTriggerCommand.Comment comment ->
          ddl.put(objects.owned(name).withComment(Entry.SELF, comment.text()));
      case EventTriggerCommand.Drop drop ->
          new Drops(ddl, false)
              .drop(objects.targets(new ReplicationCommand.Drop(drop.names(), drop.ifExists())));
    }
  }

  private int function(Name name) {
    Entry entry =
        new RoutineLookup(ddl.schema())
            .find(new RoutineCommand.Signature(RoutineCommand.Kind.FUNCTION, name, List.of()));
    if (!((Routine) entry.definition()).result().equals(PseudoType.EVENT_TRIGGER)) {
      throw DdlContext.error(
          SqlState.INVALID_OBJECT_DEFINITION, "function", name, "must return type event_trigger");
    }
    return entry.id();
  }

  /// Runs a statement, and then the triggers if it has dropped anything.
  long around(Ddl statement, LongSupplier body) {
    String tag =
        switch (statement) {
          case Ddl.Drop drop -> "DROP " + drop.kind().sql();
          case Ddl.Alter alter -> "ALTER " + alter.kind().sql();
          case Ddl.OfCatalog catalog -> catalog.command().tag();
          default -> "";
        };
    if (!(tag.startsWith("DROP") || tag.startsWith("ALTER")) || due(tag).isEmpty()) {
      return body.getAsLong();
    }
    DroppedObjects dropped = new DroppedObjects(ddl.schema());
    long rows = dropped.watch(body);
    DropEvent event = new DropEvent(tag, dropped.list(ddl.schema().catalog()));
    if (!event.objects().isEmpty()) {
      event.during(
          () ->
              due(tag)
                  .forEach(trigger -> ddl.statement().routines().fire(ddl.statement(), trigger)));
    }
    return rows;
  }

  List<EventTrigger> due(String tag) {
    boolean replica =
        ddl.statement().settings().get(SettingTable.REPLICATION_ROLE)
            == SettingTable.ReplicationRole.REPLICA;
    RoutineCommand.Firing wanted =
        replica ? RoutineCommand.Firing.REPLICA : RoutineCommand.Firing.ORIGIN;
    return DatabaseObject.all(ddl.schema().catalog(), EventTrigger.class).stream()
        .filter(each -> each.database() == ddl.schema().path().database())
        .filter(
            each -> each.enabling() == wanted || each.enabling() == RoutineCommand.Firing.ALWAYS)
        .filter(each -> each.tags().isEmpty() || each.tags().contains(tag))
        .sorted(Comparator.comparing(EventTrigger::name))
        .toList();
  }
}
