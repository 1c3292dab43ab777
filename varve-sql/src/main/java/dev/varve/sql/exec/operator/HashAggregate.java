package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.KeyTable;
import dev.varve.sql.exec.batch.Partitions;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Accumulator;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.SetCall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Groups by the input's leading columns. When memory runs out, known groups are still updated, and
/// rows of new groups go to partitions on disk that are aggregated afterwards.
final class HashAggregate extends Operator.Pipe {
  private record Spilled(Partitions partitions, int next, int level) {}

  private final Workspace workspace;
  private final Workspace.Account memory;
  private final int keyCount;
  private final List<SetCall> calls;
  private final List<int[]> arguments;
  private final Batch out;
  private final List<Accumulator> accumulators = new ArrayList<>();
  private final Deque<Spilled> spilled = new ArrayDeque<>();
  private @Nullable KeyTable groups;
  private int[] numbers = {};
  private int groupCount;
  private int returned;

  HashAggregate(
      Workspace workspace,
      Operator input,
      int keyCount,
      List<SetCall> calls,
      List<int[]> arguments) {
    super(
        input,
        Rels.concat(
            input.types.subList(0, keyCount),
            calls.stream().map(call -> call.result().type()).toList()));
    this.workspace = workspace;
    this.keyCount = keyCount;
    this.calls = calls;
    this.arguments = arguments;
    memory = workspace.account();
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    input.open(ALL_ROWS);
    aggregate(input, 0);
    input.close();
  }

  private void aggregate(Source rows, int level) {
    reset();
    groups = keyCount == 0 ? null : new KeyTable(types.subList(0, keyCount));
    groupCount = keyCount == 0 ? 1 : 0;
    for (int i = 0; i < calls.size(); i++) {
      accumulators.add(Accumulator.of(calls.get(i), arguments.get(i), workspace));
      accumulators.getLast().reserve(groupCount);
    }
    Partitions overflow = null;
    for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
      long bytes = add(batch, overflow == null);
      if (overflow != null) {
        overflow.add(batch, row -> numbers[row] < 0);
      } else if (keyCount > 0 && !memory.resize(bytes)) {
        overflow = new Partitions(workspace, input.types, keyCount, level);
        spilled.push(new Spilled(overflow, 0, level + 1));
      }
    }
  }

  /// Adds a batch and returns the memory in use.
  private long add(Batch batch, boolean newGroups) {
    long bytes = 0;
    numbers = Batch.fit(numbers, batch.size);
    if (groups != null) {
      groups.find(batch, numbers, newGroups);
      groupCount = groups.keys().size;
      bytes = groups.bytes();
    }
    for (Accumulator accumulator : accumulators) {
      accumulator.reserve(groupCount);
      accumulator.addAll(batch, numbers);
      bytes += accumulator.bytes();
    }
    return bytes;
  }

  @Override
  public @Nullable Batch next() {
    workspace.checkCancelled();
    while (returned == groupCount && !spilled.isEmpty()) {
      Spilled rest = spilled.pop();
      if (rest.next == Partitions.COUNT) {
        rest.partitions.close();
      } else {
        spilled.push(new Spilled(rest.partitions, rest.next + 1, rest.level));
        aggregate(rest.partitions.read(rest.next), rest.level);
      }
    }
    int count = Math.min(Batch.MAX_ROWS, groupCount - returned);
    out.clear().reserve(count);
    for (int c = 0; groups != null && c < keyCount; c++) {
      Vectors.copy(groups.keys().columns[c], returned, out.columns[c], 0, count);
    }
    for (long bytes = 0; out.size < count && bytes < Batch.TARGET_BYTES; returned++, out.size++) {
      for (int i = 0; i < calls.size(); i++) {
        out.columns[keyCount + i].set(out.size, accumulators.get(i).result(returned));
      }
      bytes += out.bytes(out.size, out.size + 1);
    }
    return out.size == 0 ? null : out;
  }

  private void reset() {
    accumulators.forEach(Accumulator::close);
    accumulators.clear();
    memory.release();
    groups = null;
    groupCount = 0;
    returned = 0;
  }

  @Override
  public void close() {
    super.close();
    reset();
    while (!spilled.isEmpty()) {
      spilled.pop().partitions.close();
    }
  }
}
