package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.copy.CopyReader;
import dev.varve.sql.copy.CopyRows;
import dev.varve.sql.copy.CopySource;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Workers;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import org.jspecify.annotations.Nullable;

/// Returns the rows of `COPY FROM` that pass its `WHERE`, and notes their lines in the source. The
/// consumer has inserted a batch before it asks for the next.
final class CopyScan extends Operator {
  /// The lines after which other shards must confirm their rows.
  private static final int UNCONFIRMED_LINES_MAX = 4096;

  private final Environment environment;
  private final CopySource source;
  private final @Nullable Evaluator condition;
  private final Effect effect;
  private final Batch parsed;
  private final Batch out;
  private @Nullable CopyRows reader;
  private long[] lines = {};
  private int[] selected = {};

  /// The first row of `parsed` that has not been tested, and the line of the last row returned.
  private int at;

  private long lastLine;
  private @Nullable SqlException failure;

  CopyScan(Environment environment, OperatorBuilder builder, Rel.CopyScan scan) {
    super(scan.columns().stream().map(Var::type).toList());
    this.environment = environment;
    source = scan.source();
    condition =
        scan.conditions().isEmpty()
            ? null
            : builder.compiler(scan.columns()).compile(Scalars.join(Op.AND, scan.conditions()));
    effect = Effect.of(scan.conditions());
    parsed = new Batch(types.size());
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    StatementContext statement = environment.statement();
    reader =
        source.open(
            statement, Workers.limit(statement), Batch.limit(environment.tuning, Batch.MAX_ROWS));
  }

  @Override
  public @Nullable Batch next() {
    if (source.isSearched(lastLine) || source.unconfirmedLines(lastLine) >= UNCONFIRMED_LINES_MAX) {
      confirm();
    }
    while (failure == null && (at < parsed.size || read())) {
      Batch batch = isWhole() ? takeAll() : takeMatching();
      if (batch.size > 0) {
        lastLine = source.lines[batch.size - 1];
        environment.statement().expectInserts(batch.size);
        if (!environment.isSmall()) {
          environment.workspace.admit();
        }
        return environment.produced(batch);
      }
    }
    // An earlier row that a shard rejects is the first error.
    if (failure == null || CopySource.isAboutRow(failure)) {
      confirm();
    }
    if (failure != null) {
      throw failure;
    }
    return null;
  }

  private void confirm() {
    try {
      environment.statement().flushRemoteRows();
    } catch (SqlException e) {
      throw source.rejected(e, lastLine);
    }
    source.confirmed(lastLine);
  }

  private boolean read() {
    CopyReader.Rows rows;
    try {
      rows = requireNonNull(reader).next();
    } catch (SqlException e) {
      failure = e;
      return false;
    }
    if (rows != null) {
      System.arraycopy(rows.columns(), 0, parsed.columns, 0, parsed.columns.length);
      parsed.size = rows.size();
      lines = rows.lines();
      at = 0;
    }
    return rows != null;
  }

  private boolean isWhole() {
    return condition == null && at == 0 && !source.isSearched(lines[0], lines[parsed.size - 1]);
  }

  private Batch takeAll() {
    at = parsed.size;
    source.lines = lines;
    return parsed;
  }

  /// Tests one row at a time, so that an error has a line. The lines of the matches move to the
  /// start of their array.
  private Batch takeMatching() {
    selected = Batch.fit(selected, parsed.size);
    boolean ordered = environment.ordersNow(effect);
    int[] row = new int[1];
    int[] match = new int[1];
    int count = 0;
    try {
      for (boolean alone = false; at < parsed.size && !(alone && count > 0); at++) {
        alone = ordered || source.isSearched(lines[at]);
        row[0] = at;
        if (condition == null || condition.select(parsed, row, 1, match) == 1) {
          lines[count] = lines[at];
          selected[count++] = at;
        } else {
          source.progress.excluded++;
        }
      }
    } catch (SqlException e) {
      failure = source.located(e, lines[at], -1);
    }
    source.lines = lines;
    return out.select(parsed, selected, count);
  }

  @Override
  public void close() {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
