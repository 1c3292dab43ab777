package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.type.SqlType;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Merges sorted inputs. Equal rows come in the order of their inputs.
final class MergeAppend extends Operator {
  private final Supplier<List<Operator>> chosen;
  private List<Operator> inputs = List.of();
  private final Batch out;
  private final PriorityQueue<Head> heads;
  private int wanted;

  /// The next row of an input.
  private static final class Head {
    final int input;
    Batch batch;
    int row;

    Head(int input, Batch batch) {
      this.input = input;
      this.batch = batch;
    }
  }

  MergeAppend(List<SqlType> types, Supplier<List<Operator>> chosen, RowOrder order) {
    super(types);
    this.chosen = chosen;
    out = new Batch(types);
    Comparator<Head> byRow = (a, b) -> order.compare(a.batch, a.row, b.batch, b.row);
    heads = new PriorityQueue<>(byRow.thenComparingInt(head -> head.input));
  }

  @Override
  public void open(long expectedRows) {
    heads.clear();
    inputs = chosen.get();
    wanted = firstBatch(expectedRows);
    for (int i = 0; i < inputs.size(); i++) {
      inputs.get(i).open(expectedRows);
      Batch first = inputs.get(i).next();
      if (first != null) {
        heads.add(new Head(i, first));
      }
    }
  }

  @Override
  public @Nullable Batch next() {
    out.clear();
    for (long bytes = 0; out.size < wanted && bytes < Batch.TARGET_BYTES && !heads.isEmpty(); ) {
      Head head = heads.remove();
      out.appendRow(head.batch, head.row++);
      bytes += out.bytes(out.size - 1, out.size);
      boolean more = head.row < head.batch.size;
      Batch batch = more ? head.batch : inputs.get(head.input).next();
      if (batch != null) {
        head.row = more ? head.row : 0;
        head.batch = batch;
        heads.add(head);
      }
    }
    wanted = nextBatch(wanted);
    return out.size == 0 ? null : out;
  }

  @Override
  public void close() {
    heads.clear();
    inputs.forEach(Operator::close);
  }
}
