package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.KeyFilter;
import dev.varve.sql.exec.eval.KeyTest;
import dev.varve.sql.storage.row.RowSieve;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Drops rows of a scan that a [JoinFilter] rules out. The join tests its keys again, so this may
/// pass any row.
final class Prefilter extends Operator.Pipe {
  private final JoinFilter source;
  private final int column;
  private final @Nullable LongAdder dropped;
  private @Nullable KeyFilter values;

  /// The input, behind a filter for [#values] if there are any.
  private Operator rows;

  Prefilter(Operator input, JoinFilter source, int column, @Nullable LongAdder dropped) {
    super(input, input.types);
    this.source = source;
    this.column = column;
    this.dropped = dropped;
    rows = input;
  }

  @Override
  public void open(long expectedRows) {
    if (values != source.values) {
      values = source.values;
      int[] all = IntStream.range(0, types.size()).toArray();
      rows = values == null ? input : new Filter(input, new KeyTest(values, column, dropped), all);
    }
    rows.open(expectedRows);
    if (values != null && values.min <= values.max) {
      SqlType type = types.get(column);
      input.narrow(column, new RowBound(false, type.fromLong(values.min), false));
      input.narrow(column, new RowBound(true, type.fromLong(values.max), false));
    }
  }

  @Override
  @Nullable Division divide() {
    return Division.above(
        input.divide(), (_, copy) -> new Prefilter(copy, source, column, dropped));
  }

  @Override
  void dropBuffers() {
    rows.dropBuffers();
  }

  @Override
  boolean defer(boolean[] late) {
    return rows.defer(late);
  }

  @Override
  void fill(int deferred, int[] chosen, int count, ColumnVector into) {
    rows.fill(deferred, chosen, count, into);
  }

  @Override
  void narrow(int bounded, RowBound bound) {
    input.narrow(bounded, bound);
  }

  @Override
  void sift(RowSieve sieve) {
    input.sift(sieve);
  }

  @Override
  public @Nullable Batch next() {
    return rows.next();
  }
}
