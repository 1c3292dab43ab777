package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Var;
import dev.varve.sql.table.RowSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads some columns of a [RowSource] in batches that grow.
final class SourceScan extends Operator {
  private final Environment environment;
  private final RowSource source;
  private final int[] columns;
  private final Evaluator[] operands;
  private final Batch out;
  private RowSource.@Nullable Rows rows;
  private boolean abandonedIndex;
  private int wanted;

  /// `columns` holds the position in the source of each column of `layout`.
  SourceScan(
      Environment environment,
      RowSource source,
      List<Var> layout,
      int[] columns,
      Evaluator[] operands) {
    super(layout.stream().map(Var::type).toList());
    this.environment = environment;
    this.source = source;
    this.columns = columns;
    this.operands = operands;
    out = new Batch(types);
  }

  boolean abandonedIndex() {
    return abandonedIndex;
  }

  @Override
  public void open(long expectedRows) {
    wanted = firstBatch(expectedRows);
    rows =
        source.open(
            new RowSource.Request(
                environment.statement(), columns, Evaluator.values(operands), expectedRows));
  }

  @Override
  public @Nullable Batch next() {
    out.clear().reserve(wanted);
    out.size = rows == null ? 0 : rows.read(out.columns, wanted);
    wanted = out.size < wanted ? wanted : nextBatch(wanted);
    if (out.size > 0) {
      // A large row ends its batch. It is held as stored and as decoded.
      environment.functions().chargeScratch(2 * out.valueBytes(out.size - 1));
    }
    return environment.produced(out);
  }

  @Override
  public void close() {
    if (rows != null) {
      abandonedIndex |= rows.abandonedIndex();
      rows.close();
      rows = null;
    }
  }
}
