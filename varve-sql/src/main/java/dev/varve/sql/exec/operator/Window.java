package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.PagedRows;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Appends the functions of one window to an input that is sorted by its partition and order.
final class Window extends Operator.Pipe {
  private final Environment environment;
  private final Workspace workspace;
  private final Rel.Window window;
  private final Rel.WindowSpec spec;
  private final List<SetCall> calls;
  private final List<Var> layout;
  private final Evaluator[] offsets;
  private final Batch out;
  private WindowFunction[] functions = {};
  private @Nullable WindowFrame frame;

  /// The position of the cutoff's rank in the output, or -1, and the last rank that is wanted.
  private final int rank;

  private final Evaluator last;
  private long lastRank;
  private boolean ended;
  private int batchRows;

  Window(
      Environment environment,
      Operator input,
      List<Var> layout,
      Rel.Window window,
      Evaluator[] offsets,
      Evaluator last) {
    super(
        input,
        Rels.concat(
            input.types, window.calls().stream().map(call -> call.result().type()).toList()));
    this.environment = environment;
    this.window = window;
    workspace = environment.workspace;
    this.layout = layout;
    this.offsets = offsets;
    spec = window.spec();
    calls = window.calls();
    out = new Batch(types);
    this.last = last;
    rank =
        window.cutoff() == null
            ? -1
            : layout.size() + Rels.results(calls).indexOf(window.cutoff().rank());
  }

  @Override
  public void open(long expectedRows) {
    lastRank = last.value() instanceof Long bound ? bound : ALL_ROWS;
    long expected = Math.min(expectedRows, Math.max(1, lastRank));
    ended = false;
    batchRows = expected == ALL_ROWS ? Batch.MAX_ROWS : firstBatch(expected);
    super.open(expected);
    WindowRows rows =
        new WindowRows(
            workspace,
            input,
            RowOrder.of(spec.partition().stream().map(SortKey::ascending).toList(), layout),
            RowOrder.of(spec.order(), layout));
    frame =
        new WindowFrame(
            rows,
            spec,
            spec.order().isEmpty() ? -1 : layout.indexOf(spec.order().getFirst().column()),
            Evaluator.values(offsets),
            environment.functions());
    WindowFrame position = frame;
    functions =
        calls.stream()
            .map(
                call ->
                    new WindowFunction(
                        call,
                        call.args().stream().mapToInt(layout::indexOf).toArray(),
                        position,
                        workspace))
            .toArray(WindowFunction[]::new);
  }

  @Override
  public @Nullable Batch next() {
    environment.functions().checkCancelled();
    WindowFrame position = requireNonNull(frame);
    PagedRows pages = position.rows.pages();
    if (ended || !position.advance()) {
      return null;
    }
    PagedRows.Page page = pages.page(position.current);
    int first = page.index(position.current);
    int most = Math.min(batchRows, page.rows().size - first);
    out.clear().reserve(most);
    compute(position, most);
    for (int c = 0; c < layout.size(); c++) {
      Vectors.adopt(page.rows().columns[c], out.columns[c], 0);
      Vectors.copy(page.rows().columns[c], first, out.columns[c], 0, out.size);
    }
    batchRows = nextBatch(batchRows);
    pages.discardBefore(
        Arrays.stream(functions)
            .mapToLong(WindowFunction::oldestNeeded)
            .reduce(position.current, Math::min));
    return out;
  }

  /// Stores the results of at most some rows, from the current one on.
  private void compute(WindowFrame position, int most) {
    int width = layout.size();
    long bytes = 0;
    do {
      for (int i = 0; i < functions.length; i++) {
        ColumnVector results = out.columns[width + i];
        functions[i].store(results, out.size);
        bytes +=
            results.layout == SqlType.Layout.OBJECT
                ? Vectors.bytes(results, out.size, out.size + 1)
                : 0;
      }
      ended = rank >= 0 && out.columns[rank].longs[out.size] > lastRank;
    } while (++out.size < most && !ended && bytes < Batch.TARGET_BYTES && position.advance());
  }

  /// Returns the sort below a window if threads can take its partitions, or else null.
  static Rel.@Nullable Sort divisibleSort(Rel.Window window) {
    List<Var> partition = window.spec().partition();
    if (partition.isEmpty()
        || window.cutoff() != null
        || !window.calls().stream()
            .allMatch(call -> call.function().method() instanceof Intrinsic)) {
      return null;
    }
    return switch (window.input()) {
      case Rel.Window below when below.spec().partition().equals(partition) -> divisibleSort(below);
      case Rel.Sort sort
          when sort.presorted() == 0
              && SortKey.columns(sort.keys()).stream()
                  .limit(partition.size())
                  .toList()
                  .equals(partition) ->
          sort;
      default -> null;
    };
  }

  @Override
  @Nullable Division divide() {
    return divisibleSort(window) != null && Evaluator.arePortable(offsets)
        ? Division.above(
            input.divide(),
            (lane, rows) ->
                new Window(
                    lane.environment,
                    rows,
                    layout,
                    window,
                    Evaluator.copies(offsets, lane.environment),
                    last))
        : null;
  }

  @Override
  public void close() {
    super.close();
    for (WindowFunction function : functions) {
      function.close();
    }
    functions = new WindowFunction[0];
    if (frame != null) {
      frame.rows.pages().close();
    }
    frame = null;
  }
}
