package dev.varve.sql.catalog;

import dev.varve.sql.syntax.RoutineCommand;
import java.util.List;

/// A function that runs after a statement has dropped objects.
///
/// @param tags the commands for which it runs; empty for all
public record EventTrigger(
    int id,
    String name,
    int database,
    int function,
    List<String> tags,
    RoutineCommand.Firing enabling)
    implements DatabaseObject {
  /// The only event.
  public static final String EVENT = "sql_drop";

  @Override
  public EntryKind kind() {
    return EntryKind.EVENT_TRIGGER;
  }

  @Override
  public EventTrigger withName(String value) {
    return new EventTrigger(id, value, database, function, tags, enabling);
  }

  /// Returns a copy that fires under other replication roles.
  public EventTrigger with(RoutineCommand.Firing value) {
    return new EventTrigger(id, name, database, function, tags, value);
  }

  /// The function belongs to the database.
  @Override
  public List<Dependency> dependencies() {
    return List.of(Dependency.on(function));
  }

  void write(TaggedRecord.Writer out) {
    out.id(1, id)
        .text(2, name)
        .database(3, database)
        .id(4, function)
        .texts(5, tags)
        .choice(6, enabling, RoutineCommand.Firing.ORIGIN);
  }

  static EventTrigger read(TaggedRecord.Reader in) {
    return new EventTrigger(
        in.integer(1),
        in.text(2),
        DatabaseSettings.readId(in, 3),
        in.integer(4),
        in.texts(5),
        in.choice(6, RoutineCommand.Firing.ORIGIN));
  }
}
