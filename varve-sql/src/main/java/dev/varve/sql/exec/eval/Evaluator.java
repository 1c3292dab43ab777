package dev.varve.sql.exec.eval;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.storage.row.RowSieve;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.ScaledLongs;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A compiled expression. Every evaluator works on one row; the common ones also have loops over
/// unboxed values.
public abstract class Evaluator {
  /// The input of an expression that reads no columns.
  private static final Batch NO_INPUT = new Batch(0);

  /// Values are charged in steps of this size.
  static final int LARGE_BYTES = 64 << 10;

  /// The classes of errors that depend on values: cardinality, data, and those that routines raise.
  private static final Set<String> DATA_ERRORS = Set.of("21", "22", "23", "P0");

  /// The row-wise part of an evaluator.
  interface Body {
    @Nullable Object value(Batch batch, int row);
  }

  public final SqlType type;

  /// Whether the value is the same for all rows of a batch.
  boolean invariant;

  /// Whether the expression calls no routine, volatile function or subquery, so that its parts may
  /// run in any order, or twice.
  boolean pure;

  /// Where buffers and large values are charged.
  @Nullable Environment owner;

  /// The expression, and its compiler.
  @Nullable Scalar source;

  @Nullable Compiler compiler;

  private @Nullable Boolean portable;
  private @Nullable ColumnVector result;

  /// What was charged for results, and in all, in the run `heldRun`.
  private long held;

  private long charged;
  private int heldRun;
  private boolean many;

  protected Evaluator(SqlType type) {
    this.type = type;
  }

  static Evaluator of(SqlType type, Body body) {
    return new Evaluator(type) {
      @Override
      public @Nullable Object value(Batch batch, int row) {
        return body.value(batch, row);
      }
    };
  }

  /// Returns an evaluator that yields null where the data makes this one fail. It serves for a hint
  /// whose condition is also tested on each row, and fails then if there is one.
  public final Evaluator orNull() {
    return of(
        type,
        (batch, row) -> {
          try {
            return value(batch, row);
          } catch (SqlException e) {
            if (isDataError(e)) {
              return null;
            }
            throw e;
          }
        });
  }

  /// Returns whether an error comes from the values of a row, so that another row may not have it.
  public static boolean isDataError(SqlException error) {
    return DATA_ERRORS.contains(error.state().code().substring(0, 2));
  }

  /// Returns the position of the input column that this is, or -1.
  public int column() {
    return -1;
  }

  /// Returns whether the expression reads the input column at a position.
  public boolean reads(int position) {
    return requireNonNull(compiler).reads(requireNonNull(source), position);
  }

  /// Returns whether this condition is never true if the input column at a position is null.
  public final boolean rejectsNulls(int position) {
    return Scalars.rejectsNulls(
        requireNonNull(source), Set.of(requireNonNull(compiler).input(position)));
  }

  /// Returns whether this is `IS NOT NULL` of the input column at a position.
  public final boolean rejectsOnlyNulls(int position) {
    Scalar test = requireNonNull(source);
    return test.is(Op.NOT)
        && test.arg(0).is(Op.IS_NULL)
        && test.arg(0).arg(0) == requireNonNull(compiler).input(position);
  }

  /// Returns whether no row can make the expression fail or have an effect.
  public final boolean cannotFail() {
    return Scalars.cannotFail(requireNonNull(source));
  }

  /// Returns whether a condition that has rejected most of so many rows should get a [#sieve].
  public final boolean repaysSieve(long rows) {
    return tuning().reaches(Threshold.SIFTED_ROWS, rows);
  }

  /// Returns a sieve that rejects only rows for which this condition is not true, or null.
  public final @Nullable RowSieve sieve() {
    List<RowSieve.Test> tests = new ArrayList<>();
    var _ = addTests(tests);
    return tests.isEmpty() || !tuning().allows(Shortcut.ROW_SIEVE) ? null : new RowSieve(tests);
  }

  /// Adds tests of stored fields that this condition implies. Returns whether the conditions after
  /// it may add theirs, which holds if skipping this one hides no error or effect.
  boolean addTests(List<RowSieve.Test> tests) {
    return pure && source != null && cannotFail();
  }

  /// Returns whether other threads may evaluate copies of the expression.
  public final boolean isPortable() {
    if (portable == null) {
      portable = requireNonNull(compiler).isPortable(requireNonNull(source));
    }
    return portable;
  }

  /// Returns whether [#isPortable] holds for all.
  public static boolean arePortable(Evaluator[] evaluators) {
    for (Evaluator evaluator : evaluators) {
      if (!evaluator.isPortable()) {
        return false;
      }
    }
    return true;
  }

  /// Returns a copy of a portable expression for a forked environment. The parts that are the same
  /// for all rows are evaluated now.
  public final Evaluator copyFor(Environment fork) {
    return requireNonNull(compiler).copyFor(fork).compile(requireNonNull(source));
  }

  /// Applies [#copyFor] to each.
  public static Evaluator[] copies(Evaluator[] evaluators, Environment fork) {
    return Arrays.stream(evaluators).map(each -> each.copyFor(fork)).toArray(Evaluator[]::new);
  }

  /// Evaluates one row.
  public abstract @Nullable Object value(Batch batch, int row);

  /// Evaluates an expression that was compiled without input columns.
  public final @Nullable Object value() {
    return value(NO_INPUT, 0);
  }

  /// Evaluates expressions that were compiled without input columns.
  public static @Nullable Object[] values(Evaluator[] evaluators) {
    @Nullable Object[] values = new Object[evaluators.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = evaluators[i].value();
    }
    return values;
  }

  /// Evaluates the first `count` of the ascending `rows`, at least one. Each result is at its row's
  /// position, and is valid until the next call.
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    ColumnVector out = result(batch);
    long bytes = 0;
    for (int i = 0; i < (invariant ? 1 : count); i++) {
      Object value = value(batch, rows[i]);
      out.set(rows[i], value);
      if (out.layout == SqlType.Layout.OBJECT) {
        bytes += Values.size(value);
        hold(bytes);
      }
    }
    if (invariant && count > 1) {
      repeat(out, rows[0], rows[count - 1] + 1);
    }
    return out;
  }

  private void repeat(ColumnVector out, int row, int size) {
    if (out.nulls[row]) {
      Vectors.fillNulls(out, 0, size);
    } else if (out.layout == SqlType.Layout.LONG) {
      Arrays.fill(out.longs, 0, size, out.longs[row]);
    } else if (out.layout == SqlType.Layout.DOUBLE) {
      Arrays.fill(out.doubles, 0, size, out.doubles[row]);
    } else if (out.objects[row] instanceof BigDecimal number
        && ScaledLongs.fits(number)
        && isMany(size)) {
      Arrays.fill(out.unbox(number.scale()), 0, size, ScaledLongs.digits(number));
    } else {
      Arrays.fill(out.objects, 0, size, out.objects[row]);
    }
  }

  final Tuning tuning() {
    return owner == null ? Tuning.STANDARD : owner.tuning;
  }

  /// Returns whether a batch repays the setup of the faster loops. Those after it then take them
  /// too, so that all have the same encoding.
  final boolean isMany(int rows) {
    many = many || tuning().reaches(Threshold.UNBOXED_LOOP_ROWS, rows);
    return many;
  }

  /// Charges the most that this evaluator's results have taken at one time in the current run.
  protected final void hold(long bytes) {
    if (bytes < LARGE_BYTES || owner == null) {
      return;
    }
    joinRun(owner);
    if (bytes >= held + LARGE_BYTES) {
      charge(owner, bytes - held);
      held = bytes;
    }
  }

  private void joinRun(Environment environment) {
    if (heldRun != environment.run) {
      heldRun = environment.run;
      held = 0;
      charged = 0;
    }
  }

  private void charge(Environment environment, long bytes) {
    joinRun(environment);
    environment.charge(bytes);
    charged += bytes;
  }

  /// Drops this evaluator's buffers and their charges, but not those of its operands. It stays
  /// usable.
  public void dropBuffers() {
    if (owner != null && !invariant) {
      joinRun(owner);
      owner.functions().charge(-charged);
      charged = 0;
      held = 0;
      result = null;
    }
  }

  /// Stores the rows for which the value is true in `selected`, which may be `rows`, and counts
  /// them.
  public final int select(Batch batch, int[] rows, int count, int[] selected) {
    assert Batch.isSelection(rows, count, batch.size) : "invalid selection for " + source;
    int found = select(true, batch, rows, count, selected);
    assert found <= count && Batch.isSelection(selected, found, batch.size)
        : "invalid selection from " + source;
    return found;
  }

  /// Likewise selects the rows whose value is `wanted`.
  int select(boolean wanted, Batch batch, int[] rows, int count, int[] selected) {
    int found = 0;
    for (int i = 0; i < count; i++) {
      if (value(batch, rows[i]) instanceof Boolean holds && holds == wanted) {
        selected[found++] = rows[i];
      }
    }
    return found;
  }

  final ColumnVector result(Batch batch) {
    if (result == null || result.capacity() < batch.size) {
      int capacity = Math.min(Batch.MAX_ROWS, 2 * batch.size);
      if (owner != null) {
        charge(owner, 9L * (capacity - (result == null ? 0 : result.capacity())));
      }
      result = new ColumnVector(type, capacity);
    }
    result.clear();
    return result;
  }
}
