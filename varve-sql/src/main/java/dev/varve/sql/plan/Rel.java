package dev.varve.sql.plan;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.copy.CopySource;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Locking;
import dev.varve.sql.table.FileRows;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A relational operator. Columns are [Var]s, so their order does not matter and no operator drops
/// them: the executor computes only those that are read.
public sealed interface Rel {
  /// An operator with one input.
  sealed interface Unary extends Rel {
    Rel input();
  }

  /// An operator with two inputs.
  sealed interface Binary extends Rel {
    Rel left();

    Rel right();
  }

  /// Reads a table. The columns are the table's, followed by the row key.
  record Scan(Table table, String alias, List<Var> columns, Access access) implements Rel {
    /// Returns a scan of the same columns that finds its rows in another way.
    public Scan through(Access other) {
      return new Scan(table, alias, columns, other);
    }
  }

  /// Rows of expressions.
  record Rows(List<Var> columns, List<List<Scalar>> rows) implements Rel {}

  /// Runs functions side by side until the last one ends. Those that end earlier yield nulls.
  ///
  /// @param ordinality numbers the rows from 1
  record Functions(List<TableCall> calls, @Nullable Var ordinality) implements Rel {
    /// Returns the columns of all calls, followed by the row number.
    public List<Var> columns() {
      return Stream.concat(
              calls.stream().flatMap(call -> call.columns().stream()),
              Stream.ofNullable(ordinality))
          .toList();
    }
  }

  /// Reads files.
  ///
  /// @param positions the position in the source of each column
  /// @param operands the values of the source's conditions
  record FileScan(
      String title,
      FileRows source,
      List<Var> columns,
      List<Integer> positions,
      List<Scalar> operands)
      implements Rel {}

  /// Reads the rows of `COPY FROM` for which all conditions are true. It is always the whole source
  /// of its command, so that each row keeps its line.
  record CopyScan(CopySource source, List<Var> columns, List<Scalar> conditions) implements Rel {}

  /// Runs a logical plan on the shards that may have rows for it, and concatenates the results.
  ///
  /// @param operands the fragment's expressions that the coordinator evaluates
  /// @param inputs rows that the coordinator sends along
  /// @param change if not null, the shards apply it to the fragment's rows
  /// @param writes whether the statement changes or locks rows of the fragment
  /// @param changesSettings whether the statement may change a setting while it reads the rows
  /// @param crossesShards whether the statement joins off the distribution columns, which limits
  ///   the rows that it may fetch
  record Gather(
      Rel fragment,
      List<Scalar> operands,
      List<Input> inputs,
      Route route,
      @Nullable RemoteChange change,
      boolean writes,
      boolean changesSettings,
      boolean crossesShards,
      FunctionRegistry functions)
      implements Rel {}

  /// The rows of a [Returned] in a fragment.
  record Input(Var rows, Branch source) {}

  /// A change that runs on the shards, and the values that it returns. An insert has one input,
  /// whose rows each go to their own shard.
  record RemoteChange(Command.Change change, List<Scalar> outputs) {}

  /// Reads a `WITH` query.
  record CommonScan(CommonTable table, List<Var> columns) implements Rel {}

  /// Reads the results of a [Command.Nested].
  record Returned(Var rows, List<Var> columns) implements Rel {}

  /// Reads the previous iteration of a [Recursive], which it receives like an outer column.
  record WorkScan(Var iteration, List<Var> columns) implements Rel {}

  /// Keeps the rows for which all conditions are true.
  record Filter(Rel input, List<Scalar> conditions) implements Unary {}

  /// The rows of a view that hides others. The reader's expressions stay above it, apart from
  /// conditions that cannot leak.
  ///
  /// @param opaque whether `EXPLAIN ANALYZE` must not count the rows below it
  /// @param gate conditions that read no row; the input is read only if they are true
  record Barrier(Rel input, String view, boolean opaque, List<Scalar> gate) implements Unary {}

  /// Locks the table rows that each row comes from.
  record Lock(Rel input, List<LockTarget> targets, @Nullable Recheck recheck) implements Unary {
    /// Creates the logical operator.
    public Lock(Rel input, List<LockTarget> targets) {
      this(input, targets, null);
    }

    /// Returns the row key of each target.
    public List<Scalar> keys() {
      return targets.stream().<Scalar>map(target -> target.scan().columns().getLast()).toList();
    }
  }

  /// A table whose rows are locked.
  record LockTarget(Scan scan, Locking.Strength strength, Locking.Policy policy) {}

  /// Adds columns.
  record Compute(Rel input, List<Var> columns, List<Scalar> values) implements Unary {}

  /// Returns one row for each group, or exactly one row if there are no keys.
  ///
  /// @param presorted an order by some of the keys that the input has, and that the groups keep
  record Aggregate(Rel input, List<Var> keys, List<SetCall> calls, List<SortKey> presorted)
      implements Unary {
    /// Creates a grouping of rows in any order.
    public Aggregate(Rel input, List<Var> keys, List<SetCall> calls) {
      this(input, keys, calls, List.of());
    }
  }

  /// Adds window functions to an input that is sorted by partition and order.
  record Window(Rel input, WindowSpec spec, List<SetCall> calls, @Nullable Cutoff cutoff)
      implements Unary {
    /// Creates a window that returns all rows.
    public Window(Rel input, WindowSpec spec, List<SetCall> calls) {
      this(input, spec, calls, null);
    }
  }

  /// Lets a window end once a rank exceeds `last`, because a filter above drops all further rows.
  record Cutoff(Var rank, Scalar last) {}

  /// A window with its frame.
  record WindowSpec(
      List<Var> partition,
      List<SortKey> order,
      Expr.FrameUnit unit,
      FrameBound start,
      FrameBound end,
      Expr.Exclusion exclusion) {}

  /// An end of a frame, as in [Expr.FrameBound].
  record FrameBound(int direction, @Nullable Scalar offset) {}

  /// Adds a row for each missing bucket to groups that are sorted by `keys` and `bucket`.
  ///
  /// @param grid the arguments of `time_bucket`, with a null for the time
  /// @param starts the range starts at the greatest of these bounds
  /// @param ends the range ends at the least of these bounds
  record GapFill(
      Rel input,
      List<Var> keys,
      Var bucket,
      List<Scalar> grid,
      List<Access.Bound> starts,
      List<Access.Bound> ends,
      List<Fill> fills)
      implements Unary {
    /// Returns the same operator over another input.
    public GapFill over(Rel other) {
      return new GapFill(other, keys, bucket, grid, starts, ends, fills);
    }

    /// Returns everything that the operator evaluates.
    public List<Scalar> expressions() {
      List<Scalar> all = new ArrayList<>(grid);
      Rels.concat(starts, ends).forEach(bound -> all.add(bound.value()));
      fills.forEach(fill -> all.addAll(fill.options()));
      return all;
    }
  }

  /// A column that repeats `value` in gaps, or interpolates it.
  ///
  /// @param options for `locf`, the value before the range and whether nulls count as gaps; for
  ///   `interpolate`, the points before and after the range
  record Fill(Var result, Var value, boolean linear, List<Scalar> options) {}

  /// Drops rows that do not come first in their group. It keeps some of them if memory runs out.
  record BestOfGroups(Rel input, List<Var> keys, List<SortKey> order) implements Unary {}

  /// Keeps the first row of each group, in the order of its input.
  record FirstOfGroups(Rel input, List<Var> keys) implements Unary {}

  /// Drops some of the rows that `count` others of their group precede.
  record TopOfGroups(Rel input, List<Var> keys, SortKey order, Scalar count) implements Unary {}

  /// Sorts. Directly below a [Limit] it keeps only the first rows.
  ///
  /// @param presorted the number of leading keys by which the input is sorted already
  record Sort(Rel input, List<SortKey> keys, int presorted) implements Unary {
    /// Creates a sort of rows in any order.
    public Sort(Rel input, List<SortKey> keys) {
      this(input, keys, 0);
    }
  }

  /// Restores the order of an input that has it from a vector index, apart from the rows that the
  /// index found late. It may drop those.
  record Reorder(Rel input, List<SortKey> keys) implements Unary {}

  /// Skips `offset` rows and returns `count` rows. A null value means no restriction.
  record Limit(Rel input, Scalar count, Scalar offset) implements Unary {}

  /// Returns at least the rows whose keys equal values of the enclosing query. When it runs
  /// repeatedly, it builds a hash table of its input.
  record HashLookup(Rel input, List<Scalar> keys, List<Scalar> values) implements Unary {}

  /// A join for which no algorithm has been chosen. Its type is never one of the right-hand ones.
  record Join(JoinType type, Rel left, Rel right, List<Scalar> conditions) implements Binary {}

  /// Builds a hash table of the right input and probes it with the left.
  record HashJoin(
      JoinType type,
      Rel left,
      Rel right,
      List<Scalar> leftKeys,
      List<Scalar> rightKeys,
      List<Scalar> conditions)
      implements Binary {}

  /// Sorts both inputs, and joins each left row with the right rows that have equal keys and a
  /// point within its bounds.
  record SortedJoin(
      JoinType type,
      Rel left,
      Rel right,
      List<Scalar> leftKeys,
      List<Scalar> rightKeys,
      Band band,
      List<Scalar> conditions)
      implements Binary {
    /// Returns the band's conditions and the others, starting with those that cannot fail.
    public List<Scalar> allConditions() {
      return Stream.concat(band.conditions().stream(), conditions.stream())
          .sorted(Comparator.comparing(condition -> !Scalars.cannotFail(condition)))
          .toList();
    }
  }

  /// The bounds that a left row of a [SortedJoin] sets for a value of the right rows.
  ///
  /// @param descending whether `from` is the upper bound
  /// @param closest whether only the match nearest to `from` counts. The join then keeps the left
  ///   order.
  record Band(
      Scalar point,
      Access.Bound from,
      Access.@Nullable Bound to,
      boolean descending,
      boolean closest) {
    /// Returns the values of the bounds.
    public List<Scalar> bounds() {
      return to == null ? List.of(from.value()) : List.of(from.value(), to.value());
    }

    /// Returns the bounds as comparisons.
    public List<Scalar> conditions() {
      return to == null
          ? List.of(condition(from, descending))
          : List.of(condition(from, descending), condition(to, !descending));
    }

    private Scalar condition(Access.Bound bound, boolean upper) {
      Op op = bound.inclusive() ? Op.GE : Op.GT;
      return Scalars.test(upper ? op.mirrored() : op, point, bound.value());
    }
  }

  /// Runs the right input for each left row, whose columns it may read. Keeps the left order.
  record LoopJoin(JoinType type, Rel left, Rel right) implements Binary {}

  /// A plan with the columns that its consumer reads, in order.
  record Branch(Rel plan, List<Var> columns) {}

  /// Concatenates its branches, or merges them if each is sorted in `order`.
  ///
  /// @param pruning set if the branches are partitions, of which a run may skip some
  record Union(
      List<Branch> branches, List<Var> columns, List<SortKey> order, @Nullable Pruning pruning)
      implements Rel {
    /// Creates a union that reads all branches.
    public Union(List<Branch> branches, List<Var> columns, List<SortKey> order) {
      this(branches, columns, order, null);
    }

    /// Creates a concatenation.
    public Union(List<Branch> branches, List<Var> columns) {
      this(branches, columns, List.of());
    }
  }

  /// Returns the seed, then runs the step on the latest rows until there are none.
  record Recursive(Branch seed, Branch step, Var iteration, boolean distinct, List<Var> columns)
      implements Rel {}
}
