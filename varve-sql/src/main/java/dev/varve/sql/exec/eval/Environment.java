package dev.varve.sql.exec.eval;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The state that the operators of one plan instance share. An instance runs many times, but only
/// once at a time.
public final class Environment {
  /// The current value of a column of an enclosing query.
  public static final class Slot {
    public @Nullable Object value;
  }

  private static final Object[] NO_PARAMETERS = {};

  public final Workspace workspace = new Workspace(this::statement);
  @Nullable Object[] parameters = NO_PARAMETERS;
  private final Map<Var, Slot> slots = new HashMap<>();
  private final List<Runnable> resets = new ArrayList<>();
  private @Nullable FunctionContext context;
  private long bytesSeen;

  /// Starts a run.
  public void start(FunctionContext running, @Nullable Object[] values) {
    context = running;
    parameters = values;
    bytesSeen = 0;
  }

  /// Ends a run, dropping cached values and releasing memory and files.
  public void finish() {
    try {
      for (int i = 0; i < resets.size(); i++) {
        resets.get(i).run();
      }
    } finally {
      workspace.release();
      context = null;
      parameters = NO_PARAMETERS;
    }
  }

  /// Registers an action for the end of every run.
  public void onFinish(Runnable reset) {
    resets.add(reset);
  }

  public FunctionContext functions() {
    return requireNonNull(context);
  }

  public StatementContext statement() {
    return (StatementContext) functions();
  }

  public Slot slot(Var column) {
    return slots.computeIfAbsent(column, _ -> new Slot());
  }

  /// Counts a batch that enters the plan, and returns it unless it is empty.
  public @Nullable Batch produced(Batch batch) {
    functions().checkCancelled();
    if (isSmall()) {
      bytesSeen += batch.bytes(0, batch.size);
    }
    return batch.size == 0 ? null : batch;
  }

  /// Counts values that stay in the slots after the run.
  public void keep(long bytes) {
    bytesSeen += bytes;
  }

  /// Charges a buffer or value to the running statement.
  void charge(long bytes) {
    functions().charge(bytes);
    bytesSeen += bytes / 2;
  }

  /// Returns whether the run saw so little data that its buffers are worth keeping for the next.
  public boolean isSmall() {
    return bytesSeen < (32 << 10);
  }
}
