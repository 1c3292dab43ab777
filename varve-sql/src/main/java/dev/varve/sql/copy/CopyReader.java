package dev.varve.sql.copy;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.CharType;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Reads the batches of a [CopySource] in rounds. The statement's thread finds the rows that have
/// arrived, all threads parse them, and the batches and their errors come out in order.
///
/// @threads the statement's
public final class CopyReader implements CopyRows {
  /// The input, and the vectors, that a round has for each thread.
  static final int LANE_INPUT_BYTES = 256 << 10;

  private static final int LANE_VECTOR_BYTES = 1 << 20;
  private static final int LANE_BATCHES_MAX = 8;

  /// The memory of a value that is an object, apart from its text.
  private static final int OBJECT_BYTES = 64;

  /// A session keeps 1,000 notices of a statement, and the total must be among them.
  private static final int REPORTED_ROWS_MAX = 900;

  /// Rows of the input. Their arrays are valid until the next [CopyReader#next].
  public record Rows(ColumnVector[] columns, long[] lines, int size) {}

  private final CopySource source;
  private final StatementContext context;
  private final RowSplitter splitter;
  private final int threadsMax;
  private final int batchRows;
  private final int laneBatches;
  private final long rowBytes;
  private final List<RowParser> parsers = new ArrayList<>();
  private final List<StatementContext> forks = new ArrayList<>();
  private int parsed;
  private int taken;
  private @Nullable Throwable failure;
  private boolean ended;

  /// Starts to read, in batches of up to `rowsMax` rows.
  public CopyReader(CopySource source, StatementContext context, int threadsMax, int rowsMax) {
    this.source = source;
    this.context = context;
    this.threadsMax = source.columns.stream().anyMatch(this::needsSession) ? 1 : threadsMax;
    rowBytes = Long.BYTES + source.columns.stream().mapToLong(CopyReader::valueBytes).sum();
    batchRows = Math.clamp(LANE_VECTOR_BYTES / rowBytes, 1, rowsMax);
    laneBatches = Math.clamp(LANE_VECTOR_BYTES / (rowBytes * batchRows), 1, LANE_BATCHES_MAX);
    splitter = new RowSplitter(source.input, context, source.options, source.columns);
    source.start(context);
  }

  /// Returns whether reading a value looks up names or checks a domain.
  private boolean needsSession(Column column) {
    return UserTypes.anyPart(
        source.options.skipsErrors() ? column.type() : column.type().base(),
        part -> part.domain() != null || part.definition() instanceof ObjectIdType);
  }

  private static long valueBytes(Column column) {
    SqlType type = column.type();
    int padding = type.definition() instanceof CharType ? type.precision() : 0;
    return type.layout() == SqlType.Layout.OBJECT ? OBJECT_BYTES + padding : Long.BYTES + 1;
  }

  /// Returns the next rows, or null at the end. An error is thrown after the rows before it.
  @Override
  public @Nullable Rows next() {
    while (true) {
      if (failure instanceof Error error) {
        throw error;
      } else if (failure instanceof RuntimeException exception) {
        throw exception;
      } else if (ended) {
        return null;
      } else if (taken == parsed) {
        nextRound();
      } else {
        RowParser batch = parsers.get(taken++);
        int size = accept(batch);
        if (size > 0) {
          return new Rows(batch.vectors, batch.lines, size);
        }
      }
    }
  }

  private void nextRound() {
    context.checkCancelled();
    int lanes =
        context.tuning().reaches(Threshold.PARALLEL_COPY_BYTES, source.input.position())
            ? threadsMax
            : 1;
    boolean more = splitter.next(lanes * laneBatches * batchRows, lanes * LANE_INPUT_BYTES);
    source.progress.bytes = source.input.position();
    if (more) {
      divide();
      parse(Math.min(lanes, parsed));
    } else if (splitter.failure != null) {
      failure = source.located(splitter.failure, splitter.line, -1);
    } else {
      ended = true;
      reportTotal();
    }
  }

  /// Assigns the splitter's rows to parsers.
  private void divide() {
    taken = parsed = 0;
    for (int from = 0, to; from < splitter.count; from = to) {
      to = Math.min(splitter.count, from + batchRows);
      while (to > from + 1 && splitter.ends[to - 1] - splitter.starts[from] > LANE_INPUT_BYTES) {
        to = from + (to - from) / 2;
      }
      if (parsed == parsers.size()) {
        parsers.add(new RowParser(source, splitter));
      }
      RowParser parser = parsers.get(parsed++);
      context.charge(rowBytes * Math.max(0, to - from - parser.lines.length));
      parser.assign(from, to);
    }
    context.chargeScratch(2L * splitter.ends[splitter.count - 1]);
  }

  private void parse(int lanes) {
    if (lanes == 1) {
      parsers.subList(0, parsed).forEach(parser -> parser.parse(context));
      return;
    }
    while (forks.size() < lanes) {
      forks.add(context.fork());
    }
    AtomicInteger next = new AtomicInteger();
    context
        .workers()
        .run(
            lanes,
            lane -> {
              int batch = next.getAndIncrement();
              if (batch < parsed) {
                parsers.get(batch).parse(forks.get(lane));
              }
              return next.get() < parsed;
            });
  }

  /// Counts a batch's skipped rows, and returns the number of its rows that precede any failure.
  private int accept(RowParser batch) {
    CopyOptions options = source.options;
    for (RowParser.Skipped row : batch.skipped) {
      long count = ++source.progress.skipped;
      if (options.verbosity() == CopyOptions.Verbosity.VERBOSE && count <= REPORTED_ROWS_MAX) {
        report(row);
      }
      if (count > options.rejectLimit()) {
        SqlException error =
            new SqlException(
                SqlState.INVALID_TEXT_REPRESENTATION,
                "skipped more than REJECT_LIMIT ("
                    + options.rejectLimit()
                    + ") rows due to data type incompatibility");
        failure = source.located(error, row.line(), row.column());
        return row.position();
      }
    }
    failure =
        batch.failure instanceof SqlException error
            ? source.located(error, batch.line, batch.column)
            : batch.failure;
    return batch.size;
  }

  private void report(RowParser.Skipped row) {
    context.notice(
        Notice.of(
            "skipping row due to data type incompatibility at line "
                + row.line()
                + " for column "
                + Names.quote(source.columns.get(row.column()).name())
                + (row.text() == null ? ": null input" : ": \"" + row.text() + '"')));
  }

  private void reportTotal() {
    long count = source.progress.skipped;
    if (count > 0 && source.options.verbosity() != CopyOptions.Verbosity.SILENT) {
      String rows = count == 1 ? "1 row was" : count + " rows were";
      context.notice(Notice.of(rows + " skipped due to data type incompatibility"));
    }
  }

  @Override
  public void close() {
    forks.forEach(StatementContext::close);
    splitter.dropSpooled();
  }
}
