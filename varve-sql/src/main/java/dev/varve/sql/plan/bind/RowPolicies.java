package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.PolicyUses;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Use;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.PolicyCommand;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies row-level security to the tables of one statement.
///
/// A restricted table becomes a barrier over a filter over its scan. Which policies the filter
/// needs is known only once the enclosing query or change is bound, so its conditions are added in
/// place.
final class RowPolicies {
  /// A use of a table whose rows are restricted.
  private record Restricted(
      Rel.Scan scan,
      Entry table,
      int through,
      List<Policy> policies,
      List<Scalar> conditions,
      Rel plan) {}

  /// A condition of a policy that is being bound.
  private record Open(int policy, boolean check, int through) {}

  /// A condition of one restrictive policy, or without a name that of all permissive ones.
  private record Term(@Nullable String policy, Scalar condition) {}

  final PolicyUses uses;
  private final Binder binder;
  private final List<Restricted> restricted = new ArrayList<>(0);
  private final List<Open> open = new ArrayList<>(0);

  /// Null if the plan is not going to run.
  @Nullable StatementContext context;

  RowPolicies(Binder binder, @Nullable String reader) {
    this.binder = binder;
    uses = new PolicyUses(reader);
  }

  private @Nullable List<Policy> policies(int table, int through) {
    return context == null || table == 0 ? null : uses.decide(context, new Use(table, through));
  }

  /// Restricts a scan to the rows that may be selected.
  Relation read(Relation rows) {
    Relation result = target(rows);
    Restricted use = find(rows.plan());
    if (use != null) {
      filter(use, PolicyCommand.Action.SELECT);
    }
    return result;
  }

  /// Prepares the scan of a table that is changed. [#complete] must follow.
  Relation target(Relation rows) {
    Rel.Scan scan = (Rel.Scan) rows.plan();
    List<Policy> policies =
        scan.table().isVirtual() ? null : policies(scan.table().id(), binder.view);
    if (policies == null) {
      return rows;
    }
    policies.forEach(this::requireSameObjects);
    List<Scalar> conditions = new ArrayList<>();
    Rel plan =
        new Rel.Barrier(new Rel.Filter(scan, conditions), scan.table().name(), true, List.of());
    restricted.add(
        new Restricted(
            scan,
            binder.schema().entry(scan.table().id()),
            binder.view,
            policies,
            conditions,
            plan));
    return rows.withPlan(plan);
  }

  /// A policy that is newer than the transaction's snapshot may name what the snapshot lacks.
  private void requireSameObjects(Policy policy) {
    Catalog seen = binder.schema().catalog();
    if (seen.policies(policy.table()).contains(policy)) {
      return;
    }
    Catalog latest = requireNonNull(context).latestSchema().catalog();
    for (Dependency dependency : policy.dependencies()) {
      Entry then = seen.find(dependency.on());
      Entry now = latest.find(dependency.on());
      if (then == null || now == null || !then.definition().equals(now.definition())) {
        throw new SqlException(
            SqlState.SERIALIZATION_FAILURE,
            "policy "
                + Names.quote(policy.name())
                + " uses an object that changed after this transaction's snapshot; roll back and"
                + " retry the transaction");
      }
    }
  }

  private @Nullable Restricted find(Rel plan) {
    for (Restricted each : restricted) {
      if (each.plan == plan || each.scan == plan) {
        return each;
      }
    }
    return null;
  }

  /// Returns the scan if a plan is only that, with or without policies. Otherwise returns null.
  Rel.@Nullable Scan scanOf(Rel plan) {
    Restricted use = find(plan);
    return use != null ? use.scan : plan instanceof Rel.Scan scan ? scan : null;
  }

  /// Restricts a scan whose rows are locked to those that may be updated.
  void lock(Rel.Scan scan) {
    Restricted use = find(scan);
    if (use != null) {
      filter(use, PolicyCommand.Action.UPDATE);
    }
  }

  /// Restricts the rows that a change finds, and returns the checks of those that it writes.
  ///
  /// @param reads whether the statement needs the privilege `SELECT` on its target
  /// @param returns whether it has `RETURNING`
  List<Command.RowCheck> complete(
      Rel.Scan target, Command.Change change, boolean reads, boolean returns) {
    Restricted use = find(target);
    if (use == null) {
      return List.of();
    }
    use.conditions.clear();
    if (reads ? !(change instanceof Command.Insert) : change instanceof Command.Merge) {
      filter(use, PolicyCommand.Action.SELECT);
    }
    Checks checks = new Checks(use, reads);
    switch (change) {
      case Command.Insert insert -> {
        checks.written(Command.Stage.INSERT, reads);
        if (insert.upsert() != null && !insert.upsert().row().isEmpty()) {
          checks.existing(Command.Stage.BEFORE_UPDATE, "new", PolicyCommand.Action.UPDATE);
          if (reads) {
            checks.existing(Command.Stage.BEFORE_UPDATE, "new", PolicyCommand.Action.SELECT);
          }
          checks.written(Command.Stage.UPDATE, reads);
        }
      }
      case Command.Update _ -> {
        filter(use, PolicyCommand.Action.UPDATE);
        checks.written(Command.Stage.UPDATE, reads);
      }
      case Command.Merge merge -> checks.merge(merge, returns);
      default -> filter(use, PolicyCommand.Action.DELETE);
    }
    return checks.all;
  }

  /// Collects the checks of one change.
  private final class Checks {
    final List<Command.RowCheck> all = new ArrayList<>();
    private final Restricted use;
    private final boolean reads;

    Checks(Restricted use, boolean reads) {
      this.use = use;
      this.reads = reads;
    }

    void merge(Command.Merge merge, boolean returns) {
      if (merge.clauses().stream().anyMatch(when -> when.change() instanceof Command.Update)) {
        existing(Command.Stage.BEFORE_UPDATE, "target", PolicyCommand.Action.UPDATE);
        written(Command.Stage.UPDATE, reads);
      }
      if (merge.clauses().stream().anyMatch(when -> when.change() instanceof Command.Delete)) {
        existing(Command.Stage.BEFORE_DELETE, "target", PolicyCommand.Action.DELETE);
      }
      if (merge.clauses().stream().anyMatch(when -> when.change() instanceof Command.Insert)) {
        written(Command.Stage.INSERT, reads && returns);
      }
    }

    void existing(Command.Stage stage, String row, PolicyCommand.Action action) {
      add(stage, row, " (USING expression)", terms(use, action, false));
    }

    void written(Command.Stage stage, boolean visible) {
      add(
          stage,
          "new",
          "",
          terms(
              use,
              stage == Command.Stage.INSERT
                  ? PolicyCommand.Action.INSERT
                  : PolicyCommand.Action.UPDATE,
              true));
      if (visible) {
        add(stage, "new", "", terms(use, PolicyCommand.Action.SELECT, false));
      }
    }

    private void add(Command.Stage stage, String row, String clause, List<Term> terms) {
      for (Term term : terms) {
        String message =
            "%s row violates row-level security policy%s%s for table %s"
                .formatted(
                    row,
                    term.policy == null ? "" : " " + Names.quote(term.policy),
                    clause,
                    Names.quote(use.table.name()));
        all.add(new Command.RowCheck(stage, message, term.condition));
      }
    }
  }

  private void filter(Restricted use, PolicyCommand.Action action) {
    for (Term term : terms(use, action, false)) {
      Scalars.split(Op.AND, term.condition).stream()
          .filter(each -> !use.conditions.contains(each))
          .forEach(use.conditions::add);
    }
  }

  /// Returns the conditions that must all be true. Without a permissive policy no row passes.
  ///
  /// @param written whether they are for a new row
  private List<Term> terms(Restricted use, PolicyCommand.Action action, boolean written) {
    List<Scalar> permissive = new ArrayList<>();
    List<Term> terms = new ArrayList<>();
    for (Policy policy : use.policies) {
      boolean check = written && policy.check() != null;
      StoredQuery stored = check ? policy.check() : policy.using();
      if (stored == null
          || (policy.action() != action && policy.action() != PolicyCommand.Action.ALL)) {
        continue;
      }
      Open key = new Open(policy.id(), check, use.through);
      if (open.contains(key)) {
        throw new SqlException(
            SqlState.INVALID_OBJECT_DEFINITION,
            "infinite recursion detected in policy for relation " + Names.quote(use.table.name()));
      }
      open.add(key);
      Scalar condition = bind(use, stored);
      open.removeLast();
      if (policy.permissive()) {
        permissive.add(condition);
      } else {
        terms.add(new Term(policy.name(), condition));
      }
    }
    if (permissive.isEmpty()) {
      return List.of(new Term(null, Scalars.FALSE));
    }
    terms.addFirst(new Term(null, Scalars.join(Op.OR, permissive)));
    return List.copyOf(terms);
  }

  /// Binds a condition. It sees no variables of a routine, and needs no privileges on its table's
  /// columns. Its subqueries run as the role that uses the table.
  private Scalar bind(Restricted use, StoredQuery stored) {
    binder.functions.requirePlugins(stored.sql());
    Query.Select select =
        (Query.Select) ((Query) Parser.parse(stored.sql(), binder::charge).statement()).body();
    Name name = ((Query.Named) requireNonNull(select.from())).name();
    Relation rows =
        RelationBinder.asBound(
            new Relation(use.scan, use.scan.columns(), List.of()),
            use.table,
            requireNonNull(stored.find(false, name)));
    Scope scope =
        new Scope(
            null,
            Scope.fields(name.schema(), name.text(), rows).stream()
                .map(field -> field.of(use.scan))
                .toList());
    List<Var> unused = use.scan.columns().stream().filter(column -> !column.used()).toList();
    Variables variables = binder.variables;
    int view = binder.view;
    binder.variables = null;
    binder.view = use.through;
    try {
      Scalar condition =
          binder.resolver.inside(
              stored,
              () -> new ExprBinder(binder, scope).condition(requireNonNull(select.where())));
      if (use.through != 0 && use.through != view) {
        binder.columnUses.settle(use.through);
      }
      return condition;
    } catch (SqlException e) {
      // The error's own position is in the policy's text.
      throw new SqlException(e.state(), e.reason());
    } finally {
      binder.variables = variables;
      binder.view = view;
      unused.forEach(Var::clearUsed);
    }
  }

  /// Rejects a feature whose result depends on all rows of a table, if a use of it is restricted.
  void requireAllRows(int table, int through, String feature, String remedy) {
    if (policies(table, through) != null) {
      throw unsupported(feature, binder.schema().entry(table).name(), remedy);
    }
  }

  /// Rejects a feature that depends on all rows that are equal in some columns of a scan, if the
  /// policies may hide only some of those rows.
  void requireWholeGroups(Rel.Scan scan, List<Var> columns, String feature, String remedy) {
    Restricted use = find(scan);
    if (use != null
        && (!columns.containsAll(Scalars.columns(use.conditions))
            || use.conditions.stream().anyMatch(Scalars::isVolatile))) {
      throw unsupported(feature, scan.table().name(), remedy);
    }
  }

  private static SqlException unsupported(String feature, String table, String remedy) {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED,
        "%s depends on rows of %s that row-level security hides; %s"
            .formatted(feature, Names.quote(table), remedy));
  }
}
