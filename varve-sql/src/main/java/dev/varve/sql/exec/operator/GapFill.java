package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.function.time.Buckets;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.DateTimes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds the missing buckets to sorted groups. It looks one row ahead, so it needs no memory.
///
/// The input's columns are the keys, the bucket, and others that are null in added rows. The output
/// has a further column for each fill.
final class GapFill extends Operator.Pipe {
  private final Environment environment;
  private final Rel.GapFill plan;
  private final int keys;
  private final SqlType time;
  private final Evaluator[] grid;
  private final Evaluator[] starts;
  private final Evaluator[] ends;
  private final List<Filler> fillers = new ArrayList<>();
  private final RowOrder byKeys;
  private final Batch out;

  /// The keys of the current group, and nulls.
  private final Batch blank;

  private @Nullable Buckets buckets;
  private @Nullable Batch batch;
  private int row;
  private boolean inGroup;
  private long start;
  private long end;

  /// The first bucket of the group that has not been returned.
  private long expected;

  GapFill(
      Environment environment,
      OperatorBuilder builder,
      OperatorBuilder.Node input,
      Rel.GapFill plan) {
    super(
        input.operator(),
        Rels.concat(
            input.operator().types, plan.fills().stream().map(f -> f.result().type()).toList()));
    this.environment = environment;
    this.plan = plan;
    keys = plan.keys().size();
    time = plan.bucket().type();
    grid = builder.constants(plan.grid());
    starts = builder.constants(plan.starts().stream().map(Access.Bound::value).toList());
    ends = builder.constants(plan.ends().stream().map(Access.Bound::value).toList());
    for (Rel.Fill fill : plan.fills()) {
      fillers.add(
          new Filler(
              fill,
              input.layout().indexOf(fill.value()),
              builder.compiler(input.layout()).compileAll(fill.options())));
    }
    byKeys = RowOrder.ofLeading(keys);
    out = new Batch(types);
    blank = new Batch(input.operator().types);
  }

  @Override
  public void open(long expectedRows) {
    buckets = Buckets.of(Evaluator.values(grid), time);
    long first = Long.MIN_VALUE;
    end = Long.MAX_VALUE;
    for (int i = 0; i < starts.length; i++) {
      first = Math.max(first, bound(starts[i], !plan.starts().get(i).inclusive()));
    }
    for (int i = 0; i < ends.length; i++) {
      end = Math.min(end, bound(ends[i], plan.ends().get(i).inclusive()));
    }
    start = first < end ? buckets.start(first) : end;
    input.open(ALL_ROWS);
    batch = input.next();
    row = 0;
    inGroup = false;
    if (keys == 0) {
      startGroup();
    }
  }

  private long bound(Evaluator bound, boolean after) {
    Object value = bound.value();
    if (value == null || !DateTimes.isFinite(time.toLong(value))) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "the start and finish of time_bucket_gapfill must be finite and not null");
    }
    return time.toLong(value) + (after ? 1 : 0);
  }

  private void startGroup() {
    @Nullable Object[] values = new Object[blank.columns.length];
    for (int i = 0; i < keys; i++) {
      values[i] = requireNonNull(batch).columns[i].get(row);
    }
    blank.clear().appendValues(values);
    fillers.forEach(Filler::reset);
    expected = start;
    inGroup = true;
  }

  @Override
  public @Nullable Batch next() {
    environment.workspace.checkCancelled();
    out.clear();
    for (long bytes = 0; out.size < Batch.MAX_ROWS && bytes < Batch.TARGET_BYTES; ) {
      if (batch != null && row == batch.size) {
        batch = input.next();
        row = 0;
      } else if (inGroup) {
        int before = out.size;
        step();
        bytes += out.bytes(before, out.size);
      } else if (batch != null) {
        startGroup();
      } else {
        break;
      }
    }
    return environment.produced(out);
  }

  /// Emits a missing bucket or the input's row, or ends the group.
  private void step() {
    Batch ahead = batch != null && byKeys.compare(batch, row, blank, 0) == 0 ? batch : null;
    boolean dated = ahead != null && !ahead.columns[keys].nulls[row];
    long at = ahead != null && dated ? ahead.columns[keys].longs[row] : Long.MAX_VALUE;
    if (expected < end && expected < at) {
      emit(blank, 0);
      out.columns[keys].set(out.size, time.fromLong(expected));
      for (int i = 0; i < fillers.size(); i++) {
        out.columns[blank.columns.length + i].set(
            out.size, fillers.get(i).inGap(dated ? ahead : null, at));
      }
      out.size++;
      expected = requireNonNull(buckets).next(expected);
    } else if (ahead != null) {
      emit(ahead, row);
      for (int i = 0; i < fillers.size(); i++) {
        out.columns[blank.columns.length + i].set(out.size, fillers.get(i).atRow(ahead, at));
      }
      out.size++;
      row++;
      expected = at == expected && dated ? requireNonNull(buckets).next(at) : expected;
    } else {
      inGroup = false;
    }
  }

  private void emit(Batch from, int position) {
    out.reserve(1);
    for (int i = 0; i < blank.columns.length; i++) {
      out.columns[i].set(out.size, from.columns[i].get(position));
    }
  }

  private record Point(long time, @Nullable Object value) {}

  /// Computes one call of `locf` or `interpolate`. Its options are evaluated at most once for each
  /// group, since they are usually subqueries.
  private final class Filler {
    private final Rel.Fill fill;
    private final int column;
    private final Evaluator[] options;
    private @Nullable Point previous;
    private @Nullable Point following;

    Filler(Rel.Fill fill, int column, Evaluator[] options) {
      this.fill = fill;
      this.column = column;
      this.options = options;
    }

    void reset() {
      previous = null;
      following = null;
    }

    @Nullable Object atRow(Batch rows, long at) {
      Object value = rows.columns[column].get(row);
      if (value == null && !fill.linear() && Boolean.TRUE.equals(options[1].value(blank, 0))) {
        return previous().value;
      }
      previous = new Point(at, value);
      return value;
    }

    @Nullable Object inGap(@Nullable Batch ahead, long at) {
      Point before = previous();
      if (!fill.linear() || before.value == null) {
        return before.value;
      }
      if (ahead != null) {
        return between(before, new Point(at, ahead.columns[column].get(row)));
      }
      if (following == null) {
        following = point(options[1].value(blank, 0));
      }
      return between(before, following);
    }

    private Point previous() {
      if (previous == null) {
        Object given = options[0].value(blank, 0);
        previous = fill.linear() ? point(given) : new Point(0, given);
      }
      return previous;
    }

    private Point point(@Nullable Object given) {
      Object fields = given instanceof RowValue value ? value.fields() : given;
      return fields instanceof Object[] pair && pair[0] != null && pair[1] != null
          ? new Point(
              time.toLong(Casts.convert(pair[0], time)),
              Casts.convert(pair[1], fill.result().type()))
          : new Point(0, null);
    }

    private @Nullable Object between(Point a, Point b) {
      if (!(a.value instanceof Number from) || !(b.value instanceof Number to)) {
        return null;
      }
      if (a.time == b.time) {
        return from;
      }
      SqlType type = fill.result().type();
      if (type.isFloat()) {
        double share = ((double) expected - (double) a.time) / ((double) b.time - (double) a.time);
        return Casts.convert(
            from.doubleValue() + (to.doubleValue() - from.doubleValue()) * share, type);
      }
      BigDecimal origin = BigDecimal.valueOf(a.time);
      BigDecimal rise = Decimals.apply('-', Casts.decimal(to), Casts.decimal(from));
      BigDecimal part =
          Decimals.apply(
              '/',
              Decimals.apply('*', rise, BigDecimal.valueOf(expected).subtract(origin)),
              BigDecimal.valueOf(b.time).subtract(origin));
      return Casts.convert(Decimals.apply('+', Casts.decimal(from), part), type);
    }
  }
}
