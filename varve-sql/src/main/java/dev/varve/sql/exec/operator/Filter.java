package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.storage.row.RowSieve;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Keeps the matching rows of some columns. If the input allows, the columns that the condition
/// does not read are fetched only for those rows.
final class Filter extends Operator.Pipe {
  private static final boolean[] NONE = {};

  private final Evaluator condition;
  private final int[] kept;
  private final Batch buffers;
  private final Batch out;

  /// The input columns that the condition does not read.
  private final boolean[] unread;

  private final LateFailure failure = new LateFailure();
  private boolean started;
  private boolean inputDefers;
  private boolean sifts;
  private long tested;
  private long passed;
  private boolean[] deferred = NONE;
  private @Nullable Batch current;
  private int[] selected = {};
  private int[] wanted = {};

  Filter(Operator input, Evaluator condition, int[] kept) {
    super(input, Arrays.stream(kept).mapToObj(input.types::get).toList());
    this.condition = condition;
    this.kept = kept;
    buffers = new Batch(types);
    out = new Batch(kept.length);
    unread = new boolean[input.types.size()];
    for (int column : kept) {
      unread[column] = !condition.reads(column);
    }
  }

  @Override
  public void open(long expectedRows) {
    super.open(expectedRows);
    failure.open(expectedRows);
    started = false;
    sifts = false;
    tested = 0;
    passed = 0;
    deferred = NONE;
  }

  @Override
  @Nullable Division divide() {
    return condition.isPortable()
        ? Division.above(
            input.divide(),
            (lane, rows) -> new Filter(rows, condition.copyFor(lane.environment), kept))
        : null;
  }

  @Override
  boolean defer(boolean[] late) {
    deferred = late;
    return true;
  }

  @Override
  void dropBuffers() {
    super.dropBuffers();
    buffers.shrink();
    out.detach();
    current = null;
  }

  @Override
  void narrow(int column, RowBound bound) {
    if (condition.cannotFail()) {
      boolean nulls = bound.nulls() && !condition.rejectsNulls(kept[column]);
      input.narrow(kept[column], new RowBound(bound.upper(), bound.value(), nulls));
    }
  }

  @Override
  @Nullable Object reached(int column, boolean greatest, int count) {
    return condition.rejectsOnlyNulls(kept[column])
        ? input.reached(kept[column], greatest, count)
        : null;
  }

  @Override
  public @Nullable Batch next() {
    if (!started) {
      started = true;
      inputDefers = input.defer(unread);
    }
    while (true) {
      failure.raise();
      if (!sifts && 2 * passed <= tested && condition.repaysSieve(tested)) {
        startSieve();
      }
      Batch batch = input.next();
      if (batch == null) {
        return null;
      }
      int count = select(batch);
      tested += batch.size;
      passed += count;
      if (count > 0) {
        current = batch;
        buffers.reserve(count);
        for (int i = 0; i < kept.length; i++) {
          out.columns[i] = buffers.columns[i];
          if (count == batch.size && !isLate(i)) {
            out.columns[i] = batch.columns[kept[i]];
          } else if (deferred == NONE || !deferred[i]) {
            fetch(i, selected, count, out.columns[i]);
          }
        }
        out.size = count;
        return out;
      }
    }
  }

  private void startSieve() {
    sifts = true;
    RowSieve sieve = condition.sieve();
    if (sieve != null) {
      input.sift(sieve);
    }
  }

  private int select(Batch batch) {
    selected = Batch.fit(selected, batch.size);
    try {
      return condition.select(batch, Batch.allRows(), batch.size, selected);
    } catch (SqlException e) {
      int valid =
          failure.validRows(
              e, batch.size, row -> condition.select(batch, new int[] {row}, 1, selected));
      return condition.select(batch, Batch.allRows(), valid, selected);
    }
  }

  private boolean isLate(int column) {
    return inputDefers && unread[kept[column]];
  }

  @Override
  void fill(int column, int[] rows, int count, ColumnVector into) {
    wanted = Batch.fit(wanted, count);
    Vectors.pick(selected, rows, 0, count, wanted, 0);
    fetch(column, wanted, count, into);
  }

  private void fetch(int column, int[] rows, int count, ColumnVector into) {
    if (isLate(column)) {
      input.fill(kept[column], rows, count, into);
    } else {
      Vectors.select(requireNonNull(current).columns[kept[column]], rows, count, into);
    }
  }
}
