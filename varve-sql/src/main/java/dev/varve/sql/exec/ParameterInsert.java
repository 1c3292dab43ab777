package dev.varve.sql.exec;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.storage.write.VectorInsert;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.DateTimes;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An insert whose values are parameters and constants, so that it needs no evaluators.
final class ParameterInsert implements Prepared.RowInserter {
  /// Rows whose converted values are larger than this together are inserted one by one.
  private static final long VECTOR_BYTES_MAX = 1 << 20;

  private final StatementContext context;
  private final Command.Insert insert;
  private final TableWriter writer;

  /// The constant or default of each column.
  private final @Nullable Object[] template;

  /// The parameter of each column, or -1.
  private final int[] sources;

  private @Nullable VectorInsert target;
  private ColumnVector[] vectors = {};

  private ParameterInsert(
      StatementContext context, Command.Insert insert, @Nullable Object[] template, int[] sources) {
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
        && command.afterChange().isEmpty())) {
      return null;
    }
    @Nullable Object[] template = new Object[insert.target().table().columns().size()];
    int[] sources = new int[template.length];
    Arrays.fill(template, TableWriter.DEFAULT);
    Arrays.fill(sources, -1);
    List<Scalar> values = rows.rows().getFirst();
    for (int i = 0; i < values.size(); i++) {
      int column = insert.ordinals().get(i);
      switch (values.get(i)) {
        case Scalar.Parameter parameter -> sources[column] = parameter.index();
        case Scalar.Constant constant -> template[column] = constant.value();
        default -> {
          return null;
        }
      }
    }
    ParameterInsert inserter = new ParameterInsert(context, insert, template, sources);
    return inserter.writer.insertsIndependently() ? inserter : null;
  }

  @Override
  public void insert(@Nullable Object[] parameters) {
    @Nullable Object[] row = new Object[template.length];
    for (int i = 0; i < row.length; i++) {
      row[i] = sources[i] < 0 ? template[i] : parameters[sources[i]];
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
      for (int i = 0; i < vectors.length && bytes <= VECTOR_BYTES_MAX; i++) {
        bytes += fill(vectors[i], insert.ordinals().get(i), all);
      }
    } catch (SqlException _) {
      return false;
    }
    return bytes <= VECTOR_BYTES_MAX
        && requireNonNull(target).insert(vectors, all.length, following);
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
