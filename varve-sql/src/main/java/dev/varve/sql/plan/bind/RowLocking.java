package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.CommonTable;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Use;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.syntax.Locking;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Binds the locking clauses of one statement. A clause covers the tables in its query's `FROM`,
/// also within views and subqueries there, but not those of `WITH` queries or of expressions.
final class RowLocking {
  /// The tables and views whose rows are locked, which needs the privilege to update them.
  final Set<Use> locked = new LinkedHashSet<>();

  private final IdentityHashMap<Rel, String> aliases = new IdentityHashMap<>(4);
  private final IdentityHashMap<Rel, List<Use>> uses = new IdentityHashMap<>(4);

  /// The aliases that name a join.
  final Set<String> joins = new HashSet<>();

  /// The plans of the functions and `WITH` queries in `FROM`, which a clause may not name.
  final Set<Rel> unnameable = Collections.newSetFromMap(new IdentityHashMap<>(0));

  private final RowPolicies policies;
  private final Binder binder;
  private boolean used;

  RowLocking(RowPolicies policies, Binder binder) {
    this.binder = binder;
    this.policies = policies;
  }

  /// Returns whether any query of the statement locks rows.
  boolean isUsed() {
    return used;
  }

  /// Notes the plan of an entry of `FROM`.
  void entry(String alias, Rel plan) {
    aliases.put(plan, alias);
  }

  /// Notes that a plan stands for a table or a view.
  void named(Use use, Rel plan) {
    uses.computeIfAbsent(plan, _ -> new ArrayList<>(1)).add(use);
  }

  /// Adds a query's locks to its rows.
  ///
  /// @param unlimited the plan of the rows before the query's limit
  /// @param nested whether the query is part of another statement
  Relation apply(Query query, Rel unlimited, Relation rows, boolean nested) {
    if (query.locking().isEmpty()) {
      return rows;
    }
    used = true;
    List<Rel.LockTarget> targets = targets(unlimited, query.locking());
    boolean skips = targets.stream().anyMatch(each -> each.policy() == Locking.Policy.SKIP_LOCKED);
    if (skips && query.withTies()) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "SKIP LOCKED cannot be combined with WITH TIES")
          .at(query.locking().getFirst().position());
    }

    if (rows.plan() == unlimited || query.withTies()) {
      return rows.withPlan(new Rel.Lock(rows.plan(), targets));
    }
    // A row that no longer qualifies once it is locked does not count toward the limit.
    Rel.Limit limit = (Rel.Limit) rows.plan();
    Rel plan = new Rel.Limit(new Rel.Lock(unlimited, targets), limit.count(), limit.offset());
    if (!nested || (!skips && query.offset() == null)) {
      return rows.withPlan(plan);
    }
    // A second run could skip other rows and so exceed the limit. Stored rows allow only one.
    return rows.withPlan(new CommonTable("locked rows", plan, rows.columns(), true).reference());
  }

  private List<Rel.LockTarget> targets(Rel plan, List<Locking> clauses) {
    Map<Rel.Scan, Rel.LockTarget> targets = new LinkedHashMap<>();
    for (Locking clause : clauses) {
      Set<String> wanted = clause.tables().stream().map(Name::text).collect(Collectors.toSet());
      Set<String> seen = new HashSet<>();
      List<Rel.Scan> scans = new ArrayList<>();
      try {
        findEntries(plan, wanted, seen, scans);
      } catch (SqlException e) {
        throw e.at(clause.position());
      }
      for (Name name : clause.tables()) {
        if (!seen.contains(name.text())) {
          throw new SqlException(
                  SqlState.UNDEFINED_TABLE,
                  Names.quote(name.text()) + " in the locking clause is not in the FROM clause")
              .at(name.position());
        }
      }
      for (Rel.Scan scan : scans) {
        targets.merge(
            scan,
            new Rel.LockTarget(scan, clause.strength(), clause.policy()),
            (a, b) ->
                new Rel.LockTarget(
                    scan,
                    Collections.max(List.of(a.strength(), b.strength())),
                    Collections.max(List.of(a.policy(), b.policy()))));
      }
    }
    if (binder.strict.isOn()) {
      checkStrictly(plan, targets.keySet(), false);
    }
    targets.keySet().forEach(policies::lock);
    return List.copyOf(targets.values());
  }

  private void checkStrictly(Rel rel, Set<Rel.Scan> targets, boolean nullable) {
    if (rel instanceof Rel.Scan scan && targets.contains(scan) && !scan.table().isVirtual()) {
      if (nullable) {
        binder.strict.reject(
            SqlState.FEATURE_NOT_SUPPORTED,
            "FOR UPDATE cannot be applied to the nullable side of an outer join");
      }
      if (binder.schema().entry(scan.table().id()).source() != null) {
        binder.strict.reject(
            SqlState.WRONG_OBJECT_TYPE,
            "cannot lock rows in materialized view " + Names.quote(scan.table().name()));
      }
    }
    for (Rel input : Rels.inputs(rel)) {
      checkStrictly(
          input,
          targets,
          nullable
              || (rel instanceof Rel.Join join
                  && (join.type() == JoinType.FULL
                      || (join.type() == JoinType.LEFT && input == join.right()))));
    }
  }

  private void findEntries(Rel rel, Set<String> wanted, Set<String> seen, List<Rel.Scan> scans) {
    String alias = aliases.get(rel);
    if (alias == null) {
      requireLockable(rel);
      Rels.inputs(rel).forEach(input -> findEntries(input, wanted, seen, scans));
      return;
    }
    seen.add(alias);
    if (wanted.contains(alias) && !(rel instanceof Rel.Scan) && joins.contains(alias)) {
      binder.strict.reject(
          SqlState.FEATURE_NOT_SUPPORTED, "FOR UPDATE cannot be applied to a join");
    }
    if (wanted.isEmpty() || wanted.contains(alias)) {
      Rels.visit(
          rel,
          part -> {
            requireLockable(part);
            locked.addAll(uses.getOrDefault(part, List.of()));
            if (part instanceof Rel.Scan scan) {
              scans.add(scan);
            }
          });
    }
    if (wanted.contains(alias) && unnameable.contains(rel)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, Names.quote(alias) + " has no table rows to lock");
    }
  }

  private static void requireLockable(Rel rel) {
    if (rel instanceof Rel.Aggregate || rel instanceof Rel.Union || rel instanceof Rel.Window) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "FOR UPDATE cannot be combined with grouping, DISTINCT, windows or set operations");
    }
  }
}
