package dev.varve.sql.exec;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.Correlation;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.CalledRoutines;
import dev.varve.sql.plan.Immutability;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Streaming;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.plan.typing.SessionLiterals;
import dev.varve.sql.storage.RowRules;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A `DEFAULT` or `CHECK` expression over one row.
///
/// @threads safe
public final class RowExpression implements RowRules.Expression {
  private record Instance(Environment environment, Correlation row, Evaluator evaluator) {}

  private final List<Var> layout;
  private final Scalar value;
  private final Set<Var> read;

  /// The positions of the `bytea` columns that the expression needs as arrays.
  private final int[] loaded;

  private final AtomicReference<@Nullable Instance> idle = new AtomicReference<>();

  private RowExpression(List<Var> layout, Scalar value) {
    this.layout = layout;
    this.value = value;
    read = Scalars.columns(List.of(value));
    int[] streamed = new int[read.size()];
    int count = 0;
    for (Var column : read) {
      if (Streaming.mayYield(column)) {
        streamed[count++] = layout.indexOf(column);
      }
    }
    loaded =
        Arrays.copyOf(
            streamed,
            count > 0 && (Streaming.mayYield(value) || !Streaming.suits(value)) ? count : 0);
  }

  /// Parses and binds stored text that may read the given columns.
  public static RowExpression compile(
      Schema schema, String sql, List<Column> columns, FunctionRegistry functions) {
    functions.requirePlugins(sql);
    List<Var> layout =
        columns.stream().map(column -> new Var(column.name(), column.type())).toList();
    return new RowExpression(
        layout,
        Binder.forExpressions(schema.forStoredText(), functions)
            .reading(new SessionLiterals(TypeContext.DEFAULT))
            .bind(Parser.parseExpression(sql), layout));
  }

  /// Returns the type of the result.
  public SqlType type() {
    return value.type();
  }

  /// Returns whether the value can differ between two evaluations in one statement.
  public boolean isVolatile() {
    return Scalars.isVolatile(value);
  }

  /// Returns whether the expression is a literal.
  public boolean isConstant() {
    return value instanceof Scalar.Constant;
  }

  /// Returns whether the value depends on the row alone, in every session and at any time.
  @Override
  public boolean isImmutable() {
    return Immutability.holds(value);
  }

  /// Returns whether the expression is just a column, or its cast to a type.
  public boolean isColumn(int position, SqlType type) {
    return value.equals(layout.get(position))
        || value.equals(Scalars.cast(layout.get(position), type));
  }

  /// Returns the positions of the columns that the expression reads.
  public Set<Integer> columns() {
    return read.stream().map(layout::indexOf).collect(Collectors.toSet());
  }

  /// Returns the ids of the users' functions that the expression calls.
  public List<Integer> routines() {
    return CalledRoutines.of(value);
  }

  /// Returns the types of the expression's constants and casts.
  public List<SqlType> namedTypes() {
    List<SqlType> types = new ArrayList<>();
    Scalars.visit(
        value,
        part -> {
          if (part instanceof Scalar.Constant || part.is(Op.CAST)) {
            types.add(part.type());
          }
        });
    return types;
  }

  @Override
  public boolean reads(int position) {
    return read.contains(layout.get(position));
  }

  @Override
  public @Nullable Object evaluate(FunctionContext context, @Nullable Object[] row) {
    if (value instanceof Scalar.Constant constant) {
      return constant.value();
    }
    Instance instance = idle.getAndSet(null);
    if (instance == null) {
      Environment environment = new Environment();
      instance =
          new Instance(
              environment,
              new Correlation(environment, read, layout),
              new OperatorBuilder(environment, null).constants(List.of(value))[0]);
    }
    instance.environment.start(context, new Object[0]);
    instance.row.bind(loaded.length == 0 ? row : withArrays(context, row));
    Object result = instance.evaluator.value();
    instance.environment.finish();
    idle.set(instance);
    return result;
  }

  private @Nullable Object[] withArrays(FunctionContext context, @Nullable Object[] row) {
    @Nullable Object[] copy = row.clone();
    for (int position : loaded) {
      if (row[position] instanceof StreamedBytes bytes) {
        context.chargeScratch(StreamedBytes.length(bytes));
        copy[position] = StreamedBytes.whole(bytes);
      }
    }
    return copy;
  }
}
