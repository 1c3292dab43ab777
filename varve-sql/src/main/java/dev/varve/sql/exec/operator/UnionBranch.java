package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.tuning.Threshold;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// An input of a union. After its last row it drops its buffers, which can hold a whole segment, so
/// that a query's memory does not grow with the number of partitions.
@NullMarked
final class UnionBranch extends Operator.Transparent {
  private final Environment environment;
  private final List<Evaluator> evaluators;
  private long opened;
  private boolean ended;

  /// @param evaluators all that the input's operators have
  UnionBranch(Environment environment, Operator input, List<Evaluator> evaluators) {
    super(input);
    this.environment = environment;
    this.evaluators = evaluators;
  }

  @Override
  public void open(long expectedRows) {
    opened = environment.progress();
    ended = false;
    super.open(expectedRows);
  }

  @Override
  public @Nullable Batch next() {
    Batch batch = ended ? null : input.next();
    if (batch == null
        && !ended
        && environment.tuning.reaches(
            Threshold.RELEASED_BRANCH_ROWS, environment.progress() - opened)) {
      ended = true;
      input.close();
      input.dropBuffers();
      evaluators.forEach(Evaluator::dropBuffers);
    }
    return batch;
  }
}
