package dev.varve.sql.exec.eval;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state that the operators of one plan instance share. An instance runs many times, but only
/// once at a time.
public final class Environment {
  /// The current value of a column of an enclosing query.
  public static final class Slot {
    public @Nullable Object value;
  }

  private static final int SMALL_BYTES = 32 << 10;
  private static final Object[] NO_PARAMETERS = {};

  public final Workspace workspace;
  public final Tuning tuning;
  @Nullable Object[] parameters = NO_PARAMETERS;
  private final Map<Var, Slot> slots = new HashMap<>();
  private final List<Runnable> resets = new ArrayList<>();
  private final boolean changes;
  private @Nullable FunctionContext context;
  private long bytesSeen;
  private @Nullable List<Evaluator> collected;

  /// The number of the current run.
  int run;

  private Supplier<Set<Var>> nullTests = Set::of;
  private volatile @Nullable Set<Var> onlyTested;

  /// The size of the last row of the batch that a scan is reading.
  private long lastRowBytes;

  /// Creates the environment of expressions that are evaluated for one row at a time.
  public Environment() {
    this(Tuning.STANDARD, false);
  }

  /// @param changes whether the plan has side effects that its expressions could observe
  public Environment(Tuning tuning, boolean changes) {
    this.tuning = tuning;
    this.changes = changes;
    workspace = new Workspace(tuning, this::statement);
  }

  private Environment(Workspace workspace) {
    this.workspace = workspace;
    tuning = workspace.tuning;
    changes = false;
  }

  /// Returns whether expressions with this effect must run row by row, and again for each row.
  public boolean orders(Effect effect) {
    return effect == Effect.CHANGES || (changes && effect != Effect.NONE);
  }

  /// Like [#orders], for the current run, in which random numbers may be repeatable.
  public boolean ordersNow(Effect effect) {
    return orders(effect) || (effect == Effect.RANDOM && functions().settings().isSeeded());
  }

  /// Returns the environment for one of several threads of the run. It shares the workspace, and
  /// has no slots.
  public Environment fork() {
    workspace.admit();
    Environment fork = new Environment(workspace);
    fork.start(statement().fork(), parameters);
    bytesSeen += SMALL_BYTES;
    return fork;
  }

  /// Ends a [#fork].
  public void closeFork() {
    try {
      resets.forEach(Runnable::run);
    } finally {
      statement().close();
    }
  }

  /// Sets what finds the columns that the plan only tests for null. It runs when a scan first meets
  /// a long value.
  public void findNullTestsWith(Supplier<Set<Var>> search) {
    nullTests = search;
  }

  /// Returns a test, by position, for such columns of a scan. Any thread may call it.
  public IntPredicate onlyTested(Rel.Scan scan) {
    return position -> {
      Set<Var> known = onlyTested;
      if (known == null) {
        onlyTested = known = nullTests.get();
      }
      return known.contains(scan.columns().get(position)) && tuning.allows(Shortcut.NULL_TESTS);
    };
  }

  /// Starts a run.
  public void start(FunctionContext running, @Nullable Object[] values) {
    context = running;
    parameters = values;
    bytesSeen = 0;
    run++;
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

  /// Returns the slots of several columns.
  public Slot[] slots(List<Var> columns) {
    return columns.stream().map(this::slot).toArray(Slot[]::new);
  }

  /// Returns the values of some slots in a new array.
  public static @Nullable Object[] read(Slot[] slots) {
    @Nullable Object[] row = new Object[slots.length];
    for (int i = 0; i < row.length; i++) {
      row[i] = slots[i].value;
    }
    return row;
  }

  /// Puts each value of a row in a slot.
  public static void publish(@Nullable Object[] row, Slot[] slots) {
    for (int i = 0; i < slots.length; i++) {
      slots[i].value = row[i];
    }
  }

  /// Counts a batch that enters the plan, and returns it unless it is empty.
  public @Nullable Batch produced(Batch batch) {
    functions().checkCancelled();
    workspace.proceed();
    if (isSmall()) {
      bytesSeen += batch.bytes(0, batch.size);
    }
    return batch.size == 0 ? null : batch;
  }

  /// Counts a column that a scan has read. A large row ends its batch, and is held as stored and as
  /// decoded.
  public void entered(ColumnVector column, int rows) {
    if (isSmall()) {
      bytesSeen +=
          column.dictionary != null
              ? 14L * rows + 64L * column.dictionary.size()
              : Vectors.bytes(column, 0, rows);
    }
    if (column.layout == SqlType.Layout.OBJECT && !column.isEncoded() && rows > 0) {
      lastRowBytes += Values.size(column.get(rows - 1));
      functions().chargeScratch(2 * lastRowBytes);
    }
  }

  /// Ends the columns of a scan's batch.
  public void scanned(int rows) {
    bytesSeen += rows;
    if (!isSmall()) {
      workspace.scansHold(Math.max(statement().scanBytes(), lastRowBytes * (rows - 1)));
    }
    lastRowBytes = 0;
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

  /// Makes this the owner of an evaluator.
  void adopt(Evaluator evaluator) {
    if (collected != null && evaluator.owner == null) {
      collected.add(evaluator);
    }
    evaluator.owner = this;
  }

  /// Builds operators, and adds the evaluators that they get to a list.
  public <T> T collecting(List<Evaluator> evaluators, Supplier<T> build) {
    List<Evaluator> outer = collected;
    collected = evaluators;
    try {
      return build.get();
    } finally {
      collected = outer;
    }
  }

  /// Returns a number that grows by at least one for each row that the run scans.
  public long progress() {
    return bytesSeen;
  }

  /// Returns whether the run saw so little data that its buffers are worth keeping for the next.
  public boolean isSmall() {
    return bytesSeen < SMALL_BYTES;
  }
}
