package dev.varve.sql.plan.distribute;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.Primitive;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.function.aggregate.PartialStates;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Locking;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decodes what a [FragmentWriter] wrote into a command, which is not optimized yet.
public final class FragmentReader {
  /// Rows that come with each request.
  ///
  /// @param sent whether each column has values; the others are null
  public record Input(Var rows, List<SqlType> types, List<Boolean> sent) {}

  private final MessageReader in;
  private final StatementContext context;
  private final FunctionRegistry functions;
  private final List<Var> columns = new ArrayList<>();
  private final Map<Var, Rel.Returned> returned = new HashMap<>();
  private final Command command;
  private final List<Input> inputs;
  private boolean locks;

  /// Decodes a fragment for the statement's schema.
  public static FragmentReader read(
      byte[] bytes, StatementContext context, FunctionRegistry functions) {
    return MessageReader.decoding(() -> new FragmentReader(bytes, context, functions));
  }

  private FragmentReader(byte[] bytes, StatementContext context, FunctionRegistry functions) {
    in = new MessageReader(bytes, context.schema().catalog());
    this.context = context;
    this.functions = functions;
    Rel source = rel();
    Command.Change change =
        switch (in.text()) {
          case "update" -> new Command.Update((Rel.Scan) rel(), scalars());
          case "upsert" -> upsert((Rel.Scan) rel(), columns());
          case "delete" -> new Command.Delete((Rel.Scan) rel());
          default -> locks ? new Command.Lock() : null;
        };
    command = new Command(source, change, scalars(), List.of());
    inputs =
        in.list(
            () -> {
              Rel.Returned rows = requireNonNull(returned.get(column()));
              return new Input(
                  rows.rows(), rows.columns().stream().map(Var::type).toList(), in.list(in::flag));
            });
  }

  /// Returns the command.
  public Command command() {
    return command;
  }

  /// Returns the inputs, in the order in which a request has their rows.
  public List<Input> inputs() {
    return inputs;
  }

  private Rel rel() {
    return switch (in.text()) {
      case "Scan" -> scan();
      case "Rows" -> new Rel.Rows(columns(), in.list(this::scalars));
      case "Functions" ->
          new Rel.Functions(
              in.list(
                  () ->
                      new TableCall(
                          scalar(),
                          in.list(() -> new TableFunction.Field(in.text(), in.type())),
                          columns())),
              optional(columns()));
      case "Returned" -> {
        Rel.Returned rows = new Rel.Returned(column(), columns());
        returned.put(rows.rows(), rows);
        yield rows;
      }
      case "Filter" -> new Rel.Filter(rel(), scalars());
      case "Compute" -> new Rel.Compute(rel(), columns(), scalars());
      case "Aggregate" -> new Rel.Aggregate(rel(), columns(), in.list(this::call));
      case "Window" ->
          new Rel.Window(
              rel(),
              new Rel.WindowSpec(
                  columns(),
                  order(),
                  in.choice(Expr.FrameUnit.class),
                  bound(),
                  bound(),
                  in.choice(Expr.Exclusion.class)),
              in.list(this::call));
      case "Sort" -> new Rel.Sort(rel(), order());
      case "Limit" -> {
        Rel input = rel();
        List<Scalar> counts = scalars();
        yield new Rel.Limit(input, counts.getFirst(), counts.getLast());
      }
      case "Lock" -> {
        locks = true;
        yield new Rel.Lock(
            rel(),
            in.list(
                () ->
                    new Rel.LockTarget(
                        (Rel.Scan) rel(),
                        in.choice(Locking.Strength.class),
                        in.choice(Locking.Policy.class))));
      }
      case "Join" -> {
        Rel left = rel();
        Rel right = rel();
        yield new Rel.Join(in.choice(JoinType.class), left, right, scalars());
      }
      case "LoopJoin" -> {
        Rel left = rel();
        Rel right = rel();
        yield new Rel.LoopJoin(in.choice(JoinType.class), left, right);
      }
      default -> throw MessageReader.malformed();
    };
  }

  private Command.Insert upsert(Rel.Scan target, List<Var> values) {
    return new Command.Insert(
        target,
        IntStream.range(0, values.size()).boxed().toList(),
        values,
        new Command.Upsert(
            in.list(() -> target.table().index(in.integer())), columns(), scalars(), scalar()));
  }

  private Rel.Scan scan() {
    Table table = context.schema().findTable(in.integer());
    if (table == null || FragmentWriter.fingerprint(table) != in.integer()) {
      throw new SqlException(
          SqlState.SERIALIZATION_FAILURE,
          "a table was changed while the statement started; retry the transaction");
    }
    String alias = in.text();
    return new Rel.Scan(
        table,
        alias,
        in.list(
            () -> {
              int number = in.integer();
              Var created = new Var(table, alias, in.integer());
              if (in.flag()) {
                created.markNullable();
              }
              if (in.flag()) {
                created.markAssigned();
              }
              created.markUsed();
              if (number == columns.size()) {
                columns.add(created);
              }
              return columns.get(number);
            }),
        new Access.Full());
  }

  private static <T> @Nullable T optional(List<T> values) {
    return values.isEmpty() ? null : values.getFirst();
  }

  private Var column() {
    int number = in.integer();
    if (number == columns.size()) {
      columns.add(new Var("column" + number, in.type()));
    }
    return columns.get(number);
  }

  private List<Var> columns() {
    return in.list(this::column);
  }

  private List<SortKey> order() {
    return in.list(() -> new SortKey(column(), in.flag(), in.flag()));
  }

  private Rel.FrameBound bound() {
    return new Rel.FrameBound(in.integer(), optional(scalars()));
  }

  private SetCall call() {
    return new SetCall(column(), aggregate(), columns(), in.flag(), in.flag(), order());
  }

  private AggregateFunction aggregate() {
    return switch (in.text()) {
      case "intrinsic" ->
          new AggregateFunction(
              in.choice(AggregateFunction.Form.class),
              in.choice(AggregateFunction.Intrinsic.class));
      case "partial" -> AggregateFunction.folding(new PartialStates.Partial(aggregate()));
      default -> (AggregateFunction) overload(in.text()).body();
    };
  }

  private ScalarFunction overload(String name) {
    String signature = in.text();
    // An application's function follows a built-in one that it replaces.
    return functions.overloads(name).reversed().stream()
        .filter(function -> function.parameters().toString().equals(signature))
        .findFirst()
        .orElseThrow(
            () ->
                new SqlException(
                    SqlState.UNDEFINED_FUNCTION,
                    "a shard's node lacks the function "
                        + name
                        + "; install the same plugins on all nodes"));
  }

  private List<Scalar> scalars() {
    return in.list(this::scalar);
  }

  private Scalar scalar() {
    return switch (in.text()) {
      case "$" -> new Scalar.Parameter(in.integer(), in.type());
      case "v" -> column();
      case "k" -> {
        Scalar constant = new Scalar.Constant(in.value(), in.type());
        // The planner recognizes these by identity.
        yield Stream.of(Scalars.NULL, Scalars.TRUE, Scalars.FALSE, Scalars.ZERO, Scalars.ONE)
            .filter(constant::equals)
            .findFirst()
            .orElse(constant);
      }
      case "a" -> new Scalar.Apply(in.choice(Op.class), scalars(), in.type());
      case "p" ->
          call(
              in.text(),
              new ScalarFunction(SqlType.NULL, List.of(), 0, Set.of(), in.choice(Primitive.class)),
              in.flag());
      case "f" -> {
        String name = in.text();
        yield call(name, overload(name), false);
      }
      case "q" ->
          new Subquery(
              in.choice(Subquery.Kind.class), rel(), columns(), in.choice(Op.class), scalars());
      default -> throw MessageReader.malformed();
    };
  }

  private Scalar call(String name, ScalarFunction function, boolean acceptsNull) {
    ScalarFunction overload =
        acceptsNull
            ? ScalarFunction.of(function.result(), List.of(), function.body(), ACCEPTS_NULL)
            : function;
    return new Scalar.Call(
        name,
        new BoundFunction(overload, in.type(), in.list(in::type), in.list(in::type)),
        scalars());
  }
}
