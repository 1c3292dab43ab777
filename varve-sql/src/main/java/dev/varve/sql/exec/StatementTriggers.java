package dev.varve.sql.exec;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.storage.write.Triggers;
import dev.varve.sql.storage.write.WriteTarget;
import dev.varve.sql.syntax.RoutineCommand.Event;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Starts a change: locks its table, and fires the triggers `BEFORE` the statement.
final class StatementTriggers {
  private static final List<Event> ORDER = List.of(Event.INSERT, Event.UPDATE, Event.DELETE);

  private final Environment environment;
  private final Set<Event> events = EnumSet.noneOf(Event.class);
  private Rel.@Nullable Scan target;
  private @Nullable WriteTarget resolved;
  private List<Integer> assigned = List.of();
  private final Command.@Nullable Instead instead;

  StatementTriggers(Environment environment, Command.@Nullable Change change) {
    this.environment = environment;
    instead = change instanceof Command.Instead c ? c : null;
    add(change);
    if (target != null) {
      assigned = target.columns().stream().filter(Var::isAssigned).map(Var::ordinal).toList();
    }
  }

  /// Returns whether the target of a change has any triggers.
  static boolean mayFire(Command.@Nullable Change change, Catalog catalog) {
    Rel.Scan changed =
        switch (change) {
          case Command.Insert c -> c.target();
          case Command.Update c -> c.target();
          case Command.Delete c -> c.target();
          case Command.Merge c -> c.target();
          case null, default -> null;
        };
    return changed == null
        ? change instanceof Command.Instead
        : Stream.concat(
                catalog.partitions().tree(changed.table()).stream(),
                catalog.partitions().descendants(changed.table()).stream())
            .anyMatch(each -> !catalog.triggers(each.id()).isEmpty());
  }

  private void add(Command.@Nullable Change change) {
    switch (change) {
      case Command.Insert c -> {
        add(c.target(), Event.INSERT);
        if (c.upsert() != null && !c.upsert().row().isEmpty()) {
          events.add(Event.UPDATE);
        }
      }
      case Command.Update c -> add(c.target(), Event.UPDATE);
      case Command.Delete c -> add(c.target(), Event.DELETE);
      case Command.Merge c -> {
        target = c.target();
        c.clauses().forEach(clause -> add(clause.change()));
      }
      case null, default -> {}
    }
  }

  private void add(Rel.Scan changed, Event event) {
    target = changed;
    events.add(event);
  }

  /// This fails in a read-only transaction, even if no row matches.
  @SuppressWarnings("ReferenceEquality") // An unchanged catalog keeps its instance.
  void begin() {
    if (instead != null) {
      Optional.ofNullable(Triggers.of(environment.statement(), instead.view().id()))
          .ifPresent(all -> all.begin(instead.event(), instead.assigned()));
    }
    if (target == null) {
      return;
    }
    Schema schema = environment.statement().schema();
    if (resolved == null || resolved.catalog() != schema.catalog()) {
      resolved = WriteTarget.of(schema, target.table());
    }
    TableWriter writer = TableWriter.of(environment.statement(), resolved);
    events.forEach(writer::requireIdentity);
    if (target.table().head() != null) {
      writer.includeDescendants(assigned);
      if (environment.statement().isStrict()) {
        for (Table child : environment.statement().schema().descendants(target.table())) {
          events.forEach(TableWriter.of(environment.statement(), child.alone())::requireIdentity);
        }
      }
    }
    Triggers triggers = writer.triggers();
    if (triggers != null) {
      ORDER.stream().filter(events::contains).forEach(event -> triggers.begin(event, assigned));
    }
  }
}
