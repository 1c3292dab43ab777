package dev.varve.sql.exec.operator;

import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds the outer joins that cannot change a result, as views with optional lookups often have.
@NullMarked
public final class UnreadJoins {
  private UnreadJoins() {}

  /// Returns the input of a join that alone yields the same needed columns, or null.
  public static @Nullable Rel replacement(Rel rel, Set<Var> needed) {
    Rel kept =
        switch (rel) {
          case Rel.LoopJoin r
              when r.type() == JoinType.LEFT && isUnread(r.right(), List.of(), needed) ->
              r.left();
          case Rel.HashJoin r
              when r.type() == JoinType.LEFT && isUnread(r.right(), r.rightKeys(), needed) ->
              r.left();
          case Rel.HashJoin r
              when r.type() == JoinType.RIGHT && isUnread(r.left(), r.leftKeys(), needed) ->
              r.right();
          default -> null;
        };
    return kept != null && Effect.of(rel) == Effect.NONE ? kept : null;
  }

  private static boolean isUnread(Rel optional, List<Scalar> keys, Set<Var> needed) {
    return isUnique(optional, keys) && Collections.disjoint(Rels.columns(optional), needed);
  }

  private static boolean isUnique(Rel rel, List<Scalar> keys) {
    return switch (rel) {
      case Rel.Filter r -> isUnique(r.input(), keys);
      case Rel.Compute r -> isUnique(r.input(), keys);
      case Rel.Scan r ->
          r.access() instanceof Access.Lookup
              || r.table().accessPaths().stream()
                  .anyMatch(index ->
                      index.isKey()
                          && index.columns().stream()
                              .map(r.columns()::get)
                              .allMatch(keys::contains));
      default -> false;
    };
  }
}
