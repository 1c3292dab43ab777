package dev.varve.sql.plan.distribute;

import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Route;
import java.util.List;

/// A part of a plan, and where it can run.
sealed interface Placed {
  Rel plan();

  /// It reads only constants and reference tables, so any shard gives the same rows.
  record Anywhere(Rel plan) implements Placed {}

  /// It runs on the coordinator.
  ///
  /// @param wide whether its rows are those of all shards, without a grouping or a limit
  record Central(Rel plan, boolean wide) implements Placed {}

  /// Each shard can run it on its own rows.
  ///
  /// @param inputs the rows that it needs from the coordinator
  record Sharded(Rel plan, Route route, List<Rel.Input> inputs) implements Placed {
    Sharded with(Rel other) {
      return new Sharded(other, route, inputs);
    }
  }

  /// Returns whether the coordinator would receive rows in proportion to a whole distributed table.
  default boolean isWide() {
    return switch (this) {
      case Anywhere _ -> false;
      case Central central -> central.wide;
      case Sharded sharded ->
          !sharded.route.isPinned()
              && sharded.route.bounds().stream()
                  .noneMatch(b -> b.kind() == Route.Kind.VALUES || b.kind() == Route.Kind.ELEMENTS);
    };
  }
}
