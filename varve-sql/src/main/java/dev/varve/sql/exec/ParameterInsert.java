package dev.varve.sql.exec;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.storage.write.VectorInsert;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateTimes;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An insert of one row whose values depend on its parameters alone.
final class ParameterInsert implements Prepared.RowInserter {
  /// Rows whose converted values are larger than this together are inserted one by one.
  private static final long VECTOR_BYTES_MAX = 1 << 20;

  private final StatementContext context;
  private final Command.Insert insert;
  private final TableWriter writer;

  /// The constant or default of each column.
  private final @Nullable Object[] template;

  /// The position of each column in the result of [#operands], or -1.
  private final int[] sources;

  private final Environment environment;

  /// Empty if all values are parameters or constants.
  private final Evaluator[] evaluators;

  private @Nullable VectorInsert target;
  private ColumnVector[] vectors = {};

  private ParameterInsert(
      StatementContext context,
      Command.Insert insert,
      @Nullable Object[] template,
      int[] sources,
      List<Scalar> computed) {
    environment = new Environment(context.tuning(), false);
    evaluators =
        computed.isEmpty()
            ? new Evaluator[0]
            : new OperatorBuilder(environment, null).constants(computed);
    this.context = context;
    this.insert = insert;
    this.template = template;
    this.sources = sources;
    writer = TableWriter.of(context, insert.target().table());
  }

  /// Returns null if the command does more, or its rows could notice each other.
  static @Nullable ParameterInsert of(Command command, StatementContext context) {
    if (!(command.change() instanceof Command.Insert insert
        && insert.upsert() == null
        && command.source() instanceof Rel.Rows rows
        && rows.rows().size() == 1
        && rows.columns().equals(insert.values())
        && command.nested().isEmpty()
        && command.afterChange().isEmpty()
        && rows.rows().getFirst().stream().allMatch(ParameterInsert::isSelfContained))) {
      return null;
    }
    @Nullable Object[] template = new Object[insert.target().table().columns().size()];
    int[] sources = new int[template.length];
    Arrays.fill(template, TableWriter.DEFAULT);
    Arrays.fill(sources, -1);
    List<Scalar> values = rows.rows().getFirst();
    boolean plain =
        values.stream()
            .allMatch(
                value -> value instanceof Scalar.Parameter || value instanceof Scalar.Constant);
    for (int i = 0; i < values.size(); i++) {
      int column = insert.ordinals().get(i);
      switch (values.get(i)) {
        case Scalar.Parameter parameter when plain -> sources[column] = parameter.index();
        case Scalar.Constant constant -> template[column] = constant.value();
        default -> sources[column] = i;
      }
    }
    ParameterInsert inserter =
        new ParameterInsert(context, insert, template, sources, plain ? List.of() : values);
    return inserter.writer.insertsIndependently()
            && context.tuning().allows(Shortcut.SHARED_STATEMENT)
        ? inserter
        : null;
  }

  /// A user's function may read the table even if it is declared immutable, and so may a domain's
  /// check.
  private static boolean isSelfContained(Scalar value) {
    return !Scalars.any(
        value,
        part ->
            switch (part) {
              case Scalar.Parameter _, Scalar.Constant _ -> false;
              case Scalar.Call call ->
                  !call.function().deterministic()
                      || call.function().routine() != 0
                      || hasUserType(part);
              case Scalar.Apply _ -> hasUserType(part);
              default -> true;
            });
  }

  private static boolean hasUserType(Scalar value) {
    return UserTypes.anyPart(value.type(), part -> UserTypes.id(part) != 0);
  }

  /// Returns the parameters, or the values that are computed from them.
  private @Nullable Object[] operands(@Nullable Object[] parameters) {
    if (evaluators.length == 0) {
      return parameters;
    }
    environment.start(context, parameters);
    try {
      return Evaluator.values(evaluators);
    } finally {
      environment.finish();
    }
  }

  @Override
  public void insert(@Nullable Object[] parameters) {
    @Nullable Object[] operands = operands(parameters);
    @Nullable Object[] row = new Object[template.length];
    for (int i = 0; i < row.length; i++) {
      row[i] = sources[i] < 0 ? template[i] : operands[sources[i]];
    }
    writer.insert(row);
  }

  @Override
  public boolean prefersColumns(int rows) {
    if (insert.ordinals().stream()
            .allMatch(i -> sources[i] >= 0 || template[i] != TableWriter.DEFAULT)
        && !insert.ordinals().isEmpty()
        && context
            .tuning()
            .reaches(
                writer.table.space().columnar() ? Threshold.APPENDED_ROWS : Threshold.BULK_WRITES,
                rows)) {
      target = VectorInsert.of(context, insert.target().table(), insert.ordinals());
    }
    if (target != null) {
      target.trustTypes();
    }
    return target != null;
  }

  @Override
  public boolean insertByColumn(List<Object[]> rows, int following) {
    if (vectors.length == 0 || vectors[0].capacity() < rows.size()) {
      List<Column> columns = insert.target().table().columns();
      vectors =
          insert.ordinals().stream()
              .map(column -> new ColumnVector(columns.get(column).type(), rows.size()))
              .toArray(ColumnVector[]::new);
    }
    Object[][] all = rows.toArray(new Object[0][]);
    long bytes = 0;
    try {
      if (evaluators.length > 0 && !compute(all)) {
        return false;
      }
      for (int i = 0; i < vectors.length && bytes <= VECTOR_BYTES_MAX; i++) {
        bytes += fill(vectors[i], insert.ordinals().get(i), all);
      }
    } catch (SqlException _) {
      return false;
    }
    return bytes <= VECTOR_BYTES_MAX
        && requireNonNull(target).insert(vectors, all.length, following);
  }

  /// Replaces each row of parameters with its values, or returns false if those are too large.
  private boolean compute(@Nullable Object[][] rows) {
    long bytes = 0;
    for (int row = 0; row < rows.length && bytes <= VECTOR_BYTES_MAX; row++) {
      rows[row] = operands(rows[row]);
      bytes += Values.sizeOfAll(rows[row]);
    }
    return bytes <= VECTOR_BYTES_MAX;
  }

  /// Returns the size of the values, and stops early if that is too large.
  private long fill(ColumnVector vector, int column, Object[][] rows) {
    vector.clear();
    int source = sources[column];
    int start = 0;
    if (source >= 0 && vector.type.equals(SqlType.DOUBLE)) {
      start = copyDoubles(rows, source, vector.doubles);
    } else if (source >= 0 && vector.type.equals(SqlType.TIMESTAMP)) {
      start = copyTimes(rows, source, vector.longs);
    }
    long bytes = 0;
    for (int row = start; row < rows.length && bytes <= VECTOR_BYTES_MAX; row++) {
      Object given = source < 0 ? template[column] : rows[row][source];
      Object value = Casts.assign(given, vector.type, context);
      vector.set(row, value);
      bytes += vector.layout == SqlType.Layout.OBJECT ? Values.size(value) : 0;
    }
    return bytes;
  }

  /// Copies values until one is null or needs a cast, and returns their number.
  private static int copyDoubles(Object[][] rows, int source, double[] out) {
    int row = 0;
    while (row < rows.length && rows[row][source] instanceof Double value) {
      out[row++] = value;
    }
    return row;
  }

  private static int copyTimes(Object[][] rows, int source, long[] out) {
    int row = 0;
    while (row < rows.length && rows[row][source] instanceof LocalDateTime value) {
      out[row++] = DateTimes.micros(value);
    }
    return row;
  }
}
