package dev.varve.sql.plan.bind;

import static dev.varve.sql.plan.compose.EagerDefaults.DEFAULT;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.EagerDefaults;
import dev.varve.sql.plan.compose.Projection;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.plan.typing.OpenLiterals;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Reparsed;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.CastContext;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds one `INSERT`, `UPDATE`, `DELETE` or `MERGE`.
final class DmlBinder {
  private final Binder binder;
  private final Statement.Dml statement;
  private final FromBinder from;
  private final Scope outer;
  private final Rel.Scan target;
  private final List<Scope.Field> targetFields;
  private final Target named;
  private final IdentityHashMap<Expr, Command.RowSource> rowSources = new IdentityHashMap<>(0);
  private Scope scope;

  DmlBinder(Binder binder, Statement.Dml statement, Scope enclosing) {
    this.binder = binder;
    this.statement = statement;
    from = new FromBinder(binder);
    outer = binder.queries().with(statement.with(), enclosing);
    named = new Target(binder, from, statement.target());
    named.checkStrictly();
    Rel.Scan scan = named.scan;
    if (!(statement instanceof Statement.Insert)) {
      // A dump restores the totals of rows that retention has deleted.
      RollUp.requireOrdinary(scan.table());
    }
    target =
        statement instanceof Statement.Insert && scan.table().head() != null
            ? new Rel.Scan(scan.table().alone(), scan.alias(), scan.columns(), scan.access())
            : scan;
    targetFields = named.fields();
    scope = new Scope(outer, targetFields);
  }

  Command bind() {
    return EagerDefaults.in(change(), target.table());
  }

  private Command change() {
    return switch (statement) {
      case Statement.Insert s -> insert(s);
      case Statement.Update s ->
          command(
              rows(s.from(), s.where()),
              new Command.Update(target, newRow(s.assignments(), scope)));
      case Statement.Delete s -> command(rows(s.using(), s.where()), delete());
      case Statement.Merge s -> merge(s);
    };
  }

  /// Returns a column's default in the views above the table, or else the marker for the table's
  /// own.
  private Scalar defaultOf(int ordinal) {
    Column column = binder.viewDefaults.get(target.columns().get(ordinal));
    if (column == null) {
      return DEFAULT;
    }
    GeneratedColumns.requireUpdatable(
        target.table().columns().get(ordinal), statement.target().name().position());
    return requireNonNull(binder.viewDefault(column));
  }

  /// Returns the columns that an insert leaves out and that a view has a default for. Filling them
  /// needs the privilege to insert them.
  private List<Integer> filledByViews(List<Integer> given) {
    List<Integer> filled = new ArrayList<>(0);
    for (Var column : binder.viewDefaults.isEmpty() ? List.<Var>of() : target.columns()) {
      if (binder.viewDefaults.containsKey(column) && !given.contains(column.ordinal())) {
        named.requireOn(Privilege.INSERT, column.ordinal());
        filled.add(column.ordinal());
      }
    }
    return filled;
  }

  private Command insertion(
      Rel source, List<Integer> ordinals, List<Var> values, Command.@Nullable Upsert upsert) {
    List<Integer> filled = filledByViews(ordinals);
    if (filled.isEmpty()) {
      return command(source, new Command.Insert(target, ordinals, values, upsert));
    }
    List<Scalar> defaults = filled.stream().map(this::defaultOf).toList();
    List<Var> columns = defaults.stream().map(each -> new Var("default", each.type())).toList();
    return command(
        new Rel.Compute(source, columns, defaults),
        new Command.Insert(
            target, Rels.concat(ordinals, filled), Rels.concat(values, columns), upsert));
  }

  private Command command(Rel source, Command.Change change) {
    ReturningBinder returning = new ReturningBinder(binder, statement, named, scope);
    named.requireSelect(field -> field.column().used() || returning.read.contains(field.column()));
    return new Command(
        source,
        change,
        returning.list.values(),
        returning.list.describe(),
        returning.versions.with(
            returning.versions.stored().stream().map(named::overStoredRow).toList()),
        List.copyOf(rowSources.values()),
        Rels.concat(
            named.applyPolicies(change, !statement.returning().isEmpty()),
            change instanceof Command.Delete ? List.of() : named.checks()),
        List.of());
  }

  private Command.Change delete() {
    named.require(Privilege.DELETE);
    return new Command.Delete(target);
  }

  private Command merge(Statement.Merge merge) {
    if (merge.clauses().stream().allMatch(clause -> clause.action() == null)) {
      named.require(Privilege.SELECT);
    }
    FromBinder.Source source = from.bind(merge.source(), outer, List.of());
    List<Scope.Field> both = Rels.concat(source.fields(), targetFields);
    scope = new Scope(outer, both);
    List<Scalar> on = new ExprBinder(binder, scope).conditions(merge.on());
    Set<Statement.Match> matches =
        merge.clauses().stream().map(Statement.When::match).collect(Collectors.toSet());
    boolean keepsSource = matches.contains(Statement.Match.SOURCE_ONLY);
    boolean keepsTarget = matches.contains(Statement.Match.TARGET_ONLY);
    both.forEach(field -> field.column().markInOptionalRow());
    Var hasSource = new Var("source row", SqlType.BOOLEAN);
    Rel sourceRows = new Rel.Compute(source.plan(), List.of(hasSource), List.of(Scalars.TRUE));
    Rel rows =
        keepsTarget
            ? new Rel.Join(
                keepsSource ? JoinType.FULL : JoinType.LEFT, named.source.plan(), sourceRows, on)
            : new Rel.Join(
                keepsSource ? JoinType.LEFT : JoinType.INNER, sourceRows, named.source.plan(), on);
    List<Command.When> clauses = new ArrayList<>();
    for (Statement.When clause : merge.clauses()) {
      List<Scope.Field> visible =
          switch (clause.match()) {
            case BOTH -> both;
            case SOURCE_ONLY -> source.fields();
            case TARGET_ONLY -> targetFields;
          };
      clauses.add(when(clause, new Scope(outer, visible)));
    }
    Var action = new Var("merge_action()", SqlType.TEXT);
    scope.mergeAction = action;
    return command(rows, new Command.Merge(target, hasSource, action, clauses));
  }

  private Command.When when(Statement.When clause, Scope visible) {
    Scalar condition =
        Scalars.join(Op.AND, new ExprBinder(binder, visible).conditions(clause.condition()));
    List<Scalar> values = new ArrayList<>();
    Command.Change change = null;
    if (clause.action() instanceof Statement.Insert insert) {
      List<Expr> row = ((Query.ValueRows) insert.source().body()).rows().getFirst();
      List<Integer> ordinals;
      if (insert.paths().isEmpty()) {
        ordinals = insertColumns(insert, row.size());
        for (int i = 0; i < row.size(); i++) {
          values.add(inserted(insert, row.get(i), ordinals.get(i), visible));
        }
      } else {
        ordinals = columnsOfParts(insert);
        values.addAll(assembleValues(insert, ordinals, row, visible));
      }
      List<Integer> filled = filledByViews(ordinals);
      filled.forEach(ordinal -> values.add(defaultOf(ordinal)));
      change = new Command.Insert(target, Rels.concat(ordinals, filled), List.of(), null);
    } else if (clause.action() instanceof Statement.Update update) {
      change = new Command.Update(target, newRow(update.assignments(), visible));
    } else if (clause.action() != null) {
      change = delete();
    }
    return new Command.When(clause.match(), condition, change, values);
  }

  private Rel rows(Query.@Nullable From others, @Nullable Expr where) {
    Rel plan = named.source.plan();
    if (others != null) {
      FromBinder.Source source = from.bind(others, outer, List.of());
      plan = new Rel.Join(JoinType.INNER, plan, source.plan(), List.of());
      scope = new Scope(outer, Rels.concat(targetFields, source.fields()));
    }
    return Rels.filter(
        plan,
        where instanceof Expr.CurrentOf current
            ? binder.currentOf(current.cursor(), target)
            : new ExprBinder(binder, scope).conditions(where));
  }

  private List<Integer> ordinals(List<Name> names) {
    Set<Integer> ordinals = new LinkedHashSet<>();

    for (Name name : names) {
      if (!ordinals.add(named.ordinal(name))) {
        throw new SqlException(
                SqlState.DUPLICATE_COLUMN,
                "column " + Names.quote(name.text()) + " is listed twice")
            .at(name.position());
      }
    }
    return List.copyOf(ordinals);
  }

  private List<Scalar> newRow(List<Statement.Assignment> assignments, Scope visible) {

    named.require(Privilege.UPDATE);
    List<Scalar> row =
        new ArrayList<>(target.columns().subList(0, target.table().columns().size()));
    // Parts of one column can be assigned several times.
    Set<String> inParts = new HashSet<>();
    ordinals(
        assignments.stream()
            .filter(each -> each.path().isEmpty() || inParts.add(each.column().text()))
            .map(Statement.Assignment::column)
            .toList());
    for (Statement.Assignment each : assignments) {
      int ordinal = ordinals(List.of(each.column())).getFirst();
      named.requireOn(Privilege.UPDATE, ordinal);
      target.columns().get(ordinal).markAssigned();
      if (!(each.value() instanceof Expr.Default)) {
        GeneratedColumns.requireUpdatable(
            target.table().columns().get(ordinal), each.column().position());
      }
      if (!each.path().isEmpty()) {
        Scalar part = assigned(each.value(), visible);
        row.set(ordinal, new Paths(binder, visible).assign(row.get(ordinal), each.path(), part));
      } else if (each.value() instanceof Expr.Default && named.lacksViewDefault(ordinal)) {
        row.set(
            ordinal,
            new Scalar.Constant(null, target.table().columns().get(ordinal).type().base()));
      } else {
        row.set(ordinal, value(each.value(), ordinal, visible));
      }
    }
    return row;
  }

  private Scalar inserted(Statement.Insert insert, Expr expr, int ordinal, Scope visible) {
    Scalar value = value(expr, ordinal, visible);
    return expr instanceof Expr.Default
            || GeneratedColumns.takesInserted(
                target.table().columns().get(ordinal), insert.overriding(), expr.position())
        ? value
        : DEFAULT;
  }

  private Scalar value(Expr expr, int ordinal, Scope visible) {
    if (expr instanceof Expr.Default) {
      return defaultOf(ordinal);
    }
    if (expr instanceof Expr.Literal(byte[] bytes, int _)
        && target.table().columns().get(ordinal).type().kind() == SqlType.Kind.BYTES
        && !binder.strict.isOn()) {
      return new Scalar.Constant(
          bytes, SqlType.BYTES); // As a bit string it would take eight times the memory.
    }
    Scalar value = converted(assigned(expr, visible), ordinal);
    checkAssignable(value, ordinal, expr.position());
    return value;
  }

  /// Applies a user's cast to the type of a column, if there is one.
  private Scalar converted(Scalar value, int ordinal) {
    SqlType type = target.table().columns().get(ordinal).type();
    return new UserOperations(binder, outer)
        .cast(OpenLiterals.toward(value, type), type, CastContext.ASSIGNMENT);
  }

  private Scalar assigned(Expr expr, Scope visible) {
    return expr instanceof Expr.Operation part && part.operator().equals("column of")
        ? columnOf(part.operands(), visible)
        : new ExprBinder(binder, visible).bind(expr);
  }

  /// Binds one column of `SET (a, b) = (query)`.
  private Scalar columnOf(List<Expr> operands, Scope visible) {
    Expr.Subquery query = (Expr.Subquery) operands.getFirst();
    Command.RowSource source = rowSources.get(query);
    if (source == null) {
      Relation rows = binder.queries().bind(query.query(), visible);
      if (rows.columns().size() != number(operands.get(2))) {
        throw new SqlException(
                SqlState.SYNTAX_ERROR,
                "the subquery returns "
                    + rows.columns().size()
                    + " values for "
                    + number(operands.get(2))
                    + " columns")
            .at(query.position());
      }
      source =
          new Command.RowSource(
              new Subquery(Subquery.Kind.ROW, rows.plan(), rows.columns(), Op.EQ, List.of()),
              QueryBinder.fresh(rows.names(), rows.columns().stream().map(Var::type).toList()));
      rowSources.put(query, source);
    }
    return source.columns().get(number(operands.get(1)));
  }

  private static int number(Expr literal) {
    return ((Long) requireNonNull(((Expr.Literal) literal).value())).intValue();
  }

  private void checkAssignable(Scalar value, int ordinal, int position) {
    Column column = target.table().columns().get(ordinal);
    binder.types.expect(value, column.type());
    if (!Casts.canCast(value.type(), column.type())
        || !(binder.readsFiles
            || binder.strict.converts(value, column.type(), CastContext.ASSIGNMENT))) {
      throw new SqlException(
              SqlState.DATATYPE_MISMATCH,
              "column "
                  + Names.quote(column.name())
                  + " is of type "
                  + column.type().standardName()
                  + " but expression is of type "
                  + value.type().standardName())
          .withHint("You will need to rewrite or cast the expression.")
          .at(position);
    }
  }

  private Command insert(Statement.Insert insert) {
    Query query = VariableBinder.withRowsExpanded(insert.source());
    Command.Upsert upsert = insert.onConflict() == null ? null : upsert(insert.onConflict());
    if (!insert.paths().isEmpty()) {
      return insertParts(insert, upsert);
    }
    if (query.body() instanceof Query.ValueRows listed && query.equals(new Query(listed))) {
      List<Integer> ordinals = insertColumns(insert, listed.rows().getFirst().size());
      SetReturning sets = new SetReturning();
      outer.sets = listed.rows().size() == 1 ? sets : null;
      Rel.Rows rows = valueRows(listed, ordinals);
      outer.sets = null;
      return insertion(
          sets.isEmpty() ? rows : expanded(rows, sets), ordinals, rows.columns(), upsert);
    }
    return insertRows(insert, binder.queries().bind(query, outer), upsert);
  }

  /// Binds an insert of rows that are already bound.
  Command insertRows(Statement.Insert insert, Relation rows, Command.@Nullable Upsert upsert) {
    List<Integer> ordinals = insertColumns(insert, rows.columns().size());
    int at = insert.target().name().position();
    List<Integer> taken = new ArrayList<>();
    Projection casts = new Projection(rows.plan());
    List<Var> values = new ArrayList<>();
    for (int i = 0; i < ordinals.size(); i++) {
      Scalar value = converted(rows.definition(i), ordinals.get(i));
      checkAssignable(value, ordinals.get(i), at);
      if (GeneratedColumns.takesInserted(
          target.table().columns().get(ordinals.get(i)), insert.overriding(), at)) {
        taken.add(ordinals.get(i));
        values.add(value == rows.definition(i) ? rows.columns().get(i) : casts.add(value));
      }
    }
    return insertion(casts.over(rows.plan()), taken, values, upsert);
  }

  /// Returns the columns of an insert whose list has subscripts or fields, each once.
  private List<Integer> columnsOfParts(Statement.Insert insert) {
    named.require(Privilege.INSERT);
    List<Integer> listed = listed(insert);
    listed.forEach(ordinal -> named.requireOn(Privilege.INSERT, ordinal));
    Set<Integer> inParts = new HashSet<>();
    return ordinals(
        IntStream.range(0, listed.size())
            .filter(i -> insert.paths().get(i).isEmpty() || inParts.add(listed.get(i)))
            .mapToObj(insert.columns()::get)
            .toList());
  }

  private List<Integer> listed(Statement.Insert insert) {
    return insert.columns().stream().map(named::ordinal).toList();
  }

  /// Binds an insert whose column list has subscripts or fields. Such a column starts as null.
  private Command insertParts(Statement.Insert insert, Command.@Nullable Upsert upsert) {
    List<Integer> ordinals = columnsOfParts(insert);
    List<Var> columns = ordinals.stream().map(_ -> new Var("value", SqlType.NULL)).toList();
    Query query = insert.source();
    Rel source;
    if (query.body() instanceof Query.ValueRows values && query.equals(new Query(values))) {
      List<List<Scalar>> rows = new ArrayList<>();
      for (List<Expr> row : values.rows()) {
        rows.add(assembleValues(insert, ordinals, row, outer));
      }
      source = new Rel.Rows(columns, rows);
    } else {
      Relation rows = binder.queries().bind(query, outer);
      checkWidth(rows.columns().size(), listed(insert), insert.target().name().position());
      source =
          new Rel.LoopJoin(
              JoinType.INNER,
              rows.plan(),
              new Rel.Rows(
                  columns, List.of(assemble(insert, ordinals, outer, rows.columns()::get))));
    }
    return insertion(source, ordinals, columns, upsert);
  }

  private List<Scalar> assembleValues(
      Statement.Insert insert, List<Integer> ordinals, List<Expr> row, Scope visible) {
    List<Integer> listed = listed(insert);
    checkWidth(row.size(), listed, ((Query.ValueRows) insert.source().body()).position());
    return assemble(
        insert,
        ordinals,
        visible,
        i ->
            row.get(i) instanceof Expr.Default
                ? (insert.paths().get(i).isEmpty() ? defaultOf(listed.get(i)) : DEFAULT)
                : new ExprBinder(binder, visible).bind(row.get(i)));
  }

  /// Returns the values of the columns at `ordinals`, from a value for each listed column or part.
  private List<Scalar> assemble(
      Statement.Insert insert, List<Integer> ordinals, Scope visible, IntFunction<Scalar> given) {
    List<Scalar> row = new ArrayList<>(Collections.nCopies(ordinals.size(), DEFAULT));
    for (int i = 0; i < insert.columns().size(); i++) {
      Name name = insert.columns().get(i);
      int ordinal = named.ordinal(name);
      int at = ordinals.indexOf(ordinal);
      Column column = target.table().columns().get(ordinal);
      List<Expr> path = insert.paths().get(i);
      Scalar value = given.apply(i);
      if (value.equals(DEFAULT) && !path.isEmpty()) {
        throw new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED, "cannot set a part of a column to DEFAULT")
            .at(name.position());
      }
      if (value.equals(DEFAULT)
          || !GeneratedColumns.takesInserted(column, insert.overriding(), name.position())) {
        continue;
      }
      if (path.isEmpty()) {
        checkAssignable(value, ordinal, name.position());
        row.set(at, OpenLiterals.toward(value, column.type()));
      } else {
        Scalar container =
            row.get(at).equals(DEFAULT) ? new Scalar.Constant(null, column.type()) : row.get(at);
        row.set(at, new Paths(binder, visible).assign(container, path, value));
      }
    }
    return row;
  }

  /// Repeats a single row of `VALUES` for the results of its set-returning functions.
  private static Rel expanded(Rel.Rows row, SetReturning sets) {
    row.rows().getFirst().forEach(sets::check);
    return new Rel.LoopJoin(
        JoinType.INNER, sets.over(new Rel.Rows(List.of(), List.of(List.of()))), row);
  }

  private List<Integer> insertColumns(Statement.Insert insert, int width) {
    named.require(Privilege.INSERT);
    if (width == 0
        && targetFields.stream().anyMatch(Scope.Field::isInStar)
        && targetFields.stream().noneMatch(named::isStored)) {
      binder.strict.reject(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "cannot insert into view " + Names.quote(insert.target().name().text()));
    }
    int at = insert.target().name().position();
    List<Integer> ordinals =
        ordinals(
            insert.columns().isEmpty()
                ? targetFields.stream()
                    .filter(Scope.Field::isInStar)
                    .limit(width)
                    .map(field -> new Name(field.name(), at))
                    .toList()
                : insert.columns());
    checkWidth(width, ordinals, insert.target().name().position());
    ordinals.forEach(ordinal -> named.requireOn(Privilege.INSERT, ordinal));
    return ordinals;
  }

  private static void checkWidth(int width, List<Integer> ordinals, int position) {
    if (width != ordinals.size()) {
      throw new SqlException(
              SqlState.SYNTAX_ERROR,
              width > ordinals.size()
                  ? "INSERT has more expressions than target columns"
                  : "INSERT has more target columns than expressions")
          .at(position);
    }
  }

  /// The columns are untyped because the table writer converts each value on its own.
  private Rel.Rows valueRows(Query.ValueRows values, List<Integer> ordinals) {
    IntFunction<List<Scalar>> bind =
        index -> {
          List<Expr> row = values.rows().get(index);
          checkWidth(
              row.size(), ordinals, row.isEmpty() ? values.position() : row.getFirst().position());
          List<Scalar> bound = new ArrayList<>(row.size());
          for (int i = 0; i < row.size(); i++) {
            bound.add(inserted((Statement.Insert) statement, row.get(i), ordinals.get(i), outer));
          }
          return bound;
        };
    int count = values.rows().size();
    List<List<Scalar>> rows =
        values.rows() instanceof Reparsed
            ? new LongList(binder, count, bind).rows()
            : IntStream.range(0, count).mapToObj(bind).toList();
    return new Rel.Rows(
        ordinals.stream()
            .map(i -> new Var(target.table().columns().get(i).name(), SqlType.NULL))
            .toList(),
        rows);
  }

  private Command.Upsert upsert(Statement.OnConflict clause) {
    if (!clause.assignments().isEmpty() && named.hidesRows()) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "ON CONFLICT DO UPDATE could reach a row that the view hides; use MERGE")
          .at(clause.position());
    }
    ExcludedRow excluded = new ExcludedRow(named, !binder.strict.isOn());
    Scope visible = new Scope(outer, Rels.concat(targetFields, excluded.fields));
    List<Scalar> row =
        clause.assignments().isEmpty()
            ? List.of()
            : newRow(clause.assignments(), visible).stream().map(excluded::expand).toList();
    rowSources.replaceAll((_, source) ->
        new Command.RowSource((Subquery) excluded.expand(source.query()), source.columns()));
    Scalar condition =
        excluded.expand(
            Scalars.join(Op.AND, new ExprBinder(binder, visible).conditions(clause.where())));
    List<Index> arbiters = Arbiters.of(clause, binder, named, new Scope(null, targetFields));
    // The key counts as read.
    boolean readsKey =
        clause.constraint() != null || !clause.key().isEmpty() || !clause.assignments().isEmpty();
    named.requireSelect(field ->
        excluded.isRead(field)
            || (readsKey
                && named.isStored(field)
                && arbiters.stream()
                    .anyMatch(key -> key.columns().contains(field.column().ordinal()))));
    return new Command.Upsert(arbiters, excluded.columns, row, condition);
  }
}
