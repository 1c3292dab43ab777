package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.table.RowSource;
import dev.varve.sql.table.WholeTable;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Reads some columns of a [RowSource] in batches that grow.
sealed class SourceScan extends Operator {

  private final Environment environment;
  private final RowSource source;
  private final int[] columns;
  private final Evaluator[] operands;
  private final Batch out;
  private IntPredicate neverNull = _ -> false;
  private RowSource.@Nullable Request request;
  private RowSource.@Nullable Rows rows;
  private boolean @Nullable [] deferred;
  private boolean abandonedIndex;
  private int wanted;
  private long rowsRead = Integer.MAX_VALUE;
  private int threads;

  /// `columns` holds the position in the source of each column of `layout`.
  SourceScan(
      Environment environment,
      RowSource source,
      List<Var> layout,
      int[] columns,
      Evaluator[] operands) {
    this(layout.stream().map(Var::type).toList(), environment, source, columns, operands);
  }

  private SourceScan(
      List<SqlType> types,
      Environment environment,
      RowSource source,
      int[] columns,
      Evaluator[] operands) {
    super(types);
    this.environment = environment;
    this.source = source;
    this.columns = columns;
    this.operands = operands;
    out = new Batch(types);
  }

  /// Declares which positions of the source hold no nulls.
  SourceScan withRequired(IntPredicate positions) {
    neverNull = positions;
    return this;
  }

  boolean abandonedIndex() {
    return abandonedIndex;
  }

  /// Returns the most threads for which a run was divided, or 0.
  int threads() {
    return threads;
  }

  @Override
  public void open(long expectedRows) {
    RowSource.Request run =
        new RowSource.Request(
            environment.statement(), columns, Evaluator.values(operands), expectedRows);
    request =
        source instanceof WholeTable
                || environment.tuning.reaches(Threshold.DIVIDED_RANGE_ROWS, rowsRead)
            ? run
            : null;
    rowsRead = 0;
    start(source.open(run), firstBatch(expectedRows));
  }

  final void start(RowSource.Rows opened, int firstBatch) {
    rows = opened;
    wanted = firstBatch;
    deferred = null;
  }

  @Override
  @Nullable Division divide() {
    RowSource.Request run = request;
    request = null;
    RowSource.Pieces pieces =
        run == null || Team.limit(run.statement()) == 1 ? null : source.split(run);
    if (pieces == null || pieces.count() < 2) {
      return null;
    }
    close();
    rowsRead = Integer.MAX_VALUE;
    return new Division(pieces.count(), lane -> new OfPieces(this, pieces, lane));
  }

  private static final class OfPieces extends SourceScan {
    private final SourceScan whole;
    private final RowSource.Pieces pieces;
    private final Lane lane;

    OfPieces(SourceScan whole, RowSource.Pieces pieces, Lane lane) {
      super(whole.types, lane.environment, whole.source, whole.columns, whole.operands);
      this.whole = whole;
      this.pieces = pieces;
      this.lane = lane;
      withRequired(whole.neverNull);
      whole.threads = Math.max(whole.threads, lane.number + 1);
    }

    @Override
    public void open(long expectedRows) {
      start(
          pieces.open(lane.piece, lane.environment.statement()),
          lane.piece == 0 ? firstBatch(expectedRows) : Batch.MAX_ROWS);
    }

    @Override
    public void close() {
      super.close();
      if (abandonedIndex()) {
        whole.abandonedIndex = true;
      }
    }
  }

  @Override
  boolean defer(boolean[] late) {
    deferred =
        rows != null && environment.tuning.allows(Shortcut.DEFERRED_COLUMNS) && rows.defer(late)
            ? late
            : null;
    return deferred != null;
  }

  @Override
  void fill(int column, int[] chosen, int count, ColumnVector into) {
    into.clear();
    requireNonNull(rows).fill(column, chosen, count, into);
    environment.entered(into, count);
  }

  @Override
  void narrow(int column, RowBound bound) {
    if (rows != null && (!bound.nulls() || neverNull.test(columns[column]))) {
      rows.narrow(new ZoneBound(columns[column], bound.upper(), bound.value()));
    }
  }

  @Override
  public @Nullable Batch next() {
    request = null;
    out.clear().reserve(wanted);
    out.size = rows == null ? 0 : rows.read(out.columns, Batch.limit(environment.tuning, wanted));
    wanted = out.size < wanted ? wanted : nextBatch(wanted);
    rowsRead += out.size;
    environment.functions().checkCancelled();
    if (out.size == 0) {
      return null;
    }
    for (int c = 0; c < columns.length; c++) {
      if (deferred == null || !deferred[c]) {
        environment.entered(out.columns[c], out.size);
      }
    }
    environment.scanned(out.size);
    return out;
  }

  @Override
  public void close() {
    request = null;
    if (rows != null) {
      abandonedIndex |= rows.abandonedIndex();
      rows.close();
      rows = null;
    }
  }
}
