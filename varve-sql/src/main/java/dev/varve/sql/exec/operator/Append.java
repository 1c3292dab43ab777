package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Spool;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.LazyRows;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// `UNION ALL`: the rows of several inputs, one after the other.
@NullMarked
final class Append extends Operator {
  /// Each thread gets a copy of each input, however few of its rows the thread reads.
  private static final int DIVIDED_INPUTS_MAX = 64;

  private final Workspace workspace;
  private final Supplier<List<Operator>> chosen;
  private final boolean opensEarly;
  private final List<Spool> spools = new ArrayList<>(0);
  private List<Operator> inputs = List.of();

  /// The inputs from `current` to `last` are open.
  private int current;

  private int last;

  /// @param opensEarly see [#opensEarly(Rel.Union)]
  Append(
      Workspace workspace,
      List<SqlType> types,
      Supplier<List<Operator>> chosen,
      boolean opensEarly) {
    super(types);
    this.workspace = workspace;
    this.chosen = chosen;
    this.opensEarly = opensEarly;
  }

  /// Returns whether the later inputs may run before their turn: they hold little memory while they
  /// are open, and have neither errors nor effects whose order would change.
  static boolean opensEarly(Rel.Union union) {
    return union.branches().stream().skip(1).allMatch(branch -> canOpenEarly(branch.plan()));
  }

  private static boolean canOpenEarly(Rel plan) {
    return switch (plan) {
      case Rel.Rows rows ->
          !(rows.rows() instanceof LazyRows)
              && Rels.expressions(rows).stream().allMatch(each -> each instanceof Scalar.Constant);
      case Rel.Scan scan -> !scan.table().isVirtual() && isHarmless(plan);
      case Rel.Filter _, Rel.Compute _ ->
          isHarmless(plan) && canOpenEarly(((Rel.Unary) plan).input());
      default -> false;
    };
  }

  private static boolean isHarmless(Rel plan) {
    List<Scalar> expressions = Rels.expressions(plan);
    return expressions.stream().allMatch(Scalars::cannotFail)
        && Scalars.subqueries(expressions).isEmpty()
        && Effect.of(expressions) == Effect.NONE;
  }

  @Override
  public void open(long expectedRows) {
    current = 0;
    last = 0;
    inputs = chosen.get();
    if (!inputs.isEmpty()) {
      inputs.getFirst().open(expectedRows);
    }
  }

  @Override
  @Nullable Division divide() {
    if (inputs.size() == 1) {
      return inputs.getFirst().divide();
    }
    Division first =
        opensEarly
                && !inputs.isEmpty()
                && inputs.size() <= DIVIDED_INPUTS_MAX
                && workspace.tuning.allows(Shortcut.DIVIDED_UNIONS)
            ? inputs.getFirst().divide()
            : null;
    if (first == null) {
      return null;
    }
    List<Division> parts = new ArrayList<>(List.of(first));
    while (last + 1 < inputs.size()) {
      Operator input = inputs.get(++last);
      input.open(ALL_ROWS);
      Division part = input.divide();
      parts.add(part != null ? part : buffer(input));
    }
    return new Division(parts.stream().mapToInt(Division::pieces).sum(), lane -> copy(parts, lane));
  }

  /// Reads an input that only the statement's thread can read, which is usually small.
  private Division buffer(Operator input) {
    spools.add(new Spool(workspace, types));
    Source rows = spools.getLast().addAll(input).read();
    input.close();
    return new Division(1, lane -> new Sources.Replay(lane.environment, types, _ -> rows));
  }

  /// The copy of each part has a lane of its own, which counts the pieces of that part.
  private Operator copy(List<Division> parts, Lane lane) {
    Lane within = new Lane(lane.number, lane.environment);
    NavigableMap<Integer, Operator> byFirstPiece = new TreeMap<>();
    int start = 0;
    for (Division part : parts) {
      byFirstPiece.put(start, part.copier().apply(within));
      start += part.pieces();
    }
    Supplier<List<Operator>> owner =
        () -> {
          var part = byFirstPiece.floorEntry(lane.piece);
          within.piece = lane.piece - part.getKey();
          return List.of(part.getValue());
        };
    return new Append(workspace, types, owner, false);
  }

  @Override
  public @Nullable Batch next() {
    if (inputs.isEmpty()) {
      return null;
    }
    Batch batch;
    while ((batch = inputs.get(current).next()) == null && current + 1 < inputs.size()) {
      inputs.get(current).close();
      last = ++current;
      inputs.get(current).open(ALL_ROWS);
    }
    return batch;
  }

  @Override
  public void close() {
    for (int i = current; i <= last && i < inputs.size(); i++) {
      inputs.get(i).close();
    }
    spools.forEach(Spool::close);
    spools.clear();
  }
}
