package dev.varve.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement about an event trigger.
public sealed interface EventTriggerCommand {
  /// `CREATE EVENT TRIGGER ... ON sql_drop`.
  record Create(List<String> tags, Name function) implements EventTriggerCommand {}

  /// `ALTER ... ENABLE` or `DISABLE`.
  record Enable(RoutineCommand.Firing enabling) implements EventTriggerCommand {}

  /// `ALTER ... RENAME TO`.
  record Rename(Name to) implements EventTriggerCommand {}

  /// `ALTER ... OWNER TO`.
  record SetOwner(Name owner) implements EventTriggerCommand {}

  /// `COMMENT ON`.
  record Comment(@Nullable String text) implements EventTriggerCommand {}

  /// `DROP`.
  record Drop(List<Name> names, boolean ifExists) implements EventTriggerCommand {}
}
