package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.CounterSequence;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.StoredQuery.Form;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.View;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.ScanOrigin;
import dev.varve.sql.plan.Use;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Binds the name of a table or a view.
record RelationBinder(Binder binder) {
  /// Binds an entry of `FROM`.
  Relation read(Query.Named from) {
    Name name = from.name();
    CounterSequence counter = binder.resolver.counter(name);
    if (counter != null) {
      return position(counter.oid());
    }
    Entry entry = binder.resolver.relation(name);
    if (entry.id() != 0) {
      binder.uses.add(new Use(entry.id(), binder.view));
    }
    Relation rows =
        switch (entry.definition()) {
          case View view -> view(entry, view, name.position());
          case Table table when table.isVirtual() ->
              new SystemViews(binder).read(SystemTable.of(table), from.alias().text());
          case Table table when RollUp.stateOf(binder.schema().catalog(), entry) != null ->
              rollUp(entry, table);
          case Table table -> {
            RollUp state = RollUp.of(table);
            if (state != null) {
              requireWholeSource(state);
            }
            yield binder.policies.read(scan(table, from));
          }
          case Sequence sequence -> position(Oids.of(sequence.id()));
          default -> throw wrongKind(entry, name, "read");
        };
    if (entry.id() != 0) {
      binder.locking.named(new Use(entry.id(), binder.view), rows.plan());
      rows.columns().forEach(Var::clearUsed);
      binder.columnUses.mayRead(new Use(entry.id(), binder.view), rows.columns(), rows.names());
    }
    StoredQuery.Binding binding = binder.resolver.binding(false, name);
    if (binding != null && entry.id() != 0) {
      Relation now = rows;
      rows = asBound(now, entry, binding);
      if (!rows.columns().isEmpty()
          && !(rows.columns().equals(now.columns()) && rows.names().equals(now.names()))) {
        binder.reshaped.put(rows.columns().getFirst(), now);
      }
    }
    boolean aliased = from.alias().position() != name.position();
    binder.resolver.note(name, aliased ? Form.ALIASED : Form.TABLE, entry, rows.columns());
    return rows;
  }

  /// Binds the table or view that a statement changes.
  Relation target(Query.Named from) {
    Entry entry = binder.resolver.relation(from.name());
    binder.resolver.note(from.name(), Form.TARGET, entry, List.of());
    if (entry.kind() == EntryKind.VIEW) {
      return view(entry, (View) entry.definition(), from.name().position());
    }
    if (entry.kind() != EntryKind.TABLE) {
      throw wrongKind(entry, from.name(), "changed");
    }

    return binder.policies.target(scan((Table) entry.definition(), from));
  }

  private static SqlException wrongKind(Entry entry, Name name, String action) {
    return new SqlException(
            SqlState.WRONG_OBJECT_TYPE,
            "%s is a %s, not a table, and cannot be %s"
                .formatted(Names.quote(entry.name()), entry.kind().noun(), action))
        .at(name.position());
  }

  private Relation position(long sequence) {
    String sql = "SELECT last_value, 0::bigint AS log_cnt, is_called FROM pg_get_sequence_data(%d)";
    return binder
        .queries()
        .bind((Query) Parser.parse(sql.replace("%d", "" + sequence)).statement(), Scope.empty());
  }

  private Relation scan(Table table, Query.Named from) {
    boolean alone = from.only() || !binder.schema().catalog().partitions().hasChildren(table);
    return scan(alone ? table : table.withDescendants(), from.alias().text());
  }

  static Relation scan(Table table, String alias) {
    List<Var> columns = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (Column column : table.columns()) {
      columns.add(new Var(table, alias, names.size()));
      names.add(column.name());
    }
    List<Var> all = Rels.concat(columns, List.of(new Var(table, alias, Table.ROW_KEY)));
    return new Relation(
        ScanOrigin.attach(new Rel.Scan(table, alias, all, new Access.Full())), columns, names);
  }

  /// Shows a view's query the columns that it was created with. One that has been dropped since was
  /// not in use, and only keeps its place for a list of aliases.
  static Relation asBound(Relation rows, Entry entry, StoredQuery.Binding binding) {
    Map<Integer, Var> bySlot = new HashMap<>();
    List<Column> present = entry.definition().columns();
    for (int i = 0; i < present.size(); i++) {
      bySlot.put(present.get(i).slot(), rows.columns().get(i));
    }
    List<Var> columns = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (StoredQuery.BoundColumn column : binding.columns()) {
      Var found = bySlot.get(column.slot());
      columns.add(found != null ? found : new Var(column.name(), SqlType.NULL));
      names.add(column.name());
    }
    return new Relation(rows.plan(), columns, names);
  }

  private Relation view(Entry entry, View view, int position) {
    int enclosing = binder.view;
    binder.view = view.id();
    try {
      Relation rows = query(view.query());
      binder.columnUses.settle(view.id());
      List<String> names = view.columns().stream().map(Column::name).toList();
      if (names.size() > rows.columns().size()) {
        throw new SqlException(
            SqlState.UNDEFINED_COLUMN,
            "a column of view " + Names.quote(view.name()) + " no longer exists");
      }
      rows = withTypesOf(view, byName(rows, names));
      for (int i = 0; i < names.size(); i++) {
        if (view.columns().get(i).defaultSql() != null) {
          binder.viewDefaults.put(rows.columns().get(i), view.columns().get(i));
        }
      }
      Rel plan = guarded(entry, view, enclosing, rows.plan());
      if (plan != rows.plan()) {
        ScanOrigin.hideOthers(plan, rows.columns());
      }
      binder.expanded.add(Map.entry(view.id(), plan));
      return new Relation(plan, rows.columns().subList(0, names.size()), names);
    } catch (SqlException e) {
      // The error's own position is in the view's text.
      throw new SqlException(e.state(), e.reason()).at(position);
    } finally {
      binder.view = enclosing;
    }
  }

  /// A roll-up is expanded like a view, and reads its source with its owner's privileges.
  private Relation rollUp(Entry entry, Table table) {
    Table state = requireNonNull(RollUp.stateOf(binder.schema().catalog(), entry));
    requireWholeSource(requireNonNull(RollUp.of(state)));
    int enclosing = binder.view;
    binder.view = entry.id();
    try {
      RollUpPlan steps = new RollUpPlan(binder, query(requireNonNull(entry.source())));
      Relation rows = steps.read(state);
      binder.columnUses.settle(entry.id());
      boolean foreign = binder.reader != null && !binder.reader.equals(entry.grants().owner());
      Rel plan =
          foreign || (enclosing != 0 && binder.reader != null)
              ? new Rel.Barrier(rows.plan(), entry.name(), foreign, List.of())
              : rows.plan();
      binder.expanded.add(Map.entry(entry.id(), plan));
      binder.rollUps.add(new RollUpPlan.Expansion(steps, state, plan));
      return new Relation(
          plan, rows.columns(), table.columns().stream().map(Column::name).toList());
    } finally {
      binder.view = enclosing;
    }
  }

  private void requireWholeSource(RollUp rollUp) {
    binder.policies.requireAllRows(
        rollUp.source(),
        rollUp.view(),
        "a roll-up",
        "give it an owner whom the policies do not restrict");
  }

  /// Finds a view's columns by name if its `*` stands for those of a system table that has gained
  /// others since.
  private static Relation byName(Relation rows, List<String> names) {
    if (rows.names().size() == names.size()
        || rows.names().subList(0, names.size()).equals(names)
        || !rows.names().containsAll(names)) {
      return rows;
    }
    return new Relation(
        rows.plan(),
        names.stream().map(name -> rows.columns().get(rows.names().indexOf(name))).toList(),
        names);
  }

  /// Keeps the stored column types of a view, even if an expression now has another type.
  private static Relation withTypesOf(View view, Relation rows) {
    List<Var> columns = new ArrayList<>(rows.columns());
    List<Var> converted = new ArrayList<>();
    List<Scalar> values = new ArrayList<>();
    for (int i = 0; i < view.columns().size(); i++) {
      SqlType stored = view.columns().get(i).type();
      Var column = columns.get(i);
      if (stored.kind() != SqlType.Kind.OTHER
          && column.type().kind() != SqlType.Kind.NULL
          && column.type().kind() != stored.kind()
          && Casts.canCast(column.type(), stored)) {
        values.add(Scalars.cast(column, stored));
        converted.add(new Var(column.toString(), stored));
        converted.getLast().takesFrom(List.of(column));
        columns.set(i, converted.getLast());
      }
    }
    return values.isEmpty()
        ? rows
        : new Relation(new Rel.Compute(rows.plan(), converted, values), columns, rows.names());
  }

  private Relation query(StoredQuery stored) {
    binder.functions.requirePlugins(stored.sql());
    Query query = (Query) Parser.parse(stored.sql(), binder::charge).statement();
    return binder.resolver.inside(stored, () -> binder.queries().bind(query, Scope.empty()));
  }

  /// Adds a barrier if the view asks for one, or lends its owner's privileges to the caller or to
  /// the owner of the enclosing view.
  private Rel guarded(Entry entry, View view, int enclosing, Rel plan) {
    String owner = entry.grants().owner();
    String author = enclosing == 0 ? null : binder.schema().entry(enclosing).grants().owner();
    boolean foreign = binder.reader != null && !binder.reader.equals(owner);
    return foreign || view.securityBarrier() || (author != null && !author.equals(owner))
        ? new Rel.Barrier(plan, view.name(), foreign, List.of())
        : plan;
  }
}
