package dev.varve.sql.exec.operator;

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
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A hash join. Both inputs start with their keys; the output has the other columns of both.
///
/// If the right input does not fit in memory, both are partitioned on disk and joined pair by pair.
/// If partitioning cannot help, the right input is loaded in pieces and the left is read for each.
final class HashJoin extends Operator {
  private static final int MAX_LEVELS = 4;

  private final Workspace workspace;
  private final JoinType type;
  private final Operator left;
  private final Operator right;
  private final int keyCount;
  private final JoinProbe probe;

  /// The remaining steps. A step may start the probe and push further steps.
  private final Deque<Runnable> steps = new ArrayDeque<>();

  private final Deque<Runnable> openFiles = new ArrayDeque<>();

  HashJoin(
      Environment environment,
      JoinType type,
      Operator left,
      Operator right,
      int keyCount,
      @Nullable Evaluator condition) {
    super(
        Rels.concat(
            left.types.subList(keyCount, left.types.size()),
            right.types.subList(keyCount, right.types.size())));
    workspace = environment.workspace;
    this.type = type;
    this.left = left;
    this.right = right;
    this.keyCount = keyCount;
    probe =
        new JoinProbe(environment, type, types, keyCount, left.types.size() - keyCount, condition);
  }

  @Override
  public void open(long expectedRows) {
    right.open(ALL_ROWS);
    join(
        right,
        () -> {
          left.open(ALL_ROWS);
          return left;
        },
        keyCount == 0 ? MAX_LEVELS : 0);
  }

  private void join(Source build, Supplier<Source> probing, int level) {
    RowTable table = new RowTable(workspace, right.types, keyCount);
    if (table.load(build)) {
      if (build == right) {
        right.close();
      }
      if (table.rows().size > 0 || type.keepsLeft(false)) {
        probe.start(table.index(), probing.get(), null, true);
      }
    } else if (level < MAX_LEVELS) {
      Partitions builds =
          new Partitions(workspace, right.types, keyCount, level).addAll(table.rows().read());
      table.close();
      closeAfterSteps(builds::close);
      // A separate step, so that the table is garbage before more input is read.
      steps.push(() -> partition(builds.addAll(build), probing.get(), level));
    } else {
      Spool rows = new Spool(workspace, left.types).addAll(probing.get());
      closeAfterSteps(rows::close);
      joinPiece(table, false, build, rows, new BitSet());
    }
  }

  private void partition(Partitions builds, Source probing, int level) {
    Partitions probes = new Partitions(workspace, left.types, keyCount, level).addAll(probing);
    closeAfterSteps(probes::close);
    IntStream.range(0, Partitions.COUNT)
        .forEach(
            i ->
                steps.push(
                    () ->
                        join(
                            builds.read(i),
                            () -> probes.read(i),
                            builds.isSkewed(i) ? MAX_LEVELS : level + 1)));
  }

  private void joinPiece(RowTable piece, boolean last, Source build, Spool rows, BitSet matched) {
    probe.start(piece.index(), rows.read(), matched, last);
    if (!last) {
      steps.push(
          () -> {
            RowTable next = new RowTable(workspace, right.types, keyCount);
            joinPiece(next, next.load(build), build, rows, matched);
          });
    }
  }

  /// Closes a file once all steps pushed after this call are done.
  private void closeAfterSteps(Runnable close) {
    openFiles.push(close);
    steps.push(() -> openFiles.pop().run());
  }

  @Override
  public @Nullable Batch next() {
    Batch batch;
    while ((batch = probe.next()) == null && !steps.isEmpty()) {
      steps.pop().run();
    }
    return batch;
  }

  @Override
  public void close() {
    probe.close();
    steps.clear();
    while (!openFiles.isEmpty()) {
      openFiles.pop().run();
    }
    left.close();
    right.close();
  }
}
