package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Partitions;
import dev.varve.sql.exec.batch.RowTable;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Rels;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A hash join. Both inputs start with their keys; the output has the other columns of both.
///
/// All threads probe a table that holds the whole right input.
///
/// If the right input does not fit in memory, both are partitioned on disk and joined pair by pair.
/// If partitioning cannot help, the right input is loaded in pieces and the left is read for each.
sealed class HashJoin extends Operator permits AsOfJoin {
  private static final int MAX_LEVELS = 4;

  private final Environment environment;
  final Workspace workspace;
  private final JoinType type;
  private final Operator left;
  private final Operator right;
  private final int keyCount;
  private final List<JoinFilter> filters;
  private final JoinProbe probe;

  /// Joins the left input with [#table], if that is the whole right input.
  private final Operator inMemory;

  private JoinProbe.@Nullable Table table;
  Source current = EMPTY;

  /// The remaining steps. A step may set [#current] and push further steps.
  private final Deque<Runnable> steps = new ArrayDeque<>();

  private final Deque<Runnable> openFiles = new ArrayDeque<>();

  HashJoin(
      Environment environment,
      JoinType type,
      Operator left,
      Operator right,
      int keyCount,
      @Nullable Evaluator condition,
      List<JoinFilter> filters) {
    super(
        Rels.concat(
            left.types.subList(keyCount, left.types.size()),
            right.types.subList(keyCount, right.types.size())));
    this.environment = environment;
    workspace = environment.workspace;
    this.filters = filters;
    this.type = type;
    this.left = left;
    this.right = new ParallelRows(environment, right);
    this.keyCount = keyCount;
    probe =
        new JoinProbe(environment, type, types, keyCount, left.types.size() - keyCount, condition);
    inMemory = new ParallelRows(environment, new Probing(left, probe));
  }

  /// One thread's part of [#inMemory].
  private final class Probing extends Operator.Pipe {
    private final JoinProbe own;

    Probing(Operator input, JoinProbe own) {
      super(input, HashJoin.this.types);
      this.own = own;
    }

    @Override
    public void open(long expectedRows) {
      input.open(ALL_ROWS);
      own.start(requireNonNull(table), input, null, true);
    }

    @Override
    @Nullable Division divide() {
      return own.isPortable()
          ? Division.above(
              input.divide(), (lane, rows) -> new Probing(rows, own.copyFor(lane.environment)))
          : null;
    }

    @Override
    public @Nullable Batch next() {
      return own.next();
    }
  }

  @Override
  public void open(long expectedRows) {
    right.open(ALL_ROWS);
    RowTable rows = newTable();
    if (!rows.load(right)) {
      overflow(rows, right);
      return;
    }
    right.close();
    if (rows.rows().size > 0 || type.keepsLeft(false)) {
      use(rows);
      filters.forEach(filter -> filter.fill(rows, environment));
      inMemory.open(expectedRows);
      current = inMemory;
    }
  }

  RowTable newTable() {
    return new RowTable(workspace, right.types, keyCount);
  }

  /// Continues after the first right rows have taken all memory.
  void overflow(RowTable head, Source rest) {
    Supplier<Source> probing =
        () -> {
          left.open(ALL_ROWS);
          return left;
        };
    spill(head, rest, probing, keyCount == 0 ? MAX_LEVELS : 0);
  }

  /// Adds the step that comes next.
  final void push(Runnable step) {
    steps.push(step);
  }

  /// The right rows without a match are known only when all threads have ended, so such a join
  /// gathers their rows itself.
  @Override
  @Nullable Division divide() {
    return current == inMemory && !probe.tracksRight ? inMemory.divide() : null;
  }

  /// Makes rows the table to probe, and schedules what follows the probing.
  private JoinProbe.Table use(RowTable rows) {
    JoinProbe.Table loaded = probe.table(rows);
    table = loaded;
    steps.push(this::release);
    if (probe.tracksRight) {
      steps.push(() -> current = probe.rightAlone(loaded));
    }
    return loaded;
  }

  private void release() {
    probe.close();
    current = EMPTY;
    filters.forEach(filter -> filter.values = null);
    if (table != null) {
      table.rows().close();
      table = null;
    }
  }

  private void join(Source build, Supplier<Source> probing, int level) {
    RowTable rows = newTable();
    if (!rows.load(build)) {
      spill(rows, build, probing, level);
    } else if (rows.rows().size > 0 || type.keepsLeft(false)) {
      current = probe.start(use(rows), probing.get(), null, true);
    }
  }

  /// Continues after `head` has taken all memory.
  private void spill(RowTable head, Source build, Supplier<Source> probing, int level) {
    if (level < MAX_LEVELS) {
      Partitions builds =
          new Partitions(workspace, right.types, keyCount, level).addAll(head.rows().read());
      head.close();
      closeAfterSteps(builds::close);
      // A separate step, so that the table is garbage before more input is read.
      steps.push(() -> partition(builds.addAll(build).finish(), probing.get(), level));
    } else {
      Spool rows = new Spool(workspace, left.types).addAll(probing.get());
      closeAfterSteps(rows::close);
      joinPiece(head, false, build, rows, new BitSet());
    }
  }

  private void partition(Partitions builds, Source probing, int level) {
    Partitions probes = new Partitions(workspace, left.types, keyCount, level).addAll(probing);
    closeAfterSteps(probes::close);
    IntStream.range(0, Partitions.COUNT)
        .forEach(i ->
            steps.push(() ->
                join(
                    builds.read(i),
                    () -> probes.read(i),
                    builds.isSkewed(i) ? MAX_LEVELS : level + 1)));
  }

  private void joinPiece(RowTable piece, boolean last, Source build, Spool rows, BitSet matched) {
    if (!last) {
      steps.push(() -> {
        RowTable next = newTable();
        joinPiece(next, next.load(build), build, rows, matched);
      });
    }
    current = probe.start(use(piece), rows.read(), matched, last);
  }

  /// Closes a file once all steps pushed after this call are done.
  final void closeAfterSteps(Runnable close) {
    openFiles.push(close);
    steps.push(() -> openFiles.pop().run());
  }

  @Override
  public @Nullable Batch next() {
    Batch batch;
    while ((batch = current.next()) == null && !steps.isEmpty()) {
      steps.pop().run();
    }
    return batch;
  }

  @Override
  public void close() {
    inMemory.close();
    release();
    steps.clear();
    while (!openFiles.isEmpty()) {
      openFiles.pop().run();
    }
    right.close();
  }
}
