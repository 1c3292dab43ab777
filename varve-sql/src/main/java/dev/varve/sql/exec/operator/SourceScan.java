package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Workers;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.PieceReader;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.RowSieve;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.table.FileRows;
import dev.varve.sql.table.IndexRanges;
import dev.varve.sql.table.RowSource;
import dev.varve.sql.table.WholeTable;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Reads some columns of a [RowSource] in batches that grow.
sealed class SourceScan extends Operator {
  /// A top-k sort reads the headers first if the table has this many rows for each wanted one.
  private static final int RANKED_ROWS = 16 << 10;

  /// The rows of a column table from which reading even one can take megabytes.
  private static final int SEGMENT_ROWS = 1024;

  private final Environment environment;
  private final RowSource source;
  private final int[] columns;
  private final Evaluator[] operands;
  private final Batch out;
  private @Nullable SegmentTotals totals;
  private IntPredicate onlyTested = PieceReader.READS_ALL;
  private @Nullable Table columnTable;
  private RowSource.@Nullable Request request;
  private RowSource.@Nullable Rows rows;
  private boolean @Nullable [] deferred;
  private @Nullable RowSieve sieve;
  private boolean abandonedIndex;
  private int wanted;
  private boolean limited;
  private long rowsRead = Integer.MAX_VALUE;
  private int threads;
  private @Nullable ScanCounts counts;

  /// Whether the last run was too short to repay deferring columns.
  private boolean isShort;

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

  /// Leaves out the segments that the totals take.
  SourceScan withTotals(@Nullable SegmentTotals taker) {
    totals = taker;
    return this;
  }

  /// Names the scan of a table that the source implements.
  SourceScan forTable(Rel.Scan scan) {
    onlyTested = environment.onlyTested(scan);
    columnTable = scan.table().space().columnar() ? scan.table() : null;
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
    isShort =
        source instanceof IndexRanges ranges
            && !ranges.table().space().columnar()
            && !environment.tuning.reaches(Threshold.DEFERRED_RANGE_ROWS, rowsRead);
    rowsRead = 0;
    limited = expectedRows != ALL_ROWS;
    if (source instanceof FileRows
        || (columnTable != null && run.statement().rowCount(columnTable) >= SEGMENT_ROWS)) {
      environment.workspace.admit();
    }
    counts = source.count(run.statement());
    start(source.open(run), firstBatch(expectedRows));
  }

  final void start(RowSource.Rows opened, int firstBatch) {
    rows = opened;
    wanted = firstBatch;
    deferred = null;
    sieve = null;
    opened.skipValues(onlyTested);
    if (totals != null) {
      opened.summarize(totals::add);
    }
  }

  @Override
  @Nullable Division divide() {
    RowSource.Request run = request;
    request = null;
    RowSource.Pieces pieces =
        run == null || Workers.limit(run.statement()) == 1 ? null : source.split(run);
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
      withTotals(whole.totals);
      super.onlyTested = whole.onlyTested;
      super.counts = whole.counts;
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
        rows != null
                && !isShort
                && environment.tuning.allows(Shortcut.DEFERRED_COLUMNS)
                && rows.defer(late)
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
  void dropBuffers() {
    out.shrink();
  }

  @Override
  void narrow(int column, RowBound bound) {
    if (rows != null) {
      rows.narrow(new ZoneBound(columns[column], bound.upper(), bound.value(), bound.nulls()));
    }
  }

  @Override
  void sift(RowSieve with) {
    if (rows != null) {
      sieve = with;
      rows.sift(with);
    }
  }

  @Override
  @Nullable Object reached(int column, boolean greatest, int count) {
    StatementContext statement = environment.statement();
    if (!(source instanceof WholeTable(Table table, List<IndexRanges.Zone> zones))
        || !table.space().columnar()
        || !zones.isEmpty()
        || columns[column] == Table.ROW_KEY
        || table.columns().get(columns[column]).isVirtual()
        || types.get(column).layout() == SqlType.Layout.OBJECT
        || statement.rowCount(table) < (long) count * RANKED_ROWS
        || !environment.tuning.allows(Shortcut.SEGMENT_HEADERS)) {
      return null;
    }
    Column ranked = table.columns().get(columns[column]);
    Comparator<Object> order = Values::compare;
    PriorityQueue<Object> best = new PriorityQueue<>(greatest ? order : order.reversed());
    try (RowCursor cursor = statement.reads().scan(table, new int[0])) {
      cursor.summarize(segment -> {
        Object extreme = segment.extreme(ranked, greatest);
        if (extreme != null && best.add(extreme) && best.size() > count) {
          best.remove();
        }
        return true;
      });
      ColumnVector[] none = {};
      while (cursor.nextBatch(none, Batch.MAX_ROWS) > 0) {
        // The rows of changed segments can only improve on the bound.
      }
    }
    return best.size() == count ? best.peek() : null;
  }

  @Override
  public @Nullable Batch next() {
    request = null;
    out.clear().reserve(wanted);
    long rejected = RowSieve.rejectedBy(sieve);
    out.size = rows == null ? 0 : rows.read(out.columns, Batch.limit(environment.tuning, wanted));
    long examined = out.size + RowSieve.rejectedBy(sieve) - rejected;
    wanted = examined < wanted ? wanted : nextBatch(wanted, limited);
    rowsRead += examined;
    if (counts != null && examined > 0) {
      counts.returned(examined);
    }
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
