package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.KeyTable;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Environment;
import org.jspecify.annotations.Nullable;

/// `WITH RECURSIVE`. Rows stream out as they are found, so a limit ends an endless recursion.
final class Recursion extends Operator {
  private final Workspace workspace;
  private final Workspace.Account memory;
  private final Operator seed;
  private final Operator step;
  private final Environment.Slot previous;
  private final boolean distinct;
  private final Batch out;
  private int[] numbers = {};
  private Operator running;
  private Spool found;
  private KeyTable seen;

  Recursion(
      Workspace workspace,
      Operator seed,
      Operator step,
      Environment.Slot previous,
      boolean distinct) {
    super(seed.types);
    this.workspace = workspace;
    this.seed = seed;
    this.step = step;
    this.previous = previous;
    this.distinct = distinct;
    memory = workspace.account();
    out = new Batch(types);
    running = seed;
    found = new Spool(workspace, types);
    seen = new KeyTable(types);
  }

  @Override
  public void open(long expectedRows) {
    running = seed;
    seed.open(expectedRows);
  }

  @Override
  public @Nullable Batch next() {
    while (true) {
      Batch batch = running.next();
      if (batch != null) {
        Batch fresh = distinct ? unseen(batch) : batch;
        for (int row = 0; row < fresh.size; row++) {
          found.add(fresh, row);
        }
        if (fresh.size > 0) {
          return fresh;
        }
      } else if (found.isEmpty()) {
        return null;
      } else {
        endIteration(found);
        running = step;
        step.open(ALL_ROWS);
      }
    }
  }

  private Batch unseen(Batch batch) {
    int known = seen.keys().size;
    numbers = Batch.fit(numbers, batch.size);
    seen.find(batch, numbers, true);
    memory.require(seen.bytes(), "a recursive UNION without ALL");
    return out.clear().append(seen.keys(), known, seen.keys().size - known);
  }

  private void endIteration(@Nullable Spool nextInput) {
    running.close();
    if (previous.value instanceof Spool rows) {
      rows.close();
    }
    previous.value = nextInput;
    found = new Spool(workspace, types);
  }

  @Override
  public void close() {
    found.close();
    endIteration(null);
    seen = new KeyTable(types);
    memory.release();
  }
}
