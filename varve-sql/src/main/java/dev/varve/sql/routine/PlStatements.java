package dev.varve.sql.routine;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Routine;
import dev.varve.sql.function.Variables;
import dev.varve.sql.plan.ProcedureCall;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Pl;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.RoutineType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the statements of PL/pgSQL that run SQL or use cursors.
final class PlStatements {
  private final Frame frame;
  private final Activation on;

  /// The number of rows that the last statement processed.
  long rowCount;

  /// The text of the last statement, for the context of an error.
  private String text = "";

  /// The columns of the cursor that was read last, and the type of its rows.
  private record Fetched(List<ResultColumn> columns, RowType type) {}

  private @Nullable Fetched fetched;

  PlStatements(Frame frame) {
    this.frame = frame;
    on = frame.on;
  }

  /// The statements of an `EXECUTE`, with the values of `USING`.
  private record Dynamic(List<Embedded> statements, Embedded.Scope scope) {
    Embedded only() {
      if (statements.size() != 1) {
        throw new SqlException(
            SqlState.INVALID_CURSOR_DEFINITION, "the text must be exactly one statement");
      }
      return statements.getFirst();
    }
  }

  private record Using(Variables.Listed values, Map<String, Variables.Transition> tables)
      implements Variables {
    @Override
    public @Nullable Found find(List<String> name) {
      return values.find(name);
    }

    @Override
    public @Nullable Transition table(String name) {
      return tables.get(name);
    }
  }

  private Dynamic dynamic(Pl.Source source) {
    String sql = frame.text(source.sql());
    if (sql == null) {
      throw new SqlException(
          SqlState.NULL_VALUE_NOT_ALLOWED, "query string argument of EXECUTE is null");
    }
    @Nullable Object[] values = new Object[source.using().size()];
    List<SqlType> types = new ArrayList<>();
    for (Pl.Sql each : source.using()) {
      values[types.size()] = frame.evaluate(each);
      types.add(frame.lastType);
    }
    List<Embedded> statements = new ArrayList<>();
    try {
      for (String each : Parser.split(sql)) {
        statements.add(new Embedded(each, Parser.parseInRoutine(each, on.context::charge)));
      }
    } catch (SqlException e) {
      throw within(e, sql);
    } finally {
      on.context.releaseCharges();
    }
    return new Dynamic(
        statements,
        new Embedded.Fixed(
            new Using(new Variables.Listed("", List.of(), types, null), frame.transitionTables()),
            values));
  }

  private static SqlException within(SqlException e, String sql) {
    return e.within(
        "SQL statement \"" + (sql.length() > 1000 ? sql.substring(0, 1000) + "..." : sql) + "\"");
  }

  private Rows open(Embedded statement, Embedded.Scope scope) {
    text = statement.text;
    try {
      return statement.open(on, scope);
    } catch (SqlException e) {
      throw within(e, statement.text);
    }
  }

  /// Runs a statement, or several that `EXECUTE` is given, and returns the last result.
  Rows start(Pl.Source source) {
    if (!source.dynamic()) {
      return open(frame.body.statement(source.sql()), frame.scope(source.sql()));
    }
    Dynamic dynamic = dynamic(source);
    Rows last = Rows.of(null, List.of(), 0);
    on.guarded++; // A procedure that `EXECUTE` calls cannot end the transaction.
    try {
      for (Embedded statement : dynamic.statements) {
        try (Rows earlier = last) {
          var _ = earlier.drain();
        }
        last = open(statement, dynamic.scope);
      }
    } finally {
      on.guarded--;
    }
    return last;
  }

  void run(Pl.Run run) {
    Statement tree = run.source().dynamic() ? null : run.source().sql().tree();
    if (tree instanceof Statement.Call) {
      call(run.source().sql());
      return;
    }
    if (tree instanceof Query && run.into().isEmpty() && !run.discards()) {
      throw noDestination();
    }
    try (Rows rows = start(run.source())) {
      if (!run.into().isEmpty()) {
        into(run, rows);
      } else if (rows.type != null && !run.discards()) {
        throw noDestination();
      } else {
        rowCount = Math.max(rows.updateCount, read(rows::drain));
      }
    }
    if (tree instanceof Query || tree instanceof Statement.Dml) {
      frame.found(rowCount > 0);
    }
  }

  private <T extends @Nullable Object> T read(Supplier<T> reader) {
    String sql = text;
    try {
      return reader.get();
    } catch (SqlException e) {
      throw within(e, sql);
    }
  }

  private static SqlException noDestination() {
    return new SqlException(SqlState.SYNTAX_ERROR, "query has no destination for result data")
        .withHint("Add INTO, or write PERFORM to ignore the rows.");
  }

  private void into(Pl.Run run, Rows rows) {
    if (rows.type == null) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR, "INTO used with a command that cannot return data");
    }
    Object[] row = this.<@Nullable Object @Nullable []>read(rows::next);
    if (!run.source().dynamic()) {
      // A handler of the errors below sees this.
      frame.found(row != null);
    }
    if (row == null && run.strict()) {
      throw new SqlException(SqlState.NO_DATA_FOUND, "query returned no rows");
    }
    if (row != null
        && (run.strict()
            ? read(() -> rows.next() != null)
            : rows.updateCount > 1 && !run.source().dynamic())) {
      throw new SqlException(SqlState.TOO_MANY_ROWS, "query returned more than one row")
          .withHint("Narrow the query, or add LIMIT 1.");
    }
    rowCount =
        Math.max(
            rows.updateCount,
            row == null ? 0 : 1 + (run.source().dynamic() ? read(rows::drain) : 0));
    frame.assign(run.into(), rows.type, row);
  }

  /// The outputs of a procedure go to the variables that are its arguments.
  private void call(Pl.Sql sql) {
    List<Pl.Target> targets = new ArrayList<>();
    Consumer<ProcedureCall> check =
        procedure -> {
          List<Routine.Parameter> parameters =
              ((Routine) on.schema().entry(procedure.id()).definition()).parameters();
          for (int i = 0; i < parameters.size(); i++) {
            if (parameters.get(i).mode().isOutput()) {
              targets.add(writable(procedure.arguments().get(i), sql.names(), i));
            }
          }
        };
    text = sql.text();
    try (Rows rows = read(() -> frame.body.statement(sql).call(on, frame.scope(sql), check))) {
      Object[] row = rows.next();
      for (int i = 0; row != null && i < row.length; i++) {
        frame.assign(targets.get(i), row[i], rows.requireType().fields().get(i).type());
      }
    }
  }

  private Pl.Target writable(@Nullable Expr argument, Pl.Visible names, int position) {
    int slot =
        argument instanceof Expr.ColumnName name
            ? (name.table() == null
                ? names.find(name.name())
                : names.find(name.table(), name.name()))
            : argument instanceof Expr.Parameter number
                ? names.find("$" + (number.index() + 1))
                : -1;
    if (slot < 0) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR,
          "argument " + (position + 1) + " is for an output parameter and must be a variable");
    }
    if (frame.body.program.variables().get(slot).constant()) {
      throw new SqlException(
          SqlState.ERROR_IN_ASSIGNMENT,
          "variable " + Names.quote(frame.nameOf(slot)) + " is declared CONSTANT");
    }
    return new Pl.Target(slot, null);
  }

  void returnQuery(Pl.ReturnQuery statement) {
    SqlType result = frame.body.result;
    ReturnedSet set = requireNonNull(frame.call.set());
    try (Rows rows = start(statement.source())) {
      RowType columns = rows.requireType();
      RowType wanted =
          result.definition() instanceof RowType row
              ? row
              : RowType.anonymous(List.of(""), List.of(result));
      if (!result.equals(RowType.RECORD)) {
        Conversions.requireShape(
            columns, wanted, "structure of query does not match function result type");
      }
      rowCount =
          read(() -> {
            long count = 0;
            for (Object[] row = rows.next(); row != null; row = rows.next(), count++) {
              set.add(
                  result.definition() instanceof RowType
                      ? Conversions.convert(
                          on.context, new RowValue(columns, row), columns.type(), result)
                      : Conversions.convert(
                          on.context, row[0], columns.fields().getFirst().type(), result));
            }
            return count;
          });
    }
    frame.found(rowCount > 0);
  }

  void open(Pl.Open open) {
    int slot = open.cursor();
    String name =
        frame.values[slot] != null || !frame.typeOf(slot).isSame(RoutineType.REFCURSOR)
            ? frame.cursorName(slot)
            : on.runner.newCursorName();
    open.arguments().forEach(frame::assign);
    Pl.Source source = open.source();
    if (source.dynamic()) {
      Dynamic dynamic = dynamic(source);
      dynamic.only().declare(on, dynamic.scope, name, open.scroll());
    } else {
      frame
          .body
          .statement(source.sql())
          .declare(on, frame.scope(source.sql()), name, open.scroll());
    }
    frame.values[slot] = name;
  }

  void fetch(Pl.Fetch fetch) {
    long count = fetch.count();
    if (fetch.counted() != null) {
      if (!(frame.evaluate(fetch.counted(), SqlType.INTEGER) instanceof Long factor)) {
        throw new SqlException(
            SqlState.NULL_VALUE_NOT_ALLOWED, "relative or absolute cursor position is null");
      }
      count *= factor;
    }
    Host.Output output =
        on.runner
            .host()
            .fetch(
                new Statement.Fetch(
                    new Name(frame.cursorName(fetch.cursor()), -1),
                    fetch.direction(),
                    count,
                    fetch.into().isEmpty()));
    if (!fetch.into().isEmpty()) {
      frame.assign(
          fetch.into(),
          typeOfFetched(output.columns()),
          output.rows().isEmpty() ? null : output.rows().getFirst());
    }
    rowCount = output.count();
    frame.found(rowCount > 0);
  }

  @SuppressWarnings("ReferenceEquality") // Equal columns can differ in the names of their fields.
  private RowType typeOfFetched(List<ResultColumn> columns) {
    if (fetched == null || fetched.columns != columns) {
      fetched = new Fetched(columns, Rows.typeOf(columns));
    }
    return fetched.type;
  }
}
