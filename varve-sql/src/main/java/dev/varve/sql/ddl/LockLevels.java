package dev.varve.sql.ddl;

import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.txn.LockMode;
import java.util.Comparator;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// The mode in which a statement locks the tables that it changes.
@NullMarked
final class LockLevels {
  private LockLevels() {}

  static LockMode of(Ddl statement) {
    return switch (statement) {
      case Ddl.CreateIndex _ -> LockMode.SHARE;
      case Ddl.CreateTable _ -> LockMode.SHARE_ROW_EXCLUSIVE;
      case Ddl.OfCatalog(CatalogCommand.OfRoutine(_, _, RoutineCommand.CreateTrigger _)) ->
          LockMode.SHARE_ROW_EXCLUSIVE;
      case Ddl.Alter alter ->
          alter.changes().stream()
              .map(change -> of(change, alter.kind() == Ddl.ObjectKind.INDEX))
              .max(Comparator.naturalOrder())
              .orElse(LockMode.ACCESS_EXCLUSIVE);
      default -> LockMode.ACCESS_EXCLUSIVE;
    };
  }

  private static LockMode of(Ddl.Change change, boolean ofIndex) {
    return switch (change) {
      case Ddl.ValidateConstraint _,
          Ddl.Hint _,
          Ddl.IndexStatistics _,
          Ddl.Attach _,
          Ddl.Detach _ ->
          LockMode.SHARE_UPDATE_EXCLUSIVE;
      case Ddl.RenameTo _ when ofIndex -> LockMode.SHARE_UPDATE_EXCLUSIVE;
      case Ddl.SetOptions set when TableOptions.withoutHints(set.options()).isEmpty() ->
          LockMode.SHARE_UPDATE_EXCLUSIVE;
      case Ddl.AddConstraint(Ddl.ForeignKey _), Ddl.SwitchTriggers _ ->
          LockMode.SHARE_ROW_EXCLUSIVE;
      default -> LockMode.ACCESS_EXCLUSIVE;
    };
  }

  /// Returns whether writers may continue while a statement copies its table.
  static boolean mayCopyOnline(Ddl.Alter alter) {
    return alter.changes().stream()
        .allMatch(
            change ->
                switch (change) {
                  case Ddl.SetType _,
                      Ddl.SetDefault _,
                      Ddl.SetNotNull _,
                      Ddl.AddConstraint(Ddl.Key _),
                      Ddl.AddConstraint(Ddl.KeyFromIndex _) ->
                      true;
                  default -> false;
                });
  }

  /// Returns whether a statement sets nothing but the option `contiguous`.
  static boolean onlyChangesBands(Ddl.Alter alter) {
    return alter.changes().size() == 1
        && alter.changes().getFirst() instanceof Ddl.SetOptions set
        && set.options().keySet().equals(Set.of(Distributing.CONTIGUOUS));
  }
}
