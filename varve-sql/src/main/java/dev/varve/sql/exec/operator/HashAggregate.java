package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.eval.Endpoints;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Groups by the input's leading columns, on several threads unless an aggregate depends on the
/// order of its rows.
///
/// For `count(DISTINCT x)`, a second [Grouping] finds the distinct pairs of keys and `x`. They
/// enter the main one as further rows, with `x` in an added column and nulls in all others.
/// Aggregates skip nulls, so each sees only its own kind of rows.
final class HashAggregate extends Operator.Pipe {
  /// The pairs for the distinct count of an input column.
  private record Pairs(int column, Grouping grouping) {}

  private final Environment environment;
  private final int keyCount;
  private final boolean orderFree;
  private final List<Pairs> pairs = new ArrayList<>();
  private final Grouping groups;

  /// The input's columns. With distinct counts, one for each follows, and one that `count(*)`
  /// reads.
  private final List<SqlType> widened;

  /// Whether any aggregate reads the input's own rows.
  private boolean readsInput;

  HashAggregate(
      Environment environment,
      Operator rows,
      int keyCount,
      List<SetCall> calls,
      List<int[]> arguments) {
    super(
        calls.stream().anyMatch(Endpoints::computes) ? new Numbered(rows, null) : rows,
        new Grouping.Shape(rows.types, keyCount, calls, arguments).output());
    this.environment = environment;
    this.keyCount = keyCount;
    orderFree = calls.stream().allMatch(HashAggregate::isOrderFree);
    widened = new ArrayList<>(input.types);
    int marker = widened.size() + (int) calls.stream().filter(HashAggregate::isHashed).count();
    List<SetCall> mainCalls = new ArrayList<>(calls);
    List<int[]> mainArguments = new ArrayList<>(arguments);
    for (int i = 0; i < calls.size(); i++) {
      if (Endpoints.computes(calls.get(i))) {
        int[] numbered = Arrays.copyOf(arguments.get(i), arguments.get(i).length + 1);
        numbered[numbered.length - 1] = rows.types.size();
        mainArguments.set(i, numbered);
      }
    }
    boolean hashes = marker > widened.size();
    for (int i = 0; hashes && i < calls.size(); i++) {
      SetCall call = calls.get(i);
      if (isHashed(call)) {
        mainCalls.set(
            i, new SetCall(call.result(), call.function(), call.args(), false, false, List.of()));
        mainArguments.set(i, new int[] {widened.size()});
        addPairs(arguments.get(i)[0]);
      } else {
        readsInput = true;
        if (call.args().isEmpty()) {
          mainArguments.set(i, new int[] {marker});
        }
      }
    }
    if (hashes) {
      widened.add(SqlType.BOOLEAN);
    }
    groups =
        new Grouping(
            environment.workspace, new Grouping.Shape(widened, keyCount, mainCalls, mainArguments));
  }

  private void addPairs(int column) {
    List<SqlType> pair =
        Rels.concat(input.types.subList(0, keyCount), List.of(input.types.get(column)));
    Grouping.Shape shape = new Grouping.Shape(pair, pair.size(), List.of(), List.of());
    pairs.add(new Pairs(column, new Grouping(environment.workspace, shape)));
    widened.add(pair.getLast());
  }

  private static boolean isHashed(SetCall call) {
    return call.distinct()
        && call.is(Intrinsic.COUNT)
        && call.inputs().size() == 1
        && !call.marked();
  }

  /// Returns whether the states of an aggregate can be built apart and merged in any order.
  static boolean isOrderFree(SetCall call) {
    if (call.distinct() || !call.order().isEmpty()) {
      return isHashed(call);
    }
    return call.function().method() instanceof Intrinsic
        || Endpoints.computes(call)
        || (call.function().method() instanceof AggregateFunction.Fold fold
            && !fold.grows()
            && fold.start().isOrderFree());
  }

  @Override
  public void open(long expectedRows) {
    input.open(ALL_ROWS);
    Feed[] feeds;
    try (Team team = orderFree ? Team.of(environment, input) : null) {
      feeds = start(team == null ? 1 : team.size());
      if (team == null) {
        input.forEach(feeds[0]::addInput);
      } else {
        team.forEach((lane, batch) -> feeds[lane.number].addInput(batch));
      }
    }
    input.close();
    for (int i = 0; i < pairs.size(); i++) {
      Grouping distinct = pairs.get(i).grouping;
      distinct.finish();
      for (Batch batch = distinct.next(); batch != null; batch = distinct.next()) {
        feeds[0].addPairs(batch, input.types.size() + i);
      }
      distinct.close();
    }
    groups.finish();
  }

  private Feed[] start(int lanes) {
    groups.start(lanes);
    pairs.forEach(distinct -> distinct.grouping.start(lanes));
    Feed[] feeds = new Feed[lanes];
    for (int lane = 0; lane < lanes; lane++) {
      feeds[lane] = new Feed(lane);
    }
    return feeds;
  }

  /// Passes one lane's rows to the groupings.
  private final class Feed {
    private final int lane;
    private final Batch pair = new Batch(pairs.isEmpty() ? 0 : keyCount + 1);
    private final Batch wide = new Batch(pairs.isEmpty() ? 0 : widened.size());
    private final Batch nulls = new Batch(pairs.isEmpty() ? List.of() : widened);
    private final Batch marks = new Batch(pairs.isEmpty() ? List.of() : List.of(SqlType.BOOLEAN));
    private int prepared;

    Feed(int lane) {
      this.lane = lane;
    }

    void addInput(Batch batch) {
      if (pairs.isEmpty()) {
        groups.add(lane, batch);
        return;
      }
      System.arraycopy(batch.columns, 0, pair.columns, 0, keyCount);
      pair.size = batch.size;
      for (Pairs distinct : pairs) {
        pair.columns[keyCount] = batch.columns[distinct.column];
        distinct.grouping.add(lane, pair);
      }
      if (readsInput) {
        widen(batch, input.types.size());
        wide.columns[wide.columns.length - 1] = marks.columns[0];
        groups.add(lane, wide);
      }
    }

    void addPairs(Batch batch, int column) {
      widen(batch, keyCount);
      wide.columns[column] = batch.columns[keyCount];
      groups.add(lane, wide);
    }

    /// Shows the first columns of a batch in [#wide], and nulls in the others.
    private void widen(Batch batch, int columns) {
      if (prepared < batch.size) {
        prepared = batch.size;
        marks.reserve(prepared);
        nulls.reserve(prepared);
        for (int row = 0; row < prepared; row++) {
          marks.columns[0].set(row, true);
        }
        for (ColumnVector column : nulls.columns) {
          Vectors.fillNulls(column, 0, prepared);
        }
      }
      System.arraycopy(nulls.columns, 0, wide.columns, 0, wide.columns.length);
      System.arraycopy(batch.columns, 0, wide.columns, 0, columns);
      wide.size = batch.size;
    }
  }

  @Override
  @Nullable Division divide() {
    return orderFree ? groups.divide() : null;
  }

  @Override
  public @Nullable Batch next() {
    return groups.next();
  }

  @Override
  public void close() {
    super.close();
    groups.close();
    for (Pairs distinct : pairs) {
      distinct.grouping.close();
    }
  }
}
